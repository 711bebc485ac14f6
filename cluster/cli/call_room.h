/*
 * call_room.h - tracks the size of a batch of commands, so that the batch stays within the limits
 * of one RPC.
 */
#ifndef CLUSTER_CALL_ROOM_H
#define CLUSTER_CALL_ROOM_H

#include <holdfast/holdfast.h>

/* The running totals of a batch. A zeroed struct is an empty batch. */
struct call_room {
    size_t commands;
    size_t lines;
    size_t bytes;
};

/* Adds a command to the totals. Returns false, and adds nothing, if the batch would exceed `most`
 * commands, LIMIT_LINES or LIMIT_MESSAGE_BYTES. An empty batch accepts any command. */
bool call_room_take(struct call_room *room, const hf_command *command, size_t most);

#endif
