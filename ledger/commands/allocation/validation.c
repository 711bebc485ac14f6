/*
 * validation.c - the stateless validation of the fields for quotas, partial orders and pools. It is
 * a part of ledger_command_check (command.c).
 */
#include "commands/allocation/position.h"
#include "ledger/allocation.h"

static bool check_position(const char *field, struct bytes text, struct error *error)
{
    struct position position;
    return text.len == 0 || position_parse(text, &position) ||
           error_set(error,
                     "%s must be a latitude from -90 to 90 and a longitude from -180 to 180 in "
                     "decimal degrees, such as 52.52,13.405",
                     field);
}

static bool check_quota(const struct ledger_command *command, struct error *error)
{
    if (command->channel.len > LIMIT_CHANNEL_BYTES) {
        return error_set(error, "channel is longer than %d bytes", LIMIT_CHANNEL_BYTES);
    }
    if (command->cap && command->borrow) {
        return error_set(error, "cap and borrow cannot both be set: a capped channel takes only "
                                "its own share");
    }
    return command->ends_at_ms == 0 || command->ends_at_ms > command->starts_at_ms ||
           error_set(error, "ends_at must be later than starts_at");
}

/* `fill` allows an order to be accepted in part. Returns the name of an option in the command that
 * cannot be combined with `fill`, or NULL if there is none. */
static const char *conflict_with_fill(const struct ledger_command *command)
{
    if (command->allow_backorder) {
        return "allow_backorder";
    }
    if (command->mode != LEDGER_RESERVE_WHOLE) {
        return "a mode that edits an order";
    }
    if (command->force) {
        return "force";
    }
    return command->occurred_at_ms != 0 ? "occurred_at" : NULL;
}

static bool check_placement(const struct ledger_command *command, struct error *error)
{
    if (command->pool.len != 0 && command->sources.count != 0) {
        return error_set(error, "pool and sources cannot both be set");
    }
    if (command->near.len != 0 && !ledger_command_has_sources(command)) {
        return error_set(error, "near requires pool or sources");
    }
    return check_position("near", command->near, error);
}

bool ledger_allocation_check(const struct ledger_command *command, struct error *error)
{
    const char *conflict = command->fill != LEDGER_FILL_ALL ? conflict_with_fill(command) : NULL;
    if (conflict != NULL) {
        return error_set(error, "fill cannot be combined with %s", conflict);
    }
    return check_quota(command, error) && check_placement(command, error) &&
           check_position("position", command->position, error);
}
