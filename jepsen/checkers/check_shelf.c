/*
 * check_shelf.c - checks late and forced stock reports, complete feeds, undo, confirmed and split
 * orders, unsellable units and item names.
 *
 * An observation states a stock level's quantity at some time, as SetStock does. A movement adds or
 * removes units at some time. Either can be reported late. A key is a position in the log. A net
 * observation is one whose quantity excludes the confirmed or the unsellable units.
 *
 * Every read of a stock level must equal the result of the requests that succeeded before it:
 *
 *   signed quantity = the newest observation that was not undone
 *                   + the confirmed or unsellable units that this observation excludes
 *                   + the movements that occurred after it
 *
 * A positive result is on_hand, and a negative one is the shortfall. "Newest" and "after" refer to
 * the times in the requests, not to their order in the log.
 *
 * The quantities confirmed, damaged, inspection and incoming are plain sums. The ledger's history
 * rows are not used. A read is skipped if a request on its stock level could be either before or
 * after it.
 *
 * No movement may be refused, except a transfer's receipt that precedes both its shipment and an
 * observation of its destination. An undo and its dry run must report the change of on_hand that
 * the undo makes. A read of an item must return a name that can be the latest one.
 *
 * The checker runs only on histories in which SetStock commands have times. The workload must
 * follow these rules:
 * - Every command has a request id, and every movement has a time.
 * - Every order and transfer has one line and is used by one client.
 * - A command that removes units sets `force` if the units may be missing. Carts (unconfirmed
 *   orders) and MarkStock are used only if stock is plentiful.
 * - An import has one row, and that row makes a correction.
 * - A split order has two sources, and uses private stock levels, which only its client changes.
 * - A complete feed (CompleteImport) has no rows, so it counts as an observation of 0 units. It
 *   covers one private stock level, which does not exist yet and whose SKU is the feed's prefix.
 * - An observation that has no time, or that excludes confirmed units, is sent only to a private
 *   stock level. After such an observation, the client may change that stock level only with Deduct
 *   and Release. The checker could not predict the effect of other commands, because the test
 *   history does not record the time at which an order was confirmed.
 */
#include <inttypes.h>
#include <stdlib.h>

#include "check.h"
#include "linearizability/request_table.h"

/* Stand-in times for requests without a time. The workload's explicit times are at least 10 seconds
 * in the past, so such a request is newer than all of them. The workload sends an undated Release
 * only after its stock level's observation, so the Release gets the later time. */
#define UNDATED_OBSERVATION_MS (INT64_MAX - 1)
#define UNDATED_RELEASE_MS     INT64_MAX

/* In a STEP_READ, ON_HAND and SHORTFALL are the values that were read. Everywhere else, ON_HAND is
 * the signed quantity and SHORTFALL is unused. */
enum quantity { ON_HAND, SHORTFALL, CONFIRMED, DAMAGED, INSPECTION, INCOMING, QUANTITIES };
static const char *const quantity_names[QUANTITIES] = {"on hand", "shortfall",     "confirmed",
                                                       "damaged", "in inspection", "incoming"};

/* The effect of one request on one stock level, or the result of one read of it. */
struct step {
    uint32_t stock;
    uint32_t operation;
    enum { STEP_CHANGE, STEP_OBSERVATION, STEP_STALE, STEP_UNDO, STEP_DRY_RUN, STEP_READ } kind;
    uint64_t from;  /* the step took effect after this key */
    uint64_t until; /* the step took effect at or before this key */
    int64_t at_ms;
    int64_t units[QUANTITIES];
    /* Fields of observations. */
    uint32_t import; /* import id, or NAME_NONE; also set for an undo */
    bool net_of_confirmed;
    bool net_of_unsellable;
    /* The latest log position at which the undo of this observation can have taken effect. It is 0
     * until the checker has replayed such an undo. */
    uint64_t undone_by;
    /* For an undo or a dry run: the response that reports its correction, or NAME_NONE. */
    uint32_t response;
};

/* An order, a transfer or an import. */
struct document {
    uint32_t stock;
    uint32_t destination;
    int64_t units;
    bool is_confirmed;
    int64_t departed_ms;   /* when its units left `stock` */
    uint32_t second_stock; /* second source of a split order */
    int64_t second_units;
};

