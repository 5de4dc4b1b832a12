import RaftKeyValue

/// Replies that describe the server and its commands.
extension ReplyWriter {
  /// The Redis version whose commands and errors are emulated. Clients use it for feature detection.
  package static let likeRedis = "7.0.15"

  mutating func hello(connection: UInt32, _ role: ServedRole) {
    map(7)
    bulk("server")
    bulk("redis")
    bulk("version")
    bulk(ReplyWriter.likeRedis)
    bulk("proto")
    integer(version.rawValue)
    bulk("id")
    integer(Int64(connection))
    bulk("mode")
    bulk("standalone")
    bulk("role")
    bulk(role.takesWrites ? "master" : "replica")
    bulk("modules")
    array(0)
  }

  /// `ROLE`: a node that takes writes is a master without replicas, any other a replica of the leader.
  mutating func role(_ role: ServedRole) {
    array(role.takesWrites ? 3 : 5)
    bulk(role.takesWrites ? "master" : "slave")
    if role.takesWrites {
      integer(role.offset)
      array(0)
    } else {
      bulk(role.leader?.host ?? "")
      integer(Int64(role.leader?.port ?? 0))
      bulk(role.leader == nil ? "connect" : "connected")
      integer(role.offset)
    }
  }

  mutating func commands(_ names: [CommandName?]) {
    array(names.count)
    for name in names {
      guard let specification = name?.specification else {
        nullArray()
        continue
      }
      array(10)
      bulk(specification.name.description)
      integer(Int64(specification.arity))
      let flags = specification.flags.description.split(separator: " ")
      set(flags.count)
      for flag in flags {
        byte(UInt8(ascii: "+"))
        text(flag.utf8)
        endLine()
      }
      integer(Int64(specification.keys.first))
      integer(Int64(specification.keys.last))
      integer(Int64(specification.keys.step))
      // ACL categories, tips, key specifications and subcommands, all left empty.
      for _ in 0..<4 { set(0) }
    }
  }

  mutating func names(of names: [CommandName]) {
    array(names.count)
    for name in names { bulk(name.specification.name.description) }
  }

  mutating func documentation(of names: [CommandName]) {
    map(names.count)
    for name in names {
      let specification = name.specification
      bulk(specification.name.description)
      map(2)
      bulk("summary")
      bulk(specification.summary.description)
      bulk("group")
      bulk(specification.group.description)
    }
  }

  mutating func configuration(_ settings: [(name: String, value: String)], matching patterns: [[UInt8]]) {
    // Setting names are lower case, and are matched case-insensitively.
    let patterns = patterns.map { GlobPattern(Array(String(decoding: $0, as: UTF8.self).lowercased().utf8)) }
    let found = settings.filter { setting in patterns.contains { $0.matches(Array(setting.name.utf8)) } }
    map(found.count)
    for setting in found {
      bulk(setting.name)
      bulk(setting.value)
    }
  }
}
