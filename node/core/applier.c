/*
 * applier.c - applies one entry at a time, on the event loop or in the thread pool.
 *
 * After an error of the ledger or its database, no more entries are applied. If the pool refuses
 * the work, the entry is applied on the event loop, however long that takes.
 *
 * A "light" entry touches at most light_lines order lines, and is applied on the event loop. A
 * "heavy" entry touches more, and goes to the pool.
 */
#include "applier.h"

#include <assert.h>
#include <inttypes.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include "base/limits.h"
#include "base/planted.h"
#include "ledger/read_only.h"

/* The number of entries that go straight to the pool once an entry turns out to be heavy, including
 * that entry. The entries after a heavy one are likely to be heavy too, and an aborted attempt on
 * the event loop costs more than a few thread switches. */
#define ASSUME_HEAVY_ENTRIES 16
/* Approximate size in bytes of one order line in an entry. */
#define LINE_BYTES 64

/* ---- open and close ---- */

void applier_add_node(struct applier *applier, uint64_t node_id, uint64_t incarnation)
{
    if (applier->node_count == applier->node_capacity) {
        applier->node_capacity = applier->node_capacity * 2 + 8;
        applier->nodes =
            memory_realloc(applier->nodes, applier->node_capacity * sizeof *applier->nodes);
    }
    applier->nodes[applier->node_count++] = (struct registered_node){node_id, incarnation};
}

static void on_node(void *context, uint64_t node_id, uint64_t incarnation)
{
    applier_add_node(context, node_id, incarnation);
}

/* Reloads the list of registered nodes. Keeps the old list if the state cannot be read. The list
 * must survive that failure: a node with a damaged state stops applying entries (it is "halted"),
 * but still needs the list to vote. */
static bool load_nodes(struct applier *applier, struct error *error)
{
    /* Append the new list after the old one, and move it to the front once it is complete. */
    size_t old_count = applier->node_count;
    if (!ledger_list_nodes(applier->ledger, on_node, applier, error)) {
        applier->node_count = old_count;
        return false;
    }
    applier->node_count -= old_count;
    if (old_count > 0) {
        memmove(applier->nodes, applier->nodes + old_count,
                applier->node_count * sizeof *applier->nodes);
    }
    applier->nodes_seen = ledger_nodes_registered(applier->ledger);
    return true;
}

uint64_t applier_incarnation(const struct applier *applier, uint64_t node_id)
{
    for (size_t i = 0; i < applier->node_count; i++) {
        if (applier->nodes[i].id == node_id) {
            return applier->nodes[i].incarnation;
        }
    }
    return 0;
}

/* Refreshes applier->facts, a copy of the ledger's main values as of the last applied entry. */
static void load_facts(struct applier *applier)
{
    const struct ledger *ledger = applier->ledger;
    applier->facts = (struct ledger_facts){
        .applied_index = applier->state.ops->applied_index(applier->state.state),
        .version = ledger_version(ledger),
        .time_ms = ledger_time_ms(ledger),
        .rewound_ms = ledger_rewound_ms(ledger),
        .can_rewind = ledger_can_rewind(ledger),
        .accepted_lead_ms = ledger_accepted_lead_ms(ledger),
        .order_spare_ms = ledger_order_spare_ms(ledger),
        .next_due_ms = ledger_next_due_ms(ledger),
        .has_holds = ledger_has_holds(ledger),
        .oldest_confirmed_ms = ledger_oldest_confirmed_ms(ledger),
        .history_waits = ledger_history_waits(ledger),
        .is_read_only = ledger_is_read_only(ledger) || applier_is_frozen(applier),
        .users_changed = ledger_users_changed(ledger),
        .digest = ledger_digest(ledger),
    };
}

/* Loads the timeline from `state`. Keeps the old timeline if the state cannot be read. */
static bool load_timeline(struct applier *applier, const struct state_store *state,
                          struct error *error)
{
    struct ledger_timeline timeline;
    if (!ledger_timeline_load(state->ops->records(state->state), &timeline, error)) {
        return false;
    }
    applier->timeline = timeline;
    return true;
}

