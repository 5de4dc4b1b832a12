import Glibc

/// Whether what follows from closing a descriptor comes to hold within some twenty seconds.
///
/// It need not hold at once: a program that any other test is starting has copies of all descriptors until it runs.
func eventually(_ holds: () -> Bool) -> Bool {
  for _ in 0..<20_000 {
    if holds() { return true }
    usleep(1_000)
  }
  return false
}
