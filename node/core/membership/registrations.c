/*
 * registrations.c - the list of registrations in the log. See registrations.h.
 *
 * A registration binds a node id to an incarnation, the random id of the node's data directory. If
 * a node has several unapplied registrations, the first one wins, as it does in the ledger
 * (ledger/commands/admin/register_node.c). Later registrations are recorded too, because the first
 * may never be executed: an entry that reaches its work limit skips its remaining commands
 * (ledger_apply). The leader then repeats the skipped commands in a later entry.
 */
#include "registrations.h"

#include <stdlib.h>

static void append(struct registrations *registrations, struct registration registration)
{
    if (registrations->count == registrations->capacity) {
        registrations->capacity = registrations->capacity * 2 + 8;
        registrations->items = memory_realloc(
            registrations->items, registrations->capacity * sizeof *registrations->items);
    }
    registrations->items[registrations->count++] = registration;
}

void registrations_free(struct registrations *registrations)
{
    free(registrations->items);
    ledger_command_lines_free(&registrations->lines);
    *registrations = (struct registrations){0};
}

void registrations_note(struct registrations *registrations, uint64_t index, struct bytes entry)
{
    struct ledger_entry_reader reader;
    struct ledger_command command;
    struct error error;
    if (!ledger_entry_open(&reader, entry, &error) || !ledger_entry_may_register(&reader)) {
        return;
    }
    while (ledger_entry_next(&reader, &command, &registrations->lines, &error)) {
        if (command.kind == LEDGER_REGISTER_NODE) {
            append(registrations,
                   (struct registration){command.node_id, command.incarnation, index});
        }
    }
}

void registrations_truncate(struct registrations *registrations, uint64_t index)
{
    /* The items are in log order. */
    while (registrations->count > 0 &&
           registrations->items[registrations->count - 1].index >= index) {
        registrations->count--;
    }
}

uint64_t registrations_find(const struct registrations *registrations, uint64_t node_id,
                            uint64_t applied_index)
{
    for (size_t i = 0; i < registrations->count; i++) {
        const struct registration *at = &registrations->items[i];
        if (at->node_id == node_id && at->index > applied_index) {
            return at->incarnation;
        }
    }
    return 0;
}
