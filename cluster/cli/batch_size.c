/*
 * batch_size.c - estimates the encoded size of a batch of commands. See batch_size.h.
 */
#include "batch_size.h"

#include <string.h>

#include "base/limits.h"

/* Upper bounds for the encoded size of a command and of a line, excluding order ids and SKUs. They
 * cover the protobuf tags, lengths, numbers and the request id. */
#define COMMAND_OVERHEAD_BYTES 192
#define LINE_OVERHEAD_BYTES    32

bool batch_size_add(struct batch_size *size, const hf_command *command, size_t max_commands)
{
    const char *id = command->order_id != NULL ? command->order_id : command->sku;
    struct batch_size grown = {
        .commands = size->commands + 1,
        /* A command without lines counts as one line. */
        .lines = size->lines + (command->line_count > 0 ? command->line_count : 1),
        /* If the command has neither an order id nor a SKU, it has another kind of id, such as that
         * of a stock count. hf_command does not contain that id, so assume the maximum length. */
        .bytes = size->bytes + COMMAND_OVERHEAD_BYTES + (id != NULL ? strlen(id) : LIMIT_ID_BYTES),
    };
    for (size_t i = 0; i < command->line_count; i++) {
        grown.bytes += strlen(command->lines[i].sku) + LINE_OVERHEAD_BYTES;
    }
    bool fits = grown.commands <= max_commands && grown.lines <= LIMIT_LINES &&
                grown.bytes <= LIMIT_MESSAGE_BYTES;
    if (size->commands > 0 && !fits) {
        return false;
    }
    *size = grown;
    return true;
}
