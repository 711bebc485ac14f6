/*
 * flips.c - nemeses (fault injectors) that flip bits in a node's files. The log, the state and the
 * manifest are corrupted while the node is down. The state's table files, which snapshots share,
 * are corrupted while it runs.
 *
 * A node that reads a corrupted file must not ignore the damage. It may exit, or refuse to start,
 * and it must log where the damage is. Damage that is never read is harmless. The checkers detect
 * whether the node served any wrong data.
 *
 * After the fault, the node is always replaced under a new id, because it may have lost data that
 * it acknowledged. These nemeses therefore set `destroys` and run without other faults.
 *
 * The history records the file, the flipped bits and the effect on the node. Each callback writes
 * its part as EDN text to the buffer `value`. The effect is either :ended with :exit-status, or the
 * result of a full verification.
 *
 * The run ends with an error if a file cannot be changed or the node cannot be replaced.
 */
#include "flips.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <ftw.h>
#include <inttypes.h>
#include <limits.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "member_plan.h"

#define FILES_MAX        512
#define FLIPS_MAX        8
#define ELECTION_WAIT_MS 20000 /* time allowed for the other nodes to elect a leader */
#define POLL_INTERVAL_MS 100
#define EXIT_TIMEOUT_MS  10000
#define VERIFY_MS        10000
#define SNAPSHOT_MS      3000
#define WALK_DEPTH       16

/* The files found by nftw. This is global because nftw has no context argument. Only the nemesis
 * thread uses it. */
static struct {
    const char *path_part;
    char *paths[FILES_MAX];
    uint64_t bytes[FILES_MAX];
    uint32_t count;
} found;

static int collect_file(const char *path, const struct stat *stat, int type, struct FTW *)
{
    if (type == FTW_F && stat->st_size > 0 && found.count < FILES_MAX &&
        strstr(path, found.path_part) != NULL) {
        found.paths[found.count] = memory_strdup(path);
        found.bytes[found.count++] = (uint64_t)stat->st_size;
    }
    return 0;
}

/* Returns the index of a random file in `found`. Half of the time the choice is weighted by size,
 * because large files hold most of the data. Otherwise it is uniform, because small files hold the
 * metadata. */
static uint32_t pick_found_file(struct nemesis_context *context)
{
    uint64_t all_bytes = 0;
    uint32_t drawn = 0;
    if (nemesis_draw(context, 2) == 0) {
        return nemesis_draw(context, found.count);
    }
    for (uint32_t i = 0; i < found.count; i++) {
        all_bytes += found.bytes[i];
    }
    assert(all_bytes > 0); /* collect_file skips empty files */
    /* Pick a random byte among all files, and find the file that contains it. */
    uint64_t byte = random_next(&context->random) % all_bytes;
    while (byte >= found.bytes[drawn]) {
        byte -= found.bytes[drawn++];
    }
    return drawn;
}

/* Picks a file under `data` whose path contains `path_part`, and stores its size in *bytes. Returns
 * its path, which the caller frees, or NULL if there is no such file. */
static char *pick_file(struct nemesis_context *context, const char *data, const char *path_part,
                       uint64_t *bytes)
{
    char *path = NULL;
    found.path_part = path_part;
    found.count = 0;
    (void)nftw(data, collect_file, WALK_DEPTH, FTW_PHYS);
    if (found.count > 0) {
        uint32_t drawn = pick_found_file(context);
        path = memory_strdup(found.paths[drawn]);
        *bytes = found.bytes[drawn];
    }
    for (uint32_t i = 0; i < found.count; i++) {
        free(found.paths[i]);
    }
    return path;
}

