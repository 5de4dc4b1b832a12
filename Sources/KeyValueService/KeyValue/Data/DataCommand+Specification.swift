/// Command metadata, which does not depend on the arguments.
extension DataCommand {
  /// Whether a command needs the log.
  package enum Access: Sendable {
    /// Read-only: can be served without a log entry.
    case read
    /// Read-only, but needs the current time, which only log entries carry.
    case timed
    /// May change something.
    case write
  }

  /// Which arguments are keys.
  package enum KeyPositions: Sendable {
    /// None.
    case none
    /// The first.
    case one
    /// The first two.
    case two
    /// All.
    case all
    /// Every second argument, starting with the first: key-value pairs.
    case pairs
    /// The first argument is the number of keys that follow it.
    case counted
  }

  /// A row of the command table.
  package struct Specification: Sendable {
    /// The name in lower case.
    package let name: StaticString
    /// The number of arguments, including the command name; a negative arity is a minimum.
    package let arity: Int
    /// Whether it needs the log.
    package let access: Access
    /// Which arguments are keys.
    package let keys: KeyPositions
    /// The Redis command flags, separated by spaces.
    package let flags: StaticString
    /// One line on what it does.
    package let summary: StaticString

    init(
      _ name: StaticString, _ arity: Int, _ access: Access, _ keys: KeyPositions, _ flags: StaticString,
      _ summary: StaticString
    ) {
      self.name = name
      self.arity = arity
      self.access = access
      self.keys = keys
      self.flags = flags
      self.summary = summary
    }
  }

