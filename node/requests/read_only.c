/*
 * read_only.c - see read_only.h.
 *
 * The error message says who made the ledger read-only (the actor), and why (the reason). Both are
 * loaded from the state for each rejected call. They need no cache, because a read-only node has
 * little other work. If loading them fails, node_check_state_read handles the error.
 */
#include "read_only.h"

#include <time.h>

#include "fatal.h"

#define DISABLE_COMMAND "holdfast settings read_only=no"

static void describe_read_only(const struct settings_record *record, struct error *why)
{
    char since[32];
    struct tm utc;
    time_t seconds = (time_t)(record->read_only.since_ms / 1000);
    struct bytes actor = record->read_only.actor;
    struct bytes reason = record->read_only.reason;
    if (actor.len == 0) {
        actor = bytes_of_string("an unknown user");
    }
    const char *reason_text = reason.len > 0 ? (const char *)reason.data : "";
    const char *opening = reason.len > 0 ? " (" : "";
    const char *closing = reason.len > 0 ? ")" : "";
    strftime(since, sizeof since, "%Y-%m-%dT%H:%M:%SZ", gmtime_r(&seconds, &utc));
    error_set(why,
              "the ledger has been read-only since %s, set by %.*s%s%.*s%s. To allow writes, "
              "run: " DISABLE_COMMAND,
              since, bytes_shown_len(actor, 100), (const char *)actor.data, opening,
              bytes_shown_len(reason, 150), reason_text, closing);
}

bool read_only_is_on(struct core *core, struct error *why)
{
    const struct applier *applier = core_applier(core);
    struct settings_record record;
    struct error error;
    if (!applier->facts.is_read_only) {
        return false;
    }
    if (applier_is_frozen(applier)) {
        error_set(why, "this cluster was restored with --read-only, and stays read-only. To allow "
                       "writes, restore it again without that option");
        return true;
    }
    if (applier_is_busy(applier) || /* the state cannot be read while an entry is applied */
        !node_check_state_read(core, ledger_get_settings(applier->ledger, &record, &error),
                               &error)) {
        error_set(why, "the ledger is read-only. To allow writes, run: " DISABLE_COMMAND);
        return true;
    }
    describe_read_only(&record, why);
    return true;
}