bool flip_bits(const char *path, uint64_t at, uint8_t mask, struct error *error)
{
    uint8_t byte;
    int fd = open(path, O_RDWR | O_CLOEXEC);
    if (fd < 0 && errno == ENOENT) {
        return true; /* a running node has deleted the file */
    }
    bool ok = fd >= 0 && pread(fd, &byte, 1, (off_t)at) == 1;
    if (ok) {
        byte ^= mask;
        ok = pwrite(fd, &byte, 1, (off_t)at) == 1 && fsync(fd) == 0;
    }
    if (!ok) {
        error_set(error, "can't flip a bit in %s: %s", path, strerror(errno));
    }
    if (fd >= 0) {
        (void)close(fd);
    }
    return ok;
}

/* Flips 1 to FLIPS_MAX random bits in one file of node `id`, whose path contains `path_part`. */
static bool flip(struct nemesis_context *context, uint32_t id, const char *path_part,
                 struct buffer *value, struct error *error)
{
    const char *data = nodes_data(context->nodes, id);
    uint64_t bytes = 0;
    char *path = pick_file(context, data, path_part, &bytes);
    if (path == NULL) {
        /* A new node may not have a matching file yet. */
        buffer_printf(value, "{:node \"n%u\" :file nil}", id);
        return true;
    }
    uint32_t count = 1 + nemesis_draw(context, FLIPS_MAX);
    bool ok = true;
    buffer_printf(value, "{:node \"n%u\" :file \"%s\" :bytes %" PRIu64 " :bits [", id,
                  path + strlen(data) + 1, bytes);
    for (uint32_t i = 0; ok && i < count; i++) {
        uint64_t at = random_next(&context->random) % bytes;
        uint32_t bit = nemesis_draw(context, 8);
        buffer_printf(value, "%s[%" PRIu64 " %u]", i > 0 ? " " : "", at, bit);
        ok = flip_bits(path, at, (uint8_t)(1U << bit), error);
    }
    buffer_printf(value, "]}");
    free(path);
    return ok;
}

struct victim {
    struct member_plan plan;
    uint32_t id; /* the victim, or 0 if there is no host for a replacement */
};

/* Picks the node to corrupt, and plans its replacement, which `finish` carries out. */
static struct victim *pick_victim(struct nemesis_context *context, struct buffer *value)
{
    struct host_list nodes = nemesis_members(context);
    struct victim *victim = memory_zalloc(sizeof *victim);
    if (!member_plan_has_hosts(context, 1, value)) {
        return victim;
    }
    victim->id = nodes.ids[nemesis_draw(context, nodes.count)];
    member_plan_leave(&victim->plan, victim->id);
    member_plan_join(&victim->plan);
    return victim;
}

/* Stops a node, flips bits in one of its files, and restarts it. Before the flip, waits for the
 * other nodes to have a leader. Those nodes hold all committed entries and will bring the victim up
 * to date. */
static bool flip_while_down(struct nemesis_context *context, const char *path_part, void **state,
                            struct buffer *value, struct error *error)
{
    struct victim *victim = pick_victim(context, value);
    *state = victim;
    if (victim->id == 0) {
        return true;
    }
    bool ok = nemesis_draw(context, 2) == 0 ? nodes_kill(context->nodes, victim->id, error)
                                            : nodes_terminate(context->nodes, victim->id, error);
    if (!ok) {
        return false;
    }
    for (int left = ELECTION_WAIT_MS / POLL_INTERVAL_MS; left > 0; left--) {
        if (nodes_leader(context->nodes) != 0) {
            break;
        }
        (void)poll(NULL, 0, POLL_INTERVAL_MS);
    }
    return flip(context, victim->id, path_part, value, error) &&
           nodes_start(context->nodes, victim->id, error);
}

/* Flips bits in a table file of a running node. First requests a snapshot, so that the node writes
 * table files. The node never modifies a table file once it is written. */
static bool start_tables(struct nemesis_context *context, void **state, struct buffer *value,
                         struct error *error)
{
    const hf_call_options options = {.timeout_ms = SNAPSHOT_MS};
    struct victim *victim = pick_victim(context, value);
    *state = victim;
    if (victim->id == 0) {
        return true;
    }
    hf_client *client = nodes_operator(context->nodes, error);
    if (client == NULL) {
        return false;
    }
    /* It does not matter if the node cannot take a snapshot now. The `!` silences the warning
     * about the unused result. */
    (void)!hf_take_snapshot(client, nodes_endpoint(context->nodes, victim->id), &options, NULL);
    return flip(context, victim->id, ".sst", value, error);
}