static struct ledger *open_ledger(const struct applier *applier, const struct state_store *state,
                                  struct error *error)
{
    struct ledger *ledger =
        ledger_open_knowing(state->ops->records(state->state), applier->version_known, error);
    if (ledger != NULL && applier->entry_lines != 0) {
        ledger_bound_entries(ledger, applier->entry_lines);
    }
    return ledger;
}

bool applier_open(struct applier *applier, uint16_t version_known, struct error *error)
{
    applier->version_known = version_known;
    applier->ledger = open_ledger(applier, &applier->state, error);
    if (applier->ledger == NULL || !load_timeline(applier, &applier->state, error) ||
        !load_nodes(applier, error)) {
        return false;
    }
    load_facts(applier);
    return true;
}

void applier_open_halted(struct applier *applier, uint16_t version_known, uint64_t applied_index)
{
    struct error ignored; /* nothing was applied, so a failed flush loses nothing */
    uint32_t entry_lines = applier->entry_lines;
    (void)applier_close(applier, &ignored);
    applier->entry_lines = entry_lines;
    applier->version_known = version_known;
    applier->facts.applied_index = applied_index;
    applier->is_halted = true;
}

void applier_start(struct applier *applier, const struct applier_env *env, uint32_t light_lines)
{
    applier->env = *env;
    applier->light_lines = light_lines != 0 ? light_lines : LIMIT_LIGHT_LINES;
}

bool applier_close(struct applier *applier, struct error *error)
{
    bool flushed = true;
    assert(applier->entry == NULL);
    ledger_close(applier->ledger);
    if (applier->state.ops != NULL) {
        /* Ignore a failed flush if the applier is halted. The damaged state will be replaced, and
         * the log still has the unflushed entries. */
        flushed = applier->state.ops->close(applier->state.state, error) || applier->is_halted;
    }
    results_free(&applier->results);
    free(applier->nodes);
    *applier = (struct applier){0};
    return flushed;
}

bool applier_replace(struct applier *applier, const struct state_store *state,
                     struct state_store *old_state, struct error *error)
{
    assert(applier->entry == NULL);
    struct ledger *old_ledger = applier->ledger;
    applier->ledger = open_ledger(applier, state, error);
    if (applier->ledger == NULL || !load_timeline(applier, state, error) ||
        !load_nodes(applier, error)) {
        ledger_close(applier->ledger);
        applier->ledger = old_ledger;
        return false;
    }
    ledger_close(old_ledger);
    *old_state = applier->state;
    applier->state = *state;
    applier->is_halted = false;
    /* `facts` still describes the old state. The new state may have a lower applied index. Reads
     * must not go back in time, so they are blocked until the new state reaches the old index. */
    if (applier->facts.applied_index > applier->readable_index && !PLANTED(REPAIR_SERVES_EARLY)) {
        applier->readable_index = applier->facts.applied_index;
    }
    load_facts(applier);
    return true;
}

/* ---- queries on the event loop ---- */

static void close_view(struct applier *applier)
{
    if (applier->view != NULL) {
        ledger_close(applier->view_ledger);
        applier->state.ops->view_close(applier->view);
        applier->view_ledger = NULL;
        applier->view = NULL;
    }
}

struct ledger *applier_readable_ledger(struct applier *applier, struct error *error)
{
    assert(applier_is_usable(applier));
    if (!applier_is_applying(applier)) {
        return applier->ledger;
    }
    if (applier->view == NULL) {
        const struct state_store_ops *ops = applier->state.ops;
        applier->view = ops->view_open(applier->state.state);
        applier->view_ledger =
            ledger_open_read_only(ops->view_records(applier->view), applier->version_known, error);
        if (applier->view_ledger == NULL) {
            close_view(applier);
        }
    }
    return applier->view_ledger;
}

static void set_attempt(const struct applier *applier, struct state_attempt *attempt)
{
    if (applier_is_applying(applier)) {
        assert(applier->view != NULL);
        applier->state.ops->view_set_attempt(applier->view, attempt);
    } else {
        applier->state.ops->set_attempt(applier->state.state, attempt);
    }
}

