/*
 * disks.c - nemeses (fault injectors) for full, failing and slow disks, and for power cuts. Bit
 * flips are in flips.c.
 *
 * None of these faults loses synced data, so they may hit all nodes at once. A node that cannot
 * write must log the error and exit. It is restarted after the fault, and must still have
 * everything that it acknowledged.
 *
 * The state of each nemesis is the list of affected nodes. After the fault, all of these nodes must
 * run again, unless they have been wiped. A node that has seen an I/O error may exit shortly after
 * its disk has recovered. To avoid leaving that node down, `stop` does one of two things:
 * - After injected errors, it restarts all affected nodes.
 * - After a full disk, which a node may survive, it waits briefly for nodes to exit. It then
 *   restarts only the nodes that are down.
 *
 * The run ends with an error if a disk fault cannot be injected or removed, or if a node cannot be
 * started.
 *
 * In all functions, `value` receives EDN text that describes the action for the test's history.
 */
#include "nemesis_helpers.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/statvfs.h>
#include <unistd.h>

#define EXIT_GRACE_MS       2000 /* total time to wait for nodes that are about to exit */
#define STALL_BEFORE_CUT_MS 400
#define MEBIBYTE            ((uint64_t)1 << 20)

static bool node_exists(struct nemesis_context *context, uint32_t id)
{
    enum node_process_state process_state = nodes_state(context->nodes, id);
    return process_state != NODE_GONE && process_state != NODE_ABSENT;
}

/* Picks one node, a minority, a majority or all nodes, with equal probability. */
static struct host_list pick_victims(struct nemesis_context *context)
{
    struct host_list victims = nemesis_members_leader_first(context);
    const uint32_t counts[] = {1, (victims.count - 1) / 2, victims.count / 2 + 1, victims.count};
    uint32_t count = counts[nemesis_draw(context, 4)];
    /* Half of the time the leader stays first in the list, and so is certain to be hit. */
    if (nemesis_draw(context, 2) == 0) {
        nemesis_shuffle(context, &victims);
    }
    victims.count = count > 0 ? count : 1;
    return victims;
}

static void record_victims(struct nemesis_context *context, const struct host_list *victims,
                           void **state, struct buffer *value)
{
    buffer_printf(value, ":nodes ");
    nemesis_write_hosts(value, context, victims);
    *state = memory_copy(victims, sizeof *victims);
}

/* Starts the nodes in `victims` that are down. Records in `value` which nodes were started, and
 * which of them had exited on their own. */
static bool restart_down_nodes(struct nemesis_context *context, const struct host_list *victims,
                               struct buffer *value, struct error *error)
{
    struct host_list started = {.count = 0};
    struct host_list exited = {.count = 0};
    bool ok = true;
    for (uint32_t i = 0; ok && i < victims->count; i++) {
        if (nodes_state(context->nodes, victims->ids[i]) == NODE_DOWN) {
            if (nodes_exited_on_its_own(context->nodes, victims->ids[i])) {
                exited.ids[exited.count++] = victims->ids[i];
            }
            ok = nodes_start(context->nodes, victims->ids[i], error);
            started.ids[started.count++] = victims->ids[i];
        }
    }
    buffer_printf(value, "{:ended ");
    nemesis_write_hosts(value, context, &exited);
    buffer_printf(value, " :started ");
    nemesis_write_hosts(value, context, &started);
    buffer_printf(value, "}");
    return ok;
}

/* ---- errors and delays, injected by the preloaded library ---- */

struct rule {
    const char *call;        /* a class of system calls (see tests/lib/disk_faults.c) */
    const char *path_prefix; /* path prefix, relative to the data directory */
    const char *fault;       /* an errno name, or a delay in milliseconds */
};

/* Installs the rule on every victim. A NULL `rule` removes the faults. */
static bool set_rule(struct nemesis_context *context, const struct host_list *victims,
                     const struct rule *rule, struct error *error)
{
    for (uint32_t i = 0; i < victims->count; i++) {
        uint32_t id = victims->ids[i];
        char line[128] = "";
        if (rule != NULL) {
            snprintf(line, sizeof line, "%s /n%u/data/%s %s\n", rule->call, id, rule->path_prefix,
                     rule->fault);
        }
        if (node_exists(context, id) && !nodes_set_disk_faults(context->nodes, id, line, error)) {
            return false;
        }
    }
    return true;
}

