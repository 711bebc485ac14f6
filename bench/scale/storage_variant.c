/*
 * storage_variant.c - lets a benchmark try storage options that holdfastd does not offer.
 * BENCH_STORAGE names the variant. The linker routes three of the node's calls here.
 */
#include <stdio.h>
#include <stdlib.h>

#include "state/state_options.h"
#include "storage/state_db.h"

enum { SMALL_BUFFER_BYTES = 64 << 20, EXTRA_LEVEL0_FILES = 16 };

__typeof__(state_db_open) open_default __asm__("__real_state_db_open");
__typeof__(state_db_open) open_variant __asm__("__wrap_state_db_open");
__typeof__(state_options_new) default_options __asm__("__real_state_options_new");
__typeof__(state_options_new) variant_options __asm__("__wrap_state_options_new");
__typeof__(rocksdb_property_value) true_property __asm__("__real_rocksdb_property_value");
__typeof__(rocksdb_property_value) variant_property __asm__("__wrap_rocksdb_property_value");

static bool is_variant(const char *name)
{
    const char *variant = getenv("BENCH_STORAGE");
    return variant != NULL && strcmp(variant, name) == 0;
}

struct state_db *open_variant(const struct state_db_options *options, struct error *error)
{
    struct state_db_options changed = *options;
    if (is_variant("small-buffers")) {
        changed.write_buffer_bytes = SMALL_BUFFER_BYTES;
    }
    return open_default(&changed, error);
}

rocksdb_options_t *variant_options(uint64_t node_id, size_t write_buffer_bytes,
                                   size_t block_cache_bytes)
{
    rocksdb_options_t *options = default_options(node_id, write_buffer_bytes, block_cache_bytes);
    if (is_variant("universal")) {
        rocksdb_options_set_compaction_style(options, rocksdb_universal_compaction);
    } else if (is_variant("level0-32")) {
        int trigger = rocksdb_options_get_level0_file_num_compaction_trigger(options);
        rocksdb_options_set_level0_file_num_compaction_trigger(options,
                                                               trigger + EXTRA_LEVEL0_FILES);
        /* Level 0 is also compacted when it reaches the size of the base level. */
        rocksdb_options_set_max_bytes_for_level_base(
            options, 2 * rocksdb_options_get_max_bytes_for_level_base(options));
    }
    return options;
}

/* Hides the extra files, so that write throttling still begins only after the trigger. */
char *variant_property(rocksdb_t *db, const char *name)
{
    char *text = true_property(db, name);
    if (text != NULL && is_variant("level0-32") &&
        strcmp(name, "rocksdb.num-files-at-level0") == 0) {
        long files = strtol(text, NULL, 10) - EXTRA_LEVEL0_FILES;
        snprintf(text, strlen(text) + 1, "%ld", files > 0 ? files : 0);
    }
    return text;
}
