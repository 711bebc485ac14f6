/*
 * every_node.c - queries every node of a cluster in parallel. See every_node.h. The client
 * library's calls block, so each request runs in its own thread. If a thread cannot be created, its
 * request runs in the calling thread instead.
 *
 * Failed requests are stored with the other answers, and the caller reports them.
 */
#include "every_node.h"

#include <assert.h>
#include <pthread.h>
#include <stdlib.h>

/* ---- parallel calls ---- */

struct parallel_call {
    void (*ask)(void *item);
    void *item;
    pthread_t thread;
    bool has_thread;
};

static void *run_call(void *argument)
{
    struct parallel_call *parallel_call = argument;
    parallel_call->ask(parallel_call->item);
    return NULL;
}

void run_in_parallel(void (*ask)(void *item), void *items, size_t count, size_t item_bytes)
{
    struct parallel_call calls[NODES_MAX];
    assert(count <= NODES_MAX);
    for (size_t i = 0; i < count; i++) {
        struct parallel_call *parallel_call = &calls[i];
        *parallel_call = (struct parallel_call){.ask = ask, .item = (char *)items + i * item_bytes};
        parallel_call->has_thread =
            pthread_create(&parallel_call->thread, NULL, run_call, parallel_call) == 0;
    }
    for (size_t i = 0; i < count; i++) {
        if (calls[i].has_thread) {
            int rc = pthread_join(calls[i].thread, NULL);
            assert(rc == 0); /* the thread is joinable, and is joined only once */
        } else {
            run_call(&calls[i]);
        }
    }
}

/* ---- status requests ---- */

struct node_query {
    hf_client *client;
    struct node_answer *answer;
    uint32_t timeout_ms;
};

static void ask_status(void *item)
{
    const struct node_query *node_query = item;
    struct node_answer *answer = node_query->answer;
    const hf_call_options options = {.timeout_ms = node_query->timeout_ms};
    /* A request that takes at least 90% of its timeout counts as timed out. The factor 900,000
     * converts milliseconds to nanoseconds and takes 90% in one step. */
    uint64_t deadline_ns = clock_now_ns() + UINT64_C(900000) * node_query->timeout_ms;
    if (hf_get_status(node_query->client, answer->endpoint, &options, &answer->status) == HF_OK) {
        answer->node_id = answer->status->node_id;
    }
    answer->timed_out = clock_now_ns() >= deadline_ns;
}

/* Requests the status of the nodes from position `first` on. Skips nodes without an address. */
static void ask_status_from(struct nodes *nodes, size_t first, hf_client *client,
                            uint32_t timeout_ms)
{
    struct node_query queries[NODES_MAX];
    size_t count = 0;
    for (size_t i = first; i < nodes->count; i++) {
        if (nodes->items[i].endpoint[0] != '\0') {
            queries[count++] = (struct node_query){client, &nodes->items[i], timeout_ms};
        }
    }
    run_in_parallel(ask_status, queries, count, sizeof queries[0]);
}

static void ask_enrollment(void *item)
{
    const struct node_query *node_query = item;
    const hf_call_options options = {.timeout_ms = node_query->timeout_ms};
    hf_enrollment *enrollment;
    hf_verdict verdict =
        hf_get_enrollment(node_query->client, node_query->answer->endpoint, &options, &enrollment);
    node_query->answer->is_waiting = verdict == HF_OK && enrollment->state != HF_ENROLLMENT_MEMBER;
    hf_free(enrollment);
}

void nodes_mark_waiting_to_join(struct nodes *nodes, hf_client *client, uint32_t timeout_ms)
{
    struct node_query queries[NODES_MAX];
    size_t count = 0;
    for (size_t i = 0; i < nodes->count; i++) {
        struct node_answer *answer = &nodes->items[i];
        /* A node that is waiting to join has no status, and so looks unreachable. Skip the nodes
         * that timed out, because asking them again would take another timeout. */
        if (answer->status != NULL && answer->status->verdict == HF_UNREACHABLE &&
            !answer->timed_out) {
            queries[count++] = (struct node_query){client, answer, timeout_ms};
        }
    }
    run_in_parallel(ask_enrollment, queries, count, sizeof queries[0]);
}

static void add_node(struct nodes *nodes, const char *endpoint, uint64_t node_id)
{
    assert(nodes->count < NODES_MAX);
    nodes->items[nodes->count++] =
        (struct node_answer){.endpoint = memory_strdup(endpoint), .node_id = node_id};
}

/* Returns the entry for this member, or NULL. An entry matches by node id or, if its node has not
 * answered, by client address. */
