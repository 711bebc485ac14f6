/*
 * memory_plan.h - divides --memory among a node's buffers and caches (docs/operating/sizing.md).
 *
 * Buffers and queues get half of the budget. When the budget is FULL_BUFFERS_MEMORY_BYTES, they
 * reach the sizes in base/limits.h and stop growing, because larger queues would only make requests
 * wait longer. Only the write buffers keep growing, up to MAX_WRITE_BUFFER_BYTES. Another part of
 * the budget is a reserve for allocations that have no limit of their own. The caches, reports and
 * the audit share the rest. Nothing is allocated before it is needed.
 */
#ifndef NODE_MEMORY_PLAN_H
#define NODE_MEMORY_PLAN_H

#include <stddef.h>
#include <stdint.h>

/* The maximum size of a write buffer, which bounds recovery time. After a crash, a node replays the
 * contents of up to STATE_WRITE_BUFFERS write buffers. */
#define MAX_WRITE_BUFFER_BYTES (128u << 20)

/* All sizes are in bytes. */
struct memory_plan {
    size_t calls;            /* requests and replies */
    size_t waiting_commands; /* commands that are not in the log yet */
    size_t waiting_reads;
    size_t log_tail;
    size_t log_unsynced; /* the part of the tail that is in flight or not on disk yet */
    size_t peer_queue;   /* per peer */
    size_t write_buffer; /* per buffer; there are STATE_WRITE_BUFFERS and one spare */
    size_t id_filter;    /* per filter; two exist during a rebuild */
    size_t stock_cache;
    size_t block_cache;
    size_t audit;        /* the set of stock levels, during a verification */
    size_t report_rows;  /* per running report; there are up to LIMIT_VIEW_READS */
    size_t report_cache; /* results that are kept for later requests */
    size_t report_work;  /* working memory per running report, taken from the reserve */
};

/* `bytes` is from MIN_MEMORY_BYTES to MAX_MEMORY_BYTES. */
struct memory_plan memory_plan_of(uint64_t bytes);

#endif
