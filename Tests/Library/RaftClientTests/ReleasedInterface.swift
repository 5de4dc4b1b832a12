import Raft

// What the library offers to programs since d637354: every symbol with its type, and calls without what has a default.
// Nothing runs here. When this file no longer compiles, the programs of users do not either: give the library back what is
// missing, as a deprecated name where there is a better one. Each `switch` names all cases, as programs do.

private func appendAccepted() {
  let _: any (Sendable & Hashable).Type = AppendAccepted.self
  let _: WritableKeyPath<AppendAccepted, Term> = \.term
  let _: WritableKeyPath<AppendAccepted, Round> = \.round
  let _: WritableKeyPath<AppendAccepted, LogIndex> = \.match
  let _: (Term, Round, LogIndex) -> AppendAccepted = AppendAccepted.init(term:round:match:)
}

private func appendEntries() {
  let _: any (Sendable & Hashable).Type = AppendEntries.self
  let _: WritableKeyPath<AppendEntries, Term> = \.term
  let _: WritableKeyPath<AppendEntries, Round> = \.round
  let _: WritableKeyPath<AppendEntries, LogPosition> = \.previous
  let _: WritableKeyPath<AppendEntries, LogIndex> = \.commit
  let _: WritableKeyPath<AppendEntries, [Entry]> = \.entries
  let _: (Term, Round, LogPosition, LogIndex, [Entry]) -> AppendEntries = AppendEntries.init(
    term:round:previous:commit:entries:)
  let _: KeyPath<AppendEntries, LogIndex> = \.lastIndex
}

private func appendRejected() {
  let _: any (Sendable & Hashable).Type = AppendRejected.self
  let _: WritableKeyPath<AppendRejected, Term> = \.term
  let _: WritableKeyPath<AppendRejected, Round> = \.round
  let _: WritableKeyPath<AppendRejected, LogIndex> = \.previous
  let _: WritableKeyPath<AppendRejected, LogPosition> = \.hint
  let _: (Term, Round, LogIndex, LogPosition) -> AppendRejected = AppendRejected.init(term:round:previous:hint:)
}

private func campaign() {
  let _: any (Sendable & Hashable).Type = Campaign.self
  let _: (Campaign) -> Void = {
    switch $0 {
    case .preVote: break
    case .election: break
    case .transfer: break
    }
  }
}

private func carriedResponses() {
  let _: any (Sendable & Hashable).Type = CarriedResponses.self
  let _: WritableKeyPath<CarriedResponses, [Envelope]> = \.envelopes
  let _: ([Envelope]) -> CarriedResponses = CarriedResponses.init(envelopes:)
}

private func clusterID() {
  let _: any (Sendable & Hashable & CustomStringConvertible).Type = ClusterID.self
  let _: WritableKeyPath<ClusterID, UInt64> = \.high
  let _: WritableKeyPath<ClusterID, UInt64> = \.low
  let _: (UInt64, UInt64) -> ClusterID = ClusterID.init(high:low:)
  let _: (String) -> ClusterID? = ClusterID.init(_:)
}

private func committedRun() {
  let _: any Sendable.Type = CommittedRun.self
  let _: WritableKeyPath<CommittedRun, LogPosition> = \.previous
  let _: WritableKeyPath<CommittedRun, ArraySlice<Entry>> = \.entries
}

private func configuration() {
  let _: any (Sendable & Hashable).Type = Configuration.self
  let _: KeyPath<Configuration, [NodeID]> = \.voters
  let _: KeyPath<Configuration, [NodeID]> = \.outgoing
  let _: KeyPath<Configuration, [NodeID]> = \.learners
  let _: KeyPath<Configuration, [NodeID]> = \.learnersNext
  let _: KeyPath<Configuration, Bool> = \.leavesAutomatically
  let _: ([NodeID], [NodeID]) -> Configuration = Configuration.init(voters:learners:)
  let _: ([NodeID]) -> Configuration = { Configuration(voters: $0) }
  let _: KeyPath<Configuration, Bool> = \.isJoint
  let _: (Configuration, ConfigurationChange) throws(ConfigurationRefusal) -> Configuration = {
    (a, b) throws(ConfigurationRefusal) in try a.applying(b)
  }
  let _: (Configuration, (NodeID) -> Bool) -> Bool = { $0.isQuorum(where: $1) }
  let _: (Configuration, NodeID) -> Bool = { $0.isVoter($1) }
  let _: (Configuration, NodeID) -> Bool = { $0.isLearner($1) }
  let _: KeyPath<Configuration, [NodeID]> = \.members
}

private func configurationChange() {
  let _: any (Sendable & Hashable).Type = ConfigurationChange.self
  let _: WritableKeyPath<ConfigurationChange, [ConfigurationChange.Step]> = \.steps
  let _: WritableKeyPath<ConfigurationChange, ConfigurationChange.Transition> = \.transition
  let _: ([ConfigurationChange.Step], ConfigurationChange.Transition) -> ConfigurationChange = ConfigurationChange.init(
    _:transition:)
  let _: ([ConfigurationChange.Step]) -> ConfigurationChange = { ConfigurationChange($0) }
  let _: ConfigurationChange = ConfigurationChange.leaveJoint
  let _: KeyPath<ConfigurationChange, Bool> = \.leavesJoint
}

private func configurationChangeStep() {
  let _: any (Sendable & Hashable).Type = ConfigurationChange.Step.self
  let _: KeyPath<ConfigurationChange.Step, NodeID> = \.node
  let _: (ConfigurationChange.Step) -> Void = {
    switch $0 {
    case .addVoter(let a): let _: NodeID = a
    case .addLearner(let a): let _: NodeID = a
    case .remove(let a): let _: NodeID = a
    }
  }
}

private func configurationChangeTransition() {
  let _: any (Sendable & Hashable).Type = ConfigurationChange.Transition.self
  let _: (ConfigurationChange.Transition) -> Void = {
    switch $0 {
    case .automatic: break
    case .jointThenLeave: break
    case .jointUntilTold: break
    }
  }
}

private func configurationRefusal() {
  let _: any (Error & Hashable).Type = ConfigurationRefusal.self
  let _: (ConfigurationRefusal) -> Void = {
    switch $0 {
    case .proposal(let a): let _: ProposalRefusal = a
    case .changePending(at: let a): let _: LogIndex = a
    case .mustLeaveJointFirst: break
    case .notJoint: break
    case .noVotersLeft: break
    case .invalidStep(let a): let _: ConfigurationChange.Step = a
    case .learnerBehind(let a, lag: let b): let _: (NodeID, Int) = (a, b)
    }
  }
}

