/*
 * sim_node_damage.c - a state that fails with ERROR_DAMAGED, and what its node must do then
 * (CHECK_REPAIR):
 *
 *   - it halts only after a use of the state has failed, or to switch to a staged copy;
 *   - after a failed commit it commits nothing more to that state;
 *   - it remembers the damage across restarts, and offers the state to nobody;
 *   - while halted it campaigns late, and as leader it hands over as soon as it can;
 *   - without state and copy of the incarnations it neither votes nor campaigns.
 */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "sim_node_internal.h"

#define INCARNATIONS_PATH "/node/incarnations"
/* The best voter is asked at the first upkeep. */
#define IDLE_UPKEEPS_MOST 2

/* ---- the damage ---- */

bool sim_node_is_damaged(const struct sim_node *node)
{
    return node->damage.generation != 0;
}

void sim_node_damage_state(struct sim_node *node, uint64_t uses, bool prevents_open)
{
    struct sim_damage *damage = &node->damage;
    world_count(node->world, STAT_DAMAGED_STATES);
    trace_note(&node->world->trace, node->number, TRACE_DAMAGED, uses);
    damage->generation = node->core.state_generation;
    damage->uses_left = uses;
    damage->prevents_open = prevents_open;
}

void sim_node_damage_incarnations(struct sim_node *node)
{
    if (sim_disk_exists(node->disk, INCARNATIONS_PATH)) {
        sim_disk_set_content(node->disk, INCARNATIONS_PATH, BYTES_LITERAL("destroyed"));
        node->damage.lost_incarnations = true;
    }
}

void node_damage_is_gone(struct sim_node *node)
{
    node->damage.generation = 0;
    node->damage.is_recorded = false;
    node->damage.lost_incarnations = false;
}

static bool fail_use(struct sim_node *node, struct error *error)
{
    node->damage.has_failed = true;
    return error_refuse(error, ERROR_DAMAGED, "Corruption: the simulator has damaged this state");
}

bool sim_node_use_state(struct sim_node *node, struct error *error)
{
    struct sim_damage *damage = &node->damage;
    if (!sim_node_is_damaged(node)) {
        return true;
    }
    if (damage->uses_left == 0) {
        return fail_use(node, error);
    }
    damage->uses_left--;
    return true;
}

bool node_damage_allows_commit(struct sim_node *node, struct error *error)
{
    struct sim_damage *damage = &node->damage;
    if (damage->has_failed_commit && sim_node_is_damaged(node)) {
        world_fail(node->world, CHECK_REPAIR, "n%zu goes on applying to a state that has failed",
                   node->number + 1);
    }
    damage->has_failed_commit = !sim_node_use_state(node, error);
    return !damage->has_failed_commit;
}

bool node_damage_allows_open(struct sim_node *node, const char *path, struct error *error)
{
    char damaged_path[48];
    snprintf(damaged_path, sizeof damaged_path, "/node/state.%" PRIu64, node->damage.generation);
    return strcmp(path, damaged_path) != 0 || !node->damage.prevents_open || fail_use(node, error);
}

/* ---- scans ---- */

static void scan(struct sim_node *node, enum damage_kind kind, uint64_t number)
{
    if (!node->is_up || node->paused_until_us > node->world->now_us) {
        return;
    }
    trace_note(&node->world->trace, node->number, TRACE_DAMAGE_FOUND, kind);
    damage_report(&node->core, kind, DAMAGE_BY_SCAN, number, "a file", "a checksum is wrong");
    if (node_survives(node, !node->core.failed, &node->core.failure)) {
        node_after_event(node);
    }
}

void sim_node_scan_state(struct sim_node *node)
{
    if (sim_node_is_damaged(node) && !node->damage.is_recorded) {
        scan(node, DAMAGE_STATE, node->damage.generation);
    }
}

void sim_node_scan_segment(struct sim_node *node, uint64_t segment)
{
    world_count(node->world, STAT_DAMAGED_SEGMENTS);
    scan(node, DAMAGE_LOG_SEGMENT, segment);
}

/* ---- the rules ---- */

void node_damage_begin_life(struct sim_node *node)
{
    struct sim_damage *damage = &node->damage;
    damage->has_failed = false;
    damage->has_failed_commit = false;
    damage->is_halted = false;
    damage->must_abstain = false;
    damage->role = REPLICA_FOLLOWER;
    damage->leader_seen_us = node->world->now_us;
    damage->idle_upkeeps = 0;
}