void applier_begin_attempt(struct applier *applier, struct state_attempt *attempt)
{
    if (attempt != NULL) {
        attempt->gave_up = false;
        set_attempt(applier, attempt);
    }
}

bool applier_end_attempt(struct applier *applier, const struct state_attempt *attempt)
{
    if (attempt == NULL) {
        return true;
    }
    set_attempt(applier, NULL);
    if (attempt->gave_up) {
        ledger_discard_query(applier_is_applying(applier) ? applier->view_ledger : applier->ledger);
    }
    return !attempt->gave_up;
}

/* ---- finishing an entry ---- */

static bool commit(struct applier *applier, const struct entry *entry, struct error *error)
{
    uint64_t applied_index = PLANTED(APPLIED_INDEX_AHEAD) ? entry->index + 1 : entry->index;
    return applier->state.ops->commit(applier->state.state, applied_index, error);
}

static void add_moves(struct ledger_moves *sum, const struct ledger_moves *moves)
{
    for (size_t i = 0; i < HISTORY_KINDS; i++) {
        sum->changes[i] += moves->changes[i];
        sum->units[i] += moves->units[i];
    }
}

static bool report_results(struct applier *applier, const struct entry *entry, struct error *error)
{
    const struct applier_env *env = &applier->env;
    if (ledger_nodes_registered(applier->ledger) != applier->nodes_seen &&
        !load_nodes(applier, error)) {
        return false;
    }
    load_facts(applier);
    applier->applied++;
    results_settle(&applier->results);
    if (entry->type == ENTRY_COMMAND) {
        add_moves(&applier->tally.moves, ledger_last_moves(applier->ledger));
    }
    for (size_t i = 0; i < applier->results.count; i++) {
        const struct ledger_result *result = &applier->results.items[i];
        if (!result->replayed) {
            applier->tally.verdicts[result->verdict]++;
            applier->tally.ended_limits += result->ended_limits.len != 0;
        }
        env->result(env->context, entry, result);
    }
    env->applied(env->context, entry);
    return true;
}

static enum replica_apply finish_on_loop(struct applier *applier, const struct entry *entry,
                                         bool is_committed, struct error *error)
{
    return is_committed && report_results(applier, entry, error) ? REPLICA_APPLIED
                                                                 : REPLICA_APPLY_FAILED;
}

/* ---- applying in the thread pool ---- */

/* Applies and commits an entry, with no limit on the lines that it touches. */
static bool apply_without_limit(struct applier *applier, const struct entry *entry,
                                struct error *error)
{
    results_clear(&applier->results);
    return (ledger_apply(applier->ledger, entry->index, entry->data, results_add, &applier->results,
                         error) ||
            error_wrap(error, "cannot apply entry %" PRIu64, entry->index)) &&
           commit(applier, entry, error);
}

static struct applier *applier_of(struct pool_work *work)
{
    return (struct applier *)(void *)((char *)work - offsetof(struct applier, work));
}

static void apply_in_pool(struct pool_work *work)
{
    struct applier *applier = applier_of(work);
    applier->is_committed = apply_without_limit(applier, applier->entry, &applier->error);
}

static void apply_in_pool_done(struct pool_work *work)
{
    struct applier *applier = applier_of(work);
    const struct applier_env env = applier->env;
    struct entry *entry = applier->entry;
    applier->entry = NULL;
    applier->iteration_ended = false;
    close_view(applier);
    if (applier->is_committed && report_results(applier, entry, &applier->error)) {
        env.applied_in_pool(env.context);
    } else {
        env.failed(env.context, &applier->error);
    }
    entry_release(entry);
    env.end_work(env.context); /* may close the core */
}