static struct node_answer *find_member(struct nodes *nodes, const hf_member *member)
{
    for (size_t i = 0; i < nodes->count; i++) {
        struct node_answer *answer = &nodes->items[i];
        if (answer->node_id == member->node_id ||
            (!node_answered(answer) && answer->endpoint[0] != '\0' &&
             strcmp(answer->endpoint, member->client_address) == 0)) {
            return answer;
        }
    }
    return NULL;
}

/* Returns the member's client address. If `member` has none, looks for it in the member lists of
 * the nodes that answered. Returns "" if no node knows it. */
static const char *client_address_of(const struct nodes *nodes, const hf_member *member)
{
    const char *address = member->client_address;
    for (size_t i = 0; i < nodes->count && address[0] == '\0'; i++) {
        const struct node_answer *answer = &nodes->items[i];
        const hf_member *same =
            node_answered(answer) ? member_of(answer->status, member->node_id) : NULL;
        address = same != NULL ? same->client_address : "";
    }
    return address;
}

/* Adds an entry to `nodes` for each member that `authority` lists, unless the member has one.
 * `authority` is the status with the most reliable member list (nodes_most_current). */
static void add_members(struct nodes *nodes, const hf_status *authority)
{
    for (size_t i = 0; i < authority->member_count && nodes->count < NODES_MAX; i++) {
        const hf_member *member = &authority->members[i];
        struct node_answer *answer = find_member(nodes, member);
        if (answer != NULL) {
            answer->node_id = member->node_id;
        } else {
            add_node(nodes, client_address_of(nodes, member), member->node_id);
        }
    }
}

/* Drops each entry whose node did not answer and is not a current member. Such an entry can come
 * from the outdated member list of a removed node. The entries before position `first` are always
 * kept. */
static void drop_former_members(struct nodes *nodes, size_t first)
{
    const hf_status *authority = nodes_most_current(nodes);
    size_t kept = first;
    for (size_t i = first; i < nodes->count; i++) {
        struct node_answer *answer = &nodes->items[i];
        bool is_member = !is_non_member(authority) && member_of(authority, answer->node_id) != NULL;
        if (node_answered(answer) || is_member) {
            nodes->items[kept++] = *answer;
        } else {
            free(answer->endpoint);
            hf_free(answer->status);
        }
    }
    nodes->count = kept;
}

/* Requests the status of the newly discovered members, from position `first` on.
 *
 * From this machine, a member's advertised address may lead to a node of another cluster. An answer
 * from another cluster is changed to HF_UNREACHABLE, so that the node is neither chosen for a
 * backup nor mistaken for the leader. */
static void ask_members(struct nodes *nodes, size_t first, const char *cluster_id,
                        hf_client *client, uint32_t timeout_ms)
{
    /* Save the expected ids, because each answer overwrites its entry's id. */
    uint64_t member_ids[NODES_MAX] = {0};
    for (size_t i = first; i < nodes->count; i++) {
        member_ids[i] = nodes->items[i].node_id;
    }
    ask_status_from(nodes, first, client, timeout_ms);
    for (size_t i = first; i < nodes->count; i++) {
        struct node_answer *answer = &nodes->items[i];
        if (node_answered(answer) && strcmp(answer->status->cluster_id, cluster_id) != 0) {
            answer->node_id = member_ids[i];
            answer->status->verdict = HF_UNREACHABLE;
            answer->status->message = "this address leads to another cluster; check the node's "
                                      "--advertise-client";
        }
    }
}

void nodes_ask(struct nodes *nodes, hf_client *client, const struct endpoints *endpoints,
               uint32_t timeout_ms)
{
    enum { ROUNDS = 3 };
    *nodes = (struct nodes){0};
    for (size_t i = 0; i < endpoints->count; i++) {
        add_node(nodes, endpoints->each[i], 0);
    }
    ask_status_from(nodes, 0, client, timeout_ms);
    /* Each round adds the members that the most current node lists, and queries them. The last
     * round only adds them. */
    for (int round = 1; round <= ROUNDS && nodes_most_current(nodes) != NULL; round++) {
        const hf_status *authority = nodes_most_current(nodes);
        size_t asked = nodes->count;
        add_members(nodes, authority);
        if (round < ROUNDS) {
            ask_members(nodes, asked, authority->cluster_id, client, timeout_ms);
        }
    }
    if (nodes_most_current(nodes) != NULL) {
        drop_former_members(nodes, endpoints->count);
    }
}

