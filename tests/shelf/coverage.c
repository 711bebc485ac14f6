/*
 * coverage.c - checks that the stories use every command of the API, and every field of each
 * command. A new command or field must join an episode, or get an excuse here.
 */
#include <stdio.h>

#include "story.h"

#define FIELD(name) LEDGER_FIELD_SET(name)

static const struct excuse {
    enum ledger_command_kind kind;
    ledger_field_set fields; /* 0 excuses the whole command */
    const char *reason;
} excuses[] = {
    {LEDGER_PUT_ITEM, 0, "an item's name and barcode are not part of a stock level"},
    {LEDGER_SET_USER, 0, "the property `scope` passes the grants to the authorization directly"},
    {LEDGER_REMOVE_USER, 0, "authentication does not affect stock"},
    {LEDGER_ADD_TOKEN, 0, "authentication does not affect stock"},
    {LEDGER_REMOVE_TOKEN, 0, "authentication does not affect stock"},
    {LEDGER_PUT_WAREHOUSE, FIELD(name) | FIELD(address) | FIELD(contact) | FIELD(kind),
     "no rule reads these texts"},
    {LEDGER_CHANGE_SETTINGS,
     FIELD(default_ttl) | FIELD(longest_ttl) | FIELD(longest_hold) | FIELD(most_lines),
     "they only bound holds, which the stories let expire and be refused anyway"},
    {LEDGER_CHANGE_SETTINGS,
     FIELD(request_retention) | FIELD(order_retention) | FIELD(history_retention) |
         FIELD(history_awaits_export) | FIELD(history_exported),
     "the properties hold only for reports that arrive before their records are purged"},
    {LEDGER_CHANGE_SETTINGS, FIELD(read_only), "the node enforces it, before the ledger"},
    {LEDGER_SET_STOCK, FIELD(expected_last_index), "it can only refuse the command"},
    {LEDGER_SET_POLICY, FIELD(expected_last_index), "it can only refuse the command"},
};

static bool print_fields(const char *owner, ledger_field_set fields, const char *problem)
{
    for (ledger_field_set left = fields; left != 0; left &= left - 1) {
        printf("%s.%s %s\n", owner, ledger_fields[ledger_first_field(left)].name, problem);
    }
    return fields == 0;
}

static const char MISSING[] =
    "occurs in no story; use it in an episode, or excuse it in coverage.c";
static const char NEEDLESS[] = "occurs in a story; remove its excuse from coverage.c";

static bool covers_command(const struct totals *totals, enum ledger_command_kind kind)
{
    const struct ledger_command_row *row = ledger_command_row(kind);
    ledger_field_set excused_fields = 0;
    bool is_excused = false;
    for (size_t i = 0; i < sizeof excuses / sizeof excuses[0]; i++) {
        if (excuses[i].kind == kind && excuses[i].reason != NULL) {
            excused_fields |= excuses[i].fields;
            is_excused |= excuses[i].fields == 0;
        }
    }
    if (is_excused == totals->has_command[kind]) {
        printf("%s %s\n", row->name, is_excused ? NEEDLESS : MISSING);
        return false;
    }
    ledger_field_set used = totals->fields[kind];
    return is_excused || (print_fields(row->name, row->fields & ~used & ~excused_fields, MISSING) &&
                          print_fields(row->name, used & excused_fields, NEEDLESS));
}

bool covers_api(const struct totals *totals)
{
    ledger_field_set used = 0;
    bool is_covered = true;
    for (unsigned kind = 0; kind < LEDGER_FIRST_INTERNAL_KIND; kind++) {
        if (ledger_command_row(kind) != NULL) {
            is_covered &= covers_command(totals, (enum ledger_command_kind)kind);
            used |= totals->fields[kind];
        }
    }
    return print_fields("command", LEDGER_COMMON_FIELDS & ~used, MISSING) && is_covered;
}