static bool start_rule(struct nemesis_context *context, const struct rule *rule, void **state,
                       struct buffer *value, struct error *error)
{
    struct host_list victims = pick_victims(context);
    buffer_printf(value, "{:call :%s :below \"%s\" :fault \"%s\" ", rule->call, rule->path_prefix,
                  rule->fault);
    record_victims(context, &victims, state, value);
    buffer_printf(value, "}");
    return set_rule(context, &victims, rule, error);
}

static bool start_error(struct nemesis_context *context, void **state, struct buffer *value,
                        struct error *error)
{
    static const struct rule rules[] = {
        {"sync", "log/", "EIO"},  {"sync", "state.", "EIO"}, {"sync", "", "EIO"},
        {"write", "log/", "EIO"}, {"write", "", "EIO"},      {"sync", "log/", "EROFS"},
        {"allocate", "", "EIO"},  {"write", "", "ENOSPC"},   {"name", "", "EIO"},
    };
    return start_rule(context, &rules[nemesis_draw(context, sizeof rules / sizeof *rules)], state,
                      value, error);
}

static bool start_slow(struct nemesis_context *context, void **state, struct buffer *value,
                       struct error *error)
{
    static const struct rule rules[] = {
        {"sync", "log/", NULL}, {"sync", "", NULL}, {"write", "log/", NULL}, {"read", "", NULL}};
    static const char *const delays_ms[] = {"10", "50", "200"};
    struct rule rule = rules[nemesis_draw(context, sizeof rules / sizeof *rules)];
    rule.fault = delays_ms[nemesis_draw(context, 3)];
    return start_rule(context, &rule, state, value, error);
}

/* Hits one node, the leader in two of three cases, so that the others remain a quorum. */
static bool start_stall(struct nemesis_context *context, void **state, struct buffer *value,
                        struct error *error)
{
    const struct rule rule = {"sync", "log/", nemesis_draw(context, 4) == 0 ? "2000" : "10000"};
    struct host_list victims = nemesis_members_leader_first(context);
    victims.ids[0] = victims.ids[nemesis_draw(context, 3) / 2];
    victims.count = 1;
    buffer_printf(value, "{:ms %s ", rule.fault);
    record_victims(context, &victims, state, value);
    buffer_printf(value, "}");
    return set_rule(context, &victims, &rule, error);
}

static bool stop_slow(struct nemesis_context *context, void *state, struct buffer *,
                      struct error *error)
{
    struct host_list *victims = state;
    bool ok = set_rule(context, victims, NULL, error);
    free(victims);
    return ok;
}

static bool stop_error(struct nemesis_context *context, void *state, struct buffer *value,
                       struct error *error)
{
    struct host_list *victims = state;
    bool ok = set_rule(context, victims, NULL, error);
    for (uint32_t i = 0; ok && i < victims->count; i++) {
        ok = !node_exists(context, victims->ids[i]) ||
             nodes_terminate(context->nodes, victims->ids[i], error);
    }
    ok = ok && restart_down_nodes(context, victims, value, error);
    free(victims);
    return ok;
}

/* ---- full disks ---- */

struct full_disks {
    struct host_list victims;
    uint64_t left_bytes;
};

/* Returns the path of the file that fills the node's disk, or NULL if the path is too long. The
 * file is beside the data directory rather than in it, because that directory does not exist until
 * the node first starts. */
static char *filler_path(struct nemesis_context *context, uint32_t id, char path[PATH_MAX])
{
    const char *data = nodes_data(context->nodes, id);
    int disk_len = (int)(strrchr(data, '/') - data);
    int len = snprintf(path, PATH_MAX, "%.*s/filler", disk_len, data);
    return len > 0 && len < PATH_MAX ? path : NULL;
}

/* Grows the filler file until at most `left` bytes are free. Blocks reserved for root count as
 * free, because the nodes run as root. Other processes may allocate space at the same time. */
