/*
 * count.c - OpenCount, CancelCount, and the code shared by all commands on a count.
 *
 * A count (physical inventory) is opened for a warehouse or some of its SKUs. People submit counted
 * quantities in any number of parts (count_submit.c), and no stock level changes until the
 * quantities are posted (count_post.c). A count has one line for each SKU. Each line has a record
 * of its own, so the cost of a command depends only on the lines that it names. A count is purged a
 * fixed time after it was opened, even if it is still open.
 */
#include "commands/counts/count.h"

#include <assert.h>

#include "commands/command.h"
#include "commands/command_lines.h"
#include "commands/guard.h"
#include "ledger/lot.h"
#include "records/store_access.h"

struct count_slot *ledger_load_count(struct ledger *ledger, struct bytes count_id)
{
    struct ledger_key key;
    struct bytes value;
    struct cache_entry entry = record_cache_entry(&ledger->cache, ledger_key_count(&key, count_id),
                                                  sizeof(struct count_slot));
    struct count_slot *count = entry.slot;
    if (entry.is_new) {
        count->found = ledger_get_copy(ledger, &key, &value, &count->hash) &&
                       stored_count_decode(&ledger->times, value, &count->record, &ledger->error);
    }
    return count;
}

static void save_count(struct ledger *ledger, struct count_slot *count, struct bytes count_id)
{
    struct ledger_key key;
    struct buffer *value = ledger_encode_buffer(ledger);
    stored_count_encode(&ledger->times, value, &count->record);
    ledger_put(ledger, ledger_key_count(&key, count_id), count->found ? &count->hash : NULL,
               buffer_bytes(value), &count->hash);
    count->found = true;
}

void ledger_report_count(const struct count_slot *count, struct ledger_result *result)
{
    result->has_count = count->found;
    result->count = count->record.totals;
}

/* ---- lines ---- */

static void charge_counted_lots(struct ledger *ledger, struct bytes lots)
{
    struct lot_units item;
    for (struct reader in = reader_of(lots); lot_units_next(&in, &item);) {
        ledger->guard.lots_left--;
    }
    if (lots.len != 0 && ledger_has(ledger, FEATURE_BOUNDED_LOTS)) {
        ledger_begin_guard(ledger);
        ledger_check_lot_budget(ledger);
    }
}

struct count_line_slot *ledger_load_count_line(struct ledger *ledger,
                                               const struct count_record *count, struct bytes sku)
{
    struct ledger_key key;
    struct bytes value;
    struct cache_entry entry = record_cache_entry(
        &ledger->cache, ledger_key_count_line(&key, count, sku), sizeof(struct count_line_slot));
    struct count_line_slot *slot = entry.slot;
    if (entry.is_new) {
        slot->found =
            ledger_get_copy(ledger, &key, &value, &slot->hash) &&
            stored_count_line_decode(&ledger->times, value, &slot->record, &ledger->error);
        if (slot->found) {
            charge_counted_lots(ledger, slot->record.lots);
        }
    }
    return slot;
}

/* Adds the line to the totals if `by` is 1. Subtracts it if `by` is UINT32_MAX, which acts as -1 in
 * unsigned arithmetic. */
static void add_to_totals(struct count_totals *totals, const struct count_line *line, uint32_t by)
{
    totals->lines += by;
    totals->counted += line->is_counted ? by : 0;
    totals->posted += line->is_posted ? by : 0;
}

void ledger_save_count_line(struct ledger *ledger, struct count_slot *count, struct bytes sku,
                            struct count_line_slot *slot, const struct count_line *line)
{
    struct count_record *record = &count->record;
    struct ledger_key key;
    struct buffer *value = ledger_encode_buffer(ledger);
    assert(record->state == COUNT_OPEN && (line->is_counted || !line->is_posted));
    if (slot->found) {
        add_to_totals(&record->totals, &slot->record, UINT32_MAX);
    }
    add_to_totals(&record->totals, line, 1);
    /* waiting_from is a lower bound on the SKUs that are counted but not yet posted. */
    if (line->is_counted && !line->is_posted && bytes_compare(sku, record->waiting_from) < 0) {
        record->waiting_from = sku;
    }
    stored_count_line_encode(&ledger->times, value, line);
    ledger_put(ledger, ledger_key_count_line(&key, record, sku), slot->found ? &slot->hash : NULL,
               buffer_bytes(value), &slot->hash);
    slot->found = true;
    slot->record = *line;
}

/* ---- the commands ---- */

void count_command_run(struct count_command *context,
                       enum ledger_verdict (*check)(struct count_command *),
                       void (*apply)(struct count_command *))
{
    context->count = ledger_load_count(context->ledger, context->command->count_id);
    context->result->verdict = check(context);
    if (ledger_should_apply(context->ledger, context->result)) {
        apply(context);
        save_count(context->ledger, context->count, context->command->count_id);
    }
    ledger_report_count(context->count, context->result);
}

enum ledger_verdict count_check_open(struct count_command *context)
{
    const struct count_slot *count = context->count;
    if (count->found && count->record.state == COUNT_OPEN) {
        return LEDGER_OK;
    }
    context->result->message = !count->found ? "the count does not exist or has been purged"
                               : count->record.state == COUNT_POSTED ? "the count was posted"
                                                                     : "the count was cancelled";
    return LEDGER_COUNT_CLOSED;
}

