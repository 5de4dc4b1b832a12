/*
 * Commit quorums of a configured size q, through changes of the voters and of q.
 *
 * Properties, each an assertion named in a comment: election safety and leader completeness. Nodes copy and commit
 * only the leader's log, so leader completeness implies that no committed entry is lost or contradicted.
 *
 * Bounds: NODES nodes, of which INITIAL (a set of bits) are the first voters; TERMS terms with a leader; logs of ENTRIES
 * entries. q starts as Q, where 0 means none. A change adds or removes any nodes among CHANGEABLE (0, 1 or 3, a set of
 * bits), switches q between Q and OTHER_Q, or does both. Leaders propose any changes that fit in the log, so they may
 * compete with or undo earlier ones. A run begins when the leader of term 1 has applied its first entry, at index 0.
 *
 * Five nodes are too many for the explicit messages of Membership.pml. Each abstraction below keeps or adds behaviour:
 *
 * 1. Terms run one after another. A node's term never falls, and a message from a later term first raises it. So sorting
 *    the steps of a run by the acting node's term keeps each node's order, and each send before its receipt. A deposed
 *    leader's late commit then precedes the next election. Terms without a leader change no log and are skipped.
 * 2. An election is one step. The first winner of a term got its votes before any entry of that term was sent, so from
 *    nodes whose logs were no newer than its own. The step asserts that no split of the votes elects a rival as well.
 * 3. Within a term, a node copies the leader's log entry by entry, or stops anywhere. That covers lost, late, duplicate
 *    and reordered messages. The leader may count any node that has the entry, at any later time.
 * 4. The leader's log is separate from every node's. Its own node copies it like a follower, which covers a leader that
 *    crashes before its write is durable. A leader that was removed may go on.
 * 5. Followers have no commit index. A node accepts a configuration entry only with a commit index that covers the
 *    previous one, stores both, and does not campaign before applying what it knows to be committed. So a candidate has
 *    applied all configurations in its log, except perhaps the last. It may choose either, the last only if that is
 *    committed. That covers any number of restarts. Membership.pml checks these rules with explicit commit indexes.
 * 6. Nodes outside CHANGEABLE are interchangeable, so they are kept sorted, newest log first.
 *
 * Left out: liveness, pre-vote, learners, witnesses, snapshots, reads, leases, check-quorum, recovery from quorum loss,
 * and the durability of votes and acks, which Raft.pml checks.
 *
 * The switches, one for each mutant:
 *   DIRECT_VOTER_CHANGE  one voter changes without a joint configuration although q is set
 *   DIRECT_Q_CHANGE      q changes without a joint configuration
 *   MAJORITY_ELECTS      a majority elects although q is smaller
 *   MINORITY_ELECTS      n - q + 1 voters elect although they are no majority
 *   OUTGOING_NEW_Q       the outgoing half uses the incoming half's q
 *   COMMIT_ONE_HALF      a joint configuration commits by its incoming half alone
 *   ELECT_ONE_HALF       a joint configuration elects by its incoming half alone
 *   STALE_CANDIDATE      a candidate is two configurations behind its log, as if a rule under 5 were broken
 * LEAVES_JOINT breaks no rule: it asserts that no later leader leaves a joint configuration and then commits, which spin
 * must refute.
 *
 * To read a violation: scripts/check-model.sh --trail DIRECT_VOTER_CHANGE. Sets are printed as bits: 30 is {1, 2, 3, 4}.
 * A change is the sum of 1 (node 0), 2 (node 1) and 4 (q); 8 leaves. Sorting may renumber nodes between two lines.
 */
#ifndef NODES
#define NODES 5
#endif
#ifndef INITIAL
#define INITIAL 31
#endif
#ifndef CHANGEABLE
#define CHANGEABLE 0
#endif
#ifndef Q
#define Q 2
#endif
#ifndef OTHER_Q
#define OTHER_Q Q
#endif
#ifndef TERMS
#define TERMS 3
#endif
#ifndef ENTRIES
#define ENTRIES 4
#endif

#define everyone ((1 << NODES) - 1)
#if NODES > 5 || TERMS > 15 || (TERMS + 1) * (ENTRIES + 1) > 256
#error NODES must be at most 5, and entries and positions must fit in a byte
#endif
#if CHANGEABLE != 0 && CHANGEABLE != 1 && CHANGEABLE != 3 || (INITIAL | CHANGEABLE) != everyone
#error CHANGEABLE must be 0, 1 or 3, and all other nodes must be in INITIAL
#endif

