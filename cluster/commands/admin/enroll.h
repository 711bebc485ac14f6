/*
 * enroll.h - the calls that enroll an empty node in a cluster, shared by `cluster init`, `cluster
 * replace` and `cluster add --node`. Enrollment has two phases: prepare stores a plan on the node,
 * and commit makes the node start as a member.
 *
 * A function that returns false has reported the failure and set the exit code.
 */
#ifndef CLUSTER_ENROLL_H
#define CLUSTER_ENROLL_H

#include "every_node.h"

/* The timeout of a request for a node's status or enrollment state. */
#define ENROLL_QUERY_TIMEOUT_MS 5000

/* One node of a survey (see below). */
struct surveyed {
    hf_client *client;
    char *endpoint;
    hf_enrollment *answer; /* set by survey_ask; its verdict may be a failure */
};

/* A set of nodes and their enrollment states. */
struct survey {
    struct surveyed nodes[NODES_MAX];
    size_t count;
};

/* Adds a node to the survey. Does nothing if the endpoint is empty or a duplicate, or if the survey
 * is full. */
void survey_add(struct survey *survey, const char *endpoint);
/* Queries the enrollment state of all nodes in parallel. */
void survey_ask(struct survey *survey, const struct cli *cli);
void survey_free(struct survey *survey);

/* Reports a failed call to one node. Always returns false. */
bool enroll_fail(struct cli *cli, const char *endpoint, const hf_enrollment *answer);

/* Stores the plan on the node, and replaces node->answer with the node's new state. */
bool enroll_prepare(struct cli *cli, struct surveyed *node, const hf_enrollment_plan *plan);
/* Commits the plan that node->answer describes. */
bool enroll_commit(struct cli *cli, const struct surveyed *node);

#endif
