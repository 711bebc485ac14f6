/*
 * log_tail.h - detects that the end of the log is lost, and records this as damage until a leader
 * has resent the entries (rule 16 in docs/internals/replication.md).
 *
 * The log mark (storage/log_mark.h) records how far the log has been written. It is updated in the
 * thread pool, and compared with the log at startup. After a loss, the replica abstains from
 * elections until it has caught up (raft/lost_log.c). The damage record holds the term of the loss,
 * so the abstention survives a restart.
 *
 * A node that learns of the loss only after it has voted may have elected a leader that lacks the
 * entries. Catching up is then no repair, and the node reports a possible loss until it is
 * restarted after catching up.
 *
 * All functions run on the event loop. A failure to write the mark is fatal (core_fail).
 */
#ifndef NODE_CORE_LOG_TAIL_H
#define NODE_CORE_LOG_TAIL_H

#include "core/pool_work.h"
#include "storage/log_mark.h"

/* The minimum time between writes of the mark. The manual promises that the mark is at most one
 * second old. The other half second allows for the delay until log_tail_upkeep runs, and for the
 * write itself. */
#define LOG_MARK_INTERVAL_MS 500

struct core;

/* Part of struct core; zero-initialized. */
struct log_tail_watch {
    struct pool_work work; /* must be the first member */
    struct core *core;
    struct log_mark *mark;
    struct log_end marked; /* log position that is stored, or being stored, in the mark */
    /* When the latest write of the mark began. */
    uint64_t marked_ms;
    uint64_t found_sequence;  /* sequence number of the mark that was found at startup */
    uint64_t found_term;      /* Raft term that was found at startup */
    uint64_t stored_sequence; /* sequence number of the latest durable mark */
    /* True while the thread pool writes the mark. */
    bool is_marking;
    bool ok; /* whether the last write of the mark succeeded */
    struct error error;
    struct error status; /* message that damage_repair_status returns */
    bool has_possible_loss;
};

/* Compares the log with its mark before the replica starts. Sets *lost_term to the term of an
 * unrepaired loss, or to 0 if there is none. The caller passes it on as replica_disk.lost_term. */
[[nodiscard]] bool log_tail_start(struct core *core, uint64_t *lost_term, struct error *error);
/* Checks for lost entries without writing anything, on a core that is open but not started. Sets
 * `finding` to a description of an unrepaired loss, or leaves it empty. Returns false if the mark
 * cannot be read. */
[[nodiscard]] bool log_tail_inspect(const struct core *core, struct error *finding,
                                    struct error *error);
/* Records the loss of acknowledged log entries as damage. Implements replica_env.log_lost. */
[[nodiscard]] bool log_tail_report(struct core *core, uint64_t term, uint64_t index, bool has_voted,
                                   struct error *error);
/* Returns the alarm that acknowledged writes may be lost, or "" if there is none. */
const char *log_tail_possible_loss(const struct core *core);
/* Checks whether the data directory was replaced by an older copy. Each node announces its marks to
 * its peers. `sequence` and `term` come from the last mark that this peer received before this node
 * restarted. If this node started with a lower value of either, it abstains from elections. Returns
 * false on a fatal error. */
[[nodiscard]] bool log_tail_check_peer_mark(struct core *core, uint64_t peer_id, uint64_t sequence,
                                            uint64_t term, struct error *error);
/* Returns true if --accept-log-loss names the term of this node's loss. An option that the operator
 * leaves set therefore cannot hide a later loss. */
bool log_tail_is_loss_accepted(const struct core *core);
/* Lets the node vote and campaign again, if its loss is accepted. The owner calls this once it
 * knows that no reachable member has an entry that this node lacks. */
void log_tail_apply_override(struct core *core);
/* Updates the mark, and clears the damage when the replica has caught up. */
void log_tail_upkeep(struct core *core);
/* Stores the final mark. No entries may be appended afterwards. */
[[nodiscard]] bool log_tail_close(struct core *core, struct error *error);

#endif
