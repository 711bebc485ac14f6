/*
 * witness_requests.c - checks the commands whose retries are recognized only by their request id.
 *
 * The first command in the log with a given request id is the original. Each later one must replay
 * the original's verdict, or be refused because its content differs. If the first response is
 * itself a replay, the original must be an indeterminate attempt, which is one that may have been
 * executed at an unknown log position (see operation_is_indeterminate). That last rule does not
 * apply to an edit, an Extend or a Cancel, because the ledger also reports these as replayed if
 * there was nothing left to do. witness_orders.c checks that case.
 *
 * This file also records the effects of stock and warehouse commands. The effects of order commands
 * come from witness_orders.c.
 *
 * A "key" is a log position. An "effect" is a change to a stock level, and a "fact" is what a
 * response shows about one (witness.h).
 */
#include <stdlib.h>

#include "witness.h"

struct attempt {
    uint32_t request;
    bool indeterminate; /* indeterminate attempts sort after those with a response */
    uint64_t key;
    uint32_t operation;
};

struct requests {
    struct witness *witness;
    const struct history *history;
    const struct attempt *answered; /* attempts of one request id with a response, sorted by key */
    uint32_t answered_count;
    const struct attempt *indeterminate;
    uint32_t indeterminate_count;
};

static const struct operation *operation_at(const struct requests *requests, uint32_t at)
{
    return &requests->history->operations.items[at];
}

static int by_request(const void *left, const void *right)
{
    const struct attempt *a = left;
    const struct attempt *b = right;
    if (a->request != b->request) {
        return a->request < b->request ? -1 : 1;
    }
    if (a->indeterminate != b->indeterminate) {
        return a->indeterminate ? 1 : -1;
    }
    return a->key < b->key ? -1 : a->key > b->key;
}

static bool is_stock_or_warehouse_command(const struct operation *command)
{
    return function_is_stock_command((enum event_function)command->function) ||
           command->function == FUNCTION_PUT_WAREHOUSE;
}

/* Returns the first stock level, numbered `stock` or higher, that the command affects. A
 * PutWarehouse affects all stock levels of its warehouse. Returns NAME_NONE if there are no
 * more. */
static uint32_t next_stock(const struct requests *requests, const struct operation *command,
                           uint32_t stock)
{
    if (command->function != FUNCTION_PUT_WAREHOUSE) {
        uint32_t own = operation_stock(requests->history, command);
        return stock <= own ? own : NAME_NONE;
    }
    while (stock < history_stock_count(requests->history) &&
           history_warehouse(requests->history, stock) != command->number) {
        stock++;
    }
    return stock < history_stock_count(requests->history) ? stock : NAME_NONE;
}

/* Records the effect of the command `at`, whose exact log position is unknown. The position lies
 * between the keys `from` and `until`. `sure` is false if the command may never have taken
 * effect. */
static void add_effect(const struct requests *requests, uint32_t at, uint64_t from, uint64_t until,
                       bool sure)
{
    const struct operation *command = operation_at(requests, at);
    bool plain = command->function == FUNCTION_ADJUST_STOCK && !command->has_expected_version;
    int64_t quantity = plain ? operation_quantity(requests->history, command) : 0;
    struct witness_effect effect = {
        .from = from,
        .until = until,
        .on_hand = quantity,
        .need = quantity < 0 ? -quantity : 0,
        .operation = at,
        .order = NAME_NONE,
        .kind = plain ? EFFECT_ADD : EFFECT_COMMAND,
        .sure = sure,
    };
    for (uint32_t stock = next_stock(requests, command, 0); stock != NAME_NONE;
         stock = next_stock(requests, command, stock + 1)) {
        effect.stock = stock;
        witness_add_effect(requests->witness, effect);
    }
}

