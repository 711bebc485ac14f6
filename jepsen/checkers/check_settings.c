/*
 * check_settings.c - checks that each command is evaluated with the settings that were in effect at
 * its log position.
 *
 * A setting is treated as a register. ChangeSettings writes it, and each command that depends on it
 * reads it.
 *
 *   largest_adjustment   an AdjustStock is refused if and only if its change is larger
 *   most_lines           a new order is refused if and only if it has more lines
 *   longest_ttl          an explicit TTL is refused if and only if it is longer
 *   default_ttl          the duration of a hold that has no explicit TTL
 *
 * witness.c checks that log positions respect real time. A value that was in effect at a command's
 * position was therefore in effect between the command's invocation and its completion.
 *
 * A change with an unknown outcome has a range of possible positions. The range begins after the
 * operations that had completed when the change was sent. If a retry replays the change, the range
 * ends at that retry.
 *
 * Commands before the first change of a setting are not checked, because the initial value is
 * unknown.
 *
 * A log position is called a "key" (see log_order.h). A change took effect after the key `from` and
 * at or before the key `until` (see request_table.h).
 */
#include <inttypes.h>
#include <stdlib.h>

#include "check.h"
#include "linearizability/request_table.h"

#define CLOCK_SKEW_MS INT64_C(1800000) /* maximum skew between client and ledger clocks */

enum setting { LARGEST_ADJUSTMENT, MOST_LINES, LONGEST_TTL, DEFAULT_TTL, SETTINGS };

static const char *const setting_names[SETTINGS] = {
    [LARGEST_ADJUSTMENT] = "largest_adjustment",
    [MOST_LINES] = "most_lines",
    [LONGEST_TTL] = "longest_ttl",
    [DEFAULT_TTL] = "default_ttl",
};

struct changes {
    const struct request_span **items; /* the changes of one setting, sorted by `until` */
    uint32_t count;
    uint32_t passed; /* number of changes that certainly precede the current command */
    /* A change that took effect at or before this key has certainly been overwritten. See
     * request_overwrite_cutoff. */
    uint64_t cutoff;
    bool known; /* at least one change has certainly taken effect */
};

struct settings {
    struct check *check;
    const struct history *history;
    struct request_span *request_span;
    struct changes changes[SETTINGS];
    int64_t checked;
};

static const struct operation *operation_at(const struct settings *settings, uint32_t at)
{
    return &settings->history->operations.items[at];
}

/* ---- changes ---- */

static int by_until(const void *left, const void *right)
{
    const struct request_span *a = *(const struct request_span *const *)left;
    const struct request_span *b = *(const struct request_span *const *)right;
    return a->until < b->until ? -1 : a->until > b->until;
}

/* Collects the changes of one setting that may have succeeded. In a ChangeSettings, `order` holds
 * the setting's name and `number` its new value. */
static void find_changes(struct settings *settings, enum setting setting)
{
    const struct history *history = settings->history;
    struct changes *changes = &settings->changes[setting];
    uint32_t name = names_find(&history->texts, bytes_of_string(setting_names[setting]));
    changes->items = memory_alloc((history->texts.count + 1u) * sizeof *changes->items);
    for (uint32_t request = 0; request < history->texts.count && name != NAME_NONE; request++) {
        const struct request_span *request_span = &settings->request_span[request];
        if (request_may_have_succeeded(history, request_span) &&
            operation_at(settings, request_span->first)->function == FUNCTION_CHANGE_SETTINGS &&
            operation_at(settings, request_span->first)->order == name) {
            changes->items[changes->count++] = request_span;
        }
    }
    qsort(changes->items, changes->count, sizeof *changes->items, by_until);
}

/* ---- commands ---- */

static bool is_at_least(int64_t value, int64_t asked)
{
    return value >= asked;
}

static bool is_less(int64_t value, int64_t asked)
{
    return value < asked;
}

/* Returns whether a hold lasted for the TTL `value`, allowing for clock skew. */
static bool matches_ttl(int64_t value, int64_t held_ms)
{
    return value - held_ms <= CLOCK_SKEW_MS && held_ms - value <= CLOCK_SKEW_MS;
}

/* Returns whether fits(value, asked) is true for any value that the setting may have had at `key`.
 * `key` must not decrease between calls. */
static bool setting_may_satisfy(struct settings *settings, enum setting setting, uint64_t key,
                                bool (*fits)(int64_t value, int64_t asked), int64_t asked)
{
    struct changes *changes = &settings->changes[setting];
    /* Advance past the changes that certainly precede `key`. The cutoff then separates the changes
     * that have certainly been overwritten from those that may still be in effect. */
    for (; changes->passed < changes->count && changes->items[changes->passed]->until < key;
         changes->passed++) {
        changes->known = true;
        changes->cutoff =
            request_overwrite_cutoff(changes->cutoff, changes->items[changes->passed], key);
    }
    if (!changes->known) {
        return true;
    }
    settings->checked++;
    for (uint32_t i = 0; i < changes->count; i++) {
        int64_t value = operation_at(settings, changes->items[i]->first)->number;
        bool unlimited = setting == LARGEST_ADJUSTMENT && value == 0;
        if (request_may_be_latest(changes->items[i], changes->cutoff, key) &&
            fits(unlimited ? INT64_MAX : value, asked)) {
            return true;
        }
    }
    return false;
}