struct shelves {
    struct check *check;
    const struct history *history;
    struct document *documents; /* indexed by id */
    int64_t *last_set;          /* stock level -> quantity of its latest SetStock so far */
    struct buffer steps;
    struct buffer names; /* one struct request_span for each PutItem that may have succeeded */
    int64_t reads;
    int64_t skipped_reads;
    int64_t stale_observations;
    int64_t early_receipts;
    int64_t split_orders;
    int64_t net_observations;
    int64_t undos;
    int64_t compared_undos; /* including dry runs */
    int64_t dry_runs;
    int64_t complete_feeds;
    int64_t forced;
    int64_t shortfall_reads;
    int64_t item_reads;
};

/* ---- converting requests to steps ---- */

/* Appends a step for the request. The returned pointer is valid until the next step is added. */
static struct step *add_step(struct shelves *shelves, const struct request_span *request_span,
                             uint32_t stock)
{
    const struct operation *command = &shelves->history->operations.items[request_span->first];
    struct step step = {.stock = stock,
                        .operation = request_span->first,
                        .from = request_span->from,
                        .until = request_span->until,
                        .at_ms = command->has_time ? command->number : 0};
    buffer_append(&shelves->steps, &step, sizeof step);
    return (struct step *)(shelves->steps.data + shelves->steps.len) - 1;
}

static void add_to_condition(struct step *step, unsigned condition, int64_t units)
{
    step->units[DAMAGED] += condition == CONDITION_DAMAGED ? units : 0;
    step->units[INSPECTION] += condition == CONDITION_INSPECTION ? units : 0;
}

/* Makes `step` add units that are returned from an order or received from a transfer. If the units
 * come back to the stock level that they left, the step is dated no earlier than the time at which
 * they left. */
static void receive_units(struct step *step, const struct document *document, unsigned condition,
                          int64_t units)
{
    if (step->stock == document->stock && step->at_ms < document->departed_ms) {
        step->at_ms = document->departed_ms;
    }
    step->units[ON_HAND] += condition != CONDITION_DISCARDED ? units : 0;
    add_to_condition(step, condition, units);
}

/* Divides an order between its two sources. If the first source has enough units, it supplies the
 * whole line. Otherwise, if the second has enough, the second supplies the whole line. If neither
 * has enough, the first supplies all that it has, and the second supplies the rest. */
static void split(struct shelves *shelves, const struct operation *command, struct document *order)
{
    order->stock = operation_stock_at(shelves->history, command, 0, 0);
    order->second_stock = operation_stock_at(shelves->history, command, 1, 0);
    int64_t in_first = shelves->last_set[order->stock];
    if (in_first < order->units) {
        bool second_has_all = shelves->last_set[order->second_stock] >= order->units;
        order->second_units = second_has_all ? order->units : order->units - in_first;
        order->units -= order->second_units;
        if (!second_has_all) {
            shelves->split_orders++;
        }
    }
}

static void add_order_command(struct shelves *shelves, const struct request_span *request_span,
                              const struct operation *command)
{
    const struct history *history = shelves->history;
    struct document *order = &shelves->documents[command->order];
    bool sells = command->function == FUNCTION_DEDUCT || command->function == FUNCTION_DEDUCT_NOW;
    if (function_makes_order((enum event_function)command->function)) {
        *order = (struct document){.stock = operation_stock(history, command),
                                   .units = operation_quantity(history, command)};
    }
    if (command->split_lines && command->places == 2) {
        split(shelves, command, order);
    }
    if (command->function == FUNCTION_RETURN_ORDER) {
        uint32_t stock =
            command->places != 0 ? operation_stock_at(history, command, 0, 0) : order->stock;
        receive_units(add_step(shelves, request_span, stock), order, command->condition,
                      operation_quantity(history, command));
        return;
    }
    bool is_confirmed = command->confirm || command->function == FUNCTION_CONFIRM;
    int parts = order->second_units != 0 ? 2 : 1;
    for (int part = 0; part < parts; part++) {
        struct step *step =
            add_step(shelves, request_span, part == 0 ? order->stock : order->second_stock);
        int64_t units = part == 0 ? order->units : order->second_units;
        /* The units count as confirmed from the command that confirms the order until the next
         * command, which sells or releases them. */
        if (is_confirmed != order->is_confirmed) {
            step->units[CONFIRMED] = is_confirmed ? units : -units;
        }
        if (sells) {
            step->units[ON_HAND] = -units;
            order->departed_ms = step->at_ms;
        } else if (command->function == FUNCTION_RELEASE && !command->has_time) {
            step->at_ms = UNDATED_RELEASE_MS;
        }
    }
    order->is_confirmed = is_confirmed;
}