private func durableState() {
  let _: any (Sendable & Hashable).Type = DurableState.self
  let _: WritableKeyPath<DurableState, HardState> = \.hardState
  let _: WritableKeyPath<DurableState, SnapshotDescription> = \.snapshot
  let _: WritableKeyPath<DurableState, [Entry]> = \.entries
  let _: (Configuration) -> DurableState = DurableState.init(bootstrap:)
  let _: (HardState, SnapshotDescription, [Entry]) -> DurableState = DurableState.init(hardState:snapshot:entries:)
}

private func effects() {
  let _: any Sendable.Type = Effects.self
  let _: WritableKeyPath<Effects, ContiguousArray<Envelope>> = \.messages
  let _: WritableKeyPath<Effects, ContiguousArray<Write>> = \.writes
  let _: WritableKeyPath<Effects, ContiguousArray<ReadOutcome>> = \.reads
  let _: WritableKeyPath<Effects, ContiguousArray<SnapshotChunkRequest>> = \.snapshotChunkRequests
  let _: WritableKeyPath<Effects, ContiguousArray<InstallSnapshot>> = \.snapshotChunks
  let _: WritableKeyPath<Effects, ContiguousArray<Event>> = \.events
  let _: () -> Effects = Effects.init
  let _: KeyPath<Effects, Bool> = \.isEmpty
  let _: (inout Effects) -> Void = { $0.removeAll() }
}

private func enlistment() {
  let _: any (Sendable & Hashable).Type = Enlistment.self
  let _: WritableKeyPath<Enlistment, Incarnation> = \.incarnation
  let _: WritableKeyPath<Enlistment, Locality> = \.locality
  let _: WritableKeyPath<Enlistment, UInt16> = \.capacity
  let _: WritableKeyPath<Enlistment, Bool> = \.isRetiring
  let _: WritableKeyPath<Enlistment, Enlistment.Holdings?> = \.feed
  let _: (Incarnation, Locality, UInt16, Bool, Enlistment.Holdings?) -> Enlistment = Enlistment.init(
    incarnation:locality:capacity:isRetiring:feed:)
}

private func enlistmentHoldings() {
  let _: any (Sendable & Hashable).Type = Enlistment.Holdings.self
  let _: WritableKeyPath<Enlistment.Holdings, Term> = \.term
  let _: WritableKeyPath<Enlistment.Holdings, LogIndex> = \.end
  let _: WritableKeyPath<Enlistment.Holdings, LogIndex> = \.commit
  let _: (Term, LogIndex, LogIndex) -> Enlistment.Holdings = Enlistment.Holdings.init(term:end:commit:)
}

private func enlistmentAnswer() {
  let _: any (Sendable & Hashable).Type = EnlistmentAnswer.self
  let _: WritableKeyPath<EnlistmentAnswer, Term> = \.term
  let _: WritableKeyPath<EnlistmentAnswer, NodeID?> = \.leader
  let _: (Term, NodeID?) -> EnlistmentAnswer = EnlistmentAnswer.init(term:leader:)
}

private func entry() {
  let _: any (Sendable & Hashable).Type = Entry.self
  let _: WritableKeyPath<Entry, Term> = \.term
  let _: WritableKeyPath<Entry, Entry.Payload> = \.payload
  let _: (Term, Entry.Payload) -> Entry = Entry.init(term:payload:)
  let _: KeyPath<Entry, Bool> = \.isConfiguration
  let _: KeyPath<Entry, Int> = \.cost
  let _: Int = Entry.overhead
}

private func entryPayload() {
  let _: any (Sendable & Hashable).Type = Entry.Payload.self
  let _: (Entry.Payload) -> Void = {
    switch $0 {
    case .empty: break
    case .command(let a): let _: [UInt8] = a
    case .configuration(let a): let _: ConfigurationChange = a
    }
  }
}

private func envelope() {
  let _: any (Sendable & Hashable).Type = Envelope.self
  let _: WritableKeyPath<Envelope, NodeID> = \.from
  let _: WritableKeyPath<Envelope, NodeID> = \.to
  let _: WritableKeyPath<Envelope, Message> = \.message
  let _: KeyPath<Envelope, NodeID?> = \.via
  let _: (NodeID, NodeID, Message, NodeID?) -> Envelope = Envelope.init(from:to:message:via:)
  let _: (NodeID, NodeID, Message) -> Envelope = { Envelope(from: $0, to: $1, message: $2) }
  let _: KeyPath<Envelope, NodeID> = \.sender
  let _: KeyPath<Envelope, NodeID> = \.receiver
}

private func event() {
  let _: any (Sendable & Hashable).Type = Event.self
  let _: (Event) -> Void = {
    switch $0 {
    case .roleChanged(let a, term: let b): let _: (Role, Term) = (a, b)
    case .leaderChanged(let a, term: let b): let _: (NodeID?, Term) = (a, b)
    case .campaignStarted(let a, term: let b): let _: (Campaign, Term) = (a, b)
    case .logTruncated(first: let a): let _: LogIndex = a
    case .configurationApplied(let a, at: let b): let _: (Configuration, LogIndex) = (a, b)
    case .learnerCaughtUp(let a): let _: NodeID = a
    case .secretaryHired(let a): let _: NodeID = a
    case .secretaryRetiring(let a): let _: NodeID = a
    case .secretaryLost(let a): let _: NodeID = a
    case .transferAborted(let a): let _: NodeID = a
    case .snapshotStarted(let a, last: let b): let _: (NodeID, LogIndex) = (a, b)
    case .stopped(let a): let _: NodeFault = a
    case .snapshotInstalled(last: let a): let _: LogPosition = a
    }
  }
}

private func feedEntries() {
  let _: any (Sendable & Hashable).Type = FeedEntries.self
  let _: WritableKeyPath<FeedEntries, FeedStream> = \.stream
  let _: WritableKeyPath<FeedEntries, Term> = \.term
  let _: WritableKeyPath<FeedEntries, LogPosition> = \.previous
  let _: WritableKeyPath<FeedEntries, [Entry]> = \.entries
  let _: WritableKeyPath<FeedEntries, NodeID?> = \.leader
  let _: (FeedStream, Term, LogPosition, [Entry], NodeID?) -> FeedEntries = FeedEntries.init(
    stream:term:previous:entries:leader:)
}

private func feedRefusal() {
  let _: any (Sendable & Hashable).Type = FeedRefusal.self
  let _: WritableKeyPath<FeedRefusal, FeedStream> = \.stream
  let _: (FeedStream) -> FeedRefusal = FeedRefusal.init(stream:)
}

private func feedRequest() {
  let _: any (Sendable & Hashable).Type = FeedRequest.self
  let _: WritableKeyPath<FeedRequest, FeedStream> = \.stream
  let _: WritableKeyPath<FeedRequest, FeedRequest.Want> = \.want
  let _: (FeedStream, FeedRequest.Want) -> FeedRequest = FeedRequest.init(stream:want:)
}

