/*
 * check_batches.c - checks that an atomic Execute (a batch) is applied completely or not at all.
 *
 * The first check uses the responses. Either all commands of a batch succeeded or none did, and
 * exactly one command of a refused batch carries the reason.
 *
 * The second check uses the history rows of the stock levels, so it also covers batches that got no
 * response. A batch may create several orders. Either the first history rows of all these orders
 * have the same log index, or none of the orders has a row.
 */
#include <inttypes.h>
#include <stdlib.h>

#include "check.h"
#include "log_order.h"

/* One command of a batch. */
struct part {
    uint32_t batch;
    uint32_t operation;
    uint64_t log_index; /* from the response; 0 if there is none */
};

/* A history row of an order. Only the first row for each order and stock level is looked up. */
struct first_row {
    uint32_t order;
    uint32_t stock;
    uint64_t log_index;
};

struct batches {
    struct check *check;
    const struct history *history;
    struct part *parts; /* commands of all batches, sorted by batch, then log index */
    uint32_t part_count;
    struct first_row *rows; /* sorted by order, stock level and log index */
    uint32_t row_count;
    uint64_t *read_up_to; /* stock level -> log index up to which its history was read */
    uint32_t *creators;   /* order -> the only batch that can create it, or NAME_NONE */
};

static const struct operation *operation_at(const struct batches *batches, uint32_t at)
{
    return &batches->history->operations.items[at];
}

static int by_batch_and_index(const void *left, const void *right)
{
    const struct part *a = left;
    const struct part *b = right;
    if (a->batch != b->batch) {
        return a->batch < b->batch ? -1 : 1;
    }
    if (a->log_index != b->log_index) {
        return a->log_index < b->log_index ? -1 : 1;
    }
    return a->operation < b->operation ? -1 : a->operation > b->operation;
}

static void collect_parts(struct batches *batches)
{
    const struct history *history = batches->history;
    batches->parts = memory_alloc((history->operations.count + 1u) * sizeof *batches->parts);
    for (uint32_t i = 0; i < history->operations.count; i++) {
        const struct operation *command = operation_at(batches, i);
        if (command->batch != NAME_NONE) {
            batches->parts[batches->part_count++] = (struct part){
                command->batch, i, operation_answered(command) ? command->log_index : 0};
        }
    }
    qsort(batches->parts, batches->part_count, sizeof *batches->parts, by_batch_and_index);
}

/* ---- responses ---- */

/* Checks parts[first] to parts[end - 1], which belong to one batch and have the same log index.
 * They may come from several responses, in which case each command appears once per response. */
static void check_answers_at(struct batches *batches, uint32_t first, uint32_t end)
{
    uint32_t succeeded = 0;
    uint32_t reasons = 0;
    uint32_t answers = 0;
    /* Whether the whole request was refused, in which case every command has that verdict. */
    bool request_refused = false;
    for (uint32_t i = first; i < end; i++) {
        const struct operation *command = operation_at(batches, batches->parts[i].operation);
        /* The first command appears once per response, so counting it counts the responses. */
        answers +=
            command->request == operation_at(batches, batches->parts[first].operation)->request;
        succeeded += command->verdict == HF_OK;
        reasons += command->verdict != HF_OK && command->verdict != HF_BATCH_REFUSED;
        request_refused |=
            command->verdict == HF_IDEMPOTENCY_MISMATCH || command->verdict == HF_REQUEST_EXPIRED;
    }
    if (succeeded != 0 && succeeded != end - first) {
        check_invalid(
            batches->check,
            CHECK_NAMES(batches->parts[first].operation, batches->parts[end - 1].operation),
            "%" PRIu32 " of a batch's %" PRIu32 " commands were executed", succeeded, end - first);
    } else if (succeeded == 0 && reasons != answers && !request_refused) {
        /* In each response, exactly one command must carry the reason for the refusal. */
        check_invalid(batches->check, CHECK_NAMES(batches->parts[first].operation),
                      "a batch was refused, and %" PRIu32 " of its commands give a reason",
                      reasons);
    }
}

static void check_answers(struct batches *batches)
{
    const struct part *parts = batches->parts;
    for (uint32_t i = 0; i < batches->part_count;) {
        uint32_t end = i + 1;
        while (end < batches->part_count && parts[end].batch == parts[i].batch &&
               parts[end].log_index == parts[i].log_index) {
            end++;
        }
        if (parts[i].log_index != 0) {
            check_answers_at(batches, i, end);
        }
        i = end;
    }
}

/* ---- history rows ---- */

static int by_order(const void *left, const void *right)
{
    const struct first_row *a = left;
    const struct first_row *b = right;
    if (a->order != b->order) {
        return a->order < b->order ? -1 : 1;
    }
    if (a->stock != b->stock) {
        return a->stock < b->stock ? -1 : 1;
    }
    return a->log_index < b->log_index ? -1 : a->log_index > b->log_index;
}

