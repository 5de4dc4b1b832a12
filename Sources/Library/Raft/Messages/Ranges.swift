// The values that a correct node sends, with room to add to them without overflow.

extension Term {
  var isInRange: Bool { rawValue < .max >> 1 }
}

extension LogIndex {
  var isInRange: Bool { rawValue < .max >> 1 }
}

extension LogPosition {
  var isInRange: Bool { term.isInRange && index.isInRange }
}

extension Int {
  var isSnapshotOffset: Bool { (0...Int.max >> 1).contains(self) }
}

extension SnapshotDescription {
  var isPlausible: Bool { last.isInRange && configuration.isPlausible }
}

extension Configuration {
  var isPlausible: Bool {
    // The lists are sorted, so that the last member is the largest.
    !voters.isEmpty
      && [voters, outgoing, learners, learnersNext, witnesses].allSatisfy { list in
        (list.last ?? NodeID(0)) <= NodeID.largest && zip(list, list.dropFirst()).allSatisfy(<)
      }
  }
}
