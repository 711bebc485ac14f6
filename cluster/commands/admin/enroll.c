/*
 * enroll.c - the calls that enroll an empty node in a cluster. See enroll.h.
 *
 * Enrollment has two phases: prepare stores a plan on the node, and commit starts the node as a
 * member. A survey is a list of nodes, each with the enrollment state that it reported.
 */
#include "enroll.h"

#include <stdlib.h>
#include <string.h>

/* The timeout of a prepare or commit call. Both sync files, and a commit also creates a
 * database. */
#define CHANGE_TIMEOUT_MS 60000

void survey_add(struct survey *survey, const char *endpoint)
{
    for (size_t i = 0; i < survey->count; i++) {
        if (strcmp(survey->nodes[i].endpoint, endpoint) == 0) {
            return;
        }
    }
    if (endpoint[0] != '\0' && survey->count < NODES_MAX) {
        survey->nodes[survey->count++] = (struct surveyed){.endpoint = memory_strdup(endpoint)};
    }
}

static void ask(void *item)
{
    struct surveyed *node = item;
    const hf_call_options options = {.timeout_ms = ENROLL_QUERY_TIMEOUT_MS};
    hf_verdict verdict = hf_get_enrollment(node->client, node->endpoint, &options, &node->answer);
    (void)verdict; /* the verdict is also stored in node->answer */
}

void survey_ask(struct survey *survey, const struct cli *cli)
{
    for (size_t i = 0; i < survey->count; i++) {
        survey->nodes[i].client = cli->client;
    }
    run_in_parallel(ask, survey->nodes, survey->count, sizeof survey->nodes[0]);
}

void survey_free(struct survey *survey)
{
    for (size_t i = 0; i < survey->count; i++) {
        free(survey->nodes[i].endpoint);
        hf_free(survey->nodes[i].answer);
    }
    survey->count = 0;
}

bool enroll_fail(struct cli *cli, const char *endpoint, const hf_enrollment *answer)
{
    cli_fail_node(cli, endpoint, answer->verdict, answer->message, "");
    return false;
}

static bool fail_change(struct cli *cli, const char *endpoint, const hf_enrollment *answer)
{
    return cli_fail(cli, exit_code_of(answer->verdict),
                    "%s: %s; it is safe to run the same command again", endpoint, answer->message);
}

bool enroll_prepare(struct cli *cli, struct surveyed *node, const hf_enrollment_plan *plan)
{
    const hf_call_options options = {.timeout_ms = CHANGE_TIMEOUT_MS};
    hf_enrollment *answer;
    hf_verdict verdict =
        hf_prepare_enrollment(cli->client, node->endpoint, plan, &options, &answer);
    hf_free(node->answer);
    node->answer = answer;
    return verdict == HF_OK || fail_change(cli, node->endpoint, answer);
}

bool enroll_commit(struct cli *cli, const struct surveyed *node)
{
    const hf_call_options options = {.timeout_ms = CHANGE_TIMEOUT_MS};
    hf_enrollment *answer;
    bool committed = hf_commit_enrollment(cli->client, node->endpoint, node->answer->cluster_id,
                                          node->answer->node_id, &options, &answer) == HF_OK ||
                     fail_change(cli, node->endpoint, answer);
    hf_free(answer);
    return committed;
}
