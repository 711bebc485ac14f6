/*
 * log_tail.h - detects that the end of the log is lost, and records it as damage until a leader has
 * sent the entries again (rule 16 in docs/internals/replication.md).
 *
 * The log's mark (storage/log_mark.h) is updated in the pool, and compared with the log at startup.
 * The replica does the abstaining and the catching up (raft/lost_log.c). The damage record holds
 * the term of the loss, so a restart does not end the abstention.
 *
 * Threads: the loop's. Errors: a mark that cannot be written ends the process (core_fail).
 */
#ifndef NODE_CORE_LOG_TAIL_H
#define NODE_CORE_LOG_TAIL_H

#include "core/pool_work.h"
#include "storage/log_mark.h"

/* Half of the second that the manual promises. The rest is for the upkeep's timer and the write. */
#define LOG_MARK_INTERVAL_MS 500

struct core;

/* Part of struct core; zero-initialized. */
struct log_tail_watch {
    struct pool_work work; /* first */
    struct core *core;
    struct log_mark *mark;
    struct log_end marked; /* what is stored, or being stored */
    uint64_t marked_ms;
    uint64_t found_sequence;  /* of the mark that the node started with */
    uint64_t stored_sequence; /* of the latest durable mark */
    bool is_marking;
    bool ok; /* the outcome of the work */
    struct error error;
    struct error status; /* for damage_repair_status */
};

/* Compares the log with its mark before the replica starts. Sets replica_disk's lost_term. */
bool log_tail_start(struct core *core, uint64_t *lost_term, struct error *error);
/* For a core that is open but not started; writes nothing. `finding` describes a loss that has not
 * been repaired, or is empty. */
bool log_tail_inspect(const struct core *core, struct error *finding, struct error *error);
/* Implements replica_env's log_lost. */
bool log_tail_report(struct core *core, uint64_t term, uint64_t index, struct error *error);
/* A peer remembers this mark sequence and term from an earlier run of this node. If the node did
 * not start with at least that sequence, its directory is an older copy, and it abstains. */
bool log_tail_remind(struct core *core, uint64_t peer_id, uint64_t sequence, uint64_t term,
                     struct error *error);
/* Updates the mark, and clears the damage when the replica has caught up. */
void log_tail_upkeep(struct core *core);
/* Stores the final mark. Nothing may be appended any more. */
bool log_tail_close(struct core *core, struct error *error);

#endif
