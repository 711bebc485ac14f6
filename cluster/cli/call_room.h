/*
 * call_room.h - how many commands go together in one call: as many as its bounds allow, and one at
 * least.
 */
#ifndef CLUSTER_CALL_ROOM_H
#define CLUSTER_CALL_ROOM_H

#include <holdfast/holdfast.h>

/* All zero: an empty call. */
struct call_room {
    size_t commands;
    size_t lines;
    size_t bytes;
};

/* False: the call is full without it, or has `most` commands. */
bool call_room_take(struct call_room *room, const hf_command *command, size_t most);

#endif