private func feedRequestWant() {
  let _: any (Sendable & Hashable).Type = FeedRequest.Want.self
  let _: (FeedRequest.Want) -> Void = {
    switch $0 {
    case .entries(after: let a, window: let b): let _: (LogPosition, UInt32) = (a, b)
    case .snapshot(last: let a, offset: let b): let _: (LogIndex, Int) = (a, b)
    }
  }
}

private func feedSnapshot() {
  let _: any (Sendable & Hashable).Type = FeedSnapshot.self
  let _: WritableKeyPath<FeedSnapshot, FeedStream> = \.stream
  let _: WritableKeyPath<FeedSnapshot, SnapshotBox> = \.snapshot
  let _: WritableKeyPath<FeedSnapshot, Int> = \.offset
  let _: WritableKeyPath<FeedSnapshot, [UInt8]> = \.bytes
  let _: WritableKeyPath<FeedSnapshot, Bool> = \.isLast
  let _: (FeedStream, SnapshotDescription, Int, [UInt8], Bool) -> FeedSnapshot = FeedSnapshot.init(
    stream:snapshot:offset:bytes:isLast:)
}

private func feedStream() {
  let _: any (Sendable & Hashable & Comparable).Type = FeedStream.self
  let _: WritableKeyPath<FeedStream, UInt64> = \.rawValue
  let _: (UInt64) -> FeedStream = FeedStream.init(_:)
}

private func groupID() {
  let _: any (Sendable & Hashable & Comparable & CustomStringConvertible).Type = GroupID.self
  let _: WritableKeyPath<GroupID, UInt16> = \.rawValue
  let _: (UInt16) -> GroupID = GroupID.init(_:)
  let _: GroupID = GroupID.first
}

private func hardState() {
  let _: any (Sendable & Hashable).Type = HardState.self
  let _: WritableKeyPath<HardState, Term> = \.term
  let _: WritableKeyPath<HardState, NodeID?> = \.vote
  let _: WritableKeyPath<HardState, LogIndex> = \.commit
  let _: (Term, NodeID?, LogIndex) -> HardState = HardState.init(term:vote:commit:)
  let _: () -> HardState = { HardState() }
}

private func heartbeat() {
  let _: any (Sendable & Hashable).Type = Heartbeat.self
  let _: WritableKeyPath<Heartbeat, Term> = \.term
  let _: WritableKeyPath<Heartbeat, Round> = \.round
  let _: WritableKeyPath<Heartbeat, LogIndex> = \.commit
  let _: (Term, Round, LogIndex) -> Heartbeat = Heartbeat.init(term:round:commit:)
}

private func heartbeatResponse() {
  let _: any (Sendable & Hashable).Type = HeartbeatResponse.self
  let _: WritableKeyPath<HeartbeatResponse, Term> = \.term
  let _: WritableKeyPath<HeartbeatResponse, Round> = \.round
  let _: (Term, Round) -> HeartbeatResponse = HeartbeatResponse.init(term:round:)
}

private func incarnation() {
  let _: any (Sendable & Hashable & Comparable & CustomStringConvertible).Type = Incarnation.self
  let _: WritableKeyPath<Incarnation, UInt64> = \.rawValue
  let _: (UInt64) -> Incarnation = Incarnation.init(_:)
}

private func installSnapshot() {
  let _: any (Sendable & Hashable).Type = InstallSnapshot.self
  let _: WritableKeyPath<InstallSnapshot, Term> = \.term
  let _: WritableKeyPath<InstallSnapshot, Round> = \.round
  let _: WritableKeyPath<InstallSnapshot, SnapshotBox> = \.snapshot
  let _: WritableKeyPath<InstallSnapshot, Int> = \.offset
  let _: WritableKeyPath<InstallSnapshot, [UInt8]> = \.bytes
  let _: WritableKeyPath<InstallSnapshot, Bool> = \.isLast
  let _: (Term, Round, SnapshotDescription, Int, [UInt8], Bool) -> InstallSnapshot = InstallSnapshot.init(
    term:round:snapshot:offset:bytes:isLast:)
}

private func instant() {
  let _: any (Sendable & Hashable & Comparable & CustomStringConvertible).Type = Instant.self
  let _: WritableKeyPath<Instant, Int64> = \.nanoseconds
  let _: (Int64) -> Instant = Instant.init(nanoseconds:)
  let _: Instant = Instant.zero
  let _: Instant = Instant.distantFuture
  let _: (Instant, TimeSpan) -> Instant = { $0 + $1 }
  let _: (Instant, TimeSpan) -> Instant = { $0 - $1 }
  let _: (Instant, Instant) -> TimeSpan = { $0 - $1 }
  let _: KeyPath<Instant, Double> = \.seconds
}

private func invariants() {
  let _: any Sendable.Type = Invariants.self
  let _: () -> Invariants = Invariants.init
  let _: (inout Invariants, RaftNode) -> String? = { $0.check($1) }
}

private func locality() {
  let _: any (Sendable & Hashable & CustomStringConvertible).Type = Locality.self
  let _: WritableKeyPath<Locality, UInt16> = \.rawValue
  let _: (UInt16) -> Locality = Locality.init(_:)
}

private func logIndex() {
  let _: any (Sendable & Hashable & Comparable & CustomStringConvertible).Type = LogIndex.self
  let _: WritableKeyPath<LogIndex, UInt64> = \.rawValue
  let _: (UInt64) -> LogIndex = LogIndex.init(_:)
  let _: LogIndex = LogIndex.zero
  let _: KeyPath<LogIndex, LogIndex> = \.next
  let _: KeyPath<LogIndex, LogIndex> = \.previous
  let _: (LogIndex, Int) -> LogIndex = { $0 + $1 }
  let _: (LogIndex, LogIndex) -> Int = { $0 - $1 }
}

private func logPosition() {
  let _: any (Sendable & Hashable & Comparable & CustomStringConvertible).Type = LogPosition.self
  let _: WritableKeyPath<LogPosition, LogIndex> = \.index
  let _: WritableKeyPath<LogPosition, Term> = \.term
  let _: (LogIndex, Term) -> LogPosition = LogPosition.init(index:term:)
  let _: LogPosition = LogPosition.zero
}

