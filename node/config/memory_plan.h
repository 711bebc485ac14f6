/*
 * memory_plan.h - divides --memory among a node's buffers and caches (docs/operating/sizing.md).
 *
 * Buffers and queues get half, up to the sizes in base/limits.h, which they reach at
 * FULL_BUFFERS_MEMORY_BYTES: larger ones would only make requests wait longer. Only the write
 * buffers go on growing, to MAX_WRITE_BUFFER_BYTES. A reserve covers what has no limit of its own.
 * The caches get the rest. Nothing is allocated before it is needed.
 */
#ifndef NODE_MEMORY_PLAN_H
#define NODE_MEMORY_PLAN_H

#include <stddef.h>
#include <stdint.h>

/* A node replays up to STATE_WRITE_BUFFERS of them after a crash. */
#define MAX_WRITE_BUFFER_BYTES (64u << 20)

/* In bytes. */
struct memory_plan {
    size_t calls;            /* requests and replies */
    size_t waiting_commands; /* not in the log yet */
    size_t waiting_reads;
    size_t log_tail;
    size_t log_unsynced; /* the part of the tail that is in flight, or not on disk yet */
    size_t peer_queue;   /* each */
    size_t write_buffer; /* each of STATE_WRITE_BUFFERS, and a spare one */
    size_t id_filter;    /* twice while it is rebuilt */
    size_t stock_cache;
    size_t block_cache;
};

/* `bytes` is from MIN_MEMORY_BYTES to MAX_MEMORY_BYTES. */
struct memory_plan memory_plan_of(uint64_t bytes);

#endif