/* Records a command with a response as a fact at its log position. */
static void add_fact(const struct requests *requests, uint32_t at)
{
    const struct operation *command = operation_at(requests, at);
    for (uint32_t stock = next_stock(requests, command, 0); stock != NAME_NONE;
         stock = next_stock(requests, command, stock + 1)) {
        witness_add_fact(requests->witness,
                         (struct witness_fact){key_of(command), 0, stock, at, FACT_COMMAND});
    }
}

/* Finds an indeterminate attempt that may have used the request id before the key `before`. If
 * `equal` is true, the attempt must have the same content as `retry`. Otherwise the contents must
 * differ.
 *
 * An attempt's "floor" is the key after which it must lie in the log (see log_floors). Returns
 * the candidate with the lowest floor and stores that floor, or returns NAME_NONE.
 *
 * A call that was refused with HF_IDEMPOTENCY_MISMATCH is not a candidate, because none of its
 * attempts was executed. */
static uint32_t find_original(const struct requests *requests, const struct operation *retry,
                              bool equal, uint64_t before, uint64_t *floor)
{
    uint32_t found = NAME_NONE;
    for (uint32_t i = 0; i < requests->indeterminate_count; i++) {
        uint32_t at = requests->indeterminate[i].operation;
        uint64_t from = requests->witness->floors[at];
        if (from < before && operation_at(requests, at)->verdict != HF_IDEMPOTENCY_MISMATCH &&
            commands_equal(requests->history, operation_at(requests, at), retry) == equal &&
            (found == NAME_NONE || from < *floor)) {
            found = at;
            *floor = from;
        }
    }
    return found;
}

static void report_violation(const struct requests *requests, uint32_t at, uint32_t original,
                             const char *what)
{
    requests->witness->broken = true;
    check_invalid(requests->witness->check, CHECK_NAMES(at, original), "%s", what);
}

/* Checks that the responses from requests->answered[first] onward are consistent with `original`. A
 * replay's verdict is compared only if `is_verdict_known` is set. */
static void check_retries(const struct requests *requests, uint32_t original, uint32_t first,
                          bool is_verdict_known)
{
    const struct operation *one = operation_at(requests, original);
    for (uint32_t i = first; i < requests->answered_count; i++) {
        uint32_t at = requests->answered[i].operation;
        const struct operation *other = operation_at(requests, at);
        bool equal = commands_equal(requests->history, one, other);
        if (equal && other->verdict == HF_IDEMPOTENCY_MISMATCH) {
            report_violation(requests, at, original,
                             "refused as a different request, but it is identical");
        } else if (equal && !other->replayed && other->verdict != HF_REQUEST_EXPIRED) {
            report_violation(requests, at, original, "executed twice under one request id");
        } else if (equal && is_verdict_known && other->replayed && other->verdict != one->verdict) {
            report_violation(requests, at, original,
                             "a retry has a different verdict than the original request");
        } else if (!equal && other->verdict != HF_IDEMPOTENCY_MISMATCH &&
                   other->verdict != HF_REQUEST_EXPIRED) {
            report_violation(requests, at, original,
                             "a different command was accepted under a request id in use");
        }
    }
}

/* Records a possible effect for each distinct command among the indeterminate attempts. Attempts
 * with equal content take effect at most once in total. They therefore get a single effect, which
 * may occur anywhere after the lowest of their floors. */
static void add_indeterminate_effects(const struct requests *requests)
{
    struct witness *witness = requests->witness;
    for (uint32_t i = 0; i < requests->indeterminate_count; i++) {
        uint32_t at = requests->indeterminate[i].operation;
        bool first = true;
        uint64_t from = witness->floors[at];
        for (uint32_t k = 0; k < requests->indeterminate_count; k++) {
            uint32_t other = requests->indeterminate[k].operation;
            bool equal = commands_equal(requests->history, operation_at(requests, at),
                                        operation_at(requests, other));
            if (equal && k < i) {
                first = false;
            }
            if (equal && witness->floors[other] < from) {
                from = witness->floors[other];
            }
        }
        if (first && is_stock_or_warehouse_command(operation_at(requests, at))) {
            add_effect(requests, at, from, KEY_NEVER, false);
        }
    }
}

