import ArgumentParser
import Foundation
import Raft
import RaftBase
import RaftExperiment
import RaftKeyValue
import RaftKeyValueNode
import RaftRuntime
import RaftWire

/// `eraft admin new-node`: writes the configuration file for a node that will join a running group.
struct NewNodeCommand: GroupCommand {
  static let configuration = CommandConfiguration(
    commandName: "new-node",
    abstract: "Write the file of a new voter, learner, secretary or observer for a running group.",
    discussion: """
      Writes node-<n>.yaml next to --config, with that file's settings and the group's current members, and prints the \
      commands that start the node and make it join. The group is not changed, and no file is overwritten.

      With TLS, the node uses node-<n>.pem and node-<n>.key, next to the certificate and key of --config. If they do not \
      exist, they are issued with the authority's key; see `eraft certs --keep-authority-key`.
      """)

  @OptionGroup var options: AdminOptions
  @Argument(help: "The node's role.")
  var role: Role
  @Option(help: "The node ID; by default one above all that the group knows or that have a file next to --config.")
  var node: UInt16?
  @Option(help: "The node's site; by default that of --config.")
  var site: String?
  @Option(
    help: ArgumentHelp(
      "The address at which peers reach the node. Clients and the status page get the next two ports. Required unless "
        + "the group is on loopback, where ports continue as in `eraft admin new`.", valueName: "host:port"))
  var listen: String?
  @Option(help: ArgumentHelp("A member's data directory, relative to its file; by default data-<n>.", valueName: "dir"))
  var data: String?
  @Option(
    help: ArgumentHelp("The authority's key; by default authority.key next to its certificate.", valueName: "file"),
    completion: .file())
  var authorityKey: String?

  enum Role: String, CaseIterable, ExpressibleByArgument {
    case voter, learner, secretary, observer

    var start: StartRole {
      switch self {
      case .voter: .voter
      case .learner: .learner
      case .secretary: .secretary
      case .observer: .observer
      }
    }
  }

  private var directory: URL { URL(fileURLWithPath: options.config).deletingLastPathComponent() }

  func outcome(_ group: AdministeredGroup) async throws -> CommandOutcome {
    let roster = await group.roster()
    guard roster.configuration != nil else { throw GroupProblem.noMemberAnswers }
    do {
      return try write(settings(from: group.configuration, roster))
    } catch let problem as CommandProblem {
      throw problem
    } catch let refusal as SpecError {
      return CommandOutcome(errors: refusal.problems.map(\.description), code: .unusable)
    } catch {
      throw invalid(ErrorText.message(error))
    }
  }

  private func invalid(_ text: String) -> CommandProblem { CommandProblem(text: text, code: .unusable) }

  // MARK: Settings

  private func settings(from template: NodeConfiguration, _ roster: GroupRoster) throws -> NodeConfiguration {
    var new = template
    (new.node, new.role, new.site) = (try nodeID(roster), role.start, site ?? template.site)
    guard template.sites.contains(new.site) else {
      throw invalid("--site: found \(new.site), expected one of \(template.sites.joined(separator: ", "))")
    }
    guard authorityKey == nil || template.tls != nil else {
      throw invalid("--authority-key: found no `tls` in \(options.config), expected a group with certificates")
    }
    new.listen = try address(of: new.node, template, roster)
    new.clients = role == .secretary ? nil : NetworkAddress(host: new.listen.host, port: new.listen.port + 1)
    new.status = NetworkAddress(host: "127.0.0.1", port: new.listen.port + 2)
    (new.statusHosts, new.life) = (nil, nil)
    if role != .secretary { new.secretaryCapacity = nil }
    if new.role.isMember {
      new.data = data ?? "data-\(new.node.rawValue)"
    } else {
      guard data == nil else { throw invalid("--data: found a directory, expected none: only members have a log") }
      (new.data, new.store, new.unsynced) = (nil, .memory, .kept)
    }
    // Never list the node itself, which would then bootstrap its own group.
    new.nodes = roster.entries.filter(\.isMember).map(\.place)
    return new
  }

