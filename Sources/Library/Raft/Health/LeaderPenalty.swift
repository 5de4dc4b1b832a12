/// How unsuitable a member is as leader. Fields are compared in order of priority.
struct LeaderPenalty: Sendable, Comparable {
  var isStopping = false
  var isWitness = false
  var storage = StorageCondition.sound
  var isSlow = false
  var isLeaving = false

  static func < (left: LeaderPenalty, right: LeaderPenalty) -> Bool { left.rank < right.rank }

  private var rank: UInt8 {
    (isStopping ? 32 : 0) | (isWitness ? 16 : 0) | storage.rawValue << 2 | (isSlow ? 2 : 0) | (isLeaving ? 1 : 0)
  }
}
