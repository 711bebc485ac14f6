/*
 * planted.h - bugs that are deliberately planted in the production code, to prove that the
 * simulator and the chaos suite detect them.
 *
 * In a normal build, PLANTED(BUG) is the constant false and leaves no trace in the binary, which
 * tests/link verifies. Two programs are built with -DHOLDFAST_PLANT_BUGS: sim-planted (tests/sim)
 * and holdfastd-planted (jepsen/planted). In those, PLANTED(BUG) is true if that bug was selected
 * at run time. At most one bug is active, and none by default. docs/internals/simulator.md
 * describes which check must catch each bug, and how quickly.
 *
 * To plant a bug, add a row below. Then add one `if (PLANTED(BUG))` where the production code
 * enforces the rule, so that the code behaves as if the rule had been forgotten. Do not add an
 * #ifdef anywhere else.
 */
#ifndef BASE_PLANTED_H
#define BASE_PLANTED_H

#include "base/bytes.h"

/* Each row has the bug's identifier, the name that selects it, the guarantee that it breaks, and
 * the faulty behavior. Rule numbers refer to docs/internals/replication.md. The rows use these
 * terms:
 * - incarnation: the random id of a node's data directory
 * - barrier: the first entry that a new leader writes in its term
 * - halted: unable to apply entries, because the node's state is damaged
 * - age: how far out of date a stale read may be
 * - digest: a hash of the state, which the nodes compare
 * - hold: a reservation of stock for an order
 * - observation: a report of the units on hand, such as a stocktake
 * - late (of stock): booked after it occurred */