static enum replica_apply begin_in_pool(struct applier *applier, struct entry *entry,
                                        struct error *error)
{
    /* Reads cannot be answered while the pool applies an entry. If reads are ready, postpone the
     * entry until they are answered at the end of this event-loop iteration. A steady stream of
     * reads must not starve the entry, however. If an iteration has ended since the last entry
     * returned from the pool, the entry therefore starts now. */
    if (applier->env.has_reads(applier->env.context) && !applier->iteration_ended) {
        return REPLICA_APPLY_LATER;
    }
    applier->work = (struct pool_work){apply_in_pool, apply_in_pool_done};
    applier->entry = entry_reference(entry);
    applier->is_committed = false;
    applier->error = (struct error){0};
    applier->iteration_ended = false;
    if (applier->heavy_expected > 0) {
        applier->heavy_expected--;
    }
    if (applier->env.start_work(applier->env.context, &applier->work, error)) {
        return REPLICA_APPLYING;
    }
    /* The pool refused the job, so apply the entry on the event loop. */
    entry_release(entry);
    applier->entry = NULL;
    return finish_on_loop(applier, entry, apply_without_limit(applier, entry, error), error);
}

/* ---- applying on the event loop ---- */

/* Restores the state and the ledger from before ledger_try. */
static bool roll_back(struct applier *applier, struct error *error)
{
    applier->state.ops->rollback(applier->state.state);
    struct ledger *ledger = ledger_reopen(applier->ledger, error);
    if (ledger == NULL) {
        return false;
    }
    ledger_close(applier->ledger);
    applier->ledger = ledger;
    applier->nodes_seen = 0; /* the new ledger counts its registrations from 0 */
    return true;
}

/* Predicts whether an entry is heavy, without decoding it. */
static bool is_likely_heavy(const struct applier *applier, const struct entry *entry)
{
    return applier->heavy_expected > 0 || entry->data.len / LINE_BYTES > applier->light_lines;
}

static enum replica_apply apply_commands(struct applier *applier, struct entry *entry,
                                         struct error *error)
{
    if (is_likely_heavy(applier, entry)) {
        return begin_in_pool(applier, entry, error);
    }
    struct state_attempt attempt = {0};
    bool is_heavy = false;
    results_clear(&applier->results);
    set_attempt(applier, &attempt);
    bool is_applied = ledger_try(applier->ledger, entry->index, entry->data, applier->light_lines,
                                 results_add, &applier->results, &is_heavy, error);
    set_attempt(applier, NULL);
    if (is_heavy || attempt.gave_up) {
        /* One cold entry says little about the next, so its successors start on the event loop. */
        applier->heavy_expected = is_heavy ? ASSUME_HEAVY_ENTRIES : 1;
        applier->tally.slow_entries += attempt.gave_up;
        return roll_back(applier, error) ? begin_in_pool(applier, entry, error)
                                         : REPLICA_APPLY_FAILED;
    }
    if (!is_applied) {
        error_wrap(error, "cannot apply entry %" PRIu64, entry->index);
        return REPLICA_APPLY_FAILED;
    }
    return finish_on_loop(applier, entry, commit(applier, entry, error), error);
}

enum replica_apply applier_apply(struct applier *applier, struct entry *entry, struct error *error)
{
    assert(applier->entry == NULL);
    /* Keep to the iteration's time budget, but apply at least one entry to guarantee progress. */
    if (applier->applied > 0 &&
        applier->env.iteration_us(applier->env.context) > UINT64_C(1000) * LOOP_APPLY_BUDGET_MS) {
        return REPLICA_APPLY_LATER;
    }
    if (entry->type == ENTRY_COMMAND) {
        return apply_commands(applier, entry, error);
    }
    results_clear(&applier->results);
    return finish_on_loop(applier, entry, commit(applier, entry, error), error);
}

void applier_end_iteration(struct applier *applier)
{
    applier->applied = 0;
    applier->iteration_ended = true;
}

bool applier_is_applying(const struct applier *applier)
{
    return applier->entry != NULL;
}

bool applier_is_usable(const struct applier *applier)
{
    return !applier->is_halted && applier->facts.applied_index >= applier->readable_index;
}

bool applier_is_busy(const struct applier *applier)
{
    return applier_is_applying(applier) || !applier_is_usable(applier);
}
