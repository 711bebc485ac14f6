/*
 * clones.c - second processes with a running node's id, judged by raft/peer_session.h.
 *
 * In a storm, a restarted node must never count as a clone, although a power cut leaves its old
 * connections open. In a quiet spell, a clone of any node dials all peers. Commands must be
 * answered as quickly as without it, and every peer must find it out.
 *
 * A clone has no core. If it is admitted, it only takes the original's connections, as it would in
 * the transport.
 */
#include "cluster_internal.h"

#define MAX_REDIAL_US 100000
/* Time for a dead process to fall silent, and for the next hello. */
#define RECONNECT_US (UINT64_C(1000) * (DUPLICATE_SILENCE_MS + 2000))

static uint64_t now_ms(const struct cluster *cluster, size_t node)
{
    return sim_clock_monotonic_ms(&cluster->nodes[node].clock, cluster->world.now_us);
}

static enum duplicate_verdict judge_hello(struct cluster *cluster, size_t from, size_t to,
                                          uint64_t session_id)
{
    struct incoming_session *incoming = &cluster->incoming[from][to];
    uint64_t life = cluster->nodes[to].life;
    enum duplicate_verdict verdict =
        incoming->receiver_life == life
            ? peer_session_check(&incoming->session, session_id, now_ms(cluster, to))
            : DUPLICATE_NO;
    if (verdict == DUPLICATE_NO) {
        *incoming = (struct incoming_session){
            .session = {.id = session_id, .heard_ms = now_ms(cluster, to)}, .receiver_life = life};
    }
    return verdict;
}

bool clones_admit_original(struct cluster *cluster, size_t from, size_t to)
{
    if (!cluster->plan.has_clones || !cluster->nodes[from].is_up || !cluster->nodes[to].is_up) {
        return true;
    }
    enum duplicate_verdict verdict = judge_hello(cluster, from, to, cluster->nodes[from].life);
    if (verdict == DUPLICATE_PROVEN) {
        world_fail(&cluster->world, CHECK_CLONE, "n%zu refuses the original n%zu as a clone",
                   to + 1, from + 1);
    }
    return verdict == DUPLICATE_NO;
}

void clones_note_message(struct cluster *cluster, size_t from, size_t to,
                         const struct peer_message *message)
{
    struct peer_session *session = &cluster->incoming[from][to].session;
    if (cluster->plan.has_clones && session->id == cluster->nodes[from].life) {
        peer_session_heard(session, message, now_ms(cluster, to));
    }
}

static void dial(void *owner, void *object, uint64_t to)
{
    struct cluster *cluster = owner;
    const struct sim_node *original = object;
    struct world *world = &cluster->world;
    uint64_t session_id = UINT64_MAX - cluster->faults.storm; /* differs from every node's life */
    enum duplicate_verdict verdict = judge_hello(cluster, original->number, to, session_id);
    if (verdict == DUPLICATE_PROVEN) {
        cluster->clone_dials--;
        return;
    }
    if (verdict == DUPLICATE_NO) {
        sim_net_break(&cluster->net, original->number, to);
        sim_net_break(&cluster->net, to, original->number);
    }
    world_after(world, sim_random_between(&world->random, 1, MAX_REDIAL_US), dial, cluster, object,
                to);
}

void clones_start(struct cluster *cluster)
{
    struct world *world = &cluster->world;
    size_t count = cluster->plan.node_count;
    if (!cluster->plan.has_clones) {
        return;
    }
    /* A peer that is not connected to the original cannot recognize a clone. */
    world_run_until(world, world->now_us + RECONNECT_US);
    cluster_wait_settled(cluster);
    struct sim_node *original = &cluster->nodes[sim_random_below(&world->random, count)];
    for (size_t to = 0; to < count; to++) {
        if (to != original->number) {
            cluster->clone_dials++;
            dial(cluster, original, to);
        }
    }
}

void clones_check_refused(struct cluster *cluster)
{
    if (cluster->clone_dials > 0) {
        world_fail(&cluster->world, CHECK_CLONE, "%zu nodes have not recognized a clone",
                   cluster->clone_dials);
    }
}