private func message() {
  let _: any (Sendable & Hashable).Type = Message.self
  let _: (Message) -> Void = {
    switch $0 {
    case .preVoteRequest(let a): let _: PreVoteRequest = a
    case .preVoteResponse(let a): let _: PreVoteResponse = a
    case .voteRequest(let a): let _: VoteRequest = a
    case .voteResponse(let a): let _: VoteResponse = a
    case .appendEntries(let a): let _: AppendEntries = a
    case .appendAccepted(let a): let _: AppendAccepted = a
    case .appendRejected(let a): let _: AppendRejected = a
    case .heartbeat(let a): let _: Heartbeat = a
    case .heartbeatResponse(let a): let _: HeartbeatResponse = a
    case .installSnapshot(let a): let _: InstallSnapshot = a
    case .snapshotReceived(let a): let _: SnapshotReceived = a
    case .timeoutNow(let a): let _: TimeoutNow = a
    case .readIndexRequest(let a): let _: ReadIndexRequest = a
    case .readIndexResponse(let a): let _: ReadIndexResponse = a
    case .relayAppend(let a): let _: RelayAppend = a
    case .relayNotice(let a): let _: RelayNotice = a
    case .carriedResponses(let a): let _: CarriedResponses = a
    case .enlistment(let a): let _: Enlistment = a
    case .enlistmentAnswer(let a): let _: EnlistmentAnswer = a
    case .feedRequest(let a): let _: FeedRequest = a
    case .feedEntries(let a): let _: FeedEntries = a
    case .feedSnapshot(let a): let _: FeedSnapshot = a
    case .feedRefusal(let a): let _: FeedRefusal = a
    case .quorumReadRequest(let a): let _: QuorumReadRequest = a
    case .quorumReadResponse(let a): let _: QuorumReadResponse = a
    }
  }
}

private func nodeCounters() {
  let _: any (Sendable & Hashable).Type = NodeCounters.self
  let _: WritableKeyPath<NodeCounters, Int> = \.leaseReads
  let _: WritableKeyPath<NodeCounters, Int> = \.roundReads
  let _: WritableKeyPath<NodeCounters, Int> = \.readsHeldForTerm
  let _: WritableKeyPath<NodeCounters, Int> = \.quorumStepDowns
  let _: WritableKeyPath<NodeCounters, Int> = \.stallStepDowns
  let _: WritableKeyPath<NodeCounters, Int> = \.appendsRejected
  let _: WritableKeyPath<NodeCounters, Int> = \.roundsRepeated
  let _: WritableKeyPath<NodeCounters, Int> = \.campaignsIgnored
  let _: WritableKeyPath<NodeCounters, Int> = \.commitsLearntFromVoters
  let _: WritableKeyPath<NodeCounters, Int> = \.snapshotsUnneeded
  let _: WritableKeyPath<NodeCounters, Int> = \.transfersOverdue
  let _: WritableKeyPath<NodeCounters, Int> = \.batchesRelayed
  let _: WritableKeyPath<NodeCounters, Int> = \.relaysTakenOver
  let _: () -> NodeCounters = NodeCounters.init
  let _: (NodeCounters, NodeCounters) -> NodeCounters = { $0 + $1 }
}

private func nodeFault() {
  let _: any (Error & Hashable & CustomStringConvertible).Type = NodeFault.self
  let _: (NodeFault) -> Void = {
    switch $0 {
    case .acknowledgedEntriesLost(commit: let a, last: let b): let _: (LogIndex, LogIndex) = (a, b)
    case .committedEntryContradicted(at: let a, held: let b, received: let c): let _: (LogIndex, Term, Term) = (a, b, c)
    case .twoLeaders(term: let a, let b, let c): let _: (Term, NodeID, NodeID) = (a, b, c)
    case .durableWriteFailed(after: let a): let _: WriteSequence = a
    case .stateMachineFailed: break
    }
  }
}

private func nodeID() {
  let _: any (Sendable & Hashable & Comparable & CustomStringConvertible).Type = NodeID.self
  let _: NodeID = NodeID.largest
  let _: WritableKeyPath<NodeID, UInt32> = \.rawValue
  let _: (UInt32) -> NodeID = NodeID.init(_:)
  let _: KeyPath<NodeID, Int> = \.slot
}

private func observerCounters() {
  let _: any (Sendable & Hashable).Type = ObserverCounters.self
  let _: WritableKeyPath<ObserverCounters, Int> = \.sourceChanges
  let _: WritableKeyPath<ObserverCounters, Int> = \.streamsRestarted
  let _: WritableKeyPath<ObserverCounters, Int> = \.snapshots
  let _: () -> ObserverCounters = ObserverCounters.init
  let _: (ObserverCounters, ObserverCounters) -> ObserverCounters = { $0 + $1 }
}

private func observerEffects() {
  let _: any Sendable.Type = ObserverEffects.self
  let _: WritableKeyPath<ObserverEffects, ContiguousArray<Envelope>> = \.messages
  let _: WritableKeyPath<ObserverEffects, ContiguousArray<CommittedRun>> = \.entries
  let _: WritableKeyPath<ObserverEffects, ContiguousArray<FeedSnapshot>> = \.snapshotChunks
  let _: WritableKeyPath<ObserverEffects, ContiguousArray<ReadOutcome>> = \.reads
  let _: () -> ObserverEffects = ObserverEffects.init
  let _: KeyPath<ObserverEffects, Bool> = \.isEmpty
}

private func observerNode() {
  let _: any Sendable.Type = ObserverNode.self
  let _: KeyPath<ObserverNode, NodeID> = \.id
  let _: KeyPath<ObserverNode, ObserverSettings> = \.settings
  let _: WritableKeyPath<ObserverNode, ObserverEffects> = \.effects
  let _: KeyPath<ObserverNode, Term> = \.term
  let _: KeyPath<ObserverNode, NodeID?> = \.leader
  let _: KeyPath<ObserverNode, LogPosition> = \.last
  let _: KeyPath<ObserverNode, ObserverCounters> = \.counters
  let _: KeyPath<ObserverNode, Bool> = \.isContradicted
  let _: KeyPath<ObserverNode, NodeID?> = \.source
  let _: (NodeID, Incarnation, ObserverSettings, [NodeID], Instant) -> ObserverNode = ObserverNode.init(
    id:incarnation:settings:sources:now:)
  let _: KeyPath<ObserverNode, Instant> = \.nextDeadline
  let _: (inout ObserverNode, [NodeID]) -> Void = { $0.setSources($1) }
  let _: (inout ObserverNode, Envelope, Instant) -> Void = { $0.receive($1, at: $2) }
  let _: (inout ObserverNode, Instant) -> Void = { $0.advance(to: $1) }
  let _: (inout ObserverNode, ReadID, Instant) -> Void = { $0.requestReadIndex($1, at: $2) }
  let _: (inout ObserverNode, Instant) -> Void = { $0.noteLagging(at: $1) }
  let _: (ObserverNode, SnapshotDescription) -> Bool = { $0.isAwaiting($1) }
  let _: (inout ObserverNode, SnapshotDescription, Instant) -> Void = { $0.snapshotInstalled($1, at: $2) }
  let _: (inout ObserverNode, SnapshotDescription, Instant) -> Void = { $0.snapshotRefused($1, at: $2) }
}