static void collect_rows(struct batches *batches)
{
    const struct history *history = batches->history;
    batches->rows = memory_alloc((history->rows.count + 1u) * sizeof *batches->rows);
    for (uint32_t i = 0; i < history->operations.count; i++) {
        const struct operation *read = operation_at(batches, i);
        if (read->function != FUNCTION_READ_HISTORY || read->verdict != HF_OK) {
            continue;
        }
        uint32_t stock = operation_stock(history, read);
        uint64_t *end = &batches->read_up_to[stock];
        /* Skip the rows up to *end, which an earlier read has already contributed. */
        for (uint32_t k = 0; k < read->answered_count; k++) {
            const struct history_row *row = &history->rows.items[read->answered + k];
            if (row->order != NAME_NONE && row->log_index > *end) {
                batches->rows[batches->row_count++] =
                    (struct first_row){row->order, stock, row->log_index};
            }
        }
        if (read->log_index > *end) {
            *end = read->log_index;
        }
    }
    qsort(batches->rows, batches->row_count, sizeof *batches->rows, by_order);
}

/* Returns the log index of the order's first row in the stock level's history, or 0 if it has
 * none. */
static uint64_t first_index(const struct batches *batches, uint32_t order, uint32_t stock)
{
    uint32_t low = 0;
    uint32_t high = batches->row_count;
    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        const struct first_row *row = &batches->rows[middle];
        if (row->order < order || (row->order == order && row->stock < stock)) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    const struct first_row *row = &batches->rows[low];
    return low < batches->row_count && row->order == order && row->stock == stock ? row->log_index
                                                                                  : 0;
}

/* Finds the orders that only one batch can create, and stores that batch in `creators`. An order is
 * left out in any of these cases:
 * - A command outside the batch can create it.
 * - A command names it in `other`, as the replaced order or as the order for returned units.
 * - Its lines can be added to, edited, or placed in warehouses that the ledger chooses. */
static void find_creators(struct batches *batches)
{
    const struct history *history = batches->history;
    uint32_t texts = history->texts.count;
    bool *has_other_creator = memory_zalloc((texts + 1u) * sizeof *has_other_creator);
    /* Set every element to NAME_NONE, which has all bits set. */
    memset(batches->creators, 0xff, (texts + 1u) * sizeof *batches->creators);
    for (uint32_t i = 0; i < history->operations.count; i++) {
        const struct operation *command = operation_at(batches, i);
        if (command->other != NAME_NONE) {
            has_other_creator[command->other] = true;
        }
        if (!function_makes_order((enum event_function)command->function)) {
            continue;
        }
        uint32_t *creator = &batches->creators[command->order];
        has_other_creator[command->order] |= command->batch == NAME_NONE || command->add_lines ||
                                             command->set_lines || operation_is_sourced(command) ||
                                             (*creator != NAME_NONE && *creator != command->batch);
        *creator = command->batch;
    }
    for (uint32_t i = 0; i < texts; i++) {
        if (has_other_creator[i]) {
            batches->creators[i] = NAME_NONE;
        }
    }
    free(has_other_creator);
}

struct latest_row {
    uint32_t operation; /* NAME_NONE until a row is found */
    uint64_t log_index;
};

/* Checks that all lines of the orders that one batch creates first appear at the same log index.
 * The batch consists of parts[first] to parts[end - 1]. */
static void check_batch(struct batches *batches, uint32_t first, uint32_t end)
{
    const struct history *history = batches->history;
    struct latest_row seen = {.operation = NAME_NONE};
    /* Each order line has a first history row. Pass 0 finds the highest log index among these rows.
     * Pass 1 reports a line whose first row has another index. A line without a row (index 0) is
     * reported only if its stock level's history was read up to that highest index. */
    for (int pass = 0; pass < 2; pass++) {
        for (uint32_t i = first; i < end; i++) {
            uint32_t at = batches->parts[i].operation;
            const struct operation *command = operation_at(batches, at);
            bool creates_order = function_makes_order((enum event_function)command->function) &&
                                 batches->creators[command->order] == command->batch;
            if (!creates_order) {
                continue;
            }
            for (uint32_t k = 0; k < command->asked_count; k++) {
                uint32_t stock = history->lines.items[command->asked + k].stock;
                uint64_t index = first_index(batches, command->order, stock);
                if (pass == 0 && index > seen.log_index) {
                    seen = (struct latest_row){at, index};
                } else if (pass == 1 && index != seen.log_index &&
                           (index != 0 || batches->read_up_to[stock] >= seen.log_index)) {
                    check_invalid(batches->check, CHECK_NAMES(seen.operation, at),
                                  "batch is not atomic: one order is at log index %" PRIu64
                                  ", another at %" PRIu64 " (0 means absent)",
                                  seen.log_index, index);
                    return;
                }
            }
        }
    }
}

static void check_rows_of_all(struct batches *batches)
{
    for (uint32_t i = 0; i < batches->part_count;) {
        uint32_t end = i + 1;
        while (end < batches->part_count && batches->parts[end].batch == batches->parts[i].batch) {
            end++;
        }
        check_batch(batches, i, end);
        i = end;
    }
}

void check_batches(struct check *check, const struct history *history, const struct check_options *)
{
    struct batches batches = {
        .check = check,
        .history = history,
        .read_up_to = memory_zalloc((history_stock_count(history) + 1u) * sizeof(uint64_t)),
        .creators = memory_alloc((history->texts.count + 1u) * sizeof(uint32_t)),
    };
    collect_parts(&batches);
    if (batches.part_count > 0) {
        check_mark_examined(check);
        collect_rows(&batches);
        find_creators(&batches);
        check_answers(&batches);
        check_rows_of_all(&batches);
    }
    check_add_fact(check, "commands", batches.part_count);
    free(batches.parts);
    free(batches.rows);
    free(batches.read_up_to);
    free(batches.creators);
}
