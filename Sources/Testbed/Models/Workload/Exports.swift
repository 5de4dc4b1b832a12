// Clients produce command records, so every user of a workload needs them.
@_exported import RaftRecords
