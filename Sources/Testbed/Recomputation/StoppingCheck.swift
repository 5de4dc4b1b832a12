/// A check that goes on until it finds something.
struct StoppingCheck<Check: AnyObject> {
  private var check: Check?
  /// What ended it before its end.
  private(set) var error: (any Error)?
  /// Whether there was anything to check.
  let wasThere: Bool

  /// Begins a check; `make` gives none when there is nothing to check.
  init(_ make: () throws -> Check?) {
    do {
      check = try make()
      wasThere = check != nil
    } catch {
      self.error = error
      wasThere = true
    }
  }

  /// Goes on, unless something was found before.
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