#define PLANTED_BUGS(X)                                                                            \
    /* ---- log durability ---- */                                                                 \
    X(ACK_BEFORE_QUORUM, "ack-before-quorum", "rule 9",                                            \
      "a leader applies and answers entries that are durable only on its own disk")                \
    X(APPLY_BEFORE_DURABLE, "apply-before-durable", "rule 9",                                      \
      "a leader applies committed entries before they are on its own disk")                        \
    X(APPLIED_INDEX_AHEAD, "applied-index-ahead", "rule 9",                                        \
      "the state is stored with an applied index that is one too high")                            \
    X(HARD_STATE_NOT_SYNCED, "hard-state-not-synced", "rule 3", "term and vote are not synced")    \
    X(VOTE_AFTER_MESSAGES, "vote-after-messages", "rule 3",                                        \
      "messages are sent before the term and vote that they depend on are stored")                 \
    X(LOG_NOT_SYNCED, "log-not-synced", "rule 4", "the log counts as durable without a sync")      \
    X(SEGMENT_NAME_NOT_SYNCED, "segment-name-not-synced", "storage",                               \
      "a new segment's name is not made durable")                                                  \
    X(LAST_BATCH_NOT_REWRITTEN, "last-batch-not-rewritten", "storage",                             \
      "at startup, the log's last batch counts as durable just because it is readable")            \
    X(TORN_BATCH_NOT_ZEROED, "torn-batch-not-zeroed", "storage",                                   \
      "the remains of a torn write stay after the log's end")                                      \
    X(FAILED_WRITE_IGNORED, "failed-write-ignored", "rule 2",                                      \
      "the log continues after a failed write or sync")                                            \
    X(OLD_GENERATION_COMPLETION, "old-generation-completion", "rule 4",                            \
      "a write's completion counts although its entries have since been truncated")                \
    /* ---- filters in front of libraft's core ---- */                                             \
    X(WIPED_NODE_ADMITTED, "wiped-node-admitted", "rule 0",                                        \
      "a node that has lost its disk is admitted as if it still had its data")                     \
    X(WIPED_NODE_HEARD, "wiped-node-heard", "rule 0",                                              \
      "a joining node still accepts a peer that it admitted before it knew the incarnations")      \
    X(UNREGISTERED_PROMOTED, "unregistered-promoted", "rule 0",                                    \
      "a standby is promoted to voter before its incarnation is registered")                       \
    X(ID_GIVEN_AGAIN, "id-given-again", "rule 0", "an id that was registered is added again")      \
    X(STALE_APPEND_FED, "stale-append-fed", "rule 5",                                              \
      "an append of an older term reaches libraft, which replies with uninitialized data")         \
    X(OLD_ECHO_COUNTS, "old-echo-counts", "rule 5",                                                \
      "a reply counts even if its request was sent in another term")                               \
    X(OLD_CONNECTION_COUNTS, "old-connection-counts", "rule 5",                                    \
      "a reply counts although no request was sent over this connection")                          \
    X(LATE_VOTE_COUNTS, "late-vote-counts", "rule 5",                                              \
      "a vote result reaches libraft although the node is no longer a candidate")                  \
    X(LATE_REJECTION_COUNTS, "late-rejection-counts", "rule 5",                                    \
      "a rejection of entries that the follower is known to have reaches libraft")                 \
    X(PRE_VOTE_NOT_MENDED, "pre-vote-not-mended", "rule 6",                                        \
      "a denied pre-vote carries the candidate's term instead of ours")                            \
    X(APPEND_NOT_SPLIT, "append-not-split", "rule 7",                                              \
      "a membership change is passed to libraft together with the entries around it")              \
    X(CHANGE_NOT_SETTLED, "change-not-settled", "rule 7",                                          \
      "a membership change is passed to libraft before the previous one is settled")               \
    X(COMMIT_NOT_BOUNDED, "commit-not-bounded", "rule 7",                                          \
      "an append is passed to libraft with a commit index beyond its own last entry")              \
    X(NO_CONFIGURATION_EVENTS, "no-configuration-events", "rule 8",                                \
      "libraft is never told that a change of members is committed")                               \
    X(CONFIGURATIONS_WAIT_FOR_APPLY, "configurations-wait-for-apply", "rule 8",                    \
      "libraft learns of a committed membership change only after it has been applied")            \
    X(NO_BARRIER, "no-barrier", "rule 10", "a new leader submits no entry of its own first")       \
    X(LONE_VOTER_KEEPS_TERM, "lone-voter-keeps-term", "rule 11",                                   \
      "a sole voter leads in the same term again after a restart")                                 \
    X(NO_VOTE_LENT, "no-vote-lent", "rule 11",                                                     \
      "a node that believes it is a standby denies its vote to the node that promoted it")         \
    X(CHANGE_BEFORE_BARRIER, "change-before-barrier", "rule 11",                                   \
      "a new leader changes members before an entry of its own term is committed")                 \
    X(CHANGE_BEFORE_CHANGE, "change-before-change", "rule 11",                                     \
      "a leader changes members again before the last change is committed")                        \
    X(START_FORGETS_APPLIED, "start-forgets-applied", "rule 12",                                   \
      "at startup, libraft gets the last snapshot's index instead of the applied index")           \
    X(READ_ANSWER_UNTOLD, "read-answer-untold", "rule 12",                                         \
      "a follower applies up to the commit index in a read reply without informing libraft")       \
    /* ---- snapshots and leadership transfers ---- */                                             \
    X(SNAPSHOT_AHEAD, "snapshot-ahead", "rule 12",                                                 \
      "the manifest records the applied index instead of the flushed index")                       \
    X(TRIM_PAST_SNAPSHOT, "trim-past-snapshot", "rule 12",                                         \
      "the log is trimmed up to the applied index")                                                \
    X(SNAPSHOT_OF_LATEST_MEMBERS, "snapshot-of-latest-members", "rule 12",                         \
      "a snapshot carries the latest members, and not those as of its index")                      \
    X(STAGED_FILES_NOT_SYNCED, "staged-files-not-synced", "rule 12",                               \
      "the files of a fetched state are not synced")                                               \
    X(TRANSFER_UNREADY, "transfer-unready", "rule 13",                                             \
      "the target of a leadership transfer is told to take over before it has caught up")          \
    X(SUBMIT_WHILE_TRANSFERRING, "submit-while-transferring", "rule 13",                           \
      "a leader keeps submitting entries during a leadership transfer")                            \
    X(TRANSFER_NEVER_ENDS, "transfer-never-ends", "rule 13",                                       \
      "a leadership transfer never times out")                                                     \
    /* ---- timers ---- */                                                                         \
    X(EARLY_TIMEOUT, "early-timeout", "rule 14", "libraft's timer fires even if it is not due")    \
    X(HEARTBEATS_NOT_ALIGNED, "heartbeats-not-aligned", "rule 14",                                 \
      "a leader's timer fires separately for each follower")                                       \
    X(REPEATED_IN_TRANSIT, "repeated-in-transit", "rule 14",                                       \
      "every probe repeats the entries that are still in transit")                                 \
    X(LOST_FRAME_NOT_REPEATED, "lost-frame-not-repeated", "rule 14",                               \
      "entries count as in transit although the follower has echoed a later time")                 \
    /* ---- low disk space ---- */                                                                 \
    X(LOW_DISK_IGNORED, "low-disk-ignored", "disk reserve",                                        \
      "a leader accepts commands regardless of its free disk space")                               \
    X(LOW_DISK_LEADS_ON, "low-disk-leads-on", "disk reserve",                                      \
      "a leader that is low on disk space does not transfer leadership")                           \
    X(LOW_DISK_FOR_EVER, "low-disk-for-ever", "disk reserve",                                      \
      "a disk that was low on space once counts as low forever")                                   \
    X(LOW_DISK_GOES_ROUND, "low-disk-goes-round", "disk reserve",                                  \
      "a node that is low on disk space transfers leadership every time it is elected")            \
    X(STALLED_LEADS_ON, "stalled-leads-on", "rule 17",                                             \
      "a leader whose disk has stalled keeps sending heartbeats")                                  \
    X(STALLED_STORES_TERM, "stalled-stores-term", "rule 17",                                       \
      "a node writes a new term to its stalled disk")                                              \
    X(STALLED_AWAITS_LAGGARD, "stalled-awaits-laggard", "rule 17",                                 \
      "a leader with a stalled log stays while one of the fit followers is behind")                \
    X(STALLED_STATE_LEADS_ON, "stalled-state-leads-on", "rule 18",                                 \
      "a leader whose state has stalled does not transfer leadership")                             \
    X(TRANSFER_TO_LAGGARD, "transfer-to-laggard", "rule 13",                                       \
      "a planned transfer chooses a voter that has the whole log but has not applied it")          \
    X(CLONE_ADMITTED, "clone-admitted", "duplicate nodes",                                         \
      "a second process with a node's id replaces the first, which still answers")                 \
    X(RESTART_REFUSED, "restart-refused", "duplicate nodes",                                       \
      "a restarted node counts as a clone while its old connection is open")                       \
    /* ---- repair ---- */                                                                         \
    X(SCAN_HALTS, "scan-halts", "repair",                                                          \
      "a node stops applying for damage that only a scan has found")                               \
    X(HALTED_APPLIES, "halted-applies", "repair",                                                  \
      "a node goes on applying after a read of its state has failed")                              \
    X(HALTED_IS_SILENT, "halted-is-silent", "repair", "a node that cannot apply does not vote")    \
    X(HALTED_CAMPAIGNS_EARLY, "halted-campaigns-early", "repair",                                  \
      "a node that cannot apply campaigns as early as the others")                                 \
    X(HALTED_NEVER_CAMPAIGNS, "halted-never-campaigns", "repair",                                  \
      "a node that cannot apply never campaigns")                                                  \
    X(HALTED_TAKES_COMMANDS, "halted-takes-commands", "repair",                                    \
      "a leader that cannot apply takes commands")                                                 \
    X(HALTED_LEADS_ON, "halted-leads-on", "repair",                                                \
      "a leader that cannot apply keeps the leadership")                                           \
    X(REPAIR_RESETS_LOG, "repair-resets-log", "repair",                                            \
      "a repair resets the log, as a snapshot install does")                                       \
    X(REPAIR_TOO_OLD, "repair-too-old", "repair",                                                  \
      "a copy from before the node's own snapshot is accepted")                                    \
    X(REPAIR_AHEAD_OF_LOG, "repair-ahead-of-log", "repair",                                        \
      "a copy is accepted although the log does not hold its entry")                               \
    X(REPAIR_SERVES_EARLY, "repair-serves-early", "repair",                                        \
      "a repaired node answers reads before it has caught up with its old state")                  \
    X(DAMAGED_STATE_OFFERED, "damaged-state-offered", "repair",                                    \
      "a node offers a state that it knows to be damaged")                                         \
    X(DAMAGE_FORGOTTEN, "damage-forgotten", "repair", "damage is not remembered across a restart") \
    X(INCARNATIONS_NOT_READ, "incarnations-not-read", "repair",                                    \
      "a node without a state ignores its copy of the incarnations")                               \
    X(VOTES_WITHOUT_INCARNATIONS, "votes-without-incarnations", "repair",                          \
      "a node votes although it has neither copy of the incarnations")                             \
    X(SEGMENT_TRIMMED_EARLY, "segment-trimmed-early", "repair",                                    \
      "a damaged log segment is removed before a snapshot covers it")                              \
    X(LOST_TAIL_VOTES, "lost-tail-votes", "rule 16",                                               \
      "a node that has lost acknowledged entries takes part in elections")                         \
    X(LOST_TAIL_KEEPS_TERM, "lost-tail-keeps-term", "rule 16",                                     \
      "a node that has lost entries stays in the term of a leader that believes it has them")      \
    X(MARK_NOT_SYNCED, "mark-not-synced", "rule 16", "the log's mark is not synced")               \
    /* ---- reads and replies ---- */                                                              \
    X(STALE_READ, "stale-read", "linearizable reads",                                              \
      "a read is answered at once from the local state")                                           \
    X(READ_UNCONFIRMED, "read-unconfirmed", "linearizable reads",                                  \
      "a leader uses its commit index for a read without confirming its leadership")               \
    X(READ_BEFORE_BARRIER, "read-before-barrier", "linearizable reads",                            \
      "a new leader uses its commit index for a read before its barrier is applied")               \
    X(READ_JOINS_SENT_ROUND, "read-joins-sent-round", "linearizable reads",                        \
      "a read is confirmed by a round that was sent before the read arrived")                      \
    X(STANDBY_READS_LOCALLY, "standby-reads-locally", "linearizable reads",                        \
      "a standby uses its own commit index for a read instead of asking the leader")               \
    X(READ_NOT_APPLIED, "read-not-applied", "linearizable reads",                                  \
      "a read does not wait until its index is applied")                                           \
    X(READ_WHILE_APPLYING, "read-while-applying", "rule 9",                                        \
      "a read is answered while an entry is being applied")                                        \
    X(MIN_INDEX_IGNORED, "min-index-ignored", "min_log_index",                                     \
      "a stale read does not wait for the index that it names")                                    \
    X(AGE_OF_LAST_APPEND, "age-of-last-append", "stale reads",                                     \
      "the age is the time since the last append")                                                 \
    X(AGE_BEFORE_APPLIED, "age-before-applied", "stale reads",                                     \
      "the age takes committed entries into account before they are applied")                      \
    X(AGE_OF_OLD_ECHO, "age-of-old-echo", "stale reads",                                           \
      "a leader treats an old confirmation of its leadership as current")                          \
    X(UNKNOWN_AS_FAILED, "unknown-as-failed", "honest answers",                                    \
      "commands that were in the log when leadership was lost are reported as not executed")       \
    /* ---- digest comparison ---- */                                                              \
    X(DIGEST_OF_ANOTHER_INDEX, "digest-of-another-index", "digests",                               \
      "a report counts at the index after the one that it names")                                  \
    X(ONE_VOTE_STOPS, "one-vote-stops", "digests",                                                 \
      "a node is told to stop if its digest differs from that of any single voter")                \
    X(LEADER_EXEMPTS_ITSELF, "leader-exempts-itself", "digests",                                   \
      "a leader continues although its digest differs from the majority's")                        \
    X(COPIES_COUNT, "copies-count", "digests",                                                     \
      "a state that was copied from another node counts as an independent vote")                   \
    X(LINEAGE_FORGOTTEN, "lineage-forgotten", "digests",                                           \
      "a restarted node forgets that its state is a copy")                                         \
    /* ---- the ledger ---- */                                                                     \
    X(NO_DEDUPLICATION, "no-deduplication", "exactly once",                                        \
      "requests are not checked for duplicates")                                                   \
    X(DUPLICATE_IN_ENTRY, "duplicate-in-entry", "exactly once",                                    \
      "a request record is not found until ledger time has advanced past its log entry")           \
    X(RESTART_PURGES_REQUESTS, "restart-purges-requests", "exactly once",                          \
      "a restart of all nodes counts as a whole retention period for request records")             \
    X(RESENT_FORGOTTEN, "resent-forgotten", "final answers",                                       \
      "a retry counts as the first attempt")                                                       \
    X(SKIPPED_LINE, "skipped-line", "all or nothing",                                              \
      "the last line of an order is not held, though the order says so")                           \
    X(HOLD_LEAK_ON_REPLAY, "hold-leak-on-replay", "exactly once",                                  \
      "a retried Reserve holds its stock a second time")                                           \
    X(EDIT_GIVES_NOTHING_BACK, "edit-gives-nothing-back", "edited orders",                         \
      "units that an edit removes from an order stay held")                                        \
    X(SALE_STAYS_ON_HAND, "sale-stays-on-hand", "never oversold",                                  \
      "units that are sold without a hold can be sold again")                                      \
    X(COUNT_FORGETS_SALES, "count-forgets-sales", "stocktaking",                                   \
      "units sold between counting and posting are on hand again")                                 \
    X(CANCEL_KEEPS_SALE, "cancel-keeps-sale", "cancelled orders",                                  \
      "the sold units of a cancelled order do not return to stock")                                \
    X(BACKORDER_TAKES_HELD, "backorder-takes-held", "never oversold",                              \
      "a backorder is also given units that other orders hold")                                    \
    X(EXTEND_FORGOTTEN, "extend-forgotten", "holds last as told",                                  \
      "an Extend succeeds, but the hold still expires at its old time")                            \
    X(LATE_ATTEMPT_COUNTS, "late-attempt-counts", "final answers",                                 \
      "a late retry repeats a change to an order after that change was undone")                    \
    X(BATCH_NOT_UNDONE, "batch-not-undone", "all or nothing",                                      \
      "an atomic Execute keeps the changes that it made before a refusal")                         \
    X(TRANSFER_STAYS_ON_ITS_WAY, "transfer-stays-on-its-way", "transfers",                         \
      "the received units of a transfer can be received again")                                    \
    X(SOLD_AND_REPLACED, "sold-and-replaced", "replaced orders",                                   \
      "an order that was paid is replaced by another one")                                         \
    X(RAISE_UNASKED, "raise-unasked", "ledger versions",                                           \
      "a leader raises the ledger version without checking that all members support it")           \
    X(RAISE_UNINVITED, "raise-uninvited", "ledger versions",                                       \
      "a leader raises the ledger version of an older cluster without being asked")                \
    X(UNKNOWN_VERSION_APPLIED, "unknown-version-applied", "ledger versions",                       \
      "a node continues after a raise to a version that it does not support")                      \
    X(VERSION_LOWERED, "version-lowered", "ledger versions",                                       \
      "a raise to an earlier version lowers the ledger to it")                                     \
    X(LOCAL_CLOCK_EXPIRY, "local-clock-expiry", "equal states",                                    \
      "a replica applies an entry at its own time, not at the entry's")                            \
    X(CREDIT_LOST, "credit-lost", "holds outlive outages",                                         \
      "time without a leader counts against holds")                                                \
    X(CREDIT_IN_SECONDS, "credit-in-seconds", "holds expire",                                      \
      "each millisecond without a leader extends holds by a second")                               \
    X(STAMP_BY_WALL_CLOCK, "stamp-by-wall-clock", "ledger time",                                   \
      "a leader stamps entries with its wall clock")                                               \
    X(WALL_NOT_BORNE_OUT, "wall-not-borne-out", "ledger time",                                     \
      "a leader trusts its own wall clock even if the other nodes' clocks disagree")               \
    X(NO_SLEW, "no-slew", "ledger time", "ledger time follows the wall clock at once")             \
    X(STEP_FOLLOWED_AT_ONCE, "step-followed-at-once", "ledger time",                               \
      "a leader follows a step of a majority's clocks without waiting")                            \
    X(CREDIT_BY_WALL_CLOCK, "credit-by-wall-clock", "holds outlive outages",                       \
      "time without a leader is measured with the node's own wall clock")                          \
    X(DIGEST_KEEPS_REPLACED, "digest-keeps-replaced", "equal states",                              \
      "a record that was replaced still counts in the digest")                                     \
    /* ---- the properties of the physical model (tests/shelf) ---- */                             \
    X(LATE_DELIVERY_ADDED, "late-delivery-added", "truth",                                         \
      "a late delivery is added although an observation already includes it")                      \
    X(RELEASE_TIME_IGNORED, "release-time-ignored", "order",                                       \
      "a late Release takes effect when it is booked")                                             \
    X(UNDO_HIDES_STALE, "undo-hides-stale", "undo",                                                \
      "an undo does not name a stock level in which its import made another report stale")         \
    X(ALLOWANCE_PER_COMMAND, "allowance-per-command", "limits",                                    \
      "every command gets the whole allowance for unmatched units")                                \
    X(QUOTA_ALWAYS_BORROWS, "quota-always-borrows", "quotas",                                      \
      "a channel takes the shares of lower priority, although its quota may not borrow")           \
    X(PURCHASE_NOT_COUNTED, "purchase-not-counted", "purchase limits",                             \
      "a sale takes its units off the counter of a purchase limit")                                \
    X(EDIT_LOCKS_OWNER, "edit-locks-owner", "scope",                                               \
      "a scoped user may add lines to an order outside the scope")                                 \
    X(REPORT_BY_BOOKING, "report-by-booking", "reports",                                           \
      "by time of occurrence, a report places a late movement at the time of its booking")         \
    X(BLOCKED_LOT_SHIPS, "blocked-lot-ships", "blocks", "a sale may name a blocked lot")           \
    X(WINDOW_IGNORED, "window-ignored", "window", "short-dated units back new holds")              \
    X(UNASSIGNED_LEAVES_LAST, "unassigned-leaves-last", "picking",                                 \
      "a sale without a lot takes lots before unassigned units")                                   \
    X(COUNT_KEEPS_GUESSES, "count-keeps-guesses", "recount",                                       \
      "a count by lot does not revise the lots of later sales")                                    \
    X(GUESS_PASSES_FOR_SCAN, "guess-passes-for-scan", "unverified",                                \
      "a movement with an assumed lot leaves its stock level verified")                            \
    X(LOT_COUNT_FORGETS_SALES, "lot-count-forgets-sales", "lots",                                  \
      "a late observation by lot ignores the later movements of its lots")

enum planted_bug {
    PLANTED_NONE,
#define X(name, text, broken, what) PLANTED_##name,
    PLANTED_BUGS(X)
#undef X
};

#ifdef HOLDFAST_PLANT_BUGS
#define PLANTED(bug) (planted_chosen == PLANTED_##bug)
#else
/* Always false. Using the enum constant makes a misspelled name a compile error. */
#define PLANTED(bug) (PLANTED_##bug == PLANTED_NONE)
#endif

/* The following are defined only in test programs (tests/lib/planted.c). */
extern enum planted_bug planted_chosen;

/* Selects the bug with this name, or no bug if `name` is NULL. Returns false if there is no such
 * bug, or if this build has no planted bugs. */
bool planted_choose(const char *name);

/* Fills the stack below the caller's frame with values that look like log indexes. This exposes
 * STALE_APPEND_FED, in which libraft replies with uninitialized variables. Those variables would
 * otherwise usually be 0, which hides the bug. */
void planted_poison_stack(void);

/* Returns a copy of a log entry with a different time in its header. The copy is valid until the
 * next call. */
struct bytes planted_restamp(struct bytes entry, int64_t time_ms);

#endif