static void add_transfer_command(struct shelves *shelves, const struct request_span *request_span,
                                 const struct operation *command)
{
    const struct history *history = shelves->history;
    struct document *transfer = &shelves->documents[command->order];
    int64_t units =
        command->asked_count != 0 ? operation_quantity(history, command) : transfer->units;
    if (command->function == FUNCTION_SHIP_TRANSFER) {
        *transfer = (struct document){.stock = operation_stock(history, command),
                                      .destination = operation_stock_at(history, command, 0, 0),
                                      .units = units,
                                      .departed_ms = command->number};
        add_step(shelves, request_span, transfer->stock)->units[ON_HAND] = -units;
        add_step(shelves, request_span, transfer->destination)->units[INCOMING] = units;
        return;
    }
    bool is_received = command->function == FUNCTION_RECEIVE_TRANSFER;
    transfer->units -= units;
    add_step(shelves, request_span, transfer->destination)->units[INCOMING] = -units;
    receive_units(
        add_step(shelves, request_span, is_received ? transfer->destination : transfer->stock),
        transfer, command->condition, units);
}

static void add_stock_command(struct shelves *shelves, const struct request_span *request_span,
                              const struct operation *command)
{
    struct step *step = add_step(shelves, request_span, operation_stock(shelves->history, command));
    int64_t units = operation_quantity(shelves->history, command);
    if (command->function == FUNCTION_MARK_STOCK) {
        add_to_condition(step, command->from_condition, -units);
        add_to_condition(step, command->condition, units);
    } else {
        step->units[ON_HAND] = units;
    }
}

static void add_observation(struct shelves *shelves, const struct request_span *request_span,
                            const struct operation *command)
{
    struct step *step = add_step(shelves, request_span, operation_stock(shelves->history, command));
    step->kind = STEP_OBSERVATION;
    if (!command->has_time) {
        step->at_ms = UNDATED_OBSERVATION_MS;
    }
    step->units[ON_HAND] = operation_quantity(shelves->history, command);
    step->import = command->order;
    step->net_of_confirmed = command->net_of_confirmed;
    step->net_of_unsellable = command->net_of_unsellable;
    if (command->net_of_confirmed || command->net_of_unsellable) {
        shelves->net_observations++;
    }
    shelves->complete_feeds += command->function == FUNCTION_COMPLETE_IMPORT;
    shelves->last_set[step->stock] = step->units[ON_HAND];
    if (step->import != NAME_NONE) {
        shelves->documents[step->import].stock = step->stock;
    }
}

static void add_undo(struct shelves *shelves, const struct request_span *request_span,
                     const struct operation *command)
{
    struct step *step = add_step(shelves, request_span, shelves->documents[command->order].stock);
    uint32_t response = request_span->first_response;
    bool is_replay = response != NAME_NONE && shelves->history->operations.items[response].replayed;
    step->kind = command->dry_run ? STEP_DRY_RUN : STEP_UNDO;
    step->import = command->order;
    step->response = is_replay ? NAME_NONE : response;
    shelves->undos += !command->dry_run;
    shelves->dry_runs += command->dry_run;
}

/* Handles a refused request. Only three refusals are legitimate: a stale SetStock, a receipt that
 * precedes its shipment, and a command on a cart that has expired. The first two also need an
 * observation that supersedes them, which is checked during the replay. */
static void add_refusal(struct shelves *shelves, const struct request_span *request_span,
                        const struct operation *command)
{
    unsigned verdict = shelves->history->operations.items[request_span->first_response].verdict;
    bool is_cart = command->function == FUNCTION_CONFIRM ||
                   (command->function == FUNCTION_RESERVE && !command->confirm);
    if (command->function == FUNCTION_SET_STOCK && verdict == HF_COUNT_STALE) {
        add_step(shelves, request_span, operation_stock(shelves->history, command))->kind =
            STEP_STALE;
        shelves->stale_observations++;
    } else if (command->function == FUNCTION_RECEIVE_TRANSFER && verdict == HF_TIME_OUT_OF_RANGE &&
               command->has_time && command->condition != CONDITION_DISCARDED &&
               command->number < shelves->documents[command->order].departed_ms) {
        struct step *step =
            add_step(shelves, request_span, shelves->documents[command->order].destination);
        step->kind = STEP_STALE;
        step->at_ms--; /* an observation at the same time includes the receipt too */
        shelves->early_receipts++;
    } else if (!is_cart || verdict != HF_ORDER_EXPIRED) {
        check_invalid(shelves->check, CHECK_NAMES(request_span->first_response),
                      "refused without a reason");
    }
}

