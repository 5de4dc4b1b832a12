/*
 * Read leases as sub-leases of the leader lease: grant, invalidation, commit, release, transfer and election.
 *
 * n0 leads the voters n0 to n2 and has committed in its term. The holder n3 reads one key, which each entry may write.
 *
 * Properties, each an assertion with its name beside it: a read under the lease waits for every committed write of its
 * key, and no later leader has committed before it.
 *
 * Bounds: ENTRIES entries, REQUESTS requests for a lease, one TimeoutNow (to n1) and one campaign. A promise and the
 * longest lease last PROMISE ticks. Timers count down, so that time, rounds and restarts of voters need no bound.
 *
 * Lease messages, TimeoutNow and requests for votes may arrive late, often, in any order or never, except that a second
 * grant for one request replaces the first. A round and its response take no time: a late round only makes the
 * follower's promise outlast what the leader counts. Commits need no quorum, only votes in a transfer compare logs,
 * and the holder may release at any time, which stands for a recall: the real rules only forbid runs that are covered here.
 *
 * Left out: clock drift, membership, snapshots, durability, mixed settings, a second holder, restarts of the holder,
 * leases of the later leader, probes and penalties, key expiry, the order of reads, and everything about liveness.
 *
 * Every rule that a known-bad variant breaks stands in ReadLeasesRules.pml with its switch. The switch REACHABLE breaks
 * none: it asserts that no later leader commits after a lease read of a committed write, which spin must refute.
 */
#define NODES 3
#define TERMS 2
#ifndef ENTRIES
#define ENTRIES 2
#endif
#ifndef REQUESTS
#define REQUESTS 2
#endif
#ifndef PROMISE
#define PROMISE 2
#endif
#include "Bounds.pml"
#include "ReadLeasesRules.pml"

#if REQUESTS == 2
#define eachRequest(rules) rules(1) rules(2)
#elif REQUESTS == 3
#define eachRequest(rules) rules(1) rules(2) rules(3)
#else
#error REQUESTS must be 2 or 3
#endif

#define larger(a, b) ((a) > (b) -> (a) : (b))
#define countDown(timer) timer = larger(timer, 1) - 1

/* The voters. */
byte sticky[NODES];        /* for how long each neither votes nor campaigns */
byte votes;                /* the candidate of the next term, and who voted for it */
bool isTransfer;           /* the campaign follows a TimeoutNow */
bool isSuperseded;         /* the candidate has won and committed */
byte told;                 /* 0, or 1 + the end of the log in the TimeoutNow */
byte ahead;                /* the set of followers that have an entry after that */

/* The leader. */
bool leads = true;
byte last, commit;
byte writes;               /* the set of entries that write the key */
byte committedWrite;       /* the last of them that is committed */
byte promised;             /* for how long a quorum has promised */
byte lease;                /* for how long it waits for the holder */
byte acked, newestRequest;

/* The holder. */
byte requests;             /* how many it has sent */
byte age[REQUESTS + 1];    /* of each request, up to PROMISE */
byte released;             /* the last request that it has voided */
byte valid;                /* for how long it serves reads */
byte covered;
byte target;               /* the entry that a read waits for: the barrier or the key's last write */
bool hasRead;              /* only with REACHABLE */

/* What was sent and can still arrive, besides every request and an invalidation of every entry. */
typedef Grant { byte span; byte floorIndex };
Grant grant[REQUESTS + 1];
byte sentAck;              /* the highest ack; any lower one may arrive, too */

/* A reduction: forgets grants that can no longer give a lease. Their floors would only make reads wait longer. */
inline forgetVoidGrants() {
  for (at : 1 .. requests) {
    age[at] = (acceptsGrant(at) -> age[at] : PROMISE);
    if
    :: !acceptsGrant(at) || spanLeft(at) <= 0 -> grant[at].span = 0; grant[at].floorIndex = 0
    :: else
    fi
  }
}

/* MARK: The leader */

inline endLease() { lease = 0; acked = 0; newestRequest = 0 }

inline endLeadership() { leads = false; promised = 0; commit = 0; endLease() }

inline propose(isWrite) {
  last++;
  writes = writes | (isWrite << last);
  printf("n0 appends entry %d, with %d writes of the key\n", last, isWrite)
}

inline commitNext() {
  commit++;
  committedWrite = (has(writes, commit) -> commit : committedWrite);
  printf("n0 commits entry %d\n", commit)
}

inline onRequest(r) {
  acked = (startsAtLast -> last : acked);
  lease = larger(lease, grantSpan);
  newestRequest = larger(newestRequest, r);
  grant[r].span = grantSpan;
  grant[r].floorIndex = acked;
  forgetVoidGrants();
  printf("n0 grants request %d for %d ticks with floor %d\n", r, grantSpan, acked)
}

