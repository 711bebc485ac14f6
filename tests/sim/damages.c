/*
 * damages.c - damage to states and log segments while a storm lasts. After it, the nodes must have
 * repaired all of it without help (liveness).
 *
 * A repair needs a sound member that has, or can get, the log up to the damaged node's snapshot.
 * That holds while a majority is sound. Beyond that, states are damaged only such that they fail at
 * once, and only while a sound member has everything that the damaged ones may have trimmed.
 */
#include "cluster_internal.h"

#define USES_MOST          300
#define SCAN_DELAY_MOST_US UINT64_C(2000000)

static bool is_voter(const struct sim_node *by, const struct sim_node *node)
{
    struct replica_member members[LIMIT_NODES];
    size_t count = replica_members(by->core.replica, members, LIMIT_NODES);
    for (size_t i = 0; i < count; i++) {
        if (members[i].id == node->number + 1) {
            return members[i].role == REPLICA_VOTER;
        }
    }
    return false;
}

/* Its state is not being replaced, and it knows itself to be one of the voters. Without a durable
 * entry it would not know the members after a crash, and would rightly refuse to start. */
static bool can_be_damaged(const struct sim_node *node)
{
    return node->is_up && !node->is_wiped && !sim_node_is_damaged(node) &&
           core_has_usable_state(&node->core) && !fetching_is_staged(node->core.fetching) &&
           is_voter(node, node) && log_store_last_index(node->core.log) > 0;
}

/* Could `source` get all that `node` has from node's log, whatever is being trimmed there? */
static bool can_follow(const struct sim_node *source, const struct sim_node *node)
{
    struct replica_status status;
    if (!node->is_up || damage_find(&node->core, DAMAGE_LOG_SEGMENT) != NULL) {
        return false;
    }
    replica_status_get(node->core.replica, &status);
    uint64_t applied = core_applied_index(&source->core);
    return applied + 1 >= status.first_index &&
           applied + node->plan->replica_limits.trailing_entries > status.applied_index;
}

static bool keeps_a_source(const struct cluster *cluster, const struct sim_node *victim)
{
    const struct plan *plan = &cluster->plan;
    for (size_t i = 0; i < plan->node_count && plan->replace_gap_us == 0; i++) {
        const struct sim_node *source = &cluster->nodes[i];
        bool is_source = source != victim && can_be_damaged(source);
        for (size_t k = 0; k < plan->node_count && is_source; k++) {
            const struct sim_node *node = &cluster->nodes[k];
            is_source = (node != victim && !sim_node_is_damaged(node)) ||
                        (can_follow(source, node) && !node->damage.lost_incarnations);
        }
        if (is_source) {
            return true;
        }
    }
    return false;
}

/* ---- storms ---- */

static void scan(void *owner, void *object, uint64_t value)
{
    (void)owner;
    (void)value;
    sim_node_scan_state(object);
}

/* The successor of a wiped node may have no vote yet. */
static size_t sound_voters(const struct cluster *cluster)
{
    const struct replacements *replacements = &cluster->replacements;
    return faults_sound_nodes(&cluster->faults) -
           (replacements->is_open && replacements->has_successor);
}

static bool all_are_sound(const struct cluster *cluster)
{
    return sound_voters(cluster) == cluster->plan.founder_count;
}

static void damage_state(struct cluster *cluster, struct sim_node *node)
{
    struct random *random = &cluster->world.random;
    bool prevents_open = sim_random_chance(random, 500);
    uint64_t uses =
        sim_random_chance(random, 400) ? UINT64_MAX : sim_random_below(random, USES_MOST);
    if (sound_voters(cluster) > cluster->plan.founder_count / 2 + 1) {
        /* It may abstain then, so the others must be able to elect a leader. */
        if (prevents_open && all_are_sound(cluster) && sim_random_chance(random, 300)) {
            sim_node_damage_incarnations(node);
        }
        sim_node_damage_state(node, uses, prevents_open);
    } else if (keeps_a_source(cluster, node)) {
        world_count(&cluster->world, STAT_DAMAGED_MAJORITIES);
        sim_node_damage_state(node, 0, prevents_open);
        for (size_t i = 0; i < cluster->plan.node_count; i++) {
            cluster->nodes[i].damage.uses_left = 0;
        }
    } else {
        return;
    }
    world_after(&cluster->world, sim_random_below(random, SCAN_DELAY_MOST_US), scan, cluster, node,
                0);
    if (sim_random_chance(random, 300)) {
        sim_node_end(node, SIM_KILLED);
    }
}

/* The bytes stay as they are: a restart before the trim would rightly be refused. */
static void damage_segment(struct cluster *cluster, struct sim_node *node)
{
    uint64_t last = sim_disk_count(node->disk, SIM_ALLOCATE);
    uint64_t next_index;
    while (last > 0 && !log_store_locate_segment(node->core.log, last, &next_index)) {
        last--;
    }
    uint64_t segment = last - sim_random_below(&cluster->world.random, 2);
    if (all_are_sound(cluster) && log_store_locate_segment(node->core.log, segment, &next_index)) {
        sim_node_scan_segment(node, segment);
    }
}

static void attempt_after(struct cluster *cluster);

static void attempt(void *owner, void *object, uint64_t storm)
{
    struct cluster *cluster = owner;
    struct random *random = &cluster->world.random;
    (void)object;
    if (!cluster->faults.is_storm || storm != cluster->faults.storm) {
        world_was_idle(&cluster->world);
        return;
    }
    struct sim_node *node = &cluster->nodes[sim_random_below(random, cluster->plan.node_count)];
    if (sim_random_chance(random, 300) && cluster_leader(cluster) != NULL) {
        node = cluster_leader(cluster);
    }
    if (can_be_damaged(node) && sim_random_chance(random, 150)) {
        damage_segment(cluster, node);
    } else if (can_be_damaged(node)) {
        damage_state(cluster, node);
    }
    attempt_after(cluster);
}

static void attempt_after(struct cluster *cluster)
{
    uint64_t gap_us =
        sim_random_between(&cluster->world.random, 1, 2 * cluster->plan.damage_gap_us);
    world_after(&cluster->world, gap_us, attempt, cluster, NULL, cluster->faults.storm);
}

void damages_begin_storm(struct cluster *cluster)
{
    if (cluster->plan.damage_gap_us > 0) {
        attempt_after(cluster);
    }
}

/* ---- after a storm ---- */

static bool all_are_repaired(struct cluster *cluster)
{
    bool repaired = true;
    for (size_t i = 0; i < cluster->plan.node_count; i++) {
        struct sim_node *node = &cluster->nodes[i];
        if (node->place != SIM_IN_USE || node->is_wiped) {
            continue;
        }
        sim_node_scan_state(node);
        repaired = repaired && node->is_up && !sim_node_is_damaged(node) &&
                   core_has_usable_state(&node->core) &&
                   damage_find(&node->core, DAMAGE_LOG_SEGMENT) == NULL;
    }
    return repaired;
}

void damages_wait_for_repair(struct cluster *cluster)
{
    if (cluster->plan.damage_gap_us == 0) {
        return;
    }
    faults_mend_all(&cluster->faults);
    world_run_until(&cluster->world, cluster_awake_at_us(cluster));
    cluster_wait(cluster, all_are_repaired);
}
