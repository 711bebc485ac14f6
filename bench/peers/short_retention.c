/*
 * short_retention.c - makes holdfastd a node that purges orders and history after seconds, so that
 * a benchmark reaches the steady state of a cluster that has run for months. The ledger's settings
 * do not allow less than a day, and a fast wall clock would count as an outage.
 *
 * The linker routes the ledger's call of ledger_load_settings here. All nodes of the cluster must
 * have the same BENCH_RETENTION_SECONDS. A change of settings would undo it.
 */
#include <stdlib.h>

#include "commands/admin/settings.h"

bool load_stored_settings(struct ledger *ledger,
                          struct error *error) __asm__("__real_ledger_load_settings");
bool load_short_settings(struct ledger *ledger,
                         struct error *error) __asm__("__wrap_ledger_load_settings");

bool load_short_settings(struct ledger *ledger, struct error *error)
{
    const char *text = getenv("BENCH_RETENTION_SECONDS");
    long seconds = text != NULL ? strtol(text, NULL, 10) : 0;
    if (seconds <= 0 || seconds > SETTING_DAY_MS / 1000) {
        return error_set(error, "BENCH_RETENTION_SECONDS must be set to a day or less");
    }
    if (!load_stored_settings(ledger, error)) {
        return false;
    }
    ledger->state.settings.order_retention = seconds * 1000;
    ledger->state.settings.history_retention = seconds * 1000;
    return true;
}