/* Runs a full verification on a running node and writes the result to `value`. */
static void write_verification(struct nemesis_context *context, uint32_t id, struct buffer *value)
{
    const hf_call_options options = {.timeout_ms = VERIFY_MS};
    struct error error;
    hf_verification *answer = NULL;
    hf_client *client = nodes_operator(context->nodes, &error);
    hf_verdict verdict =
        client != NULL ? hf_verify(client, nodes_endpoint(context->nodes, id), &options, &answer)
                       : HF_UNREACHABLE;
    if (verdict == HF_OK) {
        buffer_printf(value, ":sound %s", answer->sound ? "true" : "false");
    } else {
        /* The node has presumably read the damaged data and is about to exit. */
        (void)nodes_wait_exit(context->nodes, id, EXIT_TIMEOUT_MS, &error);
    }
    hf_free(answer);
}

static bool stop(struct nemesis_context *context, void *state, struct buffer *value, struct error *)
{
    struct victim *victim = state;
    if (victim->id == 0) {
        return true;
    }
    buffer_printf(value, "{");
    if (nodes_state(context->nodes, victim->id) == NODE_RUNNING) {
        write_verification(context, victim->id, value);
    }
    if (nodes_state(context->nodes, victim->id) == NODE_DOWN) {
        buffer_printf(value, ":ended true :exit-status %d",
                      nodes_exit_status(context->nodes, victim->id));
    }
    buffer_printf(value, "}");
    return true;
}

static bool finish(struct nemesis_context *context, void *state, struct buffer *value,
                   struct error *error)
{
    struct victim *victim = state;
    bool ok = member_plan_finish(context, &victim->plan, error);
    member_plan_write(value, context, &victim->plan);
    free(victim);
    return ok;
}

static bool start_log(struct nemesis_context *context, void **state, struct buffer *value,
                      struct error *error)
{
    return flip_while_down(context, "/data/log/", state, value, error);
}

static bool start_state(struct nemesis_context *context, void **state, struct buffer *value,
                        struct error *error)
{
    return flip_while_down(context, "/data/state.", state, value, error);
}

static bool start_any(struct nemesis_context *context, void **state, struct buffer *value,
                      struct error *error)
{
    return flip_while_down(context, "/data/", state, value, error);
}

#define KIND "disk"

const struct nemesis nemesis_flip_log = {
    .name = "flip-log",
    .kind = KIND,
    .help = "bits of a node's log flip while it is down; it is replaced",
    .destroys = true,
    .nodes_may_exit = true,
    .min_nodes = 3,
    .start = start_log,
    .stop = stop,
    .finish = finish,
};
const struct nemesis nemesis_flip_state = {
    .name = "flip-state",
    .kind = KIND,
    .help = "bits of a node's state flip while it is down; it is replaced",
    .destroys = true,
    .nodes_may_exit = true,
    .min_nodes = 3,
    .start = start_state,
    .stop = stop,
    .finish = finish,
};
const struct nemesis nemesis_flip_any = {
    .name = "flip-any",
    .kind = KIND,
    .help = "bits of any file of a node flip while it is down; it is replaced",
    .destroys = true,
    .nodes_may_exit = true,
    .min_nodes = 3,
    .start = start_any,
    .stop = stop,
    .finish = finish,
};
const struct nemesis nemesis_flip_tables = {
    .name = "flip-tables",
    .kind = KIND,
    .help =
        "bits of a node's tables, which its snapshots share, flip while it runs; it is replaced",
    .destroys = true,
    .nodes_may_exit = true,
    .min_nodes = 3,
    .start = start_tables,
    .stop = stop,
    .finish = finish,
};