private func observerSettings() {
  let _: any (Sendable & Hashable).Type = ObserverSettings.self
  let _: WritableKeyPath<ObserverSettings, TimeSpan> = \.requestInterval
  let _: WritableKeyPath<ObserverSettings, TimeSpan> = \.sourceTimeout
  let _: WritableKeyPath<ObserverSettings, TimeSpan> = \.sourceAvoidance
  let _: WritableKeyPath<ObserverSettings, UInt32> = \.window
  let _: WritableKeyPath<ObserverSettings, ObserverSettings.FeedPreference> = \.feed
  let _: WritableKeyPath<ObserverSettings, ObserverSettings.ReadIndexSource> = \.readIndex
  let _: () -> ObserverSettings = ObserverSettings.init
}

private func observerSettingsFeedPreference() {
  let _: any (Sendable & Hashable).Type = ObserverSettings.FeedPreference.self
  let _: (ObserverSettings.FeedPreference) -> Void = {
    switch $0 {
    case .nearest: break
    case .leader: break
    }
  }
}

private func observerSettingsReadIndexSource() {
  let _: any (Sendable & Hashable & CaseIterable & RawRepresentable).Type = ObserverSettings.ReadIndexSource.self
  let _: (ObserverSettings.ReadIndexSource) -> Void = {
    switch $0 {
    case .leader: break
    case .quorum: break
    }
  }
}

private func preVoteRequest() {
  let _: any (Sendable & Hashable).Type = PreVoteRequest.self
  let _: WritableKeyPath<PreVoteRequest, Term> = \.term
  let _: WritableKeyPath<PreVoteRequest, LogPosition> = \.last
  let _: (Term, LogPosition) -> PreVoteRequest = PreVoteRequest.init(term:last:)
}

private func preVoteResponse() {
  let _: any (Sendable & Hashable).Type = PreVoteResponse.self
  let _: WritableKeyPath<PreVoteResponse, Term> = \.term
  let _: WritableKeyPath<PreVoteResponse, Bool> = \.isGranted
  let _: WritableKeyPath<PreVoteResponse, LogPosition> = \.committed
  let _: (Term, Bool, LogPosition) -> PreVoteResponse = PreVoteResponse.init(term:isGranted:committed:)
  let _: (Term, Bool) -> PreVoteResponse = { PreVoteResponse(term: $0, isGranted: $1) }
}

private func proposalRefusal() {
  let _: any (Error & Hashable).Type = ProposalRefusal.self
  let _: (ProposalRefusal) -> Void = {
    switch $0 {
    case .notLeader(hint: let a): let _: NodeID? = a
    case .transferring(to: let a): let _: NodeID = a
    case .logFull: break
    case .removed: break
    }
  }
}

private func quorumReadRequest() {
  let _: any (Sendable & Hashable).Type = QuorumReadRequest.self
  let _: WritableKeyPath<QuorumReadRequest, ReadID> = \.id
  let _: (ReadID) -> QuorumReadRequest = QuorumReadRequest.init(id:)
}

private func quorumReadResponse() {
  let _: any (Sendable & Hashable).Type = QuorumReadResponse.self
  let _: WritableKeyPath<QuorumReadResponse, ReadID> = \.id
  let _: WritableKeyPath<QuorumReadResponse, Term> = \.term
  let _: WritableKeyPath<QuorumReadResponse, LogIndex> = \.last
  let _: WritableKeyPath<QuorumReadResponse, Configuration?> = \.configuration
  let _: (ReadID, Term, LogIndex, Configuration?) -> QuorumReadResponse = QuorumReadResponse.init(
    id:term:last:configuration:)
}

private func quorumTable() {
  let _: any Sendable.Type = QuorumTable.self
  let _: Int = QuorumTable.largestCount
  let _: ([UInt64], [UInt64]) -> QuorumTable? = QuorumTable.init(incoming:outgoing:)
  let _: ([UInt64]) -> QuorumTable? = { QuorumTable(incoming: $0) }
  let _: (QuorumTable, (UInt64) -> LogIndex?) -> LogIndex? = { $0.committed(acknowledged: $1) }
  let _: (QuorumTable, (UInt64) -> Bool?) -> QuorumTable.Vote = { $0.vote(granted: $1) }
}

private func quorumTableVote() {
  let _: any (Sendable & Hashable & CaseIterable & RawRepresentable).Type = QuorumTable.Vote.self
  let _: (QuorumTable.Vote) -> Void = {
    switch $0 {
    case .won: break
    case .lost: break
    case .pending: break
    }
  }
}

private func raftNode() {
  let _: any Sendable.Type = RaftNode.self
  let _: KeyPath<RaftNode, NodeID> = \.id
  let _: KeyPath<RaftNode, Settings> = \.settings
  let _: WritableKeyPath<RaftNode, Effects> = \.effects
  let _: KeyPath<RaftNode, Term> = \.term
  let _: KeyPath<RaftNode, NodeID?> = \.vote
  let _: KeyPath<RaftNode, Role> = \.role
  let _: KeyPath<RaftNode, NodeID?> = \.leader
  let _: KeyPath<RaftNode, Configuration> = \.configuration
  let _: KeyPath<RaftNode, LogIndex> = \.commitIndex
  let _: KeyPath<RaftNode, LogIndex> = \.appliedIndex
  let _: KeyPath<RaftNode, NodeCounters> = \.counters
  let _: KeyPath<RaftNode, NodeFault?> = \.fault
  let _: (RaftNode, LogIndex) -> Term? = { $0.term(at: $1) }
  let _: (RaftNode, LogIndex) -> Entry = { $0.entry(at: $1) }
  let _: KeyPath<RaftNode, LogIndex> = \.firstIndex
  let _: KeyPath<RaftNode, LogPosition> = \.lastPosition
  let _: (RaftNode, NodeID) -> LogIndex = { $0.matchIndex(of: $1) }
  let _: KeyPath<RaftNode, SnapshotDescription> = \.snapshot
  let _: KeyPath<RaftNode, LogIndex> = \.durableIndex
  let _: KeyPath<RaftNode, LogIndex> = \.applicableIndex
  let _: KeyPath<RaftNode, Instant> = \.nextDeadline
  let _: (NodeID, DurableState, Settings, RandomSource, Instant) throws(RecoveryRefusal) -> RaftNode = RaftNode.init(
    id:state:settings:random:now:)
  let _: (inout RaftNode, [UInt8]) throws(ProposalRefusal) -> LogPosition = { (a, b) throws(ProposalRefusal) in
    try a.propose(b)
  }
  let _: (inout RaftNode, NodeID, Instant) throws(TransferRefusal) -> Void = { (a, b, c) throws(TransferRefusal) in
    try a.transferLeadership(to: b, at: c)
  }
  let _: KeyPath<RaftNode, Bool> = \.hasOwnEffects
  let _: (inout RaftNode, Envelope, Instant) -> Void = { $0.receive($1, at: $2) }
  let _: (inout RaftNode, Instant) -> Void = { $0.advance(to: $1) }
  let _: (inout RaftNode, Instant) -> Void = { $0.endTurn(at: $1) }
  let _: (inout RaftNode, WriteSequence, Instant) -> Void = { $0.writesCompleted(through: $1, at: $2) }
  let _: (inout RaftNode, Instant) -> Void = { $0.writeFailed(at: $1) }
  let _: (inout RaftNode, Instant) -> Void = { $0.stateMachineFailed(at: $1) }
  let _: KeyPath<RaftNode, SnapshotDescription?> = \.snapshotDescription
  let _: (inout RaftNode, LogIndex, LogIndex) -> Void = { $0.compact(snapshotAt: $1, keepingFrom: $2) }
  let _: (inout RaftNode, SnapshotChunkRequest, [UInt8], Bool, Instant) -> Void = {
    $0.supplySnapshotChunk($1, bytes: $2, isLast: $3, at: $4)
  }
  let _: (inout RaftNode, SnapshotDescription, Instant) -> Void = { $0.snapshotInstalled($1, at: $2) }
  let _: (inout RaftNode, SnapshotDescription, Instant) -> Void = { $0.snapshotRefused($1, at: $2) }
  let _: KeyPath<RaftNode, [RaftNode.Worker]> = \.fleetAtWork
  let _: (inout RaftNode, ContiguousArray<Locality?>) -> Void = { $0.setLocalities($1) }
  let _: (inout RaftNode, ConfigurationChange) throws(ConfigurationRefusal) -> LogPosition = {
    (a, b) throws(ConfigurationRefusal) in try a.propose(b)
  }
  let _: (inout RaftNode, LogIndex, Instant) -> Void = { $0.applied(through: $1, at: $2) }
  let _: (inout RaftNode, Instant) -> Void = { $0.campaign(at: $1) }
  let _: (inout RaftNode, ReadID, Instant) -> Void = { $0.requestReadIndex($1, at: $2) }
  let _: (inout RaftNode, inout Invariants) -> String? = { $0.check(with: &$1) }
}

