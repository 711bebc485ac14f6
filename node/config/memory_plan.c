/* memory_plan.c - computes the sizes of buffers and caches from the memory budget. */
#include "memory_plan.h"

#include <assert.h>

#include "base/limits.h"

/* Memory reserved for the program, its threads and its connections. Another eighth of the budget is
 * reserved for the indexes of the state's files, for the working memory of reports, and for memory
 * that the allocator cannot release. */
#define FIXED_RESERVE_BYTES  (UINT64_C(64) << 20)
#define MIN_PEER_QUEUE_BYTES (LIMIT_APPEND_ITERATION_BYTES + LIMIT_PEER_FRAME_BYTES)
/* Long reads (reports and the audit) get a quarter of the memory that would otherwise go to caches,
 * up to this size. */
#define MAX_LONG_READ_BYTES   (UINT64_C(512) << 20)
#define MIN_BLOCK_CACHE_BYTES (8u << 20)

static_assert(DISK_RESERVE_BYTES >=
                  LOG_SEGMENT_BYTES + STATE_WRITE_BUFFERS * MAX_WRITE_BUFFER_BYTES,
              "the disk reserve must hold the largest write buffers");

struct memory_plan memory_plan_of(uint64_t bytes)
{
    assert(bytes >= MIN_MEMORY_BYTES && bytes <= MAX_MEMORY_BYTES);
    const uint64_t full = FULL_BUFFERS_MEMORY_BYTES;
    /* At a budget of `full` bytes, buffers and queues have their full sizes, and together take half
     * of the budget. With a smaller budget, each size is multiplied by scale / full. */
    uint64_t scale = bytes < full ? bytes : full;
    /* The caches get what remains after the buffers and queues, and after the two reserves
     * described at FIXED_RESERVE_BYTES. */
    uint64_t caches = bytes - scale / 2 - FIXED_RESERVE_BYTES - bytes / 8;
    size_t peer_queue = LIMIT_PEER_SEND_BYTES * scale / full;
    /* A larger budget implies a larger ledger, so the filter of known ids grows at the expense of
     * the caches. The growth counts twice, because two filters exist during a rebuild. Budgets are
     * converted to MiB so that the product cannot overflow. */
    size_t id_filter = LIMIT_ID_FILTER_BYTES * (bytes >> 20) / (full >> 20);
    if (bytes > full) {
        caches -= 2 * (id_filter - LIMIT_ID_FILTER_BYTES);
    }
    /* Larger write buffers make larger files, which compaction rewrites less often. They reach
     * their maximum at twice `full`, at the expense of the caches. */
    uint64_t beyond = bytes < 2 * full ? bytes - scale : full;
    size_t write_buffer_growth =
        (MAX_WRITE_BUFFER_BYTES - STATE_WRITE_BUFFER_BYTES) * beyond / full;
    uint64_t long_reads = caches / 4 < MAX_LONG_READ_BYTES ? caches / 4 : MAX_LONG_READ_BYTES;
    caches -= long_reads + (STATE_WRITE_BUFFERS + 1) * write_buffer_growth;
    /* The kernel's page cache can substitute for the block cache, but not for the stock cache. */
    size_t block_cache = MIN_BLOCK_CACHE_BYTES + (caches - MIN_BLOCK_CACHE_BYTES) / 8;
    return (struct memory_plan){
        .calls = LIMIT_CALL_BYTES * scale / full,
        .waiting_commands = LIMIT_WAITING_BYTES * scale / full,
        .waiting_reads = LIMIT_WAITING_READ_BYTES * scale / full,
        .log_tail = LIMIT_LOG_TAIL_BYTES * scale / full,
        .log_unsynced = LIMIT_UNSYNCED_BYTES * scale / full,
        .peer_queue = peer_queue > MIN_PEER_QUEUE_BYTES ? peer_queue : MIN_PEER_QUEUE_BYTES,
        .write_buffer = STATE_WRITE_BUFFER_BYTES * scale / full + write_buffer_growth,
        .id_filter = id_filter,
        .stock_cache = caches - block_cache,
        .block_cache = block_cache,
        .audit = long_reads / 8,
        .report_rows = long_reads / 2 / LIMIT_VIEW_READS,
        .report_cache = long_reads / 8 * 3,
        .report_work = bytes / 8 / LIMIT_VIEW_READS,
    };
}
