/*
 * identity.h - determines the node's id, from its data directory or, for a new directory, from its
 * options.
 *
 *   Directory  Options                  The node
 *   new        --join                   waits to be enrolled (join/waiting.h)
 *   new        --id, --initial-cluster  bootstraps the cluster with the other initial members
 *   new        --id, --cluster-id       waits for the leader, after `holdfast cluster add`
 *   existing   any                      resumes; the options must agree with the directory
 *
 * Nothing on disk is changed.
 */
#ifndef NODE_IDENTITY_H
#define NODE_IDENTITY_H

#include "options.h"

enum identity_outcome {
    IDENTITY_FOUND,
    IDENTITY_AWAITS_ENROLLMENT, /* the node is empty and must wait to be enrolled */
    IDENTITY_INCOMPLETE,        /* required options are missing */
    IDENTITY_UNREADABLE,
};

/* Returns true if the data directory at the path `data` contains a manifest. */
bool identity_has_manifest(const char *data);

/* Sets options->id from the data directory if --id was not given. */
enum identity_outcome identity_find(struct node_options *options, struct error *error);

#endif