/* Bounds.pml ends at four nodes, so this model has its own sets and scratch variables. */
#define bit(x) (1 << (x))
#define has(set, x) (((set) >> (x)) & 1)
#define size(set) (has(set, 0) + has(set, 1) + has(set, 2) + has(set, 3) + has(set, 4))
#define smaller(a, b) ((a) < (b) -> (a) : (b))
#define larger(a, b) ((a) > (b) -> (a) : (b))

/* An entry is its term and the change that it carries, if any. */
#define entry(t, change) (16 * (t) + (change))
#define termOf(e) ((e) / 16)
#define changeOf(e) ((e) % 16)
#define nothing 0
#define votersIn(change) ((change) & 3)
#define switchQ 4
#define leave 8

typedef Log { byte last; byte entries[ENTRIES + 1] };
Log node[NODES + 1];
#define me node[i]
#define LEADER NODES
#define leader node[LEADER]
#define positionAt(x, k) (termOf(node[x].entries[k]) * (ENTRIES + 1) + k)
#define position(x) positionAt(x, node[x].last)

byte term = 1;
bool hasLeader = true;
byte commit;                  /* the leader's commit index */
byte applied;                 /* the index of the configuration that the leader has applied */
byte committed[ENTRIES + 1];  /* the entries that any leader has committed */

/* Scratch variables are zero between steps, so that they make no states of their own. */
typedef Half { byte voters; byte q; byte commitSize; byte electionSize };
Half incoming, outgoing;
byte at, other, found, nodes, missing, rival, rivalVotes, lag, split, swapped;
byte winningSets[4];  /* a bit for each set of votes that elects the winner */
#define winsWith(set) has(winningSets[(set) / 8], (set) % 8)

inline setHalf(half, newVoters, newQ) { half.voters = newVoters; half.q = newQ; half.commitSize = 0; half.electionSize = 0 }

inline clear() {
  at = 0; other = 0; found = 0; nodes = 0; missing = 0; rival = 0; rivalVotes = 0; lag = 0; split = 0; swapped = 0;
  winningSets[0] = 0; winningSets[1] = 0; winningSets[2] = 0; winningSets[3] = 0;
  setHalf(incoming, 0, 0); setHalf(outgoing, 0, 0)
}

/* MARK: Rules that mutants break */

#define majority(half) (size(half.voters) / 2 + 1)
#define commitSizeOf(half) (half.q == 0 -> majority(half) : smaller(half.q, size(half.voters)))
#define meetsCommits(half) (size(half.voters) - half.commitSize + 1)
#ifdef MAJORITY_ELECTS
#define electionSizeOf(half) majority(half)
#elif defined(MINORITY_ELECTS)
#define electionSizeOf(half) meetsCommits(half)
#else
#define electionSizeOf(half) larger(meetsCommits(half), majority(half))
#endif

#define commitsIn(half, set) (half.voters == 0 || size((set) & half.voters) >= half.commitSize)
#define electsIn(half, set) (half.voters == 0 || size((set) & half.voters) >= half.electionSize)
#ifdef COMMIT_ONE_HALF
#define isCommitQuorum(set) commitsIn(incoming, set)
#else
#define isCommitQuorum(set) (commitsIn(incoming, set) && commitsIn(outgoing, set))
#endif
#ifdef ELECT_ONE_HALF
#define isElectionQuorum(set) electsIn(incoming, set)
#else
#define isElectionQuorum(set) (electsIn(incoming, set) && electsIn(outgoing, set))
#endif

#define changesOneVoter(change) ((change) == 1 || (change) == 2)
#ifdef DIRECT_VOTER_CHANGE
#define isDirect(change) changesOneVoter(change)
#elif defined(DIRECT_Q_CHANGE)
#define isDirect(change) (changesOneVoter(change) && incoming.q == 0 || (change) == switchQ)
#else
#define isDirect(change) (changesOneVoter(change) && incoming.q == 0)
#endif

#ifdef OUTGOING_NEW_Q
#define outgoingQ incoming.q
#else
#define outgoingQ outgoing.q
#endif

/* How many of the configurations in its log a candidate may not have applied. */
#ifdef STALE_CANDIDATE
#define MAX_LAG 2
#else
#define MAX_LAG 1
#endif

/* MARK: Configurations */

