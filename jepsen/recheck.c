/*
 * recheck.c - analyzes a stored run again.
 *
 *   recheck STORE_DIR [--dry]
 *
 * The program reads the run's history.edn, the checker options in its test.edn, and its nodes'
 * logs. It prints each checker's result. Without --dry, it also rewrites results.edn, the timeline
 * and the plots.
 *
 * The exit status is 0 for valid, 1 for invalid, 2 for a usage or I/O error, and 3 for unknown.
 */
#include <stdio.h>

#include "report.h"

int main(int argc, char **argv)
{
    bool dry = argc == 3 && strcmp(argv[2], "--dry") == 0;
    if ((argc != 2 && !dry) || argv[1][0] == '-') {
        fprintf(stderr, "usage: recheck STORE_DIR [--dry]\n");
        return REPORT_UNREADABLE;
    }
    struct error error;
    enum report_status status = report_run(argv[1], dry, &error);
    if (status == REPORT_UNREADABLE) {
        fprintf(stderr, "recheck: %s\n", error.text);
    }
    return (int)status;
}
