/*
 * log_tail.c - keeps the log mark up to date, and reports a log that ends before the marked
 * position. See log_tail.h.
 *
 * The log mark is a small file that records how far the log has been written. It has two slots,
 * which are written in turn. Each write gets the next sequence number. Peers remember the last
 * sequence number and term that this node announced. If this node starts with lower values, its
 * data directory has been replaced by an older copy.
 *
 * A loss is recorded as damage of the kind DAMAGE_LOG_TAIL. damage->number is the Raft term in
 * which the entries were lost. watch->found_sequence and watch->found_term are the values found at
 * startup.
 */
#include "log_tail.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/phrases.h"
#include "core/core_private.h"

const char *log_tail_possible_loss(const struct core *core)
{
    return core->log_tail.has_possible_loss
               ? "acknowledged orders may be lost: this node voted before it learned that it runs "
                 "on an older copy of its data directory. Look for them in the archive, and in the "
                 "directory of any node that exits with a log conflict. A node that has dropped "
                 "them logs `discarded` or `superseded`. To list them, see the manual's "
                 "docs/operating/disks.md, \"Listing lost orders\""
               : "";
}

static void raise_possible_loss(struct core *core)
{
    core->log_tail.has_possible_loss = true;
    core->env.warn(core->env.context, "possible-loss", log_tail_possible_loss(core));
}

/* Returns true if the node has voted without the entries of its current loss. */
static bool has_voted_without_entries(const struct core *core)
{
    const struct damage *damage = damage_find(core, DAMAGE_LOG_TAIL);
    return damage != NULL && damage->source == DAMAGE_BY_USE;
}

static bool report_loss(struct core *core, uint64_t term, bool has_voted,
                        const struct error *finding, struct error *error)
{
    /* The record of a later loss replaces that of an earlier one, and must keep its vote. */
    enum damage_source source =
        has_voted || has_voted_without_entries(core) ? DAMAGE_BY_USE : DAMAGE_BY_SCAN;
    damage_report(core, DAMAGE_LOG_TAIL, source, term, data_directory_log_path(core->directory),
                  finding->text);
    if (has_voted) {
        raise_possible_loss(core);
    }
    return core_checked(core, true, error);
}

/* Returns true if the leader may have been elected without the lost entries. */
static bool may_stay_lost(const struct core *core)
{
    return has_voted_without_entries(core) || log_tail_is_loss_accepted(core);
}

static void describe_repair(struct core *core)
{
    if (core_has_leader_contact(core)) {
        error_set(&core->log_tail.status,
                  "receiving the log from node %" PRIu64
                  "%s; this node does not vote until it has caught up",
                  core->leader_id, may_stay_lost(core) ? ", which may lack the lost entries" : "");
        return;
    }
    error_set(
        &core->log_tail.status,
        "this node does not vote or campaign until it has caught up with a leader. Start "
        "the other voters. If no leader is elected, holdfast cluster status shows what to do");
}

bool log_tail_report(struct core *core, uint64_t term, uint64_t index, bool has_voted,
                     struct error *error)
{
    struct error finding;
    /* An index of 0 means that the loss is only suspected, so no lost entry can be named. */
    if (index == 0) {
        error_set(&finding,
                  "%s may have lost entries: a peer has seen this node with a later log mark; the "
                  "data directory was replaced by an older copy, or its file log-mark was lost",
                  data_directory_log_path(core->directory));
        return report_loss(core, term, has_voted, &finding, error);
    }
    error_set(&finding,
              "%s has lost entries: this node acknowledged entry %" PRIu64
              " to the leader, but no longer has it; the data directory may have been replaced by "
              "an older copy",
              data_directory_log_path(core->directory), index);
    return report_loss(core, term, has_voted, &finding, error);
}

bool log_tail_check_peer_mark(struct core *core, uint64_t peer_id, uint64_t sequence, uint64_t term,
                              struct error *error)
{
    const struct log_tail_watch *watch = &core->log_tail;
    /* Compare the term too. Voting can raise the term without writing a new mark, so an older copy
     * may have the latest sequence number. */
    bool is_older_copy = sequence > watch->found_sequence || term > watch->found_term;
    /* With --accept-log-loss, the operator has accepted any loss up to accepted_loss_term. */
    if (!is_older_copy || term <= core->config.accepted_loss_term) {
        return true;
    }
    return core_checked(
        core, replica_note_reverted(core->replica, peer_id, term, core_now_ms(core), error), error);
}