private func raftNodeWorker() {
  let _: any (Sendable & Hashable).Type = RaftNode.Worker.self
  let _: WritableKeyPath<RaftNode.Worker, NodeID> = \.node
  let _: WritableKeyPath<RaftNode.Worker, Int> = \.targets
  let _: WritableKeyPath<RaftNode.Worker, Bool> = \.isRetiring
}

private func randomSource() {
  let _: any (Sendable & Hashable).Type = RandomSource.self
  let _: (UInt64, UInt64) -> RandomSource = RandomSource.init(seed:stream:)
  let _: (UInt64) -> RandomSource = { RandomSource(seed: $0) }
  let _: (UInt64) -> UInt64 = RandomSource.mix(_:)
  let _: (inout RandomSource) -> UInt64 = { $0.next() }
  let _: (inout RandomSource, UInt64) -> UInt64 = { $0.next(below: $1) }
  let _: (inout RandomSource) -> Double = { $0.nextUnit() }
  let _: (inout RandomSource, Double) -> Bool = { $0.nextBool(probability: $1) }
  let _: (inout RandomSource, ClosedRange<TimeSpan>) -> TimeSpan = { $0.next(in: $1) }
  let _: (inout RandomSource) -> RandomSource = { $0.split() }
}

private func readID() {
  let _: any (Sendable & Hashable).Type = ReadID.self
  let _: WritableKeyPath<ReadID, UInt64> = \.rawValue
  let _: (UInt64) -> ReadID = ReadID.init(_:)
}

private func readIndexRequest() {
  let _: any (Sendable & Hashable).Type = ReadIndexRequest.self
  let _: WritableKeyPath<ReadIndexRequest, Term> = \.term
  let _: WritableKeyPath<ReadIndexRequest, ReadID> = \.id
  let _: (Term, ReadID) -> ReadIndexRequest = ReadIndexRequest.init(term:id:)
}

private func readIndexResponse() {
  let _: any (Sendable & Hashable).Type = ReadIndexResponse.self
  let _: WritableKeyPath<ReadIndexResponse, Term> = \.term
  let _: WritableKeyPath<ReadIndexResponse, ReadID> = \.id
  let _: WritableKeyPath<ReadIndexResponse, LogIndex?> = \.index
  let _: (Term, ReadID, LogIndex?) -> ReadIndexResponse = ReadIndexResponse.init(term:id:index:)
}

private func readOutcome() {
  let _: any (Sendable & Hashable).Type = ReadOutcome.self
  let _: WritableKeyPath<ReadOutcome, ReadID> = \.id
  let _: WritableKeyPath<ReadOutcome, LogIndex?> = \.index
  let _: (ReadID, LogIndex?) -> ReadOutcome = ReadOutcome.init(id:index:)
}

private func recoveryRefusal() {
  let _: any (Error & Hashable & CustomStringConvertible).Type = RecoveryRefusal.self
  let _: (RecoveryRefusal) -> Void = {
    switch $0 {
    case .identifierTooLarge(let a): let _: NodeID = a
    case .commitBeyondLog(commit: let a, last: let b): let _: (LogIndex, LogIndex) = (a, b)
    case .entryBeyondTerm(last: let a, term: let b): let _: (LogPosition, Term) = (a, b)
    }
  }
}

private func relayAppend() {
  let _: any (Sendable & Hashable).Type = RelayAppend.self
  let _: WritableKeyPath<RelayAppend, AppendEntries> = \.append
  let _: WritableKeyPath<RelayAppend, Incarnation> = \.incarnation
  let _: WritableKeyPath<RelayAppend, UInt32> = \.assignment
  let _: WritableKeyPath<RelayAppend, [RelayTarget]> = \.targets
  // Only of stored properties may one be read while another one is changed.
  func dropServed(_ batch: inout RelayAppend) { batch.targets.removeAll { $0.next > batch.append.previous.index } }
  let _: (AppendEntries, Incarnation, UInt32, [RelayTarget]) -> RelayAppend = RelayAppend.init(
    append:incarnation:assignment:targets:)
}

private func relayNotice() {
  let _: any (Sendable & Hashable).Type = RelayNotice.self
  let _: WritableKeyPath<RelayNotice, Term> = \.term
  let _: WritableKeyPath<RelayNotice, Incarnation> = \.incarnation
  let _: WritableKeyPath<RelayNotice, RelayNotice.Reason> = \.reason
  let _: (Term, Incarnation, RelayNotice.Reason) -> RelayNotice = RelayNotice.init(term:incarnation:reason:)
}

private func relayNoticeReason() {
  let _: any (Sendable & Hashable).Type = RelayNotice.Reason.self
  let _: (RelayNotice.Reason) -> Void = {
    switch $0 {
    case .gap(let a): let _: NodeID = a
    case .overloaded: break
    }
  }
}

