/*
 * call_room.c - see call_room.h.
 */
#include "call_room.h"

#include <string.h>

#include "base/limits.h"

/* Upper bounds for the encoded size of a command and of a line, excluding order ids and SKUs. They
 * cover the protobuf tags, lengths, numbers and the request id. */
#define COMMAND_OVERHEAD_BYTES 192
#define LINE_OVERHEAD_BYTES    32

bool call_room_take(struct call_room *room, const hf_command *command, size_t most)
{
    const char *id = command->order_id != NULL ? command->order_id : command->sku;
    struct call_room with = {
        .commands = room->commands + 1,
        .lines = room->lines + (command->line_count > 0 ? command->line_count : 1),
        /* Some ids, such as a count's, are not in hf_command. Assume the maximum length for
         * those. */
        .bytes = room->bytes + COMMAND_OVERHEAD_BYTES + (id != NULL ? strlen(id) : LIMIT_ID_BYTES),
    };
    for (size_t i = 0; i < command->line_count; i++) {
        with.bytes += strlen(command->lines[i].sku) + LINE_OVERHEAD_BYTES;
    }
    bool fits =
        with.commands <= most && with.lines <= LIMIT_LINES && with.bytes <= LIMIT_MESSAGE_BYTES;
    if (room->commands > 0 && !fits) {
        return false;
    }
    *room = with;
    return true;
}
