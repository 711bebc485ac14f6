/* required_version.c - see required_version.h. */
#include "required_version.h"

#include <time.h>

#include "base/limits.h"
#include "base/released.h"

/* The ledger version of a new cluster, until its leader raises it. */
#define INITIAL_VERSION 1
#define RAISE_WAIT_MS   (BOOTSTRAP_WAIT_MS + 1000)
#define RAISE_POLL_MS   20
/* A short timeout, so that an unresponsive node does not prevent querying the others. */
#define STATUS_TIMEOUT_MS 2000

/* Returns the highest version that an endpoint reports, because a node may lag, or 0. */
static unsigned reported_version(struct cli *cli, const struct endpoints *endpoints)
{
    unsigned version = 0;
    const hf_call_options options = {.timeout_ms = STATUS_TIMEOUT_MS};
    for (size_t i = 0; i < endpoints->count && version < RELEASED_LEDGER_VERSION; i++) {
        hf_status *status;
        if (hf_get_status(cli->client, endpoints->each[i], &options, &status) == HF_OK &&
            status->ledger_version > version) {
            version = status->ledger_version;
        }
        hf_free(status);
    }
    return version;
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

static bool await_version(struct cli *cli, const struct endpoints *endpoints)
{
    const struct timespec pause = {.tv_nsec = RAISE_POLL_MS * 1000000L};
    uint64_t until_ns = clock_now_ns() + RAISE_WAIT_MS * UINT64_C(1000000);
    unsigned version;
    while ((version = reported_version(cli, endpoints)) == INITIAL_VERSION &&
           clock_now_ns() < until_ns) {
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
    struct endpoints endpoints;
    if (!cli_connect(cli) || !cli_split_endpoints(cli, &endpoints)) {
        return false;
    }
    bool good = reported_version(cli, &endpoints) >= RELEASED_LEDGER_VERSION ||
                (await_leader(cli) && await_version(cli, &endpoints));
    endpoints_free(&endpoints);
    return good;
}