/* ---- startup ---- */

static bool shows_loss(const struct core *core, struct log_end marked, struct error *finding)
{
    const struct log_end end = log_store_end(core->log);
    if (!log_mark_shows_loss(marked, end)) {
        return false;
    }
    error_set(
        finding,
        "%s has lost entries: it ends at entry %" PRIu64 " of term %" PRIu64 PHRASE_REACHED_ENTRY
        "%" PRIu64 PHRASE_OF_TERM "%" PRIu64 "; check the disk",
        data_directory_log_path(core->directory), end.index, end.term, marked.index, marked.term);
    return true;
}

static bool check_against_mark(struct core *core, struct log_end marked, struct error *error)
{
    struct error finding;
    return !shows_loss(core, marked, &finding) ||
           report_loss(core, data_directory_term(core->directory), false, &finding, error);
}

bool log_tail_inspect(const struct core *core, struct error *finding, struct error *error)
{
    const struct damage *damage = damage_find(core, DAMAGE_LOG_TAIL);
    struct log_end marked;
    *finding = (struct error){0};
    if (!log_mark_read(core->config.files, core->config.data,
                       data_directory_incarnation(core->directory), &marked, error)) {
        return false;
    }
    /* Check the damage record too, because the mark may no longer show the loss. An earlier start
     * may have recorded the loss and then lowered the mark. The record is obsolete once the log has
     * an entry whose term is later than the term of the loss. */
    if (!shows_loss(core, marked, finding) && damage != NULL &&
        log_store_end(core->log).term <= damage->number) {
        error_set(finding, "%s", damage->message);
    }
    return true;
}

bool log_tail_is_loss_accepted(const struct core *core)
{
    const struct damage *damage = damage_find(core, DAMAGE_LOG_TAIL);
    return damage != NULL && damage->number == core->config.accepted_loss_term;
}

void log_tail_apply_override(struct core *core)
{
    if (log_tail_is_loss_accepted(core)) {
        damage_forget(core, DAMAGE_LOG_TAIL);
        replica_accept_loss(core->replica);
        core->env.warn(core->env.context, "possible-loss",
                       "--accept-log-loss: this node votes again without its lost entries");
    }
}

/* Updates the mark from `found` to the actual end of the log, with as few writes as possible. Each
 * write raises the sequence number. If the directory is an older copy, needless writes could raise
 * the sequence number to the value that the peers remember. The older copy would then go
 * undetected. */
static bool align_mark(struct log_tail_watch *watch, struct log_end found, struct error *error)
{
    const struct log_end end = watch->marked;
    bool both_slots_valid = log_mark_valid_slots(watch->mark) == 2;
    if (both_slots_valid && end.batch == found.batch && end.index == found.index &&
        end.term == found.term) {
        return true;
    }
    /* One write is enough if the mark is merely behind the log. Otherwise write twice to overwrite
     * both slots, so that the old value cannot come back. */
    bool lags = both_slots_valid && end.batch > found.batch;
    return log_mark_store(watch->mark, end, error) &&
           (lags || log_mark_store(watch->mark, end, error));
}

bool log_tail_start(struct core *core, uint64_t *lost_term, struct error *error)
{
    struct log_tail_watch *watch = &core->log_tail;
    struct log_end found;
    watch->core = core;
    watch->marked = log_store_end(core->log);
    watch->mark = log_mark_open(core->config.files, core->config.data,
                                data_directory_incarnation(core->directory), &found, error);
    if (watch->mark == NULL) {
        return false;
    }
    watch->found_term = data_directory_term(core->directory);
    watch->found_sequence = log_mark_sequence(watch->mark);
    if (log_mark_valid_slots(watch->mark) == 1) {
        /* The invalid slot may have held the newer mark, and peers may remember its sequence
         * number. Count that possible write, so that this directory is not mistaken for an older
         * copy. */
        watch->found_sequence++;
    }
    /* Record any loss as damage first. align_mark lowers the mark to the end of the log, and the
     * mark then no longer shows the loss. */
    if (!check_against_mark(core, found, error) || !align_mark(watch, found, error)) {
        return false;
    }
    watch->ok = true;
    watch->stored_sequence = log_mark_sequence(watch->mark);
    const struct damage *damage = damage_find(core, DAMAGE_LOG_TAIL);
    *lost_term = damage != NULL ? damage->number : 0;
    if (damage != NULL) {
        describe_repair(core);
        core->env.warn(core->env.context, "repair", watch->status.text);
    }
    if (has_voted_without_entries(core)) {
        raise_possible_loss(core);
    }
    return core_checked(core, true, error);
}

