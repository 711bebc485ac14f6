/* exit_code.h - the exit codes of all subcommands. Scripts rely on these numbers. */
#ifndef CLUSTER_EXIT_CODE_H
#define CLUSTER_EXIT_CODE_H

enum exit_code : int {
    EXIT_CODE_DONE = 0,
    EXIT_CODE_REFUSED = 1,         /* the ledger refused the command, or a check found a problem */
    EXIT_CODE_USAGE = 2,           /* wrong usage, an invalid input file, or a local failure */
    EXIT_CODE_UNREACHED = 3,       /* the cluster did not answer, and nothing was changed */
    EXIT_CODE_OUTCOME_UNKNOWN = 4, /* the change may have been applied; retry with the same id */
};

#endif