  /// The command's row in the command table.
  package var specification: Specification {
    switch self {
    case .append: .init("append", 3, .write, .one, "write denyoom fast", "Appends a string to the value of a key.")
    case .cas:
      .init("cas", 4, .write, .one, "write denyoom fast", "Sets a key if it holds an expected value (an extension).")
    case .decr: .init("decr", 2, .write, .one, "write denyoom fast", "Decrements the integer value of a key by one.")
    case .decrby:
      .init("decrby", 3, .write, .one, "write denyoom fast", "Decrements the integer value of a key by a number.")
    case .get: .init("get", 2, .read, .one, "readonly fast", "Returns the value of a key.")
    case .getdel: .init("getdel", 2, .write, .one, "write fast", "Returns the value of a key and deletes it.")
    case .getex: .init("getex", -2, .write, .one, "write fast", "Returns the value of a key and sets when it expires.")
    case .getrange: .init("getrange", 4, .read, .one, "readonly", "Returns a part of a value.")
    case .getset: .init("getset", 3, .write, .one, "write denyoom fast", "Sets a key and returns its old value.")
    case .incr: .init("incr", 2, .write, .one, "write denyoom fast", "Increments the integer value of a key by one.")
    case .incrby:
      .init("incrby", 3, .write, .one, "write denyoom fast", "Increments the integer value of a key by a number.")
    case .incrbyfloat:
      .init("incrbyfloat", 3, .write, .one, "write denyoom fast", "Increments the number that a key holds.")
    case .mget: .init("mget", -2, .read, .all, "readonly fast", "Returns the values of keys, all of one state.")
    case .mset: .init("mset", -3, .write, .pairs, "write denyoom", "Sets keys, all or none.")
    case .msetnx: .init("msetnx", -3, .write, .pairs, "write denyoom", "Sets keys if none of them exists.")
    case .psetex: .init("psetex", 4, .write, .one, "write denyoom", "Sets a key that expires after milliseconds.")
    case .set: .init("set", -3, .write, .one, "write denyoom", "Sets a key, on a condition if one is given.")
    case .setex: .init("setex", 4, .write, .one, "write denyoom", "Sets a key that expires after seconds.")
    case .setnx: .init("setnx", 3, .write, .one, "write denyoom fast", "Sets a key that does not exist.")
    case .setrange: .init("setrange", 4, .write, .one, "write denyoom", "Overwrites a part of a value.")
    case .strlen: .init("strlen", 2, .read, .one, "readonly fast", "Returns the length of a value.")
    case .copy: .init("copy", -3, .write, .two, "write denyoom", "Copies a key.")
    case .dbsize: .init("dbsize", 1, .read, .none, "readonly fast", "Returns the number of keys.")
    case .del: .init("del", -2, .write, .all, "write", "Deletes keys.")
    case .exists: .init("exists", -2, .read, .all, "readonly fast", "Counts the keys that exist.")
    case .expire: .init("expire", -3, .write, .one, "write fast", "Sets after how many seconds a key expires.")
    case .expireat: .init("expireat", -3, .write, .one, "write fast", "Sets when a key expires, in seconds since 1970.")
    case .expiretime:
      .init("expiretime", 2, .read, .one, "readonly fast", "Returns when a key expires, in seconds since 1970.")
    case .flushall: .init("flushall", -1, .write, .none, "write", "Deletes all keys.")
    case .flushdb: .init("flushdb", -1, .write, .none, "write", "Deletes all keys.")
    case .keys: .init("keys", 2, .read, .none, "readonly", "Returns the keys that match a pattern.")
    case .persist: .init("persist", 2, .write, .one, "write fast", "Lets a key expire no more.")
    case .pexpire: .init("pexpire", -3, .write, .one, "write fast", "Sets after how many milliseconds a key expires.")
    case .pexpireat:
      .init("pexpireat", -3, .write, .one, "write fast", "Sets when a key expires, in milliseconds since 1970.")
    case .pexpiretime:
      .init("pexpiretime", 2, .read, .one, "readonly fast", "Returns when a key expires, in milliseconds since 1970.")
    case .pttl: .init("pttl", 2, .timed, .one, "readonly fast", "Returns after how many milliseconds a key expires.")
    case .randomkey: .init("randomkey", 1, .read, .none, "readonly", "Returns a random key.")
    case .rename: .init("rename", 3, .write, .two, "write", "Renames a key.")
    case .renamenx: .init("renamenx", 3, .write, .two, "write fast", "Renames a key unless the new name exists.")
    case .scan: .init("scan", -2, .read, .none, "readonly", "Goes through the keys.")
    case .touch: .init("touch", -2, .read, .all, "readonly fast", "Counts the keys that exist.")
    case .ttl: .init("ttl", 2, .timed, .one, "readonly fast", "Returns after how many seconds a key expires.")
    case .type: .init("type", 2, .read, .one, "readonly fast", "Returns the type of a key.")
    case .unlink: .init("unlink", -2, .write, .all, "write fast", "Deletes keys.")
    case .hdel: .init("hdel", -3, .write, .one, "write fast", "Deletes fields of a hash.")
    case .hexists: .init("hexists", 3, .read, .one, "readonly fast", "Returns whether a hash has a field.")
    case .hget: .init("hget", 3, .read, .one, "readonly fast", "Returns the value of a field.")
    case .hgetall: .init("hgetall", 2, .read, .one, "readonly", "Returns all fields and values of a hash.")
    case .hincrby:
      .init("hincrby", 4, .write, .one, "write denyoom fast", "Increments the integer value of a field by a number.")
    case .hincrbyfloat:
      .init("hincrbyfloat", 4, .write, .one, "write denyoom fast", "Increments the number that a field holds.")
    case .hkeys: .init("hkeys", 2, .read, .one, "readonly", "Returns all fields of a hash.")
    case .hlen: .init("hlen", 2, .read, .one, "readonly fast", "Returns the number of fields of a hash.")
    case .hmget: .init("hmget", -3, .read, .one, "readonly fast", "Returns the values of fields.")
    case .hmset: .init("hmset", -4, .write, .one, "write denyoom fast", "Sets fields of a hash.")
    case .hrandfield: .init("hrandfield", -2, .read, .one, "readonly", "Returns random fields of a hash.")
    case .hscan: .init("hscan", -3, .read, .one, "readonly", "Goes through the fields of a hash.")
    case .hset:
      .init("hset", -4, .write, .one, "write denyoom fast", "Sets fields of a hash and returns how many are new.")
    case .hsetnx: .init("hsetnx", 4, .write, .one, "write denyoom fast", "Sets a field that does not exist.")
    case .hstrlen: .init("hstrlen", 3, .read, .one, "readonly fast", "Returns the length of a field's value.")
    case .hvals: .init("hvals", 2, .read, .one, "readonly", "Returns all values of a hash.")
    case .lindex: .init("lindex", 3, .read, .one, "readonly", "Returns an element of a list.")
    case .linsert: .init("linsert", 5, .write, .one, "write denyoom", "Inserts an element before or after another one.")
    case .llen: .init("llen", 2, .read, .one, "readonly fast", "Returns the length of a list.")
    case .lmove: .init("lmove", 5, .write, .two, "write denyoom", "Moves an element from one list to another.")
    case .lpop: .init("lpop", -2, .write, .one, "write fast", "Removes and returns the first elements of a list.")
    case .lpos: .init("lpos", -3, .read, .one, "readonly", "Returns where elements are in a list.")
    case .lpush: .init("lpush", -3, .write, .one, "write denyoom fast", "Puts elements before the first one of a list.")
    case .lpushx:
      .init(
        "lpushx", -3, .write, .one, "write denyoom fast", "Puts elements before the first one of a list that exists.")
    case .lrange: .init("lrange", 4, .read, .one, "readonly", "Returns a range of a list.")
    case .lrem: .init("lrem", 4, .write, .one, "write", "Removes elements with a value from a list.")
    case .lset: .init("lset", 4, .write, .one, "write denyoom", "Sets an element of a list.")
    case .ltrim: .init("ltrim", 4, .write, .one, "write", "Removes all but a range of a list.")
    case .rpop: .init("rpop", -2, .write, .one, "write fast", "Removes and returns the last elements of a list.")
    case .rpoplpush:
      .init(
        "rpoplpush", 3, .write, .two, "write denyoom",
        "Moves the last element of a list before the first one of another.")
    case .rpush: .init("rpush", -3, .write, .one, "write denyoom fast", "Puts elements behind the last one of a list.")
    case .rpushx:
      .init(
        "rpushx", -3, .write, .one, "write denyoom fast", "Puts elements behind the last one of a list that exists.")
    case .sadd: .init("sadd", -3, .write, .one, "write denyoom fast", "Adds members to a set.")
    case .scard: .init("scard", 2, .read, .one, "readonly fast", "Returns the number of members of a set.")
    case .sdiff: .init("sdiff", -2, .read, .all, "readonly", "Returns what the first set has and the others have not.")
    case .sdiffstore:
      .init("sdiffstore", -3, .write, .all, "write denyoom", "Stores what the first set has and the others have not.")
    case .sinter: .init("sinter", -2, .read, .all, "readonly", "Returns what all sets have.")
    case .sintercard: .init("sintercard", -3, .read, .counted, "readonly movablekeys", "Counts what all sets have.")
    case .sinterstore: .init("sinterstore", -3, .write, .all, "write denyoom", "Stores what all sets have.")
    case .sismember: .init("sismember", 3, .read, .one, "readonly fast", "Returns whether a set has a member.")
    case .smembers: .init("smembers", 2, .read, .one, "readonly", "Returns all members of a set.")
    case .smismember:
      .init("smismember", -3, .read, .one, "readonly fast", "Returns which of several members a set has.")
    case .smove: .init("smove", 4, .write, .two, "write fast", "Moves a member from one set to another.")
    case .spop: .init("spop", -2, .write, .one, "write fast", "Removes and returns random members of a set.")
    case .srandmember: .init("srandmember", -2, .read, .one, "readonly", "Returns random members of a set.")
    case .srem: .init("srem", -3, .write, .one, "write fast", "Removes members from a set.")
    case .sscan: .init("sscan", -3, .read, .one, "readonly", "Goes through the members of a set.")
    case .sunion: .init("sunion", -2, .read, .all, "readonly", "Returns what any of the sets has.")
    case .sunionstore: .init("sunionstore", -3, .write, .all, "write denyoom", "Stores what any of the sets has.")
    case .zadd:
      .init("zadd", -4, .write, .one, "write denyoom fast", "Adds members to a sorted set, or changes their scores.")
    case .zcard: .init("zcard", 2, .read, .one, "readonly fast", "Returns the number of members of a sorted set.")
    case .zcount: .init("zcount", 4, .read, .one, "readonly fast", "Counts the members with scores in a range.")
    case .zincrby: .init("zincrby", 4, .write, .one, "write denyoom fast", "Increments the score of a member.")
    case .zlexcount: .init("zlexcount", 4, .read, .one, "readonly fast", "Counts the members in a range of names.")
    case .zmscore: .init("zmscore", -3, .read, .one, "readonly fast", "Returns the scores of members.")
    case .zpopmax:
      .init("zpopmax", -2, .write, .one, "write fast", "Removes and returns the members with the highest scores.")
    case .zpopmin:
      .init("zpopmin", -2, .write, .one, "write fast", "Removes and returns the members with the lowest scores.")
    case .zrange: .init("zrange", -4, .read, .one, "readonly", "Returns members in a range of places, scores or names.")
    case .zrangebylex: .init("zrangebylex", -4, .read, .one, "readonly", "Returns members in a range of names.")
    case .zrangebyscore: .init("zrangebyscore", -4, .read, .one, "readonly", "Returns members with scores in a range.")
    case .zrank: .init("zrank", 3, .read, .one, "readonly fast", "Returns the place of a member by rising scores.")
    case .zrem: .init("zrem", -3, .write, .one, "write fast", "Removes members from a sorted set.")
    case .zremrangebylex: .init("zremrangebylex", 4, .write, .one, "write", "Removes members in a range of names.")
    case .zremrangebyrank: .init("zremrangebyrank", 4, .write, .one, "write", "Removes members in a range of places.")
    case .zremrangebyscore:
      .init("zremrangebyscore", 4, .write, .one, "write", "Removes members with scores in a range.")
    case .zrevrange:
      .init("zrevrange", -4, .read, .one, "readonly", "Returns members in a range of places, by falling scores.")
    case .zrevrangebylex:
      .init("zrevrangebylex", -4, .read, .one, "readonly", "Returns members in a range of names, the last one first.")
    case .zrevrangebyscore:
      .init(
        "zrevrangebyscore", -4, .read, .one, "readonly", "Returns members with scores in a range, by falling scores.")
    case .zrevrank:
      .init("zrevrank", 3, .read, .one, "readonly fast", "Returns the place of a member by falling scores.")
    case .zscan: .init("zscan", -3, .read, .one, "readonly", "Goes through the members of a sorted set.")
    case .zscore: .init("zscore", 3, .read, .one, "readonly fast", "Returns the score of a member.")
    case .tokens: .init("tokens", -2, .read, .all, "", "Returns what changes when keys do.")
    case .literal: .init("literal", 2, .read, .none, "", "Returns what is known already.")
    }
  }
}
