/*
 * required_version.h - the one ledger version that the command line requires for commands that rely
 * on the ledger's rules, such as imports. It is the newest version of the previous release.
 */
#ifndef CLUSTER_REQUIRED_VERSION_H
#define CLUSTER_REQUIRED_VERSION_H

#include "cli.h"

/* The highest versions that the endpoints report, because a node may lag. 0 if none does. */
struct ledger_versions {
    unsigned current;
    unsigned ready; /* that all members support */
};
/* Stops at the first endpoint whose ledger has the version `wanted`. `cli` must be connected. */
struct ledger_versions cli_read_ledger_versions(struct cli *cli, unsigned wanted);

/* Connects, and waits for a new cluster to raise its version. Returns false after reporting that
 * the cluster does not answer, or that its version is too old. */
bool cli_require_ledger_version(struct cli *cli);

#endif
