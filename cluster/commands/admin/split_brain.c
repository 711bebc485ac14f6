/*
 * split_brain.c - reports nodes that should form one cluster, but belong to several. See
 * split_brain.h.
 */
#include "split_brain.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "output/table.h"

bool split_brain_print_other_clusters(const struct nodes *nodes, const char *prefix)
{
    const hf_status *most_current = nodes_most_current(nodes);
    bool found = false;
    for (size_t i = 0; i < nodes->count; i++) {
        const struct node_answer *node = &nodes->items[i];
        if (node_answered(node) &&
            strcmp(node->status->cluster_id, most_current->cluster_id) != 0) {
            fprintf(stderr,
                    "%s%s belongs to another cluster: %s, not %s. If a backup was restored on "
                    "several nodes, keep one of them and add the others with empty directories\n",
                    prefix, node->endpoint, node->status->cluster_id, most_current->cluster_id);
            found = true;
        }
    }
    return found;
}

bool split_brain_print(const struct nodes *nodes, const char *prefix)
{
    bool found = split_brain_print_other_clusters(nodes, prefix);
    for (size_t i = 0; i < nodes->count; i++) {
        const struct node_answer *node = &nodes->items[i];
        if (node_answered(node) && node->status->split_brain[0] != '\0') {
            struct buffer text = {0};
            append_printable(&text, bytes_of_string(node->status->split_brain));
            fprintf(stderr, "%snode %" PRIu64 ": %.*s\n", prefix, node->node_id, (int)text.len,
                    (const char *)text.data);
            buffer_free(&text);
            found = true;
        }
    }
    return found;
}
