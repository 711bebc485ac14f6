/*
 * settings.h - the ledger settings, which are the configurable parameters of the rules. They are
 * part of the replicated state, and change only through ChangeSettings (settings.c). If a node had
 * its own values, it would reach different verdicts than its peers.
 *
 * Each setting is also a field of ChangeSettings, under the same name (command_table.h).
 */
#ifndef LEDGER_SETTINGS_H
#define LEDGER_SETTINGS_H

#include <stdint.h>

#include "base/error.h"
#include "base/limits.h"

#define SETTING_HOUR_MS INT64_C(3600000)
#define SETTING_DAY_MS  (24 * SETTING_HOUR_MS)
#define SETTING_YEAR_MS (LIMIT_TTL_DAYS * SETTING_DAY_MS)

/* The kinds correspond to those in ledger.proto. */
enum ledger_setting_kind { SETTING_NUMBER, SETTING_DURATION, SETTING_SWITCH };

/*
 * Each row has a setting's name, kind, default, minimum and maximum, the meaning of 0 (NULL if 0 is
 * not allowed), and a description.
 *
 * The node enforces read_only before a command enters the log (node/requests/read_only.h). The
 * ledger itself must not enforce it, because the refusal could be stored under the request id. A
 * retry would then be refused even after read_only is turned off.
 */
#define LEDGER_SETTINGS(X)                                                                         \
    X(default_ttl, DURATION, DEFAULT_TTL_MINUTES *INT64_C(60000), 1000, SETTING_YEAR_MS, NULL,     \
      "duration of a hold if the request has no ttl")                                              \
    X(longest_ttl, DURATION, DEFAULT_LONGEST_TTL_DAYS *SETTING_DAY_MS, 1000, SETTING_YEAR_MS,      \
      NULL, "maximum ttl in a request")                                                            \
    X(longest_hold, DURATION, DEFAULT_LONGEST_HOLD_DAYS *SETTING_DAY_MS, 1000, SETTING_YEAR_MS,    \
      NULL, "maximum total duration of a hold, from the creation of the order")                    \
    X(largest_adjustment, NUMBER, 0, 1, LIMIT_QUANTITY, "any",                                     \
      "maximum units that one command may create or destroy in a stock level")                     \
    X(larger_adjustments_wait, SWITCH, 0, 1, 1, "no",                                              \
      "whether larger adjustments wait for approval instead of being refused")                     \
    X(most_lines, NUMBER, LIMIT_LINES, 1, LIMIT_LINES, NULL,                                       \
      "maximum number of lines in an order")                                                       \
    X(request_retention, DURATION, SETTING_DAY_MS, 2 * SETTING_HOUR_MS, 90 * SETTING_DAY_MS, NULL, \
      "how long request ids are kept for duplicate detection")                                     \
    X(order_retention, DURATION, 90 * SETTING_DAY_MS, SETTING_DAY_MS, 10 * SETTING_YEAR_MS, NULL,  \
      "how long closed orders are kept")                                                           \
    X(history_retention, DURATION, 0, SETTING_HOUR_MS, 100 * SETTING_YEAR_MS, "forever",           \
      "how long stock history is kept")                                                            \
    X(history_awaits_export, SWITCH, 0, 1, 1, "no",                                                \
      "whether history is kept past history_retention until it is exported")                       \
    X(history_exported, NUMBER, 0, 1, LIMIT_QUANTITY, "none",                                      \
      "log index up to which history has been exported")                                           \
    X(reserve_failed_events, SWITCH, 0, 1, 1, "no",                                                \
      "whether an order refused for lack of stock is recorded as RESERVE_FAILED")                  \
    X(read_only, SWITCH, 0, 1, 1, "no",                                                            \
      "whether only setting changes, revocations and dry runs are accepted")                       \
    X(keep_missing_marks, SWITCH, 0, 1, 1, "no",                                                   \
      "whether units that a feed finds again get their damaged or inspection marks back")          \
    X(larger_deliveries_wait, SWITCH, 0, 1, 1, "no",                                               \
      "whether larger deliveries from outside wait for approval too")                              \
    X(unusual_units, NUMBER, 0, 1, LIMIT_QUANTITY, "none",                                         \
      "units above which a loss, or a gain by a set or count, is recorded as UNUSUAL")             \
    X(unusual_percent, NUMBER, 0, 1, 1000, "any",                                                  \
      "percentage of the units on hand that an UNUSUAL change must also exceed")

/* Durations are in milliseconds. */
struct ledger_settings {
#define X(name, ...) int64_t name;
    LEDGER_SETTINGS(X)
#undef X
};

static inline struct ledger_settings ledger_settings_default(void)
{
    return (struct ledger_settings){
#define X(name, kind, default_value, ...) .name = (default_value),
        LEDGER_SETTINGS(X)
#undef X
    };
}

enum ledger_setting_number {
#define X(name, ...) LEDGER_SETTING_##name,
    LEDGER_SETTINGS(X)
#undef X
        LEDGER_SETTING_COUNT
};

struct ledger_setting {
    const char *name;
    enum ledger_setting_kind kind;
    int64_t default_value;
    int64_t least;
    int64_t most;
    const char *zero; /* the meaning of 0; NULL if 0 is not allowed */
    const char *about;
};
extern const struct ledger_setting ledger_setting_table[LEDGER_SETTING_COUNT];

struct ledger_setting_change {
    int64_t number; /* an enum ledger_setting_number */
    int64_t old_value;
    int64_t new_value;
};

/* Returns a pointer to the value of the setting with this number. */
int64_t *ledger_setting_value(struct ledger_settings *settings, unsigned number);
/* Returns true if the value is in the setting's range. Otherwise sets an error that names the
 * setting. */
[[nodiscard]] bool ledger_setting_check(const char *name, int64_t value, struct error *error);

/* The allowed skew between a client's clock and ledger time. A request's timestamp may be this far
 * in the future. The maximum age of a request is the value of the setting request_retention minus
 * this margin. */
#define LEDGER_REQUEST_MARGIN_MS SETTING_HOUR_MS

/* How long a count (stocktake) is retained after it was opened. */
#define LEDGER_COUNT_RETENTION_MS (90 * SETTING_DAY_MS)

/* How long a pending adjustment waits for approval. */
#define LEDGER_APPROVAL_TIMEOUT_MS (7 * SETTING_DAY_MS)

/* Limits how long the ids of older requests are retained after the setting request_retention has
 * changed. Requests made before before_ms are retained for at most retention_ms (settings.c). */
struct ledger_request_floor {
    int64_t before_ms; /* 0 if the retention was never changed */
    int64_t retention_ms;
};

#endif