/* MARK: Voters */

inline giveVote() {
  votes = votes | bit(i);
  sticky[i] = 0;
  if
  :: i == 0 -> endLeadership()
  :: else
  fi
}

inline restart() {
  sticky[i] = promiseAfterRestart;
  if
  :: i == 0 -> endLeadership()
  :: else
  fi;
  printf("n%d restarts\n", i)
}

inline commitInNextTerm() {
  isSuperseded = true;
  printf("n%d votes, and the candidate wins and commits\n", i);
  assert(!hasRead)  /* a lease read and a later leader's commit occur */
}

/* MARK: The holder */

/* Covers entries without knowing their keys. */
inline skipTo(index) {
  target = (index > covered -> index : target);
  covered = larger(covered, index)
}

inline onGrant(r) {
  skipTo(floorOf(r));
  valid = larger(valid, spanLeft(r));
  printf("n3 takes the grant for request %d, and holds a lease for %d ticks\n", r, valid)
}

inline onInvalidation(k) {
  skipTo(gapBefore(k));
  target = (k > covered && has(writes, k) -> k : target);
  covered = larger(covered, k);
  sentAck = covered;
  printf("n3 hears of entry %d and acks %d\n", k, covered)
}

inline serveRead() {
  printf("n3 reads once entry %d is applied\n", target);
#ifdef REACHABLE
  hasRead = committedWrite > 0;
#endif
  assert(target >= committedWrite);  /* a lease read sees every committed write */
  assert(!isSuperseded)              /* no lease outlasts a later leader's commit */
}

/* MARK: Time */

inline tick() {
  for (other : 0 .. NODES - 1) { countDown(sticky[other]) }
  for (at : 1 .. requests) { age[at] = (age[at] < PROMISE -> age[at] + 1 : PROMISE) }
  forgetVoidGrants();
  countDown(promised); countDown(valid); countDown(lease);
  if
  :: lease == 0 -> endLease()
  :: else
  fi;
  printf("n0 to n3: a tick passes\n")
}

/* MARK: What may happen */

#define follows (i != 0 && !has(votes, i))
#define isAhead (i == 0 && last >= told || has(ahead, i))
#define isFree (sticky[i] == 0 && !(i == 0 && leads))

proctype Voter(byte i) {
end:
  do
  step(leads && follows, sticky[i] = PROMISE; promised = PROMISE; printf("n%d promises\n", i))
  step(follows && told > 0 && last >= told, ahead = ahead | 1 << i; printf("n%d acknowledges a later entry\n", i))
  step(i == 1 && votes == 0 && told > 0 && obeysTimeoutNow, isTransfer = true; giveVote(); printf("n1 hears TimeoutNow\n"))
  step(votes == 0 && isFree, giveVote(); printf("n%d campaigns\n", i))
  step(size(votes) == 1 && !has(votes, i) && (isTransfer -> has(ahead, 1) || !isAhead : isFree), giveVote(); commitInNextTerm())
  step(!has(votes, i), restart())
  od
}

#define hearsRequest(r) step(leads && r <= requests && mayGrant && grantSpan > 0, onRequest(r))
#define hearsRelease(r) step(lease > 0 && r <= released && endsLease(r), endLease(); printf("n0 hears release %d\n", r))
#define hearsAck(t, k) step(lease > 0 && acked < k && k <= sentAck, acked = k; printf("n0 hears ack %d\n", k))

/* A proposal after the TimeoutNow means that the transfer was aborted. */
proctype Leader() {
end:
  do
  step(leads && last < ENTRIES, propose(0))
  step(leads && last < ENTRIES, propose(1))
  step(leads && commit < last && mayCommit, commitNext())
  eachRequest(hearsRequest)
  eachRequest(hearsRelease)
  eachIndex(hearsAck, 1)
  step(leads && told == 0 && mayTell, told = 1 + last; printf("n0 sends TimeoutNow\n"))
  step(leads, sticky[0] = promiseAfterStepDown; endLeadership(); printf("n0 steps down\n"))
  od
}

#define hearsGrant(r) step(grant[r].span > 0 && acceptsGrant(r), onGrant(r))
#define hearsInvalidation(t, k) step(k <= last, onInvalidation(k))

proctype Holder() {
end:
  do
  step(requests < REQUESTS, requests++; printf("n3 sends request %d\n", requests))
  step(released < requests, released = requests; valid = 0; forgetVoidGrants(); printf("n3 sends release %d\n", released))
  eachRequest(hearsGrant)
  eachIndex(hearsInvalidation, 1)
  step(valid > 0, serveRead())
  od
}

init {
  atomic { run Leader(); run Voter(0); run Voter(1); run Voter(2); run Holder() }
end:
  do
  :: d_step { tick(); clear() }
  od
}
