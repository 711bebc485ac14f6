/*
 * checks_lost_tail.c - what is checked of a node whose log has lost its end (rule 16).
 */
#include "checks_internal.h"

void checks_tail_lost(struct checks *checks, size_t node)
{
    struct node_view *view = &checks->nodes[node];
    view->lost_term = view->term;
    view->is_tail_unseen = true;
    view->lacks_tail = true;
}

bool checks_lacks_tail(const struct checks *checks, size_t node)
{
    return checks->nodes[node].lacks_tail;
}

void checks_tail_written(struct node_view *view)
{
    const struct known *last = checks_log_at(&view->disk, view->disk.last);
    if (last != NULL && last->entry->term > view->lost_term) {
        view->lacks_tail = false;
    }
}

/* A leader may still count the node's acknowledgements, as it may those of a wiped node. */
void checks_tail_found(struct checks *checks, size_t node, const struct known_log *found)
{
    struct node_view *view = &checks->nodes[node];
    node_set bit = (node_set)1 << node;
    bool had_committed = false;
    while (view->disk.last > 0 &&
           checks_log_at(found, view->disk.last) != view->disk.items[view->disk.last - 1]) {
        struct known *known = view->disk.items[--view->disk.last];
        known->on_disks &= ~bit;
        known->on_lost |= bit;
        had_committed = had_committed || known->committed;
    }
    checks->world->stats.counts[STAT_LOST_COMMITTED] += had_committed;
    if (view->applied_most > found->last) {
        view->applied_most = found->last; /* applied in an earlier life, but never flushed */
    }
    view->is_tail_unseen = false;
}

void checks_tail_allows_vote(struct checks *checks, size_t node)
{
    if (checks_lacks_tail(checks, node)) {
        world_fail(checks->world, CHECK_VOTE,
                   "n%zu takes part in an election, but has lost entries in term %" PRIu64,
                   node + 1, checks->nodes[node].lost_term);
    }
}

void checks_tail_reported(struct checks *checks, size_t node)
{
    if (checks->nodes[node].lost_term == 0) {
        world_fail(checks->world, CHECK_REPAIR, "n%zu reports lost entries, but has lost none",
                   node + 1);
    }
}