static void add_request(struct shelves *shelves, const struct request_span *request_span)
{
    const struct operation *command = &shelves->history->operations.items[request_span->first];
    enum event_function function = (enum event_function)command->function;
    shelves->forced += command->force;
    if (!request_may_have_succeeded(shelves->history, request_span)) {
        add_refusal(shelves, request_span, command);
    } else if (function == FUNCTION_SET_STOCK || function == FUNCTION_COMPLETE_IMPORT) {
        add_observation(shelves, request_span, command);
    } else if (function == FUNCTION_UNDO_IMPORT) {
        add_undo(shelves, request_span, command);
    } else if (function == FUNCTION_PUT_ITEM) {
        buffer_append(&shelves->names, request_span, sizeof *request_span);
    } else if (function_is_transfer(function)) {
        add_transfer_command(shelves, request_span, command);
    } else if (function_is_order_command(function) || function == FUNCTION_CONFIRM) {
        add_order_command(shelves, request_span, command);
    } else {
        add_stock_command(shelves, request_span, command);
    }
}

static void add_read(struct shelves *shelves, uint32_t at)
{
    const struct operation *read = &shelves->history->operations.items[at];
    for (uint32_t i = 0; i < read->answered_count; i++) {
        const struct history_stock *stock = &shelves->history->stocks.items[read->answered + i];
        struct step step = {.stock = stock->stock,
                            .operation = at,
                            .kind = STEP_READ,
                            .from = key_of(read),
                            .until = key_of(read),
                            .units = {stock->on_hand, stock->shortfall, stock->confirmed,
                                      stock->damaged, stock->inspection, stock->incoming}};
        buffer_append(&shelves->steps, &step, sizeof step);
    }
}

/* ---- replaying steps ---- */

/* Orders steps by stock level, then by `from`. A read sorts before other steps with the same
 * `from`, because those take effect after that key. */
static int by_stock_and_key(const void *left, const void *right)
{
    const struct step *a = left;
    const struct step *b = right;
    if (a->stock != b->stock) {
        return a->stock < b->stock ? -1 : 1;
    }
    if (a->from != b->from) {
        return a->from < b->from ? -1 : 1;
    }
    return (b->kind == STEP_READ) - (a->kind == STEP_READ);
}

/* The state of one stock level after the steps replayed so far. */
struct level {
    int64_t units[QUANTITIES];
    struct step basis;     /* the newest observation; zeroed if there is none */
    uint64_t certain_from; /* the key by which all those steps have certainly taken effect */
};

/* Returns the units that `change` adds to on_hand, given the observation `basis`. A change that
 * occurred before the observation is already part of it, apart from any confirmed or unsellable
 * units that the observation excludes. */
static int64_t on_hand_delta(const struct step *basis, const struct step *change)
{
    const int64_t *units = change->units;
    if (change->at_ms > basis->at_ms) {
        return units[ON_HAND];
    }
    return (basis->net_of_confirmed ? units[CONFIRMED] : 0) +
           (basis->net_of_unsellable ? units[DAMAGED] + units[INSPECTION] : 0);
}

/* Recomputes the signed quantity from the steps `first` to `last`, inclusive. Starts from the
 * newest observation that was not undone, and adds the changes that it does not include. */
static void recompute_on_hand(struct level *level, const struct step *first,
                              const struct step *last)
{
    level->basis = (struct step){0};
    for (const struct step *step = first; step <= last; step++) {
        if (step->kind == STEP_OBSERVATION && step->undone_by == 0 &&
            step->at_ms >= level->basis.at_ms) { /* on a tie, the later step wins */
            level->basis = *step;
        }
    }
    level->units[ON_HAND] = level->basis.units[ON_HAND];
    for (const struct step *step = first; step <= last; step++) {
        level->units[ON_HAND] += step->kind == STEP_CHANGE ? on_hand_delta(&level->basis, step) : 0;
    }
}

/* Sets undone_by in the earlier observations of the import that `undo` names. A value of 0 marks
 * them as not undone. */
static void mark_undone(struct step *first, const struct step *undo, uint64_t undone_by)
{
    for (struct step *earlier = first; earlier < undo; earlier++) {
        if (earlier->kind == STEP_OBSERVATION && earlier->import == undo->import) {
            earlier->undone_by = undone_by;
        }
    }
}