static void report_violation(struct settings *settings, uint32_t at, enum setting setting)
{
    check_invalid(settings->check, CHECK_NAMES(at),
                  "evaluated with a %s that was not in effect at the command's log position",
                  setting_names[setting]);
}

/* Checks a command that the limit did not refuse: the setting must have been at least `asked`. An
 * `asked` of 0 means that the limit does not apply. */
static void check_accepted(struct settings *settings, uint32_t at, enum setting setting,
                           int64_t asked)
{
    uint64_t key = key_of(operation_at(settings, at));
    if (asked != 0 && !setting_may_satisfy(settings, setting, key, is_at_least, asked)) {
        report_violation(settings, at, setting);
    }
}

/* Returns the number of distinct stock levels in the command's lines. */
static int64_t count_stocks(const struct history *history, const struct operation *command)
{
    const struct history_line *lines = &history->lines.items[command->asked];
    int64_t count = 0;
    for (uint32_t i = 0; i < command->asked_count; i++) {
        bool is_new = true;
        for (uint32_t k = 0; k < i; k++) {
            is_new &= lines[k].stock != lines[i].stock;
        }
        if (is_new) {
            count++;
        }
    }
    return count;
}

static void check_adjustment(struct settings *settings, uint32_t at)
{
    const struct operation *adjust = operation_at(settings, at);
    int64_t change = operation_quantity(settings->history, adjust);
    int64_t units = change < 0 ? -change : change;
    if (adjust->verdict == HF_OK) {
        check_accepted(settings, at, LARGEST_ADJUSTMENT, units);
    } else if (adjust->verdict == HF_LIMIT_EXCEEDED &&
               !setting_may_satisfy(settings, LARGEST_ADJUSTMENT, key_of(adjust), is_less, units)) {
        report_violation(settings, at, LARGEST_ADJUSTMENT);
    }
}

/* Checks an order command against the TTL and line limits. The caller has excluded replays. */
static void check_order_command(struct settings *settings, uint32_t at)
{
    const struct operation *command = operation_at(settings, at);
    uint64_t key = key_of(command);
    int64_t ttl_ms = command->number;
    bool changes_lines = command->add_lines || command->set_lines;
    int64_t lines = count_stocks(settings->history, command);
    /* is_new means that the command cannot be an update of an existing order: it has no TTL,
     * changes no lines and replaces no order. */
    bool is_new = function_makes_order((enum event_function)command->function) && ttl_ms == 0 &&
                  !changes_lines && command->other == NAME_NONE;
    if (command->verdict == HF_LIMIT_EXCEEDED) {
        bool too_long =
            ttl_ms != 0 && setting_may_satisfy(settings, LONGEST_TTL, key, is_less, ttl_ms);
        /* Either limit can justify the refusal. If the command changes lines, the order's total is
         * unknown, so it is taken as INT64_MAX, which exceeds any line limit. */
        if (!too_long && !setting_may_satisfy(settings, MOST_LINES, key, is_less,
                                              changes_lines ? INT64_MAX : lines)) {
            report_violation(settings, at, ttl_ms != 0 ? LONGEST_TTL : MOST_LINES);
        }
    } else if (command->verdict == HF_OK || command->verdict == HF_INSUFFICIENT_STOCK) {
        check_accepted(settings, at, LONGEST_TTL, ttl_ms);
        check_accepted(settings, at, MOST_LINES, is_new ? lines : 0);
        /* In the response to a new hold, `age_ms` holds the duration of the hold. */
        if (is_new && command->age_ms != 0 &&
            !setting_may_satisfy(settings, DEFAULT_TTL, key, matches_ttl, command->age_ms)) {
            report_violation(settings, at, DEFAULT_TTL);
        }
    }
}

void check_settings(struct check *check, const struct history *history,
                    const struct check_options *)
{
    struct settings settings = {
        .check = check,
        .history = history,
        .request_span = request_table(history),
    };
    uint32_t count;
    uint32_t *sorted = log_order(history, &count);
    int64_t changes = 0;
    for (int setting = 0; setting < SETTINGS; setting++) {
        find_changes(&settings, (enum setting)setting);
        changes += settings.changes[setting].count;
    }
    for (uint32_t i = 0; i < count && changes > 0; i++) {
        const struct operation *command = operation_at(&settings, sorted[i]);
        /* Replays are skipped because they were evaluated at their original position. Orders that
         * allow backorders are skipped because they may be held for longer than the TTL. */
        if (!operation_is_command(command) || command->replayed || command->allow_backorder) {
            continue;
        }
        if (command->function == FUNCTION_ADJUST_STOCK) {
            check_adjustment(&settings, sorted[i]);
        } else if (function_makes_order((enum event_function)command->function) ||
                   command->function == FUNCTION_EXTEND) {
            check_order_command(&settings, sorted[i]);
        }
    }
    if (settings.checked > 0) {
        check_mark_examined(check);
    }
    check_add_fact(check, "changes", changes);
    check_add_fact(check, "judged", settings.checked);
    for (int setting = 0; setting < SETTINGS; setting++) {
        free(settings.changes[setting].items);
    }
    free(settings.request_span);
    free(sorted);
}
