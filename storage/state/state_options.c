/*
 * state_options.c - RocksDB as the state database wants it, and why.
 */
#include "state_options.h"

#include <assert.h>

#include "base/limits.h"
#include "ledger/store.h"
#include "pace.h"
#include "turn.h"

/* RocksDB's numbers, which its C header leaves unnamed. */
#define BLOOM_BITS   10
#define TABLE_FORMAT 5
#define BLOCK_BYTES  (8u << 10)
/* Files that overlap are merged into the first level when they are as large as it may be: two to
 * three write buffers, depending on the node. A buffer of checkouts makes a file of a fifth of its
 * size, so that is ten to fifteen files. */
#define FIRST_LEVEL_BUFFERS 2
/* Or when they are many, for each costs a read another look. With fewer, RocksDB under load merges
 * them again and again into a first level that it never gets round to emptying. */
#define YOUNG_FILES 16
/* From so many on RocksDB would have a start and a checkpoint wait for a merge: never. */
#define STALLING_FILES (2 * (int)PACE_MOST_FILES)
/* Each level is so many times the one before, up to a state of 40 GiB. A record is rewritten about
 * half as often in each, and what is outdated takes a third more room. */
#define LEVEL_TIMES 4
#define LEVELS      7
#define READ_BYTES  (256u << 10) /* of a file that is merged, at once */
/* What the C interface has no calls for. A file holds one kind, so that records whose keys grow
 * with time meet no older ones, and go down the levels without being rewritten. And no file is
 * rewritten just because there is a compaction filter (merging.c). */
#define OPTIONS_IN_WORDS                                                                           \
    "sst_partitioner_factory={id=SstPartitionerFixedPrefixFactory;length=1};"                      \
    "periodic_compaction_seconds=0"
/* Open files are kept in 2^n parts, and a full part closes one, however empty the others are. */
#define OPEN_FILE_PART_BITS 1
/* RocksDB's text log holds only what it says on opening. As Debian builds it (7.8.3, assertions
 * on), the first line after one that could not be written ends the process by an assertion: a full
 * disk would kill the node without a word. What matters comes back through the calls. */
#define INFO_LOG_FATAL 4
#define INFO_LOG_FILES 2
/* RocksDB's own write buffer: nothing is written but whole files. */
#define UNUSED_BUFFER_BYTES (1u << 20)

_Static_assert(YOUNG_FILES < PACE_SLOW_FILES, "nobody is slowed before merging has begun");

/* ---- which keys are in the filters ---- */

/* Those of records that are asked for by their key, and are often not there: a filter says so for
 * less than a search. A history row is asked for in each file that is younger than its own. The
 * others are few, or only ever read in their order. */
static unsigned char is_asked_for(void *context, const char *key, size_t len)
{
    (void)context;
    return len > 0 && (key[0] == LEDGER_KIND_ORDER || key[0] == LEDGER_KIND_REQUEST ||
                       key[0] == LEDGER_KIND_STOCK || key[0] == LEDGER_KIND_HISTORY ||
                       key[0] == LEDGER_KIND_IMPORT);
}

static char *whole_key(void *context, const char *key, size_t len, size_t *whole)
{
    (void)context;
    *whole = len;
    return (char *)(uintptr_t)key;
}

static unsigned char is_in_range(void *context, const char *key, size_t len)
{
    (void)context;
    (void)key;
    (void)len;
    return 0;
}

static void nothing_to_free(void *context)
{
    (void)context;
}

/* RocksDB writes it down in each file, and asks no filter that was made by another rule. The name
 * must change if a kind is added that a released program has stored; imports are newer than that.
 */
static const char *filter_rule_name(void *context)
{
    (void)context;
    return "holdfast.orders-requests-stocks-history";
}

/* ---- options ---- */

