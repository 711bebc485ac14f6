/*
 * option_members.h - the nodes that found a cluster, as --initial-cluster lists them.
 */
#ifndef NODE_OPTION_MEMBERS_H
#define NODE_OPTION_MEMBERS_H

#include "options.h"

/* Members, with commas between. Their addresses are views into options->initial_cluster, whose
 * commas become NULs. */
bool option_members_take(struct node_options *options, const char *where, struct error *error);

/* Splits options->join into options->join_addresses and options->join_hosts. */
bool option_join_take(struct node_options *options, const char *where, struct error *error);

#endif