void node_check_damage_remembered(struct sim_node *node)
{
    struct sim_damage *damage = &node->damage;
    if (damage->is_recorded && damage_find(&node->core, DAMAGE_STATE) == NULL) {
        world_fail(node->world, CHECK_REPAIR, "n%zu has forgotten that its state is damaged",
                   node->number + 1);
    }
    if (core_is_halted(&node->core)) {
        world_count(node->world, STAT_HALTED_STARTS);
        /* A snapshot may have written the copy again. */
        damage->must_abstain = damage->lost_incarnations && node->snapshot_seen > 0 &&
                               bytes_equal(sim_disk_content(node->disk, INCARNATIONS_PATH),
                                           BYTES_LITERAL("destroyed"));
        node->world->stats.counts[STAT_ABSTENTIONS] += damage->must_abstain;
    }
}

void node_check_halt(struct sim_node *node)
{
    struct sim_damage *damage = &node->damage;
    const struct core *core = &node->core;
    if (damage_find(core, DAMAGE_STATE) != NULL) {
        checks_damaged(node->checks, node->number);
        damage->is_recorded = damage->is_recorded || (sim_node_is_damaged(node) && !core->failed &&
                                                      sim_disk_has_power(node->disk));
    }
    if (core_is_halted(core) == damage->is_halted) {
        return;
    }
    damage->is_halted = core_is_halted(core);
    if (!damage->is_halted) {
        damage->has_failed = false;
        damage->has_failed_commit = false;
        damage->must_abstain = false;
        return;
    }
    trace_note(&node->world->trace, node->number, TRACE_HALTED, core_applied_index(core));
    if (damage->has_failed) {
        world_count(node->world, STAT_HALTS);
    } else if (!fetching_is_staged(core->fetching)) {
        world_fail(node->world, CHECK_REPAIR, "n%zu halts although no use of its state has failed",
                   node->number + 1);
    }
}

void node_check_damaged_role(struct sim_node *node)
{
    struct sim_damage *damage = &node->damage;
    const struct core *core = &node->core;
    bool campaigns = damage->role == REPLICA_FOLLOWER && core->state == REPLICA_CANDIDATE;
    bool is_elected = damage->role != REPLICA_LEADER && core->state == REPLICA_LEADER;
    damage->role = core->state;
    if (!core_is_halted(core)) {
        return;
    }
    node->world->stats.counts[STAT_HALTED_ELECTIONS] += is_elected;
    uint64_t waited_ms = (node->world->now_us - damage->leader_seen_us) / 1000;
    /* One timeout less, for clocks that run fast. */
    uint64_t least_ms =
        (REPLICA_HALTED_ELECTION_TIMEOUTS - 1) * (uint64_t)node->plan->election_timeout_ms;
    if (campaigns && waited_ms < least_ms) {
        world_fail(node->world, CHECK_REPAIR,
                   "n%zu cannot apply, and campaigns after %" PRIu64 " ms without a leader",
                   node->number + 1, waited_ms);
    }
}

void node_check_damaged_send(struct sim_node *node, const struct peer_message *message)
{
    if (node->damage.is_recorded && message->type == PEER_INSTALL_SNAPSHOT) {
        world_fail(node->world, CHECK_REPAIR, "n%zu offers a state that it knows to be damaged",
                   node->number + 1);
    }
    if (node->damage.must_abstain &&
        (message->type == PEER_REQUEST_VOTE || (message->type == PEER_REQUEST_VOTE_RESULT &&
                                                message->request_vote_result.vote_granted))) {
        world_fail(node->world, CHECK_REPAIR,
                   "n%zu takes part in an election without knowing who is registered",
                   node->number + 1);
    }
}

static bool could_hand_over(const struct core *core)
{
    struct replica_member members[LIMIT_NODES];
    struct replica_status status;
    const struct contacts_view view = core_contacts_view(core, members);
    struct error why;
    bool has_successor = false;
    replica_status_get(core->replica, &status);
    for (size_t i = 0; i < view.member_count; i++) {
        uint64_t id = members[i].id;
        has_successor =
            has_successor || (id != view.self_id && members[i].role == REPLICA_VOTER &&
                              contacts_is_reachable(&core->contacts, &view, id) &&
                              fitness_may_lead(core, id, &why) &&
                              replica_match_index(core->replica, id) == status.last_index);
    }
    return has_successor && status.transferring_to == 0;
}

void node_check_halted_leader(struct sim_node *node)
{
    const struct core *core = &node->core;
    bool is_idle = core_leads(core) && core_is_halted(core) && could_hand_over(core);
    node->damage.idle_upkeeps = is_idle ? node->damage.idle_upkeeps + 1 : 0;
    if (node->damage.idle_upkeeps > IDLE_UPKEEPS_MOST) {
        world_fail(node->world, CHECK_REPAIR, "n%zu cannot apply, and keeps the leadership",
                   node->number + 1);
    }
}