static bool fill_disk(struct nemesis_context *context, uint32_t id, uint64_t left,
                      struct error *error)
{
    char path[PATH_MAX];
    struct statvfs disk;
    struct stat filler;
    if (filler_path(context, id, path) == NULL) {
        return error_set(error, "the path of node %u's disk is too long", id);
    }
    int fd = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0600);
    bool ok = fd >= 0 && fstatvfs(fd, &disk) == 0 && fstat(fd, &filler) == 0;
    uint64_t free_bytes = ok ? (uint64_t)disk.f_bfree * disk.f_frsize : 0;
    if (free_bytes > left && fallocate(fd, 0, filler.st_size, (off_t)(free_bytes - left)) != 0) {
        ok = errno == ENOSPC; /* the disk is as full as it can get */
    }
    if (!ok) {
        error_set(error, "can't fill the disk of node %u: %s: %s", id, path, strerror(errno));
    }
    if (fd >= 0) {
        (void)close(fd);
    }
    return ok;
}

static bool start_filled(struct nemesis_context *context, uint64_t left_bytes, void **state,
                         struct buffer *value, struct error *error)
{
    struct full_disks *full_disks = memory_zalloc(sizeof *full_disks);
    bool ok = true;
    full_disks->victims = pick_victims(context);
    full_disks->left_bytes = left_bytes;
    *state = full_disks;
    buffer_printf(value, "{:left-bytes %llu :nodes ", (unsigned long long)left_bytes);
    nemesis_write_hosts(value, context, &full_disks->victims);
    buffer_printf(value, "}");
    for (uint32_t i = 0; ok && i < full_disks->victims.count; i++) {
        ok = fill_disk(context, full_disks->victims.ids[i], left_bytes, error);
    }
    return ok;
}

/* Leaves no free space, or so little that a node runs out in the middle of an operation. */
static bool start_full(struct nemesis_context *context, void **state, struct buffer *value,
                       struct error *error)
{
    return start_filled(context, nemesis_draw(context, 4) * (MEBIBYTE / 4), state, value, error);
}

/* Leaves less free space than a node's disk reserve, but enough that no node has to exit. */
static bool start_low(struct nemesis_context *context, void **state, struct buffer *value,
                      struct error *error)
{
    return start_filled(context, (32 + nemesis_draw(context, 32)) * MEBIBYTE, state, value, error);
}

/* Fills the disks again. Space becomes free when a node trims its log, and when the file system
 * commits its journal. */
static bool tick_filled(struct nemesis_context *context, void *state, struct error *error)
{
    struct full_disks *full_disks = state;
    bool ok = true;
    for (uint32_t i = 0; ok && i < full_disks->victims.count; i++) {
        ok = !node_exists(context, full_disks->victims.ids[i]) ||
             fill_disk(context, full_disks->victims.ids[i], full_disks->left_bytes, error);
    }
    return ok;
}

static bool stop_filled(struct nemesis_context *context, void *state, struct buffer *value,
                        struct error *error)
{
    struct full_disks *full_disks = state;
    bool ok = true;
    for (uint32_t i = 0; ok && i < full_disks->victims.count; i++) {
        char path[PATH_MAX];
        uint32_t id = full_disks->victims.ids[i];
        if (node_exists(context, id) && filler_path(context, id, path) != NULL &&
            unlink(path) != 0 && errno != ENOENT) {
            ok = error_set(error, "cannot free space on the disk of node %u: %s: %s", id, path,
                           strerror(errno));
        }
    }
    struct error ignored_error;
    for (uint32_t i = 0; ok && i < full_disks->victims.count; i++) {
        uint32_t id = full_disks->victims.ids[i];
        if (nodes_state(context->nodes, id) == NODE_PAUSED) {
            /* A paused node might exit as soon as it resumes, so kill it now. */
            ok = nodes_kill(context->nodes, id, error);
        } else if (node_exists(context, id)) {
            (void)nodes_wait_exit(context->nodes, id, EXIT_GRACE_MS / full_disks->victims.count,
                                  &ignored_error);
        }
    }
    ok = ok && restart_down_nodes(context, &full_disks->victims, value, error);
    free(full_disks);
    return ok;
}

/* ---- power cuts ---- */

/* Cuts the power while the log syncs of the followers among the victims are pending. A sync is
 * otherwise too quick for a cut to reveal a follower that acknowledges an entry before it. */