static void apply(struct level *level, struct step *first, const struct step *step)
{
    if (step->until > level->certain_from) {
        level->certain_from = step->until;
    }
    if (step->kind == STEP_CHANGE) {
        for (int i = 0; i < QUANTITIES; i++) {
            level->units[i] += i == ON_HAND ? on_hand_delta(&level->basis, step) : step->units[i];
        }
        return;
    }
    if (step->kind == STEP_UNDO) {
        mark_undone(first, step, step->until);
    }
    recompute_on_hand(level, first, step);
}

/* Returns the quantity as a read shows it. */
static int64_t visible_units(const struct level *level, enum quantity quantity)
{
    int64_t units = quantity == SHORTFALL ? -level->units[ON_HAND] : level->units[quantity];
    return units < 0 && (quantity == ON_HAND || quantity == SHORTFALL) ? 0 : units;
}

/* Compares the correction that an undo or a dry run reports with the change of on_hand that undoing
 * the import would make. A dry run must precede the undo of its import. */
static void compare_undo(struct shelves *shelves, const struct level *level, struct step *first,
                         const struct step *undo)
{
    if (undo->response == NAME_NONE || level->certain_from > undo->until) {
        return;
    }
    /* Compute the quantity without the import: mark its observation as undone, and then unmark
     * it. */
    struct level without = *level;
    mark_undone(first, undo, undo->until);
    recompute_on_hand(&without, first, undo);
    mark_undone(first, undo, 0);
    int64_t expected = visible_units(&without, ON_HAND) - visible_units(level, ON_HAND);
    int64_t reported = shelves->history->operations.items[undo->response].number;
    shelves->compared_undos++;
    if (reported != expected) {
        check_invalid(shelves->check, CHECK_NAMES(undo->response),
                      "reports a correction of %" PRId64 ", but the undo makes one of %" PRId64,
                      reported, expected);
    }
}

/* Compares a read with the replayed state. Skips the read if a replayed step may have taken effect
 * after it. */
static void compare(struct shelves *shelves, const struct level *level, const struct step *read)
{
    if (level->certain_from > read->until) {
        shelves->skipped_reads++;
        return;
    }
    shelves->reads++;
    shelves->shortfall_reads += read->units[SHORTFALL] != 0;
    for (int i = 0; i < QUANTITIES; i++) {
        int64_t expected = visible_units(level, (enum quantity)i);
        if (read->units[i] != expected) {
            struct bytes sku = history_sku(shelves->history, read->stock);
            check_invalid(shelves->check, CHECK_NAMES(read->operation),
                          "%.*s@%" PRIu32 " has %" PRId64
                          " %s, but the requests add up to %" PRId64,
                          (int)sku.len, (const char *)sku.data,
                          history_warehouse(shelves->history, read->stock), read->units[i],
                          quantity_names[i], expected);
        }
    }
}

/* Checks the refusal of a stale SetStock or an early receipt. The refusal is justified if an
 * observation with a later time may have been in effect. Such an observation must meet two
 * conditions: it may precede the refusal in the log, and any undo of it may follow the refusal. */
static void check_stale_refusal(struct shelves *shelves, const struct level *level,
                                const struct step *first, const struct step *refused,
                                const struct step *end)
{
    bool has_newer = level->basis.at_ms > refused->at_ms;
    for (const struct step *step = first; !has_newer && step < end && step->from < refused->until;
         step++) {
        has_newer = step->kind == STEP_OBSERVATION && step->at_ms > refused->at_ms &&
                    (step->undone_by == 0 || step->undone_by > refused->from);
    }
    if (!has_newer) {
        check_invalid(shelves->check, CHECK_NAMES(refused->operation),
                      "refused for its time, but there is no newer observation");
    }
}

static void replay_level(struct shelves *shelves, struct step *first, const struct step *end)
{
    struct level level = {0};
    for (const struct step *step = first; step < end; step++) {
        if (step->kind == STEP_READ) {
            compare(shelves, &level, step);
        } else if (step->kind == STEP_STALE) {
            check_stale_refusal(shelves, &level, first, step, end);
        } else if (step->kind == STEP_DRY_RUN) {
            compare_undo(shelves, &level, first, step);
        } else {
            if (step->kind == STEP_UNDO) {
                compare_undo(shelves, &level, first, step);
            }
            apply(&level, first, step);
        }
    }
}

