/* command_description.c - see command_description.h. */
#include "command_description.h"

#include <assert.h>

uint8_t command_drop_overrides(struct ledger_command *command)
{
    unsigned overridden =
        (command->reactivate ? 1U << UPCOMING_REACTIVATION | 1U << UPCOMING_NEW_LEVEL : 0) |
        (command->reuse_id ? 1U << UPCOMING_DELIVERY : 0);
    command->reactivate = false;
    command->reuse_id = false;
    return (uint8_t)overridden;
}

static struct bytes subject_of(const struct ledger_command *command)
{
    const struct bytes ids[] = {command->order_id, command->transfer_id, command->count_id};
    for (size_t i = 0; i < sizeof ids / sizeof ids[0]; i++) {
        if (ids[i].len != 0) {
            return ids[i];
        }
    }
    return command->sku;
}

void command_describe(struct buffer *descriptions, const struct ledger_command *command,
                      uint8_t overridden)
{
    write_u8(descriptions, overridden);
    write_u8(descriptions, (uint8_t)command->kind);
    write_bytes16(descriptions, subject_of(command));
    write_bytes16(descriptions, command->actor);
    write_bytes16(descriptions, command->request_id);
}

struct command_description command_description_read(struct reader *in)
{
    struct command_description description;
    description.overridden = read_u8(in);
    description.kind = read_u8(in);
    description.subject = read_bytes16(in);
    description.actor = read_bytes16(in);
    description.request_id = read_bytes16(in);
    assert(!in->failed);
    return description;
}
