/*
 * corruption.c - a nemesis (fault injector) that corrupts the state files of up to two nodes, but
 * never of all nodes. It also kills nodes while they detect and repair the damage.
 *
 * The damaged nodes must repair themselves, whereas flips.c replaces them. Each node's background
 * scrubber has to find the damage, and no node may exit. The repair deletes the corrupted files, so
 * the fault is over when all of them are gone and no node reports damage. Each node must then pass
 * a verification.
 */
#include <glob.h>
#include <inttypes.h>
#include <limits.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

#include "clock.h"
#include "flips.h"
#include "nemesis_helpers.h"

#define MAX_VICTIMS 2
#define MAX_FILES   3 /* per victim */
/* The average number of ticks until a node is killed, and until it is started again. */
#define TICKS_PER_KILL   12
#define TICKS_PER_START  4
#define CALL_TIMEOUT_MS  10000
#define REPAIR_LIMIT_MS  120000
#define POLL_INTERVAL_MS 100

struct corruption {
    char *paths[MAX_VICTIMS * MAX_FILES];
    uint32_t path_count;
    uint32_t down_id; /* the node that is currently killed, or 0 */
    uint32_t kills;
};

/* Picks a state file: usually a table, but one time in four RocksDB's MANIFEST or CURRENT. Returns
 * its path, which the caller frees, or NULL if there is no such file. */
static char *pick_file(struct nemesis_context *context, uint32_t id)
{
    static const char *const names[] = {"MANIFEST-*", "CURRENT", "[0-9]*.sst"};
    /* 0 selects the MANIFEST, 1 selects CURRENT, and 2 to 7 select a table. */
    uint32_t drawn = nemesis_draw(context, 8);
    char pattern[PATH_MAX];
    glob_t found;
    char *path = NULL;
    snprintf(pattern, sizeof pattern, "%s/state.*/%s", nodes_data(context->nodes, id),
             names[drawn < 2 ? drawn : 2]);
    if (glob(pattern, 0, NULL, &found) == 0) {
        path = memory_strdup(found.gl_pathv[nemesis_draw(context, (uint32_t)found.gl_pathc)]);
    }
    globfree(&found);
    return path;
}

static bool corrupt_file(struct nemesis_context *context, struct corruption *corruption,
                         uint32_t id, struct buffer *description, struct error *error)
{
    struct stat status;
    char *path = pick_file(context, id);
    bool is_usable = path != NULL && stat(path, &status) == 0 && status.st_size > 0;
    for (uint32_t i = 0; is_usable && i < corruption->path_count; i++) {
        /* A second flip in the same file could undo the first. */
        is_usable = strcmp(corruption->paths[i], path) != 0;
    }
    if (!is_usable) {
        free(path);
        return true;
    }
    corruption->paths[corruption->path_count++] = path;
    uint64_t offset = random_next(&context->random) % (uint64_t)status.st_size;
    uint8_t mask = (uint8_t)(1 + nemesis_draw(context, UINT8_MAX));
    buffer_printf(description, "{:node \"n%u\" :file \"%s\" :offset %" PRIu64 " :mask %u}", id,
                  path + strlen(nodes_data(context->nodes, id)) + 1, offset, mask);
    return flip_bits(path, offset, mask, error);
}

/* Corrupts some files of one node. One time in three the node is killed first and restarted
 * afterwards, so that it encounters the damage during startup. */
static bool corrupt_node(struct nemesis_context *context, struct corruption *corruption,
                         uint32_t id, struct buffer *description, struct error *error)
{
    const hf_call_options options = {.timeout_ms = CALL_TIMEOUT_MS};
    hf_client *client = nodes_operator(context->nodes, error);
    if (client == NULL) {
        return false;
    }
    /* Take a snapshot, so that there are table files to corrupt. It does not matter if the node
     * cannot take one now. The `!` silences the warning about the unused result. */
    (void)!hf_take_snapshot(client, nodes_endpoint(context->nodes, id), &options, NULL);
    bool is_down = nemesis_draw(context, 3) == 0;
    bool ok = !is_down || nodes_kill(context->nodes, id, error);
    for (uint32_t left = 1 + nemesis_draw(context, MAX_FILES); ok && left > 0; left--) {
        ok = corrupt_file(context, corruption, id, description, error);
    }
    if (is_down) {
        corruption->kills++;
    }
    return ok && (!is_down || nodes_start(context->nodes, id, error));
}

static void free_corruption(struct corruption *corruption)
{
    for (uint32_t i = 0; i < corruption->path_count; i++) {
        free(corruption->paths[i]);
    }
    free(corruption);
}