void count_load_lines(struct count_command *context)
{
    struct line_set *lines = ledger_command_lines(context->ledger, context->command);
    for (uint32_t i = 0; i < lines->count; i++) {
        lines->items[i].warehouse = context->count->record.warehouse;
    }
    ledger_touch(context->ledger, lines->count);
    context->lines = lines;
    ledger_load_stocks(context->ledger, lines);
    for (uint32_t i = 0; i < lines->count; i++) {
        if (!lines->items[i].stock->found) {
            lines->items[i].reason = LEDGER_SKU_NOT_FOUND;
        }
    }
}

static enum ledger_verdict check_open_command(struct count_command *open)
{
    struct ledger *ledger = open->ledger;
    const struct ledger_command *command = open->command;
    if (open->count->found) {
        open->result->message = "a count with this id already exists; use a new id";
        return LEDGER_ALREADY_EXISTS;
    }
    open->count->record = (struct count_record){
        .warehouse = ledger_warehouse(command->warehouse),
        .state = COUNT_OPEN,
        .strict = command->strict,
        .whole = command->line_count == 0,
        .observes = ledger_has(ledger, FEATURE_OBSERVATIONS),
        .opened_ms = ledger_now_ms(ledger),
        .opened_index = ledger->index,
        /* Distinguishes the counts that one log entry opens. counts_opened advances even if the
         * command is refused below. */
        .opened_sub = ledger->counts_opened++,
        .purge_ms = ledger_retention_now_ms(ledger) + LEDGER_COUNT_RETENTION_MS,
        .actor = command->actor,
        .reason = command->reason,
    };
    count_load_lines(open);
    return ledger_lines_verdict(ledger, open->lines, open->result);
}

static void apply_open_command(struct count_command *open)
{
    assert(!open->count->found);
    for (uint32_t i = 0; i < open->lines->count; i++) {
        ledger_save_count_line(open->ledger, open->count, open->lines->items[i].sku,
                               &(struct count_line_slot){0}, &(struct count_line){0});
    }
    ledger_schedule_purge(open->ledger, LEDGER_KIND_COUNT, open->command->count_id,
                          open->count->record.purge_ms);
}

void ledger_execute_open_count(struct ledger *ledger, const struct ledger_command *command,
                               struct ledger_result *result)
{
    struct count_command open = {.ledger = ledger, .command = command, .result = result};
    count_command_run(&open, check_open_command, apply_open_command);
}

static void apply_cancel(struct count_command *cancel)
{
    assert(cancel->count->record.state == COUNT_OPEN);
    cancel->count->record.state = COUNT_CANCELLED;
    cancel->count->record.closed_ms = ledger_now_ms(cancel->ledger);
}

void ledger_execute_cancel_count(struct ledger *ledger, const struct ledger_command *command,
                                 struct ledger_result *result)
{
    struct count_command cancel = {.ledger = ledger, .command = command, .result = result};
    count_command_run(&cancel, count_check_open, apply_cancel);
}

/* ---- purging ---- */

struct purged_lines {
    /* Key and value of each line to purge. If `more` is set, the first remaining line follows
     * them. */
    struct buffer *records;
    uint32_t count;
    bool more;
};

/* Collects up to LIMIT_TRIMMED_COUNT_LINES lines to purge. If there are more, also appends the next
 * line, so that the caller learns where the next purge starts. lines->count excludes that line. */
static bool collect_line(void *context, struct bytes key, struct bytes value)
{
    struct purged_lines *lines = context;
    lines->more = lines->count == LIMIT_TRIMMED_COUNT_LINES;
    write_bytes16(lines->records, key);
    write_bytes32(lines->records, value);
    lines->count += !lines->more;
    return !lines->more;
}

static void purge_line(struct ledger *ledger, struct count_record *count, struct bytes key,
                       struct bytes value)
{
    struct count_line line;
    struct ledger_key line_key;
    struct bytes sku;
    if (!ledger_key_read_count_line(key, &sku)) {
        ledger_inconsistent(ledger, "invalid count line key");
    } else if (stored_count_line_decode(&ledger->times, value, &line, &ledger->error)) {
        ledger_key_count_line(&line_key, count, sku);
        add_to_totals(&count->totals, &line, UINT32_MAX);
        ledger_remove(ledger, &line_key, ledger_record_hash(&line_key, value));
    }
}

bool ledger_purge_count(struct ledger *ledger, struct count_slot *count, struct bytes count_id)
{
    struct count_record *record = &count->record;
    struct purged_lines lines = {.records = ledger_encode_buffer(ledger)};
    struct ledger_key from;
    ledger_key_count_line(&from, record, record->lines_from);
    struct ledger_key to;
    ledger_key_count_end(&to, record);
    ledger_scan(ledger, LEDGER_KIND_COUNT, ledger_key_bytes(&from), ledger_key_bytes(&to),
                collect_line, &lines);
    ledger_touch(ledger, lines.count);
    struct reader in = reader_of(record_cache_copy(&ledger->cache, buffer_bytes(lines.records)));
    for (uint32_t i = 0; i < lines.count && !ledger_failed(ledger); i++) {
        struct bytes key = read_bytes16(&in);
        purge_line(ledger, record, key, read_bytes32(&in));
    }
    if (!lines.more) {
        ledger_remove(ledger, ledger_key_count(&from, count_id), count->hash);
        count->found = false;
        return true;
    }
    if (!ledger_key_read_count_line(read_bytes16(&in), &record->lines_from)) {
        ledger_inconsistent(ledger, "invalid count line key");
    }
    if (record->state == COUNT_OPEN) { /* a partly purged count must not be posted */
        record->state = COUNT_CANCELLED;
        record->closed_ms = ledger_now_ms(ledger);
    }
    save_count(ledger, count, count_id);
    return false;
}