/* ---- the mark ---- */

static void store_mark(struct pool_work *work)
{
    struct log_tail_watch *watch = (struct log_tail_watch *)work;
    watch->ok = log_mark_store(watch->mark, watch->marked, &watch->error);
}

static void store_mark_done(struct pool_work *work)
{
    struct log_tail_watch *watch = (struct log_tail_watch *)work;
    watch->is_marking = false;
    if (watch->ok) {
        watch->stored_sequence = log_mark_sequence(watch->mark);
    } else {
        core_fail(watch->core, &watch->error);
    }
    core_work_ended(watch->core);
}

static void update_mark(struct core *core)
{
    struct log_tail_watch *watch = &core->log_tail;
    const struct log_end stored = watch->marked;
    const struct log_end end = log_store_end(core->log);
    struct error refusal;
    /* After each start, store one mark as soon as a leader is known, even if the log has not grown.
     * The write raises the sequence number, so peers can recognize a copy of the directory that was
     * made before this start. */
    bool needs_startup_mark =
        watch->stored_sequence == watch->found_sequence && core_has_leader_contact(core);
    if (watch->is_marking || (end.batch == stored.batch && !needs_startup_mark) ||
        core_now_ms(core) - watch->marked_ms < LOG_MARK_INTERVAL_MS) {
        return;
    }
    watch->work = (struct pool_work){store_mark, store_mark_done};
    watch->marked = end;
    watch->is_marking = core_work_start(core, &watch->work, &refusal);
    if (watch->is_marking) {
        watch->marked_ms = core_now_ms(core);
    } else {
        watch->marked = stored; /* the pool refused the job; retry at the next upkeep */
    }
}

/* Returns true if the log is known to lack the last lost entry. That cannot be known if the damage
 * record names no entry, or if a snapshot has replaced it. */
static bool lacks_lost_entry(struct core *core, const struct damage *damage)
{
    const char *reached = strstr(damage->message, PHRASE_REACHED_ENTRY);
    if (reached == NULL) {
        return false;
    }
    char *rest;
    uint64_t index = strtoull(reached + strlen(PHRASE_REACHED_ENTRY), &rest, 10);
    if (strncmp(rest, PHRASE_OF_TERM, strlen(PHRASE_OF_TERM)) != 0) {
        return false;
    }
    uint64_t term = strtoull(rest + strlen(PHRASE_OF_TERM), NULL, 10);
    if (index > log_store_last_index(core->log)) {
        return true;
    }
    struct log_record record;
    struct buffer memory = {0};
    struct error error;
    bool is_read = log_store_read(core->log, index, 1, 1, &record, &memory, &error) == 1;
    buffer_free(&memory);
    if (!is_read && error.kind != ERROR_DAMAGED && !log_store_is_trimmed(core->log, index)) {
        core_fail(core, &error);
    }
    return is_read && record.term != term;
}

void log_tail_upkeep(struct core *core)
{
    const struct damage *damage = damage_find(core, DAMAGE_LOG_TAIL);
    struct replica_status status;
    update_mark(core);
    if (damage == NULL) {
        return;
    }
    replica_status_get(core->replica, &status);
    /* Reading a stalled disk could block the event loop. */
    if (status.lost_term != 0 || replica_stalled_ms(core->replica) != 0) {
        describe_repair(core);
        return;
    }
    if (may_stay_lost(core) || lacks_lost_entry(core, damage)) {
        damage_forget(core, DAMAGE_LOG_TAIL);
        core->env.warn(core->env.context, "possible-loss",
                       "this node has caught up and votes again, but the leader may lack its lost "
                       "entries");
        return;
    }
    if (core->failed) {
        return;
    }
    damage_clear(core, DAMAGE_LOG_TAIL);
    core->env.warn(core->env.context, "repaired",
                   "this node has caught up with the leader and votes again. Acknowledged writes "
                   "may still be lost if another node has run with --accept-log-loss or on an "
                   "older copy of its directory");
}

bool log_tail_close(struct core *core, struct error *error)
{
    struct log_tail_watch *watch = &core->log_tail;
    bool stored = true;
    if (watch->ok && !core->failed) {
        const struct log_end end = log_store_end(core->log);
        stored = end.batch == watch->marked.batch || log_mark_store(watch->mark, end, error);
    }
    log_mark_close(watch->mark);
    return stored;
}
