/*
 * import_id.c - derives an import's id from its content and options, and prints the import's
 * summary. See import_id.h.
 */
#include "import_id.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>

void import_id_make(const struct import *import, struct hash128 content, char id[IMPORT_ID_BYTES])
{
    /* The options that say which units the file's quantities leave out. */
    const struct net_figure *net = &import->net;
    const uint64_t parts[] = {content.low,     content.high,     net->confirmed,
                              net->unsellable, net->backordered, (uint64_t)net->orders_until_ms};
    /* The last two parts are hashed only if one of them is set. Older releases hash just the first
     * four, and an import that uses neither option must get the same id in every release. */
    size_t count = net->backordered || net->orders_until_ms != 0 ? 6 : 4;
    struct hash128 hash = hash128_of_pair(bytes_of(parts, count * sizeof *parts),
                                          bytes_of_string(import->cli->request_id));
    snprintf(id, IMPORT_ID_BYTES, "%016" PRIx64, hash.low);
}

double import_refused_figure(const struct import *import, uint64_t unapplied,
                             uint64_t awaiting_approval)
{
    /* `unapplied` includes the rows that await approval. A table does not show those as refused.
     * JSON does, because scripts test `refused` to detect an incomplete import. */
    return (double)(unapplied - (import->cli->output == OUTPUT_TABLE ? awaiting_approval : 0));
}

void import_print_summary(const struct import *import, const struct statistic *counts, size_t count,
                          struct import_totals totals)
{
    /* The extra entries are for pending_approval, removed_marks and seconds. */
    struct statistic statistics[IMPORT_COUNTS_MAX + 3];
    assert(count <= IMPORT_COUNTS_MAX);
    memcpy(statistics, counts, count * sizeof *counts);
    if (totals.awaiting_approval > 0) {
        statistics[count++] =
            (struct statistic){"pending_approval", (double)totals.awaiting_approval, 0};
    }
    if (totals.removed_marks > 0) {
        statistics[count++] = (struct statistic){"removed_marks", (double)totals.removed_marks, 0};
    }
    if (!import->dry_run) {
        statistics[count++] = (struct statistic){"seconds", totals.seconds, 3};
    }
    summary_print_with(import->cli, statistics, count, "import_id",
                       import->dry_run ? NULL : totals.id);
}
