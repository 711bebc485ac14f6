/*
 * review.h - checks a command against the ledger before it is sent, and objects to it if it would
 * probably put the wrong units on sale or take the wrong units out.
 *
 * The checks cannot tell a new command from the retry of one that has succeeded. The caller
 * therefore sends a command that has an objection as a probe (base/probe.h), and reports the
 * objection only if the ledger has no result to replay.
 */
#ifndef CLUSTER_REVIEW_H
#define CLUSTER_REVIEW_H

#include "cli/cli.h"

/* Returns the option --yes if the kind of command has checks that it skips, and otherwise NULL. */
const struct command_option *review_options_of(hf_command_kind kind);

/* Passes --yes on in the request, if the ledger has such a check itself. Sets *objection to a
 * message (a kept_text), or to NULL. Returns false after reporting that the cluster did not answer.
 */
bool review_request(struct cli *cli, hf_request *request, const char **objection);

/* Returns true if a probe's verdict shows that the ledger has not seen the command. */
static inline bool probe_is_unmatched(hf_verdict verdict)
{
    return verdict == HF_REQUEST_EXPIRED || verdict == HF_INVALID_ARGUMENT;
}

#endif