static bool start(struct nemesis_context *context, void **state, struct buffer *description,
                  struct error *error)
{
    struct corruption *corruption = memory_zalloc(sizeof *corruption);
    struct host_list members = nemesis_members(context);
    uint32_t victims = 1 + nemesis_draw(context, MAX_VICTIMS);
    bool ok = true;
    nemesis_shuffle(context, &members);
    buffer_printf(description, "[");
    /* The last member is always spared, so that one intact state remains. */
    for (uint32_t i = 0; ok && i < victims && i + 1 < members.count; i++) {
        ok = corrupt_node(context, corruption, members.ids[i], description, error);
    }
    buffer_printf(description, "]");
    if (!ok) {
        free_corruption(corruption);
        return false;
    }
    *state = corruption;
    return true;
}

static bool restart(struct nemesis_context *context, struct corruption *corruption,
                    struct error *error)
{
    uint32_t id = corruption->down_id;
    corruption->down_id = 0;
    return id == 0 || nodes_start(context->nodes, id, error);
}

/* Randomly kills or restarts a node. Any node may be killed, even if it is the only one whose state
 * is intact. */
static bool tick(struct nemesis_context *context, void *state, struct error *error)
{
    struct corruption *corruption = state;
    if (corruption->down_id != 0) {
        return nemesis_draw(context, TICKS_PER_START) != 0 || restart(context, corruption, error);
    }
    struct host_list running = nemesis_nodes_in_state(context, NODE_RUNNING);
    if (running.count == 0 || nemesis_draw(context, TICKS_PER_KILL) != 0) {
        return true;
    }
    corruption->down_id = running.ids[nemesis_draw(context, running.count)];
    corruption->kills++;
    return nodes_kill(context->nodes, corruption->down_id, error);
}

static bool stop(struct nemesis_context *context, void *state, struct buffer *description,
                 struct error *error)
{
    struct corruption *corruption = state;
    buffer_printf(description, "{:kills %u}", corruption->kills);
    return restart(context, corruption, error);
}

/* ---- waiting for the repair ---- */

static bool is_repaired(struct nemesis_context *context, const struct corruption *corruption,
                        struct error *error)
{
    /* The health check also fails while any node reports damage. */
    if (!nodes_wait_healthy(context->nodes, 0, error)) {
        return false;
    }
    for (uint32_t i = 0; i < corruption->path_count; i++) {
        if (access(corruption->paths[i], F_OK) == 0) {
            return error_set(error, "the damage in %s has not been found", corruption->paths[i]);
        }
    }
    return true;
}

static bool verify(struct nemesis_context *context, uint32_t id, struct error *error)
{
    const hf_call_options options = {.timeout_ms = REPAIR_LIMIT_MS};
    hf_client *client = nodes_operator(context->nodes, error);
    hf_verification *answer = NULL;
    if (client == NULL) {
        return false;
    }
    hf_verdict verdict = hf_verify(client, nodes_endpoint(context->nodes, id), &options, &answer);
    bool is_sound = verdict == HF_OK && answer->sound;
    if (!is_sound) {
        error_set(error, "node %u fails its verification after the repair: %s", id,
                  answer->violation_text_count > 0 ? answer->violations[0] : answer->message);
    }
    hf_free(answer);
    return is_sound;
}

static bool finish(struct nemesis_context *context, void *state, struct buffer *description,
                   struct error *error)
{
    struct corruption *corruption = state;
    int64_t begun_ms = clock_now_ms();
    bool ok = is_repaired(context, corruption, error);
    while (!ok && clock_now_ms() - begun_ms < REPAIR_LIMIT_MS) {
        (void)poll(NULL, 0, POLL_INTERVAL_MS);
        ok = is_repaired(context, corruption, error);
    }
    buffer_printf(description, "{:files %u :repaired %s :waited-ms %" PRId64 "}",
                  corruption->path_count, ok ? "true" : "false", clock_now_ms() - begun_ms);
    struct host_list members = nemesis_members(context);
    for (uint32_t i = 0; ok && i < members.count; i++) {
        ok = verify(context, members.ids[i], error);
    }
    free_corruption(corruption);
    return ok;
}

const struct nemesis nemesis_corrupt_state = {
    .name = "corrupt-state",
    .kind = "disk",
    .help = "changes bytes in the states of up to two nodes, kills nodes, and waits for the repair",
    .destroys = true,
    .min_nodes = 3,
    .start = start,
    .stop = stop,
    .tick = tick,
    .finish = finish,
};
