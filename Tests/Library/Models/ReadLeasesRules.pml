/*
 * The rules of ReadLeases.pml that known-bad variants break, one macro each.
 *
 * The switches, one for each variant:
 *   COMMIT_IGNORES_HOLDERS    entries commit without the holder's ack
 *   FLOOR_IGNORED             the holder ignores a grant's floor
 *   GAP_IGNORED               a lost invalidation raises no barrier
 *   RENEWAL_RAISES_ACKED      a renewal counts as an ack of the whole log
 *   SPAN_FROM_RECEIPT         a lease is counted from the grant's receipt
 *   GRANT_OUTLASTS_PROMISES   a grant is not cut to the quorum's promises
 *   RESTART_ENDS_PROMISE      a voter may vote right after a restart
 *   STEP_DOWN_ENDS_PROMISE    a leader may vote right after it steps down
 *   TRANSFER_IGNORES_HOLDERS  TimeoutNow leaves during a lease
 *   GRANT_AFTER_ABORT         grants resume while the target may still win
 *   LATE_TIMEOUT_NOW          a target with a later entry obeys TimeoutNow
 *   GRANT_AFTER_RELEASE       a grant for a released request is accepted
 *   STALE_RELEASE             a release ends the lease of a later request
 */

#ifdef COMMIT_IGNORES_HOLDERS
#define mayCommit true
#else
#define mayCommit (lease == 0 || commit < acked)
#endif

#ifdef FLOOR_IGNORED
#define floorOf(r) 0
#else
#define floorOf(r) grant[r].floorIndex
#endif

#ifdef GAP_IGNORED
#define gapBefore(k) 0
#else
#define gapBefore(k) (k - 1)
#endif

#ifdef RENEWAL_RAISES_ACKED
#define startsAtLast true
#else
#define startsAtLast (lease == 0)
#endif

#ifdef SPAN_FROM_RECEIPT
#define spanLeft(r) grant[r].span
#else
#define spanLeft(r) (grant[r].span - age[r])
#endif

#ifdef GRANT_OUTLASTS_PROMISES
#define grantSpan (promised > 0 -> PROMISE : 0)
#else
#define grantSpan promised
#endif

#ifdef RESTART_ENDS_PROMISE
#define promiseAfterRestart 0
#else
#define promiseAfterRestart PROMISE
#endif

#ifdef STEP_DOWN_ENDS_PROMISE
#define promiseAfterStepDown 0
#else
#define promiseAfterStepDown lease
#endif

#ifdef TRANSFER_IGNORES_HOLDERS
#define mayTell true
#else
#define mayTell (lease == 0)
#endif

#ifdef GRANT_AFTER_ABORT
#define mayGrant (last >= told)
#else
#define mayGrant (told == 0 || commit >= told && ahead != 0)
#endif

#ifdef LATE_TIMEOUT_NOW
#define obeysTimeoutNow true
#else
#define obeysTimeoutNow !has(ahead, 1)
#endif

#ifdef GRANT_AFTER_RELEASE
#define acceptsGrant(r) true
#else
#define acceptsGrant(r) (r > released)
#endif

#ifdef STALE_RELEASE
#define endsLease(r) true
#else
#define endsLease(r) (newestRequest <= r)
#endif
