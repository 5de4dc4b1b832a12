/// The Redis commands that the store executes, grouped by family. The raw value is the command's opcode in the log and
/// must never be reassigned.
package enum DataCommand: UInt8, Hashable, Sendable, CaseIterable {
  // Strings.
  case append = 0x01
  case cas, decr, decrby, get, getdel, getex, getrange, getset, incr, incrby, incrbyfloat, mget, mset, msetnx, psetex
  case set, setex, setnx, setrange, strlen

  // Keys of any type.
  case copy = 0x20
  case dbsize, del, exists, expire, expireat, expiretime, flushall, flushdb, keys, persist, pexpire, pexpireat
  case pexpiretime, pttl, randomkey, rename, renamenx, scan, touch, ttl, type, unlink

  // Hashes.
  case hdel = 0x40
  case hexists, hget, hgetall, hincrby, hincrbyfloat, hkeys, hlen, hmget, hmset, hrandfield, hscan, hset, hsetnx
  case hstrlen, hvals

  // Lists.
  case lindex = 0x60
  case linsert, llen, lmove, lpop, lpos, lpush, lpushx, lrange, lrem, lset, ltrim, rpop, rpoplpush, rpush, rpushx

  // Sets.
  case sadd = 0x80
  case scard, sdiff, sdiffstore, sinter, sintercard, sinterstore, sismember, smembers, smismember, smove, spop
  case srandmember, srem, sscan, sunion, sunionstore

  // Sorted sets.
  case zadd = 0xA0
  case zcard, zcount, zincrby, zlexcount, zmscore, zpopmax, zpopmin, zrange, zrangebylex, zrangebyscore, zrank, zrem
  case zremrangebylex, zremrangebyrank, zremrangebyscore, zrevrange, zrevrangebylex, zrevrangebyscore, zrevrank, zscan
  case zscore

  /// Implements `WATCH`: returns a token for each key, which changes when the key does.
  case tokens = 0xF0
  /// A reply that was already known when the command was queued; it is returned among the transaction's replies.
  case literal = 0xF1

  /// A group of commands for the same data type.
  enum Family {
    case strings, keys, hashes, lists, sets, sortedSets
  }

  var family: Family {
    switch rawValue >> 5 {
    case 0: .strings
    case 2: .hashes
    case 3: .lists
    case 4: .sets
    case 5: .sortedSets
    default: .keys
    }
  }
}
