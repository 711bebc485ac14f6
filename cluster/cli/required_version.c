/* required_version.c - see required_version.h. */
#include "required_version.h"

#include <sys/param.h>
#include <time.h>

#include "base/limits.h"
#include "base/released.h"

/* The ledger version of a new cluster, until its leader raises it. */
#define INITIAL_VERSION 1
#define RAISE_WAIT_MS   (BOOTSTRAP_WAIT_MS + 1000)
#define RAISE_POLL_MS   20
/* A short timeout, so that an unresponsive node does not prevent querying the others. */
#define STATUS_TIMEOUT_MS 2000

struct ledger_versions cli_read_ledger_versions(struct cli *cli, unsigned wanted)
{
    struct ledger_versions versions = {};
    struct endpoints endpoints;
    if (!cli_split_endpoints(cli, &endpoints)) {
        return versions;
    }
    const hf_call_options options = {.timeout_ms = STATUS_TIMEOUT_MS};
    for (size_t i = 0; i < endpoints.count && versions.current < wanted; i++) {
        hf_status *status;
        if (hf_get_status(cli->client, endpoints.each[i], &options, &status) == HF_OK) {
            versions.current = MAX(versions.current, status->ledger_version);
            versions.ready = MAX(versions.ready, status->ledger_version_ready);
        }
        hf_free(status);
    }
    endpoints_free(&endpoints);
    return versions;
}

static unsigned reported_version(struct cli *cli)
{
    return cli_read_ledger_versions(cli, RELEASED_LEDGER_VERSION).current;
}

static bool await_leader(struct cli *cli)
{
    hf_settings *settings;
    hf_verdict verdict = CLI_CALL(cli, hf_get_settings(cli->client, NULL, &settings));
    bool is_answered = verdict >= 0 || verdict == HF_DENIED;
    if (!is_answered) {
        cli_fail_call(cli, verdict, settings->message, NULL);
    }
    hf_free(settings);
    return is_answered;
}

static bool await_version(struct cli *cli)
{
    const struct timespec pause = {.tv_nsec = RAISE_POLL_MS * 1000000L};
    uint64_t until_ns = clock_now_ns() + RAISE_WAIT_MS * UINT64_C(1000000);
    unsigned version;
    while ((version = reported_version(cli)) == INITIAL_VERSION && clock_now_ns() < until_ns) {
        nanosleep(&pause, NULL);
    }
    /* If no node reports a version, the ledger still refuses the fields that it lacks. */
    return version == 0 || version >= RELEASED_LEDGER_VERSION ||
           cli_fail(cli, EXIT_CODE_REFUSED,
                    "this command requires ledger version %u, but the cluster is at version %u; "
                    "nothing was changed. Raising it cannot be undone. To raise it, run: holdfast "
                    "cluster upgrade --to %u",
                    RELEASED_LEDGER_VERSION, version, RELEASED_LEDGER_VERSION);
}

bool cli_require_ledger_version(struct cli *cli)
{
    return cli_connect(cli) && (reported_version(cli) >= RELEASED_LEDGER_VERSION ||
                                (await_leader(cli) && await_version(cli)));
}