void nodes_run(struct cli *cli,
               void (*use)(struct cli *cli, const struct endpoints *endpoints, struct nodes *nodes))
{
    struct endpoints endpoints;
    if (!cli_split_endpoints(cli, &endpoints)) {
        return;
    }
    if (cli_open(cli)) {
        struct nodes nodes;
        nodes_ask(&nodes, cli->client, &endpoints, (uint32_t)cli->timeout_ms);
        use(cli, &endpoints, &nodes);
        nodes_free(&nodes);
    }
    endpoints_free(&endpoints);
}

void nodes_free(struct nodes *nodes)
{
    for (size_t i = 0; i < nodes->count; i++) {
        free(nodes->items[i].endpoint);
        hf_free(nodes->items[i].status);
    }
    *nodes = (struct nodes){0};
}

bool node_answered(const struct node_answer *answer)
{
    return answer->status != NULL && answer->status->verdict == HF_OK;
}

const hf_status *nodes_status_of(const struct nodes *nodes, uint64_t node_id)
{
    for (size_t i = 0; i < nodes->count; i++) {
        if (node_answered(&nodes->items[i]) && nodes->items[i].node_id == node_id) {
            return nodes->items[i].status;
        }
    }
    return NULL;
}

const char *nodes_endpoint_of(const struct nodes *nodes, uint64_t node_id)
{
    const char *endpoint = "";
    for (size_t i = 0; i < nodes->count; i++) {
        const struct node_answer *answer = &nodes->items[i];
        if (answer->node_id == node_id && (endpoint[0] == '\0' || node_answered(answer))) {
            endpoint = answer->endpoint;
        }
    }
    return endpoint;
}

bool nodes_is_remote(const struct nodes *nodes, uint64_t node_id)
{
    const hf_status *status = nodes_status_of(nodes, node_id);
    return status != NULL && status->remote;
}

const hf_status *nodes_leader(const struct nodes *nodes)
{
    const hf_status *leader = NULL;
    for (size_t i = 0; i < nodes->count; i++) {
        const struct node_answer *answer = &nodes->items[i];
        if (node_answered(answer) && answer->status->state == HF_SERVER_LEADER &&
            (leader == NULL || answer->status->term > leader->term)) {
            leader = answer->status;
        }
    }
    return leader;
}

bool is_non_member(const hf_status *status)
{
    return status->removed_index != 0 || status->member_count == 0;
}

static bool is_more_current(const hf_status *a, const hf_status *b)
{
    if (is_non_member(a) != is_non_member(b)) {
        return !is_non_member(a);
    }
    return a->commit_index > b->commit_index;
}

const hf_status *nodes_most_current(const struct nodes *nodes)
{
    const hf_status *leader = nodes_leader(nodes);
    if (leader != NULL) {
        return leader;
    }
    const hf_status *authority = NULL;
    for (size_t i = 0; i < nodes->count; i++) {
        const struct node_answer *answer = &nodes->items[i];
        if (node_answered(answer) &&
            (authority == NULL || is_more_current(answer->status, authority))) {
            authority = answer->status;
        }
    }
    return authority;
}

const hf_member *member_of(const hf_status *status, uint64_t node_id)
{
    for (size_t i = 0; i < status->member_count; i++) {
        if (status->members[i].node_id == node_id) {
            return &status->members[i];
        }
    }
    return NULL;
}

static bool is_impaired(const struct nodes *nodes, uint64_t node_id)
{
    const hf_status *status = nodes_status_of(nodes, node_id);
    return status == NULL || status->disk_stall[0] != '\0' || status->refuses[0] != '\0' ||
           status->damage_count > 0;
}

static uint64_t progress_of(const struct nodes *nodes, const hf_member *member)
{
    const hf_status *status = nodes_status_of(nodes, member->node_id);
    return status != NULL ? status->applied_index : member->match_index;
}

static bool is_better_voter(const struct nodes *nodes, const hf_member *a, const hf_member *b)
{
    bool is_a_impaired = is_impaired(nodes, a->node_id);
    if (is_a_impaired != is_impaired(nodes, b->node_id)) {
        return !is_a_impaired;
    }
    return progress_of(nodes, a) > progress_of(nodes, b);
}

uint64_t nodes_best_voter(const struct nodes *nodes, const hf_status *leader)
{
    const hf_member *best = NULL;
    for (size_t i = 0; i < leader->member_count; i++) {
        const hf_member *member = &leader->members[i];
        if (member->node_id != leader->node_id && member->role == HF_ROLE_VOTER && member->heard &&
            (best == NULL || is_better_voter(nodes, member, best))) {
            best = member;
        }
    }
    return best != NULL ? best->node_id : 0;
}
