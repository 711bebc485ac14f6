/*
 * turn.h - a node's own moments. All nodes commit the same, and would write and merge their files
 * at the same time: on shared processors or disks, calls would wait for all of it at once.
 */
#ifndef STORAGE_TURN_H
#define STORAGE_TURN_H

#include <stddef.h>
#include <stdint.h>

/* The node's part of `whole`; none for id 0. Multiples of the golden ratio, here in 256ths, lie
 * well apart however many nodes there are. */
static inline size_t turn_part(size_t whole, uint64_t node_id)
{
    return whole / 256 * (node_id * 158 % 256);
}

#endif