static void set_table_options(rocksdb_options_t *options, size_t block_cache_bytes)
{
    rocksdb_cache_t *cache = rocksdb_cache_create_lru(block_cache_bytes);
    rocksdb_block_based_table_options_t *table = rocksdb_block_based_options_create();
    rocksdb_block_based_options_set_block_cache(table, cache);
    rocksdb_block_based_options_set_block_size(table, BLOCK_BYTES);
    /* A file's index and filter stay in memory while it is open, and STATE_OPEN_FILES bounds them:
     * some 5 bytes for each order. In the cache they cost a get more than the search. */
    rocksdb_block_based_options_set_cache_index_and_filter_blocks(table, 0);
    rocksdb_block_based_options_set_filter_policy(
        table, rocksdb_filterpolicy_create_bloom_full(BLOOM_BITS));
    rocksdb_block_based_options_set_whole_key_filtering(table, 0);
    rocksdb_options_set_prefix_extractor(
        options, rocksdb_slicetransform_create(NULL, nothing_to_free, whole_key, is_asked_for,
                                               is_in_range, filter_rule_name));
    rocksdb_block_based_options_set_format_version(table, TABLE_FORMAT);
    rocksdb_options_set_block_based_table_factory(options, table); /* copies */
    rocksdb_block_based_options_destroy(table);
    rocksdb_cache_destroy(cache); /* the tables have it */
}

static rocksdb_options_t *new_options_of_words(void)
{
    char *words = NULL;
    rocksdb_options_t *defaults = rocksdb_options_create();
    rocksdb_options_t *options = rocksdb_options_create();
    rocksdb_get_options_from_string(defaults, OPTIONS_IN_WORDS, options, &words);
    assert(words == NULL);
    rocksdb_options_destroy(defaults);
    return options;
}

static void set_levels(rocksdb_options_t *options, uint64_t node_id, size_t write_buffer_bytes)
{
    size_t buffer = write_buffer_bytes > STATE_WRITE_BUFFER_BYTES ? write_buffer_bytes
                                                                  : STATE_WRITE_BUFFER_BYTES;
    rocksdb_options_set_num_levels(options, LEVELS);
    rocksdb_options_set_level_compaction_dynamic_level_bytes(options, 1);
    rocksdb_options_set_level0_file_num_compaction_trigger(options, YOUNG_FILES);
    rocksdb_options_set_level0_slowdown_writes_trigger(options, STALLING_FILES);
    rocksdb_options_set_level0_stop_writes_trigger(options, STALLING_FILES);
    rocksdb_options_set_max_bytes_for_level_base(options, FIRST_LEVEL_BUFFERS * buffer +
                                                              turn_part(buffer, node_id));
    rocksdb_options_set_max_bytes_for_level_multiplier(options, LEVEL_TIMES);
    rocksdb_options_compaction_readahead_size(options, READ_BYTES);
    /* All alike, or a file could not move to the next level as it is. It leaves a quarter to a half
     * of the bytes, which the log's disk need not write. */
    rocksdb_options_set_compression(options, rocksdb_lz4_compression);
}

rocksdb_options_t *state_options_new(uint64_t node_id, size_t write_buffer_bytes,
                                     size_t block_cache_bytes)
{
    rocksdb_options_t *options = new_options_of_words();
    rocksdb_options_set_create_if_missing(options, 1);
    rocksdb_options_set_paranoid_checks(options, 1);

    rocksdb_options_set_write_buffer_size(options, UNUSED_BUFFER_BYTES);
    rocksdb_options_set_max_background_jobs(options, STATE_BACKGROUND_JOBS);
    rocksdb_options_set_bytes_per_sync(options, STATE_SYNC_BYTES);
    rocksdb_options_set_max_open_files(options, STATE_OPEN_FILES);
    rocksdb_options_set_table_cache_numshardbits(options, OPEN_FILE_PART_BITS);
    set_levels(options, node_id, write_buffer_bytes);

    rocksdb_options_set_info_log_level(options, INFO_LOG_FATAL);
    rocksdb_options_set_keep_log_file_num(options, INFO_LOG_FILES);
    rocksdb_options_set_stats_dump_period_sec(options, 0);
    rocksdb_options_set_stats_persist_period_sec(options, 0);
    set_table_options(options, block_cache_bytes);
    return options;
}
