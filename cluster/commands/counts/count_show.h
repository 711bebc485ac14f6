/*
 * count_show.h - shared by the verbs on stocktakings.
 */
#ifndef CLUSTER_COUNT_SHOW_H
#define CLUSTER_COUNT_SHOW_H

#include "cli/verb.h"

/* The first operand. False: it is none, and that has been said. */
bool take_count_id(struct verb *verb, const char **id);

#endif
