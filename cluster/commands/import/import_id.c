/*
 * import_id.c - see import_id.h.
 */
#include "import_id.h"

#include <inttypes.h>
#include <stdio.h>

void import_id_make(const struct import *import, struct hash128 content, char id[IMPORT_ID_BYTES])
{
    const uint64_t parts[] = {content.low, content.high, import->net_of_confirmed,
                              import->net_of_unsellable};
    struct hash128 hash =
        hash128_of_pair(bytes_of(parts, sizeof parts), bytes_of_string(import->cli->request_id));
    snprintf(id, IMPORT_ID_BYTES, "%016" PRIx64, hash.low);
}

void import_print_summary(const struct import *import, const struct statistic *statistics,
                          size_t count, const char *id)
{
    if (import->dry_run) {
        summary_print_with(import->cli, statistics, count - 1, "import_id", NULL);
    } else {
        summary_print_with(import->cli, statistics, count, "import_id", id);
    }
}
