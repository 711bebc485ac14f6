/*
 * version.c - RaiseVersion, and checking that this program supports a ledger version.
 *
 * The ledger version determines the meaning of commands. It is stored in the state, so snapshots
 * include it. It starts at LEDGER_VERSION_FIRST, and only a command in the log can raise it. All
 * replicas therefore evaluate each command by the same rules, even if they run different releases.
 *
 * An entry's header carries the ledger version at which the leader wrote the entry. When the entry
 * is applied, the ledger version may be higher than that, but never lower.
 *
 * A program that does not support a version must stop when the ledger is raised to that version. If
 * it refused the commands and continued, its state would diverge from that of the nodes that apply
 * them.
 */
#include "commands/admin/version.h"

#include <inttypes.h>

#include "base/limits.h"
#include "base/planted.h"
#include "commands/admin/history_upkeep.h"
#include "commands/admin/ledger_time.h"
#include "commands/command.h"

bool ledger_version_is_known(const struct ledger *ledger, const char *what, unsigned version,
                             struct error *error)
{
    return version <= ledger->version_known || PLANTED(UNKNOWN_VERSION_APPLIED) ||
           error_refuse(
               error, ERROR_NEWER,
               "%s ledger version %u, but this program supports versions up to %u: " ADVICE_UPGRADE,
               what, version, ledger->version_known, version);
}

bool ledger_check_entry_version(struct ledger *ledger, const struct ledger_entry_header *header,
                                struct error *error)
{
    if (ledger->clock.ledger_version == 0) {
        ledger->clock.ledger_version = LEDGER_VERSION_FIRST;
    }
    if (!ledger_version_is_known(ledger, "the entry uses", header->ledger_version, error)) {
        return false;
    }
    return header->ledger_version <= ledger->clock.ledger_version ||
           error_set(error, "the entry uses ledger version %u, but the ledger is at version %u",
                     header->ledger_version, ledger->clock.ledger_version);
}

static enum ledger_verdict check(const struct ledger *ledger, uint16_t version,
                                 struct ledger_result *result)
{
    if (version < ledger->clock.ledger_version && !PLANTED(VERSION_LOWERED)) {
        return LEDGER_VERSION_MISMATCH;
    }
    /* Raising to the current version changes nothing, and is reported as a successful retry. */
    result->replayed = version == ledger->clock.ledger_version;
    return LEDGER_OK;
}

static void apply(struct ledger *ledger, uint16_t version)
{
    if (!ledger_has(ledger, FEATURE_CHANGE_FEED) && version_has(version, FEATURE_CHANGE_FEED)) {
        ledger_start_backfill(ledger);
    }
    bool had_times = ledger->clock.ledger_version >= LEDGER_VERSION_CLOCKS;
    ledger->clock.ledger_version = version;
    if (!had_times && version >= LEDGER_VERSION_CLOCKS) {
        ledger_begin_times(ledger);
    }
}

void ledger_execute_raise_version(struct ledger *ledger, const struct ledger_command *command,
                                  struct ledger_result *result)
{
    /* An unsupported version sets ledger->error, which makes ledger_should_apply return false. */
    (void)ledger_version_is_known(ledger, "the entry raises the ledger to", command->version,
                                  &ledger->error);
    result->verdict = check(ledger, command->version, result);
    if (ledger_should_apply(ledger, result)) {
        apply(ledger, command->version);
    }
}