/* Sets `found` to the index of the last configuration in a log, after skipping some; 0 is the initial one. */
inline findConfiguration(x, skipped) {
  found = node[x].last; at = skipped;
  do
  :: found > 0 && changeOf(node[x].entries[found]) == nothing -> found--
  :: found > 0 && changeOf(node[x].entries[found]) != nothing && at > 0 -> found--; at--
  :: else -> break
  od;
  at = 0
}

inline applyChange(change) {
  if
  :: change == leave || isDirect(change) -> setHalf(outgoing, 0, 0)
  :: else -> setHalf(outgoing, incoming.voters, incoming.q)
  fi;
  incoming.voters = incoming.voters ^ votersIn(change);
  incoming.q = (change & switchQ -> Q + OTHER_Q - incoming.q : incoming.q)
}

/* Sets both halves to the configuration of a node that has applied its log up to an index. */
inline loadConfiguration(x, end) {
  setHalf(incoming, INITIAL, Q); setHalf(outgoing, 0, 0);
  for (at : 1 .. end) {
    if :: changeOf(node[x].entries[at]) != nothing -> applyChange(changeOf(node[x].entries[at])) :: else fi
  }
  outgoing.q = outgoingQ;
  incoming.commitSize = commitSizeOf(incoming); incoming.electionSize = electionSizeOf(incoming);
  outgoing.commitSize = commitSizeOf(outgoing); outgoing.electionSize = electionSizeOf(outgoing)
}

/* MARK: Replication */

inline append(change) { leader.last++; leader.entries[leader.last] = entry(term, change) }

/* One change at a time, and only after a commit in the leader's term. A joint configuration can only be left. */
inline propose(change) {
  findConfiguration(LEADER, 0);
  loadConfiguration(LEADER, applied);
  if
  :: change == nothing ||
      found == applied && termOf(leader.entries[commit]) == term && (change == leave) == (outgoing.voters != 0) ->
    append(change);
    printf("leader appends at %d, change %d\n", leader.last, change)
  :: else -> printf("leader rejects change %d\n", change)
  fi
}

/* Sets `at` to the first index at which a node differs from the leader, or else to the end of the leader's log. */
inline findDifference(x) {
  at = 0;
  do :: at < leader.last && node[x].entries[at] == leader.entries[at] -> at++ :: else -> break od;
  skip
}

inline sortNodes() {
  other = size(CHANGEABLE);
  do
  :: other < NODES - 1 && position(other) >= position(other + 1) -> other++
  :: other < NODES - 1 && position(other) < position(other + 1) ->
    swapped = node[other].last; node[other].last = node[other + 1].last; node[other + 1].last = swapped;
    for (at : 1 .. ENTRIES) {
      swapped = node[other].entries[at];
      node[other].entries[at] = node[other + 1].entries[at];
      node[other + 1].entries[at] = swapped
    }
    other = larger(other - 1, size(CHANGEABLE))
  :: else -> break
  od;
  skip
}

inline copyEntry() {
  findDifference(i);
  me.last = at; me.entries[at] = leader.entries[at];
  for (at : me.last + 1 .. ENTRIES) { me.entries[at] = 0 }
  printf("n%d stores entry %d of term %d\n", i, me.last, termOf(me.entries[me.last]));
  sortNodes()
}

inline commitByCounting(k) {
  loadConfiguration(LEADER, applied);
  for (other : 0 .. NODES - 1) { nodes = nodes | (node[other].entries[k] == leader.entries[k]) << other }
  if
  :: isCommitQuorum(nodes) ->
    commit = k;
    for (at : 1 .. k) { committed[at] = leader.entries[at] }
    printf("leader commits %d on nodes %d\n", k, nodes);
#ifdef LEAVES_JOINT
    assert(term == 1 || leader.entries[applied] != entry(term, leave))  /* a later leader completes a change */
#endif
  :: else -> printf("leader has no quorum for %d\n", k)
  fi
}

inline applyConfiguration(k) {
  applied = k;
  loadConfiguration(LEADER, applied);
  printf("leader applies %d: voters %d with q %d, outgoing %d with q %d\n",
    k, incoming.voters, incoming.q, outgoing.voters, outgoing.q)
}

/* MARK: Elections */

inline endTerm() {
  printf("leader of term %d stops\n", term);
  hasLeader = false; commit = 0; applied = 0; leader.last = 0;
  for (at : 1 .. ENTRIES) { leader.entries[at] = 0 }
}

inline loadCandidate(x, skipped) { findConfiguration(x, skipped); loadConfiguration(x, found) }
#define mayCampaign(x) (has(incoming.voters | outgoing.voters, x) && node[x].entries[found] == committed[found])

