/*
 * option_members.h - parses the node lists in --initial-cluster and --join. In both functions,
 * `where` says where the option was set, and is the prefix of error messages.
 */
#ifndef NODE_OPTION_MEMBERS_H
#define NODE_OPTION_MEMBERS_H

#include "options.h"

/* Parses options->initial_cluster into options->members. The commas in the string are replaced with
 * NULs, and the members' addresses point into that string. */
[[nodiscard]] bool option_members_parse(struct node_options *options, const char *where,
                                        struct error *error);

/* Splits options->join into options->join_addresses and options->join_hosts. */
[[nodiscard]] bool option_join_parse(struct node_options *options, const char *where,
                                     struct error *error);

#endif
