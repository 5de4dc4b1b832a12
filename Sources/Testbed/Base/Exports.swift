// The testbed uses the same clocks, threads and descriptors as the library.
@_exported import RaftSystem
