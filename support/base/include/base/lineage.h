/*
 * lineage.h - records the nodes from which a node's state was copied by snapshot. The record is
 * kept until the state has been verified. A lineage consists of the node that sent the snapshot,
 * plus that node's own lineage.
 *
 * A copy inherits any error in the original, and has the same digest. The nodes compare their
 * digests by majority vote, and a copy is no independent evidence. Two states therefore count as
 * one vote if one was copied from the other, or if both were copied from a third state
 * (node/core/digests.h; docs/internals/decisions.md, 11).
 *
 * A lineage is a plain value, with distinct ids in insertion order. If it overflows, it becomes
 * LINEAGE_ANYBODY, and the state is treated as a copy of every other state.
 */
#ifndef BASE_LINEAGE_H
#define BASE_LINEAGE_H

#include <stddef.h>
#include <stdint.h>

#include "base/limits.h"

#define LINEAGE_ANYBODY UINT64_C(0) /* no node has this id */

struct lineage {
    uint32_t count; /* 0 if the state is not a copy, or has been verified */
    uint64_t ids[LIMIT_LINEAGE];
};

static inline bool lineage_has(const struct lineage *lineage, uint64_t id)
{
    for (uint32_t i = 0; i < lineage->count; i++) {
        if (lineage->ids[i] == id || lineage->ids[i] == LINEAGE_ANYBODY) {
            return true;
        }
    }
    return false;
}

static inline void lineage_add(struct lineage *lineage, uint64_t id)
{
    if (lineage_has(lineage, id)) {
        return;
    }
    if (id == LINEAGE_ANYBODY || lineage->count == LIMIT_LINEAGE) {
        *lineage = (struct lineage){.count = 1, .ids = {LINEAGE_ANYBODY}};
        return;
    }
    lineage->ids[lineage->count++] = id;
}

static inline bool lineage_is_equal(const struct lineage *a, const struct lineage *b)
{
    bool equal = a->count == b->count;
    for (uint32_t i = 0; equal && i < a->count; i++) {
        equal = a->ids[i] == b->ids[i];
    }
    return equal;
}

/* Returns true if one node's state was copied from the other's, or if both have a common source. */
static inline bool lineage_is_shared(uint64_t a_id, const struct lineage *a, uint64_t b_id,
                                     const struct lineage *b)
{
    if (lineage_has(a, b_id) || lineage_has(b, a_id)) {
        return true;
    }
    for (uint32_t i = 0; i < a->count; i++) {
        if (lineage_has(b, a->ids[i])) {
            return true;
        }
    }
    return false;
}

#endif
