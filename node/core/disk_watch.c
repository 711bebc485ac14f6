/*
 * disk_watch.c - every DISK_CHECK_MS, measures free space in the thread pool and checks the state
 * database for background errors. See disk_watch.h.
 *
 * A measurement fails if the data directory is gone or the file system returns an error. This is
 * fatal.
 */
#include "disk_watch.h"

#include <inttypes.h>
#include <stdlib.h>

#include "base/planted.h"
#include "core_private.h"

#define MIB (UINT64_C(1) << 20)
/* Half of the default reserve. */
#define CRITICAL_BYTES (256 * MIB)
/* A replaced state that is kept as evidence is deleted this far above the reserve. */
#define EVIDENCE_MARGIN_BYTES DISK_RESERVE_BYTES

struct disk_watch {
    struct pool_work work; /* must be the first member */
    struct core *core;
    bool is_measuring; /* a measurement is running in the pool */
    /* True once free_bytes has been measured. */
    bool is_known;
    bool is_low;
    uint64_t measured_ms;
    uint64_t free_bytes;

    /* The last leadership transfer. */
    uint64_t transfer_target; /* target node, or 0 if there was no transfer */
    uint64_t transfer_term;
    uint64_t transfer_ms;

    /* Argument and result of the running measurement. */
    uint64_t wanted_bytes;
    bool ok;
    uint64_t measured_bytes;
    struct error error;
};

struct disk_watch *disk_watch_new(struct core *core)
{
    struct disk_watch *watch = memory_zalloc(sizeof *watch);
    watch->core = core;
    return watch;
}

void disk_watch_free(struct disk_watch *watch)
{
    free(watch);
}

static uint64_t reserve_of(const struct disk_watch *watch)
{
    return watch->core->config.disk_reserve_bytes;
}

/* Returns the free space at which commands are accepted again. */
static uint64_t resume_threshold(const struct disk_watch *watch)
{
    return reserve_of(watch) + reserve_of(watch) / 8;
}

/* ---- measuring ---- */

static void log_change(const struct disk_watch *watch)
{
    const struct core *core = watch->core;
    struct error message;
    if (watch->is_low) {
        error_set(
            &message,
            "%s: %" PRIu64 " MiB of disk space is free, below the reserve of %" PRIu64
            " MiB: as leader this node rejects commands. Free some space, or lower --disk-reserve",
            core->config.data, watch->free_bytes / MIB, reserve_of(watch) / MIB);
    } else {
        error_set(&message, "%s: %" PRIu64 " MiB of disk space is free: accepting commands again",
                  core->config.data, watch->free_bytes / MIB);
    }
    core->env.warn(core->env.context, "disk", message.text);
}

static void measure_done(struct pool_work *work)
{
    struct disk_watch *watch = (struct disk_watch *)work;
    struct core *core = watch->core;
    watch->is_measuring = false;
    if (!watch->ok) {
        core_fail(core, &watch->error);
    } else if (core_is_working(core)) {
        bool was_low = watch->is_low;
        watch->is_known = true;
        watch->free_bytes = watch->measured_bytes;
        uint64_t threshold = was_low ? resume_threshold(watch) : reserve_of(watch);
        watch->is_low = watch->free_bytes < threshold || (was_low && PLANTED(LOW_DISK_FOR_EVER));
        if (watch->is_low != was_low) {
            log_change(watch);
        }
    }
    core_work_ended(core);
}

static void measure(struct pool_work *work)
{
    struct disk_watch *watch = (struct disk_watch *)work;
    watch->ok = data_directory_make_space(watch->core->directory, watch->wanted_bytes,
                                          &watch->measured_bytes, &watch->error);
}

/* ---- leadership transfer ---- */

/* Lists reachable voters in circular id order, and returns their number. The list starts after
 * the id `after` and ends before this node. For example, on node 3 of nodes 1 to 5, `after` = 3
 * gives 4, 5, 1, 2, and `after` = 5 gives 1, 2. */
static size_t voters_after(const struct core *core, const struct contacts_view *view,
                           uint64_t after, uint64_t *ids)
{
    uint64_t self = core->config.id;
    size_t count = 0;
    /* Members are sorted by id. Lap 0 takes the ids above this node's, and lap 1 those below. */
    for (int lap = 0; lap < 2; lap++) {
        for (size_t i = 0; i < view->member_count; i++) {
            uint64_t id = view->members[i].id;
            bool is_in_lap = lap == 0 ? id > self : id < self;
            /* `id - self` is the distance from this node around the circle of ids. The unsigned
             * subtraction wraps for ids below `self`, which puts them last. */
            if (is_in_lap && id - self > after - self && view->members[i].role == REPLICA_VOTER &&
                contacts_is_reachable(&core->contacts, view, id)) {
                ids[count++] = id;
            }
        }
    }
    return count;
}