static void replay(struct shelves *shelves)
{
    struct step *steps = (struct step *)shelves->steps.data;
    size_t count = shelves->steps.len / sizeof *steps;
    if (count != 0) {
        qsort(steps, count, sizeof *steps, by_stock_and_key);
    }
    for (size_t first = 0, end = 0; first < count; first = end) {
        while (end < count && steps[end].stock == steps[first].stock) {
            end++;
        }
        replay_level(shelves, &steps[first], &steps[end]);
    }
}

/* ---- items ---- */

/* Checks that operation `at`, a read of an item, returned a name that can be the latest one. Item
 * operations reuse two fields of struct operation: `order` identifies the item, and `note` is the
 * name that a read returned. The workload uses each PutItem's request id as the item's new name, so
 * a name identifies the PutItem that wrote it. */
static void check_item(struct shelves *shelves, uint32_t at)
{
    const struct operation *operations = shelves->history->operations.items;
    const struct operation *read = &operations[at];
    const struct request_span *names = (const struct request_span *)shelves->names.data;
    const struct request_span *matching_put = NULL;
    uint64_t cutoff = 0;
    for (size_t i = 0; i < shelves->names.len / sizeof *names; i++) {
        const struct operation *put = &operations[names[i].first];
        if (put->order == read->order) {
            cutoff = request_overwrite_cutoff(cutoff, &names[i], key_of(read));
            if (put->request == read->note) {
                matching_put = &names[i];
            }
        }
    }
    shelves->item_reads++;
    bool is_valid;
    if (read->note == NAME_NONE) {
        is_valid = cutoff == 0; /* no PutItem certainly precedes the read */
    } else {
        is_valid =
            matching_put != NULL && request_may_be_latest(matching_put, cutoff, key_of(read));
    }
    if (!is_valid) {
        check_invalid(shelves->check, CHECK_NAMES(at), "the item does not have its last name");
    }
}

static bool has_observations(const struct history *history)
{
    for (uint32_t i = 0; i < history->operations.count; i++) {
        const struct operation *operation = &history->operations.items[i];
        if (operation->function == FUNCTION_SET_STOCK && operation->has_time) {
            return true;
        }
    }
    return false;
}

void check_shelf(struct check *check, const struct history *history, const struct check_options *)
{
    if (!has_observations(history)) {
        return;
    }
    struct request_span *request_span = request_table(history);
    struct shelves shelves = {
        .check = check,
        .history = history,
        .documents = memory_zalloc((history->texts.count + 1u) * sizeof *shelves.documents),
        .last_set = memory_zalloc((history_stock_count(history) + 1u) * sizeof *shelves.last_set)};
    check_mark_examined(check);
    for (uint32_t i = 0; i < history->operations.count; i++) {
        const struct operation *operation = &history->operations.items[i];
        if (operation->request != NAME_NONE && request_span[operation->request].first == i) {
            add_request(&shelves, &request_span[operation->request]);
        } else if (operation->function == FUNCTION_READ_STOCK && operation->outcome == OUTCOME_OK) {
            add_read(&shelves, i);
        }
    }
    replay(&shelves);
    for (uint32_t i = 0; i < history->operations.count; i++) {
        const struct operation *operation = &history->operations.items[i];
        if (operation->function == FUNCTION_READ_ITEM && operation->outcome == OUTCOME_OK) {
            check_item(&shelves, i);
        }
    }
    if (shelves.reads == 0) {
        check_unknown(check, CHECK_NAMES_NONE, "no read could be compared");
    }
    check_add_fact(check, "reads", shelves.reads);
    check_add_fact(check, "skipped-reads", shelves.skipped_reads);
    check_add_fact(check, "stale-observations", shelves.stale_observations);
    check_add_fact(check, "early-receipts", shelves.early_receipts);
    check_add_fact(check, "split-orders", shelves.split_orders);
    check_add_fact(check, "net-observations", shelves.net_observations);
    check_add_fact(check, "undos", shelves.undos);
    check_add_fact(check, "dry-runs", shelves.dry_runs);
    check_add_fact(check, "compared-undos", shelves.compared_undos);
    check_add_fact(check, "complete-feeds", shelves.complete_feeds);
    check_add_fact(check, "forced", shelves.forced);
    check_add_fact(check, "shortfall-reads", shelves.shortfall_reads);
    check_add_fact(check, "item-reads", shelves.item_reads);
    buffer_free(&shelves.steps);
    buffer_free(&shelves.names);
    free(shelves.last_set);
    free(shelves.documents);
    free(request_span);
}
