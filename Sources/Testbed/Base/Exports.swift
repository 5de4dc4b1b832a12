// The testbed shares clocks, threads, descriptors and text decoding with the parts below it.
@_exported import RaftSubprocess
@_exported import RaftSystem
@_exported import RaftUserInput
