/*
 * run.h - one complete run. It sets up a sandbox, a network, nodes and clients, injects faults, and
 * analyzes the history that the clients recorded.
 *
 * Files are written as early as possible, so that a crashed run still leaves evidence. The order is
 * test.edn, the history and the nodes' logs, the contents of the nodes' disks, and finally the
 * results and plots. The disk contents are deleted if the checkers find the run valid. When the run
 * ends, the sandbox removes all processes, mounts and devices.
 *
 * run_execute must be called in a single-threaded process, because the sandbox requires it.
 */
#ifndef JEPSEN_RUN_H
#define JEPSEN_RUN_H

#include <limits.h>

#include "run_options.h"
#include "stage.h"

/* The values are the program's exit codes. */
enum run_status { RUN_VALID = 0, RUN_INVALID = 1, RUN_FAILED = 2, RUN_UNKNOWN = 3 };

/* The result of a run. It lives in memory that is shared with the parent process. */
struct run_result {
    char directory[PATH_MAX]; /* empty until the directory has been created */
    bool interrupted;
    uint64_t operations;
    uint64_t answered; /* operations that succeeded or were refused */
    /* Operations whose outcome is unknown. */
    uint64_t unknown;
    struct client_traffic traffic;
    struct joining_reads joining_reads;
    uint32_t faults;
    int64_t longest_ms;   /* longest recovery time */
    uint64_t resumptions; /* number of times that change feed consumers resumed */
    uint32_t fault_counts[CHAOS_CHOSEN_MAX]; /* how often each nemesis in the options ran */
};

struct run_options {
    const struct chaos_options *chaos;
    const struct workload *workload;
    uint64_t seed;
};

/* Executes a run and returns its status, with which the caller must exit. Entering the sandbox
 * forks, so this function normally returns in the child process inside the sandbox. It returns
 * in the calling process only if the sandbox was not entered. The cause of RUN_FAILED is printed
 * to stderr. */
enum run_status run_execute(const struct run_options *options, struct run_result *result);

#endif
