/*
 * count.c - stocktakings: OpenCount and CancelCount, and what all commands on a count share.
 *
 * The happy path: a count is opened for a warehouse, or for some of its SKUs. People submit what
 * they have counted, line by line, in any number of parts (count_submit.c). Somebody looks at the
 * differences, and they are posted: to the stocks, all of them or by line (count_post.c). Until
 * then no stock has changed.
 *
 * A count has a record of its own and one for each line, so that a command costs what it names,
 * however large the warehouse is. It is trimmed some time after it was opened, whatever has become
 * of it: so one that everybody has forgotten ends, too.
 */
#include "machine.h"

#include <assert.h>

#include "base/limits.h"

bool ledger_load_count(struct ledger *ledger, struct bytes count_id, struct error *error)
{
    struct count_slot *count = &ledger->count;
    struct ledger_key key;
    ledger_key_count(&key, count_id);
    struct bytes value;
    count->record = (struct count_record){0};
    if (!ledger_load(ledger, &key, &value, &count->found, error)) {
        return false;
    }
    if (!count->found) {
        return true;
    }
    buffer_clear(&count->bytes); /* the view ends at the next call of the store */
    buffer_append_bytes(&count->bytes, value);
    value = buffer_bytes(&count->bytes);
    count->hash = ledger_record_hash(&key, value);
    return count_record_decode(value, &count->record, error);
}

bool ledger_save_count(struct ledger *ledger, struct bytes count_id, struct error *error)
{
    struct count_slot *count = &ledger->count;
    struct ledger_key key;
    ledger_key_count(&key, count_id);
    struct buffer *value = ledger_value(ledger);
    count_record_encode(value, &count->record);
    const struct hash128 *before = count->found ? &count->hash : NULL;
    bool saved = ledger_put(ledger, &key, before, buffer_bytes(value), &count->hash, error);
    count->found = true;
    return saved;
}

bool ledger_count_is_open(const struct ledger *ledger, struct ledger_result *result)
{
    const struct count_slot *count = &ledger->count;
    if (count->found && count->record.state == COUNT_OPEN) {
        return true;
    }
    result->verdict = LEDGER_COUNT_CLOSED;
    result->words = !count->found ? "the count does not exist or has been purged"
                    : count->record.state == COUNT_POSTED ? "the count was posted"
                                                          : "the count was cancelled";
    return false;
}

void ledger_show_count(const struct ledger *ledger, struct ledger_result *result)
{
    result->has_count = ledger->count.found;
    result->count = ledger->count.record.totals;
}

/* ---- lines ---- */

bool ledger_load_counted(struct ledger *ledger, const struct ledger_command *command,
                         struct error *error)
{
    line_set_sum(&ledger->lines, command->lines, command->line_count);
    for (uint32_t i = 0; i < ledger->lines.count; i++) {
        ledger->lines.items[i].warehouse = ledger->count.record.warehouse;
    }
    if (!ledger_touch(ledger, ledger->lines.count, error) || !ledger_load_stocks(ledger, error)) {
        return false;
    }
    for (uint32_t i = 0; i < ledger->lines.count; i++) {
        if (!ledger->stocks.items[i].found) {
            ledger->lines.items[i].reason = LEDGER_SKU_NOT_FOUND;
        }
    }
    return true;
}

bool ledger_load_count_line(struct ledger *ledger, struct bytes sku, struct count_line_slot *slot,
                            struct error *error)
{
    struct ledger_key key;
    ledger_key_count_line(&key, &ledger->count.record, sku);
    struct buffer *room = &ledger->count.line;
    struct bytes value;
    *slot = (struct count_line_slot){0};
    if (!ledger_load(ledger, &key, &value, &slot->found, error)) {
        return false;
    }
    if (!slot->found) {
        return true;
    }
    slot->hash = ledger_record_hash(&key, value);
    buffer_clear(room);
    buffer_append_bytes(room, value);
    return count_line_decode(buffer_bytes(room), &slot->record, error);
}

/* `by`: 1 or -1. */
static void count_in(struct count_totals *totals, const struct count_line *line, uint32_t by)
{
    totals->lines += by;
    totals->counted += line->is_counted ? by : 0;
    totals->posted += line->is_posted ? by : 0;
}

bool ledger_save_count_line(struct ledger *ledger, struct bytes sku,
                            const struct count_line_slot *slot, const struct count_line *line,
                            struct error *error)
{
    struct count_record *count = &ledger->count.record;
    struct ledger_key key;
    ledger_key_count_line(&key, count, sku);
    struct buffer *value = ledger_value(ledger);
    if (slot->found) {
        count_in(&count->totals, &slot->record, UINT32_MAX);
    }
    count_in(&count->totals, line, 1);
    if (line->is_counted && !line->is_posted && bytes_compare(sku, count->waiting_from) < 0) {
        count->waiting_from = sku;
    }
    count_line_encode(value, line);
    return ledger_put(ledger, &key, slot->found ? &slot->hash : NULL, buffer_bytes(value), NULL,
                      error);
}

/* ---- the commands ---- */

