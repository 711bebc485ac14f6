/*
 * stand_in_backup.c - libholdfast's calls for backups, for the verb's tests: each node of the
 * cluster of stand_in_cluster.c has one of two files, "a.sst", 250,000 times 'a' in parts of
 * 100,000, and "CURRENT", which says whose it is.
 *
 * STAND_IN_BACKUP: ports whose nodes refuse to begin one, "104"; with a '-' in front those whose
 * backup is gone after the first part, with a '/' those that name a file elsewhere.
 */
#include <holdfast/holdfast.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/bytes.h"

enum { TABLE_BYTES = 250000, PART_BYTES = 100000 };

/* Is the node's port named, with this mark in front? */
static bool is_told(const char *endpoint, char mark)
{
    const char *told = getenv("STAND_IN_BACKUP");
    char word[16];
    snprintf(word, sizeof word, "%c%s", mark, strrchr(endpoint, ':') + 1);
    return told != NULL && strstr(told, word) != NULL;
}

hf_verdict hf_begin_incremental_backup(hf_client *client, const char *endpoint,
                                       const hf_call_options *options, hf_incremental_backup **out)
{
    static hf_backup_file files[] = {{"a.sst", TABLE_BYTES}, {"CURRENT", 3}};
    (void)client;
    (void)options;
    bool refuses = is_told(endpoint, ' ');
    files[0].name = is_told(endpoint, '/') ? "../../a.sst" : "a.sst";
    *out = memory_zalloc(sizeof **out);
    (*out)->backup = (hf_backup){.verdict = refuses ? HF_REFUSED : HF_OK,
                                 .message = refuses ? "its disk is nearly full" : "done",
                                 .backup_id = "b1",
                                 .node_id = strtoull(strrchr(endpoint, ':') + 1, NULL, 10) % 100,
                                 .cluster_id = "00000000000000c1",
                                 .log_index = 4711,
                                 .taken_at_ms = 1790000000123,
                                 .file_count = 2,
                                 .files = files};
    return (*out)->backup.verdict;
}

static hf_verdict give(hf_backup_part **out, const void *data, size_t size)
{
    *out = memory_zalloc(sizeof **out);
    **out = (hf_backup_part){.verdict = data != NULL ? HF_OK : HF_REFUSED,
                             .message = data != NULL ? "done" : "it is gone",
                             .data = data,
                             .size = size};
    return (*out)->verdict;
}

static hf_verdict read_part(const char *endpoint, uint32_t file, uint64_t offset,
                            hf_backup_part **out)
{
    static char table[PART_BYTES];
    if (file == 1) {
        return give(out, strrchr(endpoint, ':') + 1, 3);
    }
    if (offset > 0 && is_told(endpoint, '-')) {
        return give(out, NULL, 0);
    }
    memset(table, 'a', sizeof table);
    uint64_t left = TABLE_BYTES - offset;
    return give(out, table, left < PART_BYTES ? (size_t)left : PART_BYTES);
}

int hf_submit_read_backup(hf_client *, const char *endpoint, const char *,
                          const hf_backup_range *range, const hf_call_options *,
                          hf_backup_part_callback callback, void *user)
{
    hf_backup_part *part;
    read_part(endpoint, range->file, range->offset, &part);
    callback(user, part);
    return 0;
}

hf_verdict hf_finish_backup(hf_client *client, const char *endpoint, const char *backup_id,
                            const hf_call_options *options, hf_backup_part **out)
{
    (void)client;
    (void)endpoint;
    (void)backup_id;
    (void)options;
    return give(out, "description", strlen("description"));
}

hf_verdict hf_confirm_backup(hf_client *client, const char *endpoint, const char *backup_id,
                             const hf_call_options *options)
{
    return hf_abandon_backup(client, endpoint, backup_id, options);
}

hf_verdict hf_abandon_backup(hf_client *client, const char *endpoint, const char *backup_id,
                             const hf_call_options *options)
{
    (void)client;
    (void)endpoint;
    (void)backup_id;
    (void)options;
    return HF_OK;
}
