/*
 * lost_tails.c - logs whose last batches turn into zeros while a storm lasts (rule 16).
 *
 * The end of a node's log is noted. A second later, which is the lag that the manual allows the
 * mark, the node crashes, and its log is zeroed from that batch or an earlier one on. The zeros
 * begin at a batch boundary or inside a batch. A majority always keeps its logs, so the cluster
 * must recover without an operator.
 */
#include <stdlib.h>

#include "cluster_internal.h"
#include "log/log_batch.h"
#include "log/log_segments.h"

#define MARK_LAG_US UINT64_C(1000000)
/* The loss begins at most this many batches before the noted one. */
#define MAX_EARLIER_BATCHES 4

struct batch {
    struct log_batch_header header;
    uint64_t offset;
};

/* The batches on a disk, in the order in which they were written. */
struct batches {
    struct batch *items;
    size_t count;
};

static struct bytes read_segment(struct sim_node *node, uint64_t segment, char **path)
{
    *path = log_segment_path("/node/log", segment);
    return sim_disk_exists(node->disk, *path) ? sim_disk_content(node->disk, *path)
                                              : BYTES_LITERAL("");
}

/* Segment numbers never exceed the number of allocations. */
static uint64_t highest_segment(const struct sim_node *node)
{
    return sim_disk_count(node->disk, SIM_ALLOCATE);
}

static struct batches list_batches(struct sim_node *node)
{
    struct batches batches = {0};
    for (uint64_t segment = 1; segment <= highest_segment(node); segment++) {
        char *path;
        const struct bytes content = read_segment(node, segment, &path);
        struct batch batch = {0};
        free(path);
        while (batch.offset < content.len) {
            struct bytes rest = bytes_of(content.data + batch.offset, content.len - batch.offset);
            if (log_batch_read(rest, batch.offset, &batch.header) != LOG_BATCH_VALID) {
                break;
            }
            batches.items = memory_realloc(batches.items, (batches.count + 1) * sizeof batch);
            batches.items[batches.count++] = batch;
            batch.offset += batch.header.length;
        }
    }
    return batches;
}

static void zero_from(struct sim_node *node, uint64_t first_segment, uint64_t offset)
{
    for (uint64_t segment = first_segment; segment <= highest_segment(node); segment++) {
        char *path;
        const struct bytes content = read_segment(node, segment, &path);
        if (content.len > 0) {
            uint8_t *zeroed = memory_zalloc(content.len);
            memcpy(zeroed, content.data, segment == first_segment ? offset : 0);
            sim_disk_set_content(node->disk, path, bytes_of(zeroed, content.len));
            free(zeroed);
        }
        free(path);
    }
}

/* The node must be able to start, so the entries that its state has applied must stay. A loss that
 * brings back truncated entries is left out: the log is then no older than it was acknowledged. */
static bool can_lose(const struct batches *batches, size_t first, uint64_t flushed_index)
{
    for (size_t i = first; i < batches->count; i++) {
        const struct log_batch_header *header = &batches->items[i].header;
        const struct log_batch_header *before = &batches->items[i - 1].header;
        if (header->first_index <= flushed_index + 1 ||
            header->first_index != before->first_index + before->count) {
            return false;
        }
    }
    return true;
}

static void lose_tail(struct cluster *cluster, struct sim_node *node, uint64_t noted_batch,
                      uint64_t flushed_index)
{
    struct random *random = &cluster->world.random;
    struct batches batches = list_batches(node);
    uint64_t earlier = sim_random_below(random, MAX_EARLIER_BATCHES + 1);
    size_t first = 1;
    while (first < batches.count && batches.items[first].header.number + earlier < noted_batch) {
        first++;
    }
    if (first < batches.count && batches.items[first].header.number <= noted_batch &&
        can_lose(&batches, first, flushed_index)) {
        const struct batch *batch = &batches.items[first];
        uint64_t kept =
            sim_random_chance(random, 500) ? 0 : sim_random_below(random, batch->header.length);
        zero_from(node, batch->header.segment, batch->offset + kept);
        world_count(&cluster->world, STAT_LOST_TAILS);
        trace_note(&cluster->world.trace, node->number, TRACE_TAIL_LOST, batch->header.first_index);
        checks_tail_lost(cluster->checks, node->number);
    }
    free(batches.items);
}

/* ---- storms ---- */

static bool is_abstaining(const struct cluster *cluster, const struct sim_node *node)
{
    return checks_lacks_tail(cluster->checks, node->number) ||
           (node->is_up && damage_find(&node->core, DAMAGE_LOG_TAIL) != NULL);
}

static bool majority_stays(const struct cluster *cluster, const struct sim_node *victim)
{
    size_t sound = 0;
    for (size_t i = 0; i < cluster->plan.node_count; i++) {
        const struct sim_node *node = &cluster->nodes[i];
        sound += node != victim && !is_abstaining(cluster, node);
    }
    return sound > cluster->plan.node_count / 2;
}

static void crash(void *owner, void *object, uint64_t noted_batch)
{
    struct cluster *cluster = owner;
    struct sim_node *node = object;
    struct world *world = &cluster->world;
    uint64_t noted_us = world->now_us - MARK_LAG_US;
    if (!cluster->faults.is_storm || !node->is_up || node->started_us >= noted_us ||
        node->paused_until_us > noted_us || node->disk_is_faulty || node->is_installing ||
        !majority_stays(cluster, node)) {
        world_was_idle(world);
        return;
    }
    const struct sim_state *state =
        sim_states_at(node->states, data_directory_state_path(node->core.directory));
    uint64_t flushed_index = sim_state_flushed_index(state);
    sim_node_end(node, sim_random_chance(&world->random, 500) ? SIM_POWER_CUT : SIM_KILLED);
    lose_tail(cluster, node, noted_batch, flushed_index);
}

static void attempt_after(struct cluster *cluster);

static void attempt(void *owner, void *object, uint64_t storm)
{
    struct cluster *cluster = owner;
    struct world *world = &cluster->world;
    (void)object;
    if (!cluster->faults.is_storm || storm != cluster->faults.storm) {
        world_was_idle(world);
        return;
    }
    struct sim_node *node =
        &cluster->nodes[sim_random_below(&world->random, cluster->plan.node_count)];
    if (node->is_up) {
        world_after(world, MARK_LAG_US, crash, cluster, node, log_store_end(node->core.log).batch);
    }
    attempt_after(cluster);
}

static void attempt_after(struct cluster *cluster)
{
    uint64_t gap_us =
        sim_random_between(&cluster->world.random, 1, 2 * cluster->plan.lost_tail_gap_us);
    world_after(&cluster->world, gap_us, attempt, cluster, NULL, cluster->faults.storm);
}

void lost_tails_begin_storm(struct cluster *cluster)
{
    if (cluster->plan.lost_tail_gap_us > 0) {
        attempt_after(cluster);
    }
}

/* ---- after a storm ---- */

static bool all_have_caught_up(struct cluster *cluster)
{
    for (size_t i = 0; i < cluster->plan.node_count; i++) {
        if (!cluster->nodes[i].is_up || is_abstaining(cluster, &cluster->nodes[i])) {
            return false;
        }
    }
    return true;
}

void lost_tails_wait_for_repair(struct cluster *cluster)
{
    if (cluster->plan.lost_tail_gap_us == 0) {
        return;
    }
    faults_mend_all(&cluster->faults);
    world_run_until(&cluster->world, cluster_awake_at_us(cluster));
    cluster_wait(cluster, all_have_caught_up);
}