private func relayTarget() {
  let _: any (Sendable & Hashable).Type = RelayTarget.self
  let _: WritableKeyPath<RelayTarget, NodeID> = \.node
  let _: WritableKeyPath<RelayTarget, LogIndex> = \.next
  let _: (NodeID, LogIndex) -> RelayTarget = RelayTarget.init(node:next:)
}

private func role() {
  let _: any (Sendable & Hashable).Type = Role.self
  let _: (Role) -> Void = {
    switch $0 {
    case .follower: break
    case .preCandidate: break
    case .candidate: break
    case .leader: break
    }
  }
}

private func round() {
  let _: any (Sendable & Hashable & Comparable & CustomStringConvertible).Type = Round.self
  let _: WritableKeyPath<Round, UInt64> = \.rawValue
  let _: (UInt64) -> Round = Round.init(_:)
  let _: Round = Round.zero
  let _: KeyPath<Round, Round> = \.next
}

private func secretaryCounters() {
  let _: any (Sendable & Hashable).Type = SecretaryCounters.self
  let _: WritableKeyPath<SecretaryCounters, Int> = \.batches
  let _: WritableKeyPath<SecretaryCounters, Int> = \.cuts
  let _: WritableKeyPath<SecretaryCounters, Int> = \.dropped
  let _: WritableKeyPath<SecretaryCounters, Int> = \.gaps
  let _: WritableKeyPath<SecretaryCounters, Int> = \.carried
  let _: () -> SecretaryCounters = SecretaryCounters.init
  let _: (SecretaryCounters, SecretaryCounters) -> SecretaryCounters = { $0 + $1 }
}

private func secretaryNode() {
  let _: any Sendable.Type = SecretaryNode.self
  let _: KeyPath<SecretaryNode, NodeID> = \.id
  let _: KeyPath<SecretaryNode, Incarnation> = \.incarnation
  let _: KeyPath<SecretaryNode, SecretarySettings> = \.settings
  let _: WritableKeyPath<SecretaryNode, ContiguousArray<Envelope>> = \.messages
  let _: KeyPath<SecretaryNode, Term> = \.seenTerm
  let _: KeyPath<SecretaryNode, NodeID?> = \.leader
  let _: KeyPath<SecretaryNode, Bool> = \.isRetiring
  let _: KeyPath<SecretaryNode, SecretaryCounters> = \.counters
  let _: (NodeID, Incarnation, SecretarySettings, [NodeID], Instant) -> SecretaryNode = SecretaryNode.init(
    id:incarnation:settings:contacts:now:)
  let _: KeyPath<SecretaryNode, (end: LogIndex, committed: LogIndex)> = \.held
  let _: KeyPath<SecretaryNode, Instant> = \.nextDeadline
  let _: (inout SecretaryNode, [NodeID]) -> Void = { $0.setContacts($1) }
  let _: (inout SecretaryNode, Envelope, Instant) -> Void = { $0.receive($1, at: $2) }
  let _: (inout SecretaryNode, Instant) -> Void = { $0.advance(to: $1) }
  let _: (inout SecretaryNode, Instant) -> Void = { $0.endTurn(at: $1) }
  let _: (inout SecretaryNode, Instant) -> Void = { $0.retire(at: $1) }
}

private func secretarySettings() {
  let _: any (Sendable & Hashable).Type = SecretarySettings.self
  let _: WritableKeyPath<SecretarySettings, Locality> = \.locality
  let _: WritableKeyPath<SecretarySettings, UInt16> = \.capacity
  let _: WritableKeyPath<SecretarySettings, TimeSpan> = \.enlistmentInterval
  let _: WritableKeyPath<SecretarySettings, TimeSpan> = \.longestHold
  let _: WritableKeyPath<SecretarySettings, Int> = \.maximumQueuedBytes
  let _: WritableKeyPath<SecretarySettings, Int> = \.feedCapacity
  let _: WritableKeyPath<SecretarySettings, Int> = \.maximumBytesPerMessage
  let _: WritableKeyPath<SecretarySettings, Int> = \.maximumFeeds
  let _: WritableKeyPath<SecretarySettings, TimeSpan> = \.feedExpiry
  let _: (Locality) -> SecretarySettings = SecretarySettings.init(locality:)
}

private func settings() {
  let _: any (Sendable & Hashable).Type = Settings.self
  let _: WritableKeyPath<Settings, ClosedRange<TimeSpan>> = \.electionTimeout
  let _: WritableKeyPath<Settings, TimeSpan> = \.heartbeatInterval
  let _: WritableKeyPath<Settings, Bool> = \.usesPreVote
  let _: WritableKeyPath<Settings, Bool> = \.checksQuorum
  let _: WritableKeyPath<Settings, Int> = \.maximumEntriesPerMessage
  let _: WritableKeyPath<Settings, Int> = \.maximumBytesPerMessage
  let _: WritableKeyPath<Settings, Int> = \.maximumInflightMessages
  let _: WritableKeyPath<Settings, Int> = \.maximumUncommittedBytes
  let _: WritableKeyPath<Settings, Int> = \.snapshotChunkBytes
  let _: WritableKeyPath<Settings, Int> = \.promotionLag
  let _: WritableKeyPath<Settings, TimeSpan> = \.readBatchInterval
  let _: WritableKeyPath<Settings, Settings.ReadConfirmation> = \.readConfirmation
  let _: WritableKeyPath<Settings, TimeSpan?> = \.commitStallTimeout
  let _: WritableKeyPath<Settings, TimeSpan> = \.relayTimeout
  let _: WritableKeyPath<Settings, Settings.RelayReach> = \.relayReach
  let _: WritableKeyPath<Settings, Settings.AcknowledgementRoute> = \.acknowledgements
  let _: WritableKeyPath<Settings, Int> = \.maximumSecretaries
  let _: WritableKeyPath<Settings, Int> = \.maximumFeeds
  let _: WritableKeyPath<Settings, TimeSpan> = \.feedExpiry
  let _: () -> Settings = Settings.init
}

private func settingsAcknowledgementRoute() {
  let _: any (Sendable & Hashable & CaseIterable & RawRepresentable).Type = Settings.AcknowledgementRoute.self
  let _: (Settings.AcknowledgementRoute) -> Void = {
    switch $0 {
    case .direct: break
    case .carried: break
    }
  }
}

private func settingsReadConfirmation() {
  let _: any (Sendable & Hashable).Type = Settings.ReadConfirmation.self
  let _: (Settings.ReadConfirmation) -> Void = {
    switch $0 {
    case .round: break
    case .lease(clockDriftPartsPerMillion: let a): let _: Int = a
    }
  }
}

