/*
 * batch_size.h - tracks the size of a batch of commands, so that the batch stays within the limits
 * of one RPC.
 */
#ifndef CLUSTER_BATCH_SIZE_H
#define CLUSTER_BATCH_SIZE_H

#include <holdfast/holdfast.h>

/* The running totals of a batch. A zeroed struct is an empty batch. */
struct batch_size {
    size_t commands;
    size_t lines;
    size_t bytes;
};

/* Adds a command to the totals. Returns false, and adds nothing, if the batch would exceed
 * `max_commands` commands, LIMIT_LINES or LIMIT_MESSAGE_BYTES. An empty batch accepts any command.
 */
bool batch_size_add(struct batch_size *size, const hf_command *command, size_t max_commands);

#endif
