import Glibc

/// Whether a condition that follows from closing a descriptor becomes true within about 20 seconds.
///
/// It may not hold immediately: a child process spawned by another test has copies of all descriptors until it execs.
func eventually(_ holds: () -> Bool) -> Bool {
  for _ in 0..<20_000 {
    if holds() { return true }
    usleep(1_000)
  }
  return false
}
