/*
 * compact_state.c - compacts the state database of a stopped node completely. The result has the
 * same live records and no deleted ones, so aged.py uses it as its control.
 */
#include <stdio.h>

#include "base/limits.h"
#include "state/state_options.h"

int main(int argc, char **argv)
{
    if (argc != 2) {
        (void)fputs("usage: compact-state DATA/state.N\n", stderr);
        return 2;
    }
    char *message = NULL;
    rocksdb_options_t *options =
        state_options_new(0, STATE_WRITE_BUFFER_BYTES, STATE_BLOCK_CACHE_BYTES);
    rocksdb_t *db = rocksdb_open(options, argv[1], &message);
    if (message != NULL) {
        (void)fprintf(stderr, "compact-state: %s\n", message);
        return 1;
    }
    rocksdb_compactoptions_t *all_levels = rocksdb_compactoptions_create();
    rocksdb_compactoptions_set_bottommost_level_compaction(all_levels, 2); /* kForce */
    rocksdb_compact_range_opt(db, all_levels, NULL, 0, NULL, 0);
    rocksdb_compactoptions_destroy(all_levels);
    rocksdb_close(db);
    rocksdb_options_destroy(options);
    return 0;
}
