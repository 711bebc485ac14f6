/*
 * settings.c - ChangeSettings: changes the ledger's settings on all nodes at the same log entry.
 *
 * Settings that the command does not specify are unchanged. Changes are not retroactive: a hold
 * keeps its expiry time, and an order keeps its lines. Settings that contradict each other are
 * refused with LIMIT_EXCEEDED.
 *
 * The setting request_retention says how long the ledger keeps the record by which it recognizes a
 * retry. Older requests are refused, because their records may be gone (idempotency.c). Raising the
 * setting needs care, because existing records keep their purge time. Suppose it rises from 2 hours
 * to 24 hours. A retry of a 3-hour-old request would be accepted, find no record, and be executed a
 * second time.
 *
 * To prevent this, the ledger stores a "request floor", which consists of a time and the old
 * retention. The time is that of the change, plus a margin for clock skew. Requests made before
 * that time use the shorter of the old and the new retention. Lowering the setting needs no floor,
 * but stores one to keep the rule uniform.
 *
 * Only one floor is stored. The setting may change again while requests from before that floor
 * could still be accepted. The new floor then keeps the shorter of the two old retentions. This
 * ensures that a request that was refused as too old is never accepted later.
 *
 * The settings record is written in the oldest format that can represent the settings:
 *
 *   format          u8
 *   settings        one i64 for each setting that the format has, in the order of LEDGER_SETTINGS
 *   request floor   time i64, retention i64
 *   last change     time i64, actor
 *   read-only mode  start time i64, actor, reason (only if the ledger is read-only)
 */
#include "commands/admin/settings.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>

#include "base/amount.h"
#include "commands/admin/ledger_time.h"
#include "commands/command.h"
#include "records/record_parts.h"
#include "records/store_access.h"