private func settingsRelayReach() {
  let _: any (Sendable & Hashable & CaseIterable & RawRepresentable).Type = Settings.RelayReach.self
  let _: (Settings.RelayReach) -> Void = {
    switch $0 {
    case .locality: break
    case .group: break
    }
  }
}

private func snapshotBox() {
  let _: any (Sendable & Hashable).Type = SnapshotBox.self
  let _: KeyPath<SnapshotBox, SnapshotDescription> = \.value
  let _: (SnapshotBox) -> Void = {
    switch $0 {
    case .description(let a): let _: SnapshotDescription = a
    }
  }
}

private func snapshotChunkRequest() {
  let _: any (Sendable & Hashable).Type = SnapshotChunkRequest.self
  let _: WritableKeyPath<SnapshotChunkRequest, NodeID> = \.to
  let _: WritableKeyPath<SnapshotChunkRequest, LogIndex> = \.last
  let _: WritableKeyPath<SnapshotChunkRequest, Int> = \.offset
  let _: WritableKeyPath<SnapshotChunkRequest, Int> = \.limit
  let _: (NodeID, LogIndex, Int, Int) -> SnapshotChunkRequest = SnapshotChunkRequest.init(to:last:offset:limit:)
}

private func snapshotDescription() {
  let _: any (Sendable & Hashable).Type = SnapshotDescription.self
  let _: WritableKeyPath<SnapshotDescription, LogPosition> = \.last
  let _: WritableKeyPath<SnapshotDescription, Configuration> = \.configuration
  let _: (LogPosition, Configuration) -> SnapshotDescription = SnapshotDescription.init(last:configuration:)
}

private func snapshotReceived() {
  let _: any (Sendable & Hashable).Type = SnapshotReceived.self
  let _: WritableKeyPath<SnapshotReceived, Term> = \.term
  let _: WritableKeyPath<SnapshotReceived, Round> = \.round
  let _: WritableKeyPath<SnapshotReceived, LogIndex> = \.last
  let _: WritableKeyPath<SnapshotReceived, SnapshotReceived.Progress> = \.progress
  let _: (Term, Round, LogIndex, SnapshotReceived.Progress) -> SnapshotReceived = SnapshotReceived.init(
    term:round:last:progress:)
}

private func snapshotReceivedProgress() {
  let _: any (Sendable & Hashable).Type = SnapshotReceived.Progress.self
  let _: (SnapshotReceived.Progress) -> Void = {
    switch $0 {
    case .wanted(offset: let a): let _: Int = a
    case .installed: break
    }
  }
}

private func term() {
  let _: any (Sendable & Hashable & Comparable & CustomStringConvertible).Type = Term.self
  let _: WritableKeyPath<Term, UInt64> = \.rawValue
  let _: (UInt64) -> Term = Term.init(_:)
  let _: Term = Term.zero
  let _: KeyPath<Term, Term> = \.next
}

private func timeSpan() {
  let _: any (Sendable & Hashable & Comparable & CustomStringConvertible).Type = TimeSpan.self
  let _: WritableKeyPath<TimeSpan, Int64> = \.nanoseconds
  let _: (Int64) -> TimeSpan = TimeSpan.init(nanoseconds:)
  let _: TimeSpan = TimeSpan.zero
  let _: (Int64) -> TimeSpan = TimeSpan.nanoseconds(_:)
  let _: (Int64) -> TimeSpan = TimeSpan.microseconds(_:)
  let _: (Int64) -> TimeSpan = TimeSpan.milliseconds(_:)
  let _: (Int64) -> TimeSpan = TimeSpan.seconds(_:)
  let _: (Double) -> TimeSpan = TimeSpan.init(seconds:)
  let _: (Double) -> TimeSpan = TimeSpan.init(milliseconds:)
  let _: KeyPath<TimeSpan, Double> = \.seconds
  let _: KeyPath<TimeSpan, Double> = \.milliseconds
  let _: (TimeSpan, TimeSpan) -> TimeSpan = { $0 + $1 }
  let _: (TimeSpan, TimeSpan) -> TimeSpan = { $0 - $1 }
  let _: (TimeSpan, Int64) -> TimeSpan = { $0 * $1 }
  let _: (TimeSpan, Int64) -> TimeSpan = { $0 / $1 }
}

private func timeoutNow() {
  let _: any (Sendable & Hashable).Type = TimeoutNow.self
  let _: WritableKeyPath<TimeoutNow, Term> = \.term
  let _: WritableKeyPath<TimeoutNow, LogPosition> = \.last
  let _: (Term, LogPosition) -> TimeoutNow = TimeoutNow.init(term:last:)
}

private func transferRefusal() {
  let _: any (Error & Hashable).Type = TransferRefusal.self
  let _: (TransferRefusal) -> Void = {
    switch $0 {
    case .notLeader(hint: let a): let _: NodeID? = a
    case .alreadyLeader: break
    case .notVoter(let a): let _: NodeID = a
    case .alreadyTransferring(to: let a): let _: NodeID = a
    }
  }
}

private func voteRequest() {
  let _: any (Sendable & Hashable).Type = VoteRequest.self
  let _: WritableKeyPath<VoteRequest, Term> = \.term
  let _: WritableKeyPath<VoteRequest, LogPosition> = \.last
  let _: WritableKeyPath<VoteRequest, Bool> = \.isTransfer
  let _: (Term, LogPosition, Bool) -> VoteRequest = VoteRequest.init(term:last:isTransfer:)
}

private func voteResponse() {
  let _: any (Sendable & Hashable).Type = VoteResponse.self
  let _: WritableKeyPath<VoteResponse, Term> = \.term
  let _: WritableKeyPath<VoteResponse, Bool> = \.isGranted
  let _: WritableKeyPath<VoteResponse, LogPosition> = \.committed
  let _: (Term, Bool, LogPosition) -> VoteResponse = VoteResponse.init(term:isGranted:committed:)
  let _: (Term, Bool) -> VoteResponse = { VoteResponse(term: $0, isGranted: $1) }
}

private func write() {
  let _: any Sendable.Type = Write.self
  let _: WritableKeyPath<Write, WriteSequence> = \.sequence
  let _: WritableKeyPath<Write, HardState?> = \.hardState
  let _: WritableKeyPath<Write, LogIndex> = \.firstIndex
  let _: WritableKeyPath<Write, ArraySlice<Entry>> = \.entries
  let _: (WriteSequence, HardState?, LogIndex, ArraySlice<Entry>) -> Write = Write.init(
    sequence:hardState:firstIndex:entries:)
}

private func writeSequence() {
  let _: any (Sendable & Hashable & Comparable).Type = WriteSequence.self
  let _: WritableKeyPath<WriteSequence, UInt64> = \.rawValue
  let _: (UInt64) -> WriteSequence = WriteSequence.init(_:)
}
