/*
 * playground_directory.h - where a playground keeps its nodes, and what they were made with: a
 * directory can be used again, with the number of nodes and the ports that it had.
 */
#ifndef CLUSTER_PLAYGROUND_DIRECTORY_H
#define CLUSTER_PLAYGROUND_DIRECTORY_H

#include <limits.h>

#include "base/error.h"

struct playground_layout {
    int nodes; /* 0: not said */
    int port;  /* the first of two for each node; 0: not said */
    bool has_gateway;
    int gateway_port; /* 0: not said. The directory keeps neither: a gateway has no data */
};

struct playground_directory {
    char path[PATH_MAX]; /* "": there is none */
    bool is_new;         /* nothing in it says with what its nodes were made */
    bool is_temporary;   /* it was not asked for, and goes away at the end */
};

/* Makes the directory, or takes the one that is there; given NULL: a temporary one. `layout` is
 * what the command line asks for, and afterwards what the directory has, as far as it has one. */
bool playground_directory_open(struct playground_directory *directory, const char *given,
                               struct playground_layout *layout, struct error *error);

/* Of a new one: notes with what its nodes are made. Only when the ports are known to be good, for
 * another attempt may choose others. */
bool playground_directory_keep_layout(const struct playground_directory *directory,
                                      const struct playground_layout *layout, struct error *error);

/* Removes a temporary one; says so on stderr where that fails. */
void playground_directory_leave(const struct playground_directory *directory);

#endif