  private func nodeID(_ roster: GroupRoster) throws -> NodeID {
    // Files count too: their nodes may not have started yet, or the group may have forgotten them.
    let written = try FileManager.default.contentsOfDirectory(atPath: directory.path).compactMap { name in
      name.wholeMatch(of: /node-(\d+)\.yaml/).flatMap { UInt16($0.1) }.map { NodeID(UInt32($0)) }
    }
    let used = written + roster.entries.map(\.node) + (roster.configuration?.members ?? [])
    let id = NodeID(node.map(UInt32.init) ?? (used.max()?.rawValue ?? 0) + 1)
    guard !used.contains(id), id <= NodeID.largest else {
      throw invalid(
        "--node: found \(id.rawValue), expected an ID up to \(NodeID.largest.rawValue) that no node has had")
    }
    return id
  }

  private func address(of node: NodeID, _ template: NodeConfiguration, _ roster: GroupRoster) throws -> NetworkAddress {
    let ports = 1...65_533
    let isLocal = roster.entries.allSatisfy { !$0.isMember || $0.place.address.isLoopback }
    let port = Int(template.listen.port) + 10 * (Int(node.rawValue) - Int(template.node.rawValue))
    let address: NetworkAddress
    if let listen {
      address = try NetworkAddress(argument: listen)
    } else if isLocal, template.listen.isLoopback, ports.contains(port) {
      address = NetworkAddress(host: template.listen.host, port: UInt16(port))
    } else {
      throw invalid("--listen: found none, expected the host:port at which peers reach node \(node.rawValue)")
    }
    guard !address.isUnspecified, ports.contains(Int(address.port)) else {
      throw invalid(
        "--listen: found \(address), expected a host that peers can reach and a port from 1 to \(ports.upperBound)")
    }
    guard address.isLoopback || template.tls != nil || template.isolated else {
      throw invalid("--listen: found \(address), expected a loopback address, since the group has no `tls`")
    }
    // Nodes report only their peer address, so their other ports are taken to be laid out as in the template.
    func offset(_ other: NetworkAddress?) -> Int? { other.map { Int($0.port) - Int(template.listen.port) } }
    let offsets = [("peers", 0), ("clients", offset(template.clients) ?? 1), ("status", offset(template.status) ?? 2)]
    // A replacement may take the address of a node that is gone.
    for other in roster.entries where other.status != nil && other.place.address.host == address.host {
      for (purpose, offset) in offsets {
        let taken = Int(other.place.address.port) + offset
        guard (0...2).contains(taken - Int(address.port)) else { continue }
        throw invalid(
          "--listen: found \(address), expected three free ports: node \(other.node.rawValue) listens at port \(taken) (\(purpose))"
        )
      }
    }
    return address
  }

  // MARK: Output

  /// Writes all of the node's files, or none.
  private func write(_ node: NodeConfiguration) throws -> CommandOutcome {
    var node = node
    let folder = options.config.lastIndex(of: "/").map { options.config[...$0] } ?? ""
    let path = "\(folder)node-\(node.node.rawValue).yaml"
    let credentials = try node.tls.map { try NodeCredentials(for: node, nextTo: $0, authorityKey: authorityKey) }
    if var tls = credentials?.files {
      // Relative paths survive a copy to the node's machine.
      for file: WritableKeyPath<TLSFiles, String> in [\.certificate, \.key, \.authority] {
        tls[keyPath: file].trimPrefix(directory.path + "/")
      }
      node.tls = tls
    }
    let text = NodeFile.yaml(node)
    _ = try NodeFile.parse(text, source: path)
    var written: [String] = []
    do {
      for file in [(path: path, text: text, mode: mode_t(0o644))] + (credentials?.issued ?? []) {
        try NewFile.write(file.text, to: file.path, mode: file.mode)
        written.append(file.path)
      }
    } catch {
      for path in written { unlink(path) }
      throw error
    }
    return CommandOutcome(output: [node.line] + written.map { "wrote \($0)" } + nextSteps(for: node, at: path))
  }

  private func nextSteps(for node: NodeConfiguration, at path: String) -> [String] {
    func quoted(_ word: String) -> String {
      word.allSatisfy { $0.isLetter || $0.isNumber || "/._-:".contains($0) }
        ? word : "'\(word.replacing("'", with: "'\\''"))'"
    }
    var join = "\(node.role.isMember ? "add" : "hire") --config \(quoted(options.config)) \(node.node.rawValue) "
    join += quoted("\(node.listen)")
    if node.role.isMember, node.sites.count > 1 { join += " --site \(node.site)" }
    if role == .learner { join += " --learner" }
    return [
      "start it:  eraft node --config \(quoted(path))\(node.role.isMember ? " --create" : "")",
      "then run:  eraft admin \(join)",
    ]
  }
}
