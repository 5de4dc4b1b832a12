/// Counts the consecutive epochs in which a condition has held.
struct Streak: Hashable, Sendable {
  private(set) var length = 0

  /// Records an epoch, and returns whether the condition has held for at least `patience` consecutive epochs.
  mutating func extend(if condition: Bool, until patience: Int) -> Bool {
    length = condition ? length + 1 : 0
    return length >= patience
  }

  mutating func reset() { length = 0 }
}
