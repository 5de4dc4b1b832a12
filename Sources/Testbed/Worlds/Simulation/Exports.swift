// A simulation reports in the records that all worlds share.
@_exported import RaftRecords
