/*
 * required_version.h - the one ledger version that the command line requires for commands that rely
 * on the ledger's rules, such as imports. It is the newest version of the previous release.
 */
#ifndef CLUSTER_REQUIRED_VERSION_H
#define CLUSTER_REQUIRED_VERSION_H

#include "cli.h"

/* Connects, and waits for a new cluster to raise its version. Returns false after reporting that
 * the cluster does not answer, or that its version is too old. */
bool cli_require_ledger_version(struct cli *cli);

#endif
