/* previous_release.c - see previous_release.h. */
#include "previous_release.h"

#include "base/limits.h"
#include "base/released.h"
#include "required_version.h"

static struct ledger_versions versions_of(struct cli *cli)
{
    static struct ledger_versions versions;
    static bool is_read;
    if (!is_read) {
        versions = cli_read_ledger_versions(cli, RELEASED_LEDGER_VERSION + 1);
        is_read = true;
    }
    return versions;
}

bool ledger_has_previous_rules(struct cli *cli)
{
    return versions_of(cli).current <= RELEASED_LEDGER_VERSION;
}

void request_drop_new_flags(struct cli *cli, hf_request *request)
{
    if (!request->reactivate && !request->reuse_id) {
        return;
    }
    /* Upgraded nodes get the flags before the raise, or they would count the call as one that lacks
     * them. If no node has reported a version, a clear refusal is better than a dropped flag. */
    const struct ledger_versions versions = versions_of(cli);
    if (versions.current != 0 && versions.current <= RELEASED_LEDGER_VERSION &&
        versions.ready <= RELEASED_LEDGER_VERSION) {
        request->reactivate = request->reuse_id = false;
    }
}

size_t keys_per_read(struct cli *cli, size_t count)
{
    bool is_batched = count > 1 && (versions_of(cli).current > RELEASED_LEDGER_VERSION ||
                                    versions_of(cli).ready > RELEASED_LEDGER_VERSION);
    return is_batched ? LIMIT_PAGE_ROWS : 1;
}
