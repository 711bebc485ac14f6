/*
 * change.c - sends one command.
 *
 * The verdict is printed as a result even if it is a refusal. If the cluster does not answer, the
 * exit code is 3. If the outcome is unknown, the exit code is 4, and the error shows the request
 * id.
 */
#include "change.h"

#include "base/probe.h"
#include "cli/checks/review.h"
#include "cli/previous_release.h"
#include "cli/results/change_output.h"

struct change_outcome change_run_request(struct cli *cli, hf_request *request)
{
    struct change_outcome outcome = {.is_unfinished = false};
    const char *objection;
    if (!review_request(cli, request, &objection)) {
        return outcome;
    }
    if (cli->collector != NULL) {
        cli->collector->take(cli->collector->user, request, objection);
        return outcome;
    }
    if (!cli_connect(cli)) {
        return outcome;
    }
    request_drop_new_flags(cli, request);
    request->command.request_id = cli->request_id;
    if (objection != NULL) {
        request->command.requested_at_ms = PROBE_TIME_MS;
    }
    hf_result *result; /* the library sets `result` even on failure */
    hf_verdict verdict = CLI_CALL(cli, hf_call_request(cli->client, request, NULL, &result));
    if (objection != NULL && probe_is_unmatched(verdict)) {
        cli_fail(cli, EXIT_CODE_USAGE, "%s", objection);
    } else if (verdict < 0) {
        cli_fail_call(cli, verdict, result->message, result);
    } else {
        change_show(cli, request, result);
    }
    if (verdict == HF_OK) {
        const hf_count_totals *count = hf_result_count(result);
        const hf_v1_undo_totals *undo = hf_result_message(result)->undo;
        bool has_unposted_lines = count != NULL && request->command.kind == HF_POST_COUNT &&
                                  count->posted < count->counted;
        outcome.is_unfinished = has_unposted_lines || (undo != NULL && !undo->done);
    }
    hf_free(result);
    return outcome;
}
