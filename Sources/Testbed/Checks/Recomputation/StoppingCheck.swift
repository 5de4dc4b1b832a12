/// A check that stops at its first error.
struct StoppingCheck<Check: AnyObject> {
  private var check: Check?
  /// The error that stopped it.
  private(set) var error: (any Error)?
  /// Whether there was anything to check.
  let wasThere: Bool

  /// Starts a check; `make` returns nil when there is nothing to check.
  init(_ make: () throws -> Check?) {
    do {
      check = try make()
      wasThere = check != nil
    } catch {
      self.error = error
      wasThere = true
    }
  }

  /// Runs `body`, unless the check has already failed.
  mutating func step(_ body: (Check) throws -> Void) {
    guard let check else { return }
    do {
      try body(check)
    } catch {
      self.error = error
      self.check = nil
    }
  }
}