/* Checks the attempts with one request id. The first response in the log selects one of three
 * cases:
 * - It is not a replay. Then it is the original.
 * - It is HF_IDEMPOTENCY_MISMATCH. Then the original is an indeterminate attempt with different
 *   content, and its verdict is unknown.
 * - It is a replay. Then the original is an indeterminate attempt with equal content, and had
 *   the same verdict. */
static void check_request_id(const struct requests *requests)
{
    if (requests->answered_count == 0) {
        add_indeterminate_effects(requests);
        return;
    }
    uint32_t at = requests->answered[0].operation;
    const struct operation *first = operation_at(requests, at);
    uint64_t key = key_of(first);
    uint64_t floor = 0;
    bool mismatch = first->verdict == HF_IDEMPOTENCY_MISMATCH;
    bool may_be_noop = first->verdict == HF_OK && command_may_be_noop(first);
    if ((!first->replayed || may_be_noop) && !mismatch) {
        if (is_stock_or_warehouse_command(first)) {
            add_fact(requests, at);
        }
        check_retries(requests, at, 1, true);
        return;
    }
    uint32_t original = find_original(requests, first, !mismatch, key, &floor);
    if (original == NAME_NONE) {
        report_violation(requests, at, NAME_NONE,
                         mismatch ? "refused for a request id in use, but nothing else used it"
                                  : "reported as replayed, but no earlier command matches");
    } else if (mismatch) {
        add_indeterminate_effects(requests);
        check_retries(requests, original, 1, false);
    } else {
        if (first->verdict == HF_OK && is_stock_or_warehouse_command(first)) {
            add_effect(requests, original, floor, key, true);
        }
        check_retries(requests, at, 1, true);
    }
}

/* Checks each request id in turn. `attempts` must be sorted by request id. An attempt without a
 * request id is checked on its own. */
static void check_request_ids(struct requests *requests, const struct attempt *attempts,
                              uint32_t count)
{
    for (uint32_t i = 0; i < count;) {
        uint32_t end = i;
        uint32_t answered = 0;
        uint32_t request = attempts[i].request;
        do {
            if (!attempts[end].indeterminate) {
                answered++;
            }
            end++;
        } while (end < count && request != NAME_NONE && attempts[end].request == request);
        requests->answered = attempts + i;
        requests->answered_count = answered;
        requests->indeterminate = attempts + i + answered;
        requests->indeterminate_count = end - i - answered;
        check_request_id(requests);
        i = end;
    }
}

void witness_requests(struct witness *witness, const uint32_t *sorted, uint32_t count)
{
    const struct history *history = witness->history;
    struct requests requests = {.witness = witness, .history = history};
    /* A retried command with a response is listed twice: as answered, and as indeterminate. */
    struct attempt *attempts =
        memory_alloc((2u * history->operations.count + 1u) * sizeof *attempts);
    uint32_t found = 0;
    for (uint32_t i = 0; i < count; i++) {
        const struct operation *operation = &history->operations.items[sorted[i]];
        if (operation_is_command(operation) && command_needs_request(operation)) {
            attempts[found++] =
                (struct attempt){operation->request, false, key_of(operation), sorted[i]};
        }
    }
    for (uint32_t i = 0; i < history->operations.count; i++) {
        const struct operation *operation = &history->operations.items[i];
        if (operation_is_command(operation) && command_needs_request(operation) &&
            operation_is_indeterminate(operation)) {
            /* The attempt has no key, so its index serves as the sort key. */
            attempts[found++] = (struct attempt){operation->request, true, i, i};
        }
    }
    qsort(attempts, found, sizeof *attempts, by_request);
    check_request_ids(&requests, attempts, found);
    free(attempts);
}
