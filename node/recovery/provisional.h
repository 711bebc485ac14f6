/*
 * provisional.h - detects a recovered cluster that has not gone into service yet.
 *
 * A recovered cluster is provisional while it has one member and has executed no client command. A
 * rehearsal is provisional whenever it has one member. Nothing is lost if such a cluster does not
 * serve, so each of its starts checks that it is not a mistake (fence_default.h, sibling_check.h).
 */
#ifndef NODE_PROVISIONAL_H
#define NODE_PROVISIONAL_H

#include "core/core.h"

/* Call it between core_open and core_start. Fails only on a disk error. */
[[nodiscard]] bool provisional_detect(const struct core *core, bool *is_provisional,
                                      struct error *error);

#endif