static bool open_count(struct ledger *ledger, const struct ledger_command *command,
                       struct ledger_result *result, struct error *error)
{
    struct count_record *count = &ledger->count.record;
    const struct count_line_slot none = {0};
    const struct count_line to_count = {0};
    *count = (struct count_record){
        .warehouse = ledger_warehouse(command->warehouse),
        .state = COUNT_OPEN,
        .strict = command->strict,
        .whole = command->line_count == 0,
        .opened_ms = ledger_now_ms(ledger),
        .opened_index = ledger->index,
        .opened_sub = ledger->counts_opened++,
        .purge_ms = ledger_now_ms(ledger) + LEDGER_COUNT_RETENTION_MS,
        .actor = command->actor,
        .reason = command->reason,
    };
    if (!ledger_load_counted(ledger, command, error)) {
        return false;
    }
    if (ledger_refuse_lines(ledger, result)) {
        return true;
    }
    for (uint32_t i = 0; i < ledger->lines.count; i++) {
        if (!ledger_save_count_line(ledger, ledger->lines.items[i].sku, &none, &to_count, error)) {
            return false;
        }
    }
    result->verdict = LEDGER_OK;
    return ledger_schedule_purge(ledger, LEDGER_KIND_COUNT, command->count_id, count->purge_ms,
                                 error) &&
           ledger_save_count(ledger, command->count_id, error);
}

bool ledger_open_count(struct ledger *ledger, const struct ledger_command *command,
                       struct ledger_result *result, struct error *error)
{
    if (!ledger_load_count(ledger, command->count_id, error)) {
        return false;
    }
    if (ledger->count.found) {
        result->verdict = LEDGER_ALREADY_EXISTS;
        result->words = "a count with this id already exists; use a new id";
    } else if (!open_count(ledger, command, result, error)) {
        return false;
    }
    ledger_show_count(ledger, result);
    return true;
}

bool ledger_cancel_count(struct ledger *ledger, const struct ledger_command *command,
                         struct ledger_result *result, struct error *error)
{
    struct count_record *count = &ledger->count.record;
    if (!ledger_load_count(ledger, command->count_id, error)) {
        return false;
    }
    if (ledger_count_is_open(ledger, result)) {
        count->state = COUNT_CANCELLED;
        count->closed_ms = ledger_now_ms(ledger);
        result->verdict = LEDGER_OK;
        if (!ledger_save_count(ledger, command->count_id, error)) {
            return false;
        }
    }
    ledger_show_count(ledger, result);
    return true;
}

/* ---- its end ---- */

struct trimmed_lines {
    struct buffer *records; /* key, value, key, value; after them the first that is left */
    uint32_t count;
    bool more;
};

static bool note_line(void *context, struct bytes key, struct bytes value)
{
    struct trimmed_lines *lines = context;
    lines->more = lines->count == LIMIT_TRIMMED_COUNT_LINES;
    write_bytes16(lines->records, key);
    write_bytes32(lines->records, value);
    lines->count += !lines->more;
    return !lines->more;
}

static bool trim_line(struct ledger *ledger, struct bytes key, struct bytes value,
                      struct error *error)
{
    struct count_record *count = &ledger->count.record;
    struct count_line line;
    struct bytes sku;
    if (!ledger_key_read_count_line(key, &sku)) {
        return ledger_contradiction(error, "invalid count line key");
    }
    if (!count_line_decode(value, &line, error)) {
        return false;
    }
    struct ledger_key own;
    ledger_key_count_line(&own, count, sku);
    count_in(&count->totals, &line, UINT32_MAX);
    return ledger_remove(ledger, &own, ledger_record_hash(&own, value), error);
}

/* What is left of it is no count any more. */
static bool leave_rest(struct ledger *ledger, struct bytes count_id, struct bytes next_key,
                       struct error *error)
{
    struct count_record *count = &ledger->count.record;
    if (!ledger_key_read_count_line(next_key, &count->lines_from)) {
        return ledger_contradiction(error, "invalid count line key");
    }
    if (count->state == COUNT_OPEN) {
        count->state = COUNT_CANCELLED;
        count->closed_ms = ledger_now_ms(ledger);
    }
    return ledger_save_count(ledger, count_id, error);
}

bool ledger_trim_count(struct ledger *ledger, struct bytes count_id, bool *is_gone,
                       struct error *error)
{
    struct count_slot *count = &ledger->count;
    struct trimmed_lines lines = {.records = &count->skus};
    struct ledger_key own;
    ledger_key_count(&own, count_id);
    struct ledger_key from;
    ledger_key_count_line(&from, &count->record, count->record.lines_from);
    struct ledger_key to;
    ledger_key_count_end(&to, &count->record);
    buffer_clear(lines.records);
    if (!ledger->store.ops->scan(ledger->store.store, LEDGER_KIND_COUNT, ledger_key_bytes(&from),
                                 ledger_key_bytes(&to), note_line, &lines, error) ||
        !ledger_touch(ledger, lines.count, error)) {
        return false;
    }
    struct reader in = reader_of(buffer_bytes(lines.records));
    for (uint32_t i = 0; i < lines.count; i++) {
        struct bytes key = read_bytes16(&in);
        struct bytes value = read_bytes32(&in);
        if (!trim_line(ledger, key, value, error)) {
            return false;
        }
    }
    *is_gone = !lines.more;
    return lines.more ? leave_rest(ledger, count_id, read_bytes16(&in), error)
                      : ledger_remove(ledger, &own, count->hash, error);
}

OLD_STYLE_COMMAND(open_count)
OLD_STYLE_COMMAND(cancel_count)
