// The testbed shares clocks, threads, descriptors and text decoding with the modules that it depends on.
@_exported import RaftSystem
@_exported import RaftUserInput
