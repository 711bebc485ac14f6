/*
 * enroll.h - the enrollment calls that `cluster init`, `cluster replace` and `cluster add --node`
 * share. Functions that return false have reported the failure and set the exit code.
 */
#ifndef CLUSTER_ENROLL_H
#define CLUSTER_ENROLL_H

#include "every_node.h"

/* How long one node may take to answer a question. */
#define ENROLL_ASK_MS 5000

struct surveyed {
    hf_client *client;
    char *endpoint;
    hf_enrollment *answer; /* set by survey_ask; its verdict may be a failure */
};

/* A set of nodes, each asked for its enrollment. */
struct survey {
    struct surveyed nodes[NODES_MOST];
    size_t count;
};

/* Ignores an empty endpoint, a duplicate, and any beyond NODES_MOST. */
void survey_add(struct survey *survey, const char *endpoint);
/* Asks all nodes at the same time. */
void survey_ask(struct survey *survey, const struct verb *verb);
void survey_free(struct survey *survey);

/* Reports a call to one node that has failed. Returns false. */
bool enroll_fail(struct verb *verb, const char *endpoint, const hf_enrollment *answer);

/* Replaces node->answer by the node's new state. */
bool enroll_prepare(struct verb *verb, struct surveyed *node, const hf_enrollment_plan *plan);
/* Commits what node->answer says that the node is prepared for. */
bool enroll_commit(struct verb *verb, const struct surveyed *node);

#endif
