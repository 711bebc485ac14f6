/*
 * settings.h - loading the settings, and checking commands against them.
 */
#ifndef LEDGER_COMMANDS_ADMIN_SETTINGS_H
#define LEDGER_COMMANDS_ADMIN_SETTINGS_H

#include "state.h"

/* Reads ledger->state.settings from the store. */
[[nodiscard]] bool ledger_load_settings(struct ledger *ledger, struct error *error);
/* Returns how long the record of a request made at requested_at_ms is kept. */
int64_t ledger_request_life_ms(const struct ledger *ledger, int64_t requested_at_ms);
/* Returns the request floor to store if the setting request_retention changes now. A request floor
 * consists of a time and the old retention period. It keeps a longer new period from applying to
 * requests made before that time, whose records may already be purged (see settings.c). */
struct ledger_request_floor ledger_next_floor(const struct ledger *ledger);
/* Returns LIMIT_EXCEEDED, with a message that names the setting and its value. */
enum ledger_verdict ledger_exceeds_setting(struct ledger *ledger, struct ledger_result *result,
                                           enum ledger_setting_number number);
/* These two functions check a command against the settings. Detect retries before calling them,
 * because the settings may have changed since the first attempt. */
enum ledger_verdict ledger_check_ttl(struct ledger *ledger, const struct ledger_command *command,
                                     struct ledger_result *result);
enum ledger_verdict ledger_check_line_count(struct ledger *ledger, uint32_t count,
                                            struct ledger_result *result);

/* Returns whether a correction, adjustment or write-off exceeds the setting largest_adjustment. */
static inline bool ledger_exceeds_adjustment_limit(const struct ledger *ledger, int64_t change)
{
    int64_t limit = ledger->state.settings.largest_adjustment;
    return limit != 0 && (change > limit || change < -limit);
}

#endif