static size_t voters_with_space(const struct core *core, const struct contacts_view *view,
                                uint64_t *ids)
{
    size_t reachable_count = voters_after(core, view, core->config.id, ids);
    size_t count = 0;
    for (size_t i = 0; i < reachable_count; i++) {
        if (contacts_disk(&core->contacts, ids[i]) == PEER_DISK_ENOUGH) {
            ids[count++] = ids[i];
        }
    }
    return count;
}

/* Lists the candidates for a leadership transfer, and returns their number. Nodes that are low on
 * space pass leadership on in id order, which is called a round (disk_watch.h). A new round begins
 * if this node has not transferred leadership in the last DISK_HANDOVER_MS. The candidates are:
 * - in a new round, all reachable voters;
 * - if the last target did not take over or is unreachable, the voters after that target;
 * - if the last target took over and this node leads again, the voters that report enough space. */
static size_t list_successors(const struct disk_watch *watch, uint64_t *ids)
{
    const struct core *core = watch->core;
    struct replica_member members[LIMIT_NODES];
    const struct contacts_view view = core_contacts_view(core, members);
    if (watch->transfer_target == 0 || view.now_ms - watch->transfer_ms >= DISK_HANDOVER_MS ||
        PLANTED(LOW_DISK_GOES_ROUND)) {
        return voters_after(core, &view, core->config.id, ids);
    }
    /* An unchanged term means that the target never started an election. */
    bool has_failed = watch->transfer_term == core->term ||
                      !contacts_is_reachable(&core->contacts, &view, watch->transfer_target);
    if (has_failed) {
        return voters_after(core, &view, watch->transfer_target, ids);
    }
    /* The followers' disk reports may date from the last time that this node was the leader. Rely
     * on them only after it has applied the first entry of the current term. */
    return core_is_caught_up_leader(core) ? voters_with_space(core, &view, ids) : 0;
}

static void transfer_leadership(struct disk_watch *watch)
{
    struct core *core = watch->core;
    struct replica_status status;
    uint64_t ids[LIMIT_NODES];
    replica_status_get(core->replica, &status);
    if (!core_leads(core) || status.transferring_to != 0) {
        return;
    }
    size_t count = list_successors(watch, ids);
    bool accepted = false;
    for (size_t i = 0; i < count && !accepted; i++) {
        /* If the transfer is refused, try the next candidate. A later upkeep may retry the refused
         * one. */
        struct error why;
        struct error error;
        if (!core_transfer_leadership(core, ids[i], &accepted, &why, &error)) {
            core_fail(core, &error);
            return;
        }
        if (accepted) {
            watch->transfer_target = ids[i];
            watch->transfer_term = status.term;
            watch->transfer_ms = core_now_ms(core);
        }
    }
}

/* ---- scheduling ---- */

void disk_watch_upkeep(struct disk_watch *watch)
{
    struct core *core = watch->core;
    const struct state_store *state = &core->applier.state;
    uint64_t now = core_now_ms(core);
    struct error error;
    if (!watch->is_measuring && (!watch->is_known || now - watch->measured_ms >= DISK_CHECK_MS)) {
        /* Check the state database for background errors. Skip this while the applier is busy,
         * because the applier's next commit reports any such error. */
        if (!applier_is_busy(&core->applier) && !state->ops->check(state->state, &error)) {
            damage_or_fail(core, DAMAGE_BY_USE, &error);
            return;
        }
        watch->work = (struct pool_work){measure, measure_done};
        watch->wanted_bytes = reserve_of(watch) + EVIDENCE_MARGIN_BYTES;
        watch->ok = false;
        watch->error.text[0] = '\0';
        watch->measured_ms = now;
        /* If the pool refuses the job, the next upkeep retries. */
        watch->is_measuring = core_work_start(core, &watch->work, &error);
    }
    if (watch->is_low && !PLANTED(LOW_DISK_LEADS_ON)) {
        transfer_leadership(watch);
    }
}

/* ---- accessors ---- */

bool disk_watch_free_bytes(const struct disk_watch *watch, uint64_t *free_bytes)
{
    *free_bytes = watch->free_bytes;
    return watch->is_known;
}

bool disk_watch_is_low(const struct disk_watch *watch)
{
    return watch->is_low;
}

bool disk_watch_is_critical(const struct disk_watch *watch)
{
    return watch->is_low && watch->free_bytes < reserve_of(watch) / 2 &&
           watch->free_bytes < CRITICAL_BYTES;
}

enum peer_disk disk_watch_report(const struct disk_watch *watch)
{
    if (!watch->is_known) {
        return PEER_DISK_UNKNOWN;
    }
    return watch->is_low ? PEER_DISK_LOW : PEER_DISK_ENOUGH;
}

bool disk_watch_refuses(const struct disk_watch *watch, struct error *why)
{
    if (watch->is_low) {
        error_set(why,
                  "node %" PRIu64 " has %" PRIu64
                  " MiB of free disk space, less than its reserve of %" PRIu64
                  " MiB: as leader it rejects commands until space is freed",
                  watch->core->config.id, watch->free_bytes / MIB, reserve_of(watch) / MIB);
    }
    return watch->is_low;
}