static bool cut_during_syncs(struct nemesis_context *context, const struct host_list *victims,
                             struct error *error)
{
    static const struct rule stall = {"sync", "log/", "10000"};
    struct host_list followers = {.count = 0};
    uint32_t leader = nodes_leader(context->nodes);
    for (uint32_t i = 0; i < victims->count; i++) {
        if (victims->ids[i] != leader) {
            followers.ids[followers.count++] = victims->ids[i];
        }
    }
    if (!set_rule(context, &followers, &stall, error)) {
        return false;
    }
    (void)poll(NULL, 0, STALL_BEFORE_CUT_MS);
    return nodes_cut_power_of(context->nodes, victims->ids, victims->count, error) &&
           set_rule(context, &followers, NULL, error);
}

/* Cuts the power of up to `count` random members at the same time. */
static bool start_cut(struct nemesis_context *context, uint32_t count, void **state,
                      struct buffer *value, struct error *error)
{
    struct host_list victims = nemesis_members(context);
    nemesis_shuffle(context, &victims);
    if (victims.count > count) {
        victims.count = count;
    }
    buffer_printf(value, "{");
    record_victims(context, &victims, state, value);
    buffer_printf(value, "}");
    return cut_during_syncs(context, &victims, error);
}

static bool start_cut_one(struct nemesis_context *context, void **state, struct buffer *value,
                          struct error *error)
{
    return start_cut(context, 1, state, value, error);
}

static bool start_cut_majority(struct nemesis_context *context, void **state, struct buffer *value,
                               struct error *error)
{
    return start_cut(context, nemesis_members(context).count / 2 + 1, state, value, error);
}

static bool start_cut_all(struct nemesis_context *context, void **state, struct buffer *value,
                          struct error *error)
{
    return start_cut(context, NODES_MAX, state, value, error);
}

static bool stop_cut(struct nemesis_context *context, void *state, struct buffer *value,
                     struct error *error)
{
    struct host_list *victims = state;
    bool ok = restart_down_nodes(context, victims, value, error);
    free(victims);
    return ok;
}

#define KIND "disk"

const struct nemesis nemesis_disk_error = {
    .name = "disk-error",
    .kind = KIND,
    .help = "syncs, writes or allocations fail on one or more nodes",
    .nodes_may_exit = true,
    .needs_disk_faults = true,
    .start = start_error,
    .stop = stop_error,
};
const struct nemesis nemesis_disk_slow = {
    .name = "disk-slow",
    .kind = KIND,
    .help = "syncs, writes or reads take 10 to 200 ms on one or more nodes",
    .needs_disk_faults = true,
    .start = start_slow,
    .stop = stop_slow,
};
const struct nemesis nemesis_disk_stall = {
    .name = "disk-stall",
    .kind = KIND,
    .help = "syncs of the log take 2 or 10 seconds on one node",
    .needs_disk_faults = true,
    .min_nodes = 3,
    .start = start_stall,
    .stop = stop_slow,
};
const struct nemesis nemesis_disk_full = {
    .name = "disk-full",
    .kind = KIND,
    .help = "the disks of one or more nodes are full or nearly full",
    .nodes_may_exit = true,
    .start = start_full,
    .stop = stop_filled,
};
const struct nemesis nemesis_disk_low = {
    .name = "disk-low",
    .kind = KIND,
    .help = "free disk space falls below the reserve on one or more nodes",
    .nodes_may_exit = true,
    .start = start_low,
    .stop = stop_filled,
    .tick = tick_filled,
};
const struct nemesis nemesis_power_cut_one = {
    .name = "power-cut-one",
    .kind = KIND,
    .help = "one node loses power, and with it all unsynced data",
    .nodes_may_exit = true,
    .needs_disk_faults = true,
    .start = start_cut_one,
    .stop = stop_cut,
};
const struct nemesis nemesis_power_cut_majority = {
    .name = "power-cut-majority",
    .kind = KIND,
    .help = "a majority of the nodes loses power at the same time",
    .nodes_may_exit = true,
    .needs_disk_faults = true,
    .start = start_cut_majority,
    .stop = stop_cut,
};
const struct nemesis nemesis_power_cut_all = {
    .name = "power-cut-all",
    .kind = KIND,
    .help = "all nodes lose power at the same time",
    .nodes_may_exit = true,
    .needs_disk_faults = true,
    .start = start_cut_all,
    .stop = stop_cut,
};