/* Sets `rivalVotes` if `rival` can win too. A node may vote late, after the winner has truncated its log. */
inline findRivalVotes() {
  loadCandidate(rival, lag);
  nodes = 0;
  for (other : 0 .. NODES - 1) {
    findDifference(other);
    if
    :: position(other) <= position(rival) ||
        node[other].entries[at] != leader.entries[at] && positionAt(LEADER, at) <= position(rival) ->
      nodes = nodes | bit(other)
    :: else
    fi
  }
  if
  :: rival != i && mayCampaign(rival) && isElectionQuorum(nodes) ->
    for (split : 0 .. everyone) {
      if
      :: rivalVotes == 0 && winsWith(split) && !has(split, rival) && isElectionQuorum(nodes & ~split) ->
        rivalVotes = nodes & ~split;
        printf("n%d wins term %d too, with the votes %d\n", rival, term, rivalVotes)
      :: else
      fi
    }
  :: else
  fi
}

inline campaign(skipped) {
  loadCandidate(i, skipped);
  for (other : 0 .. NODES - 1) { nodes = nodes | (position(other) <= position(i)) << other }
  if
  :: mayCampaign(i) && isElectionQuorum(nodes) ->
    term++; hasLeader = true; commit = found; applied = found; leader.last = me.last;
    printf("n%d wins term %d with votes among %d: voters %d with q %d, outgoing %d with q %d\n",
      i, term, nodes, incoming.voters, incoming.q, outgoing.voters, outgoing.q);
    for (at : 1 .. ENTRIES) {
      leader.entries[at] = me.entries[at];
      missing = missing + (committed[at] != 0 && committed[at] != me.entries[at])
    }
    for (split : 0 .. everyone) {
      if
      :: has(split, i) && (split & ~nodes) == 0 && isElectionQuorum(split) ->
        winningSets[split / 8] = winningSets[split / 8] | bit(split % 8)
      :: else
      fi
    }
    for (rival : 0 .. NODES - 1) { for (lag : 0 .. MAX_LAG) { findRivalVotes() } }
    /* The script reports one property per trail, so at most one assertion fails. */
    if
    :: missing > 0 -> assert(missing == 0)  /* leader completeness */
    :: else -> assert(rivalVotes == 0)  /* election safety */
    fi;
    if :: leader.last < ENTRIES -> append(nothing) :: else fi
  :: else -> printf("n%d cannot win\n", i)
  fi
}

/* MARK: What may happen */

#define step(guard, effect) :: d_step { guard -> effect; clear() }

/* Of interchangeable nodes with equal logs, only the first acts. */
#define isFirstOfEquals (i <= size(CHANGEABLE) || position(i - 1) != position(i))
#define campaigns(skipped) step(!hasLeader && isFirstOfEquals, campaign(skipped))

proctype Member(byte i) {
end:
  do
  step(hasLeader && me.entries[leader.last] != leader.entries[leader.last] && isFirstOfEquals, copyEntry())
  campaigns(0)
  campaigns(1)
#if MAX_LAG == 2
  campaigns(2)
#endif
  od
}

#define mayAppend (hasLeader && leader.last < ENTRIES)
#define isInBounds(change) ((votersIn(change) & ~CHANGEABLE) == 0 && (Q != OTHER_Q || (change & switchQ) == 0))
#define proposes(change) step(mayAppend, propose(change))
#define counts(k) step(commit < k && k <= leader.last && termOf(leader.entries[k]) == term, commitByCounting(k))
#define applies(k) step(applied < k && k <= commit && changeOf(leader.entries[k]) != nothing, applyConfiguration(k))

/* One process for each index and one for each kind of change, in place of written-out alternatives. */
proctype Index(byte k) {
end:
  do
  counts(k)
  applies(k)
  od
}

proctype Change(byte kind) {
end:
  do
  proposes(kind)
  od
}

init {
  atomic {
    for (other : 0 .. NODES) { node[other].entries[0] = entry(1, nothing) }
    committed[0] = entry(1, nothing);
    for (other : 0 .. NODES - 1) { run Member(other) }
    for (other : 1 .. ENTRIES) { run Index(other) }
    for (other : nothing .. leave) { if :: isInBounds(other) -> run Change(other) :: else fi }
    clear()
  }
end:
  do
  step(hasLeader && term < TERMS, endTerm())
  od
}