const struct ledger_setting ledger_setting_table[LEDGER_SETTING_COUNT] = {
#define X(name, kind, normal, least, most, zero, about)                                            \
    {#name, SETTING_##kind, normal, least, most, zero, about},
    LEDGER_SETTINGS(X)
#undef X
};

int64_t *ledger_setting_value(struct ledger_settings *settings, unsigned number)
{
    static const size_t offsets[LEDGER_SETTING_COUNT] = {
#define X(name, ...) offsetof(struct ledger_settings, name),
        LEDGER_SETTINGS(X)
#undef X
    };
    assert(number < LEDGER_SETTING_COUNT);
    return (int64_t *)(void *)((char *)settings + offsets[number]);
}

/* ---- validation and messages ---- */

enum { VALUE_BYTES = 32 };

static const char *format_setting(const struct ledger_setting *setting, int64_t value,
                                  char buffer[VALUE_BYTES])
{
    if (setting->kind == SETTING_DURATION) {
        amount_print((uint64_t)value, amount_ms, buffer, VALUE_BYTES);
    } else {
        snprintf(buffer, VALUE_BYTES, "%" PRId64, value);
    }
    return buffer;
}

static bool is_allowed(const struct ledger_setting *setting, int64_t value)
{
    return (value == 0 && setting->zero != NULL) ||
           (value >= setting->least && value <= setting->most);
}

bool ledger_setting_check(const char *name, int64_t value, struct error *error)
{
    const struct ledger_setting *setting = ledger_setting_table;
    while (strcmp(setting->name, name) != 0) {
        setting++;
        assert(setting < ledger_setting_table + LEDGER_SETTING_COUNT);
    }
    if (is_allowed(setting, value)) {
        return true;
    }
    char least[VALUE_BYTES];
    char most[VALUE_BYTES];
    format_setting(setting, setting->least, least);
    format_setting(setting, setting->most, most);
    return setting->zero == NULL ? error_set(error, "%s must be %s to %s", name, least, most)
                                 : error_set(error, "%s must be %s to %s, or 0 (%s)", name, least,
                                             most, setting->zero);
}

enum ledger_verdict ledger_exceeds_setting(struct ledger *ledger, struct ledger_result *result,
                                           enum ledger_setting_number number)
{
    const struct ledger_setting *setting = &ledger_setting_table[number];
    char value[VALUE_BYTES];
    snprintf(ledger->message, sizeof ledger->message, "the request exceeds the setting %s (%s, %s)",
             setting->name,
             format_setting(setting, *ledger_setting_value(&ledger->state.settings, number), value),
             setting->about);
    result->message = ledger->message;
    return LEDGER_LIMIT_EXCEEDED;
}

enum ledger_verdict ledger_check_ttl(struct ledger *ledger, const struct ledger_command *command,
                                     struct ledger_result *result)
{
    enum ledger_setting_number longest =
        command->allow_backorder ? LEDGER_SETTING_longest_hold : LEDGER_SETTING_longest_ttl;
    if (command->has_ttl &&
        command->ttl_ms > *ledger_setting_value(&ledger->state.settings, longest)) {
        return ledger_exceeds_setting(ledger, result, longest);
    }
    return LEDGER_OK;
}

enum ledger_verdict ledger_check_line_count(struct ledger *ledger, uint32_t count,
                                            struct ledger_result *result)
{
    return count > ledger->state.settings.most_lines
               ? ledger_exceeds_setting(ledger, result, LEDGER_SETTING_most_lines)
               : LEDGER_OK;
}

/* ---- the record ---- */

#define SETTINGS_FORMAT 3

/* Returns the first format that has the setting. A setting that a format lacks is 0. */
static uint8_t first_format(unsigned number)
{
    switch (number) {
    case LEDGER_SETTING_larger_adjustments_wait:
    case LEDGER_SETTING_read_only:
        return 2;
    case LEDGER_SETTING_keep_missing_marks:
    case LEDGER_SETTING_larger_deliveries_wait:
    case LEDGER_SETTING_unusual_units:
    case LEDGER_SETTING_unusual_percent:
        return 3;
    default:
        return RECORD_FORMAT;
    }
}

static bool has_setting(uint8_t format, unsigned number)
{
    return format >= first_format(number);
}

void settings_record_encode(struct buffer *out, const struct settings_record *record)
{
    struct ledger_settings settings = record->settings;
    uint8_t format = RECORD_FORMAT;
    for (unsigned i = 0; i < LEDGER_SETTING_COUNT; i++) {
        if (*ledger_setting_value(&settings, i) != 0 && !has_setting(format, i)) {
            format = first_format(i);
        }
    }
    write_u8(out, format);
    for (unsigned i = 0; i < LEDGER_SETTING_COUNT; i++) {
        if (has_setting(format, i)) {
            write_i64(out, *ledger_setting_value(&settings, i));
        }
    }
    write_i64(out, record->floor.before_ms);
    write_i64(out, record->floor.retention_ms);
    write_i64(out, record->changed_ms);
    write_bytes16(out, record->actor);
    if (record->settings.read_only != 0) {
        write_i64(out, record->read_only.since_ms);
        write_bytes16(out, record->read_only.actor);
        write_bytes16(out, record->read_only.reason);
    }
}

bool settings_record_decode(struct bytes value, struct settings_record *record, struct error *error)
{
    struct reader in = reader_of(value);
    *record = (struct settings_record){0};
    uint8_t format = read_format_up_to(&in, "settings", SETTINGS_FORMAT, error);
    if (format == 0) {
        return false;
    }
    for (unsigned i = 0; i < LEDGER_SETTING_COUNT; i++) {
        int64_t setting_value = has_setting(format, i) ? read_i64(&in) : 0;
        in.failed = in.failed || !is_allowed(&ledger_setting_table[i], setting_value);
        *ledger_setting_value(&record->settings, i) = setting_value;
    }
    record->floor.before_ms = read_time(&in);
    record->floor.retention_ms = read_time(&in);
    record->changed_ms = read_time(&in);
    record->actor = read_bytes16(&in);
    if (record->settings.read_only != 0) {
        record->read_only.since_ms = read_time(&in);
        record->read_only.actor = read_bytes16(&in);
        record->read_only.reason = read_bytes16(&in);
    }
    return read_end(&in, "settings", error);
}

bool ledger_get_settings(struct ledger *ledger, struct settings_record *record, struct error *error)
{
    struct ledger_key key;
    ledger_key_meta(&key, LEDGER_META_SETTINGS);
    struct bytes value;
    bool found;
    if (!ledger_load(ledger, &key, &value, &found, error)) {
        return false;
    }
    *record = (struct settings_record){.settings = ledger_settings_default()};
    return !found || settings_record_decode(value, record, error);
}

bool ledger_load_settings(struct ledger *ledger, struct error *error)
{
    struct settings_record record;
    if (!ledger_get_settings(ledger, &record, error)) {
        return false;
    }
    ledger->state.settings = record.settings;
    ledger->state.request_floor = record.floor;
    return true;
}

bool ledger_is_read_only(const struct ledger *ledger)
{
    return ledger->state.settings.read_only != 0;
}

/* ---- requests ---- */

int64_t ledger_request_life_ms(const struct ledger *ledger, int64_t requested_at_ms)
{
    int64_t life_ms = ledger->state.settings.request_retention;
    const struct ledger_request_floor *floor = &ledger->state.request_floor;
    return requested_at_ms < floor->before_ms && floor->retention_ms < life_ms ? floor->retention_ms
                                                                               : life_ms;
}

struct ledger_request_floor ledger_next_floor(const struct ledger *ledger)
{
    int64_t now_ms = ledger_now_ms(ledger);
    int64_t life_ms = ledger->state.settings.request_retention;
    /* If requests from before the previous floor are still young enough to be accepted, the new
     * floor covers them too. It must then use the shorter retention that applies to them. */
    if (ledger->state.request_floor.before_ms != 0 &&
        ledger_elapsed_ms(ledger, ledger->state.request_floor.before_ms -
                                      LEDGER_REQUEST_MARGIN_MS) <= life_ms) {
        life_ms = ledger_request_life_ms(ledger, ledger->state.request_floor.before_ms - 1);
    }
    return (struct ledger_request_floor){now_ms + LEDGER_REQUEST_MARGIN_MS + 1, life_ms};
}

/* ---- the command ---- */

static bool merge_settings(const struct ledger_command *command, struct ledger_settings *settings)
{
    bool changes = false;
#define X(name, ...)                                                                               \
    if (command->has_##name && settings->name != command->settings.name) {                         \
        settings->name = command->settings.name;                                                   \
        changes = true;                                                                            \
    }
    LEDGER_SETTINGS(X)
#undef X
    return changes;
}

/* Returns a message if the settings contradict each other, and NULL otherwise. order_retention must
 * be at least request_retention, because a delayed or retried Reserve is recognized by the stored
 * order or its tombstone. If that record were purged first, the Reserve would be executed as
 * new. */
static const char *find_contradiction(const struct ledger *ledger,
                                      const struct ledger_settings *wanted)
{
    return wanted->default_ttl > wanted->longest_ttl    ? "default_ttl must not exceed longest_ttl"
           : wanted->longest_ttl > wanted->longest_hold ? "longest_ttl must not exceed longest_hold"
           : wanted->request_retention > wanted->order_retention
               ? "request_retention must not exceed order_retention"
           : wanted->history_exported > (int64_t)ledger->index
               ? "history_exported is beyond the end of the log; check that the position comes "
                 "from this cluster"
               : NULL;
}

static void apply(struct ledger *ledger, const struct ledger_command *command,
                  const struct ledger_settings *wanted)
{
    struct settings_record record;
    struct ledger_key key;
    assert(find_contradiction(ledger, wanted) == NULL);
    if (!ledger_get_settings(ledger, &record, &ledger->error)) {
        return;
    }
    /* If the ledger is already read-only, keep the original time, actor and reason. */
    if (record.settings.read_only == 0) {
        record.read_only.since_ms = ledger_now_ms(ledger);
        record.read_only.actor = command->actor;
        record.read_only.reason = command->reason;
    }
    if (wanted->request_retention != record.settings.request_retention) {
        record.floor = ledger_next_floor(ledger);
    }
    record.settings = *wanted;
    record.changed_ms = ledger_now_ms(ledger);
    record.actor = command->actor;
    struct buffer *encoded = ledger_encode_buffer(ledger);
    settings_record_encode(encoded, &record);
    ledger_overwrite(ledger, ledger_key_meta(&key, LEDGER_META_SETTINGS), buffer_bytes(encoded));
    ledger->state.settings = record.settings;
    ledger->state.request_floor = record.floor;
    ledger->history_due_ms = 0; /* recheck what to purge; the history retention may have changed */
}

static struct bytes list_changes(struct ledger *ledger, struct ledger_settings *wanted)
{
    struct ledger_setting_change changes[LEDGER_SETTING_COUNT];
    size_t count = 0;
    for (unsigned number = 0; number < LEDGER_SETTING_COUNT; number++) {
        int64_t old_value = *ledger_setting_value(&ledger->state.settings, number);
        int64_t new_value = *ledger_setting_value(wanted, number);
        if (old_value != new_value) {
            changes[count++] = (struct ledger_setting_change){number, old_value, new_value};
        }
    }
    return record_cache_copy(&ledger->cache, bytes_of(changes, count * sizeof *changes));
}

void ledger_execute_change_settings(struct ledger *ledger, const struct ledger_command *command,
                                    struct ledger_result *result)
{
    struct ledger_settings wanted = ledger->state.settings;
    bool changes = merge_settings(command, &wanted);
    result->message = changes ? find_contradiction(ledger, &wanted) : NULL;
    result->verdict = result->message != NULL ? LEDGER_LIMIT_EXCEEDED : LEDGER_OK;
    if (changes && ledger_should_apply(ledger, result)) {
        result->setting_changes = list_changes(ledger, &wanted);
        apply(ledger, command, &wanted);
    }
}
