/*
 * provenance.h - identifies what a run tested: the source commit, the node binary and the kernel.
 *
 * A value that cannot be determined is set to "unknown", and the run continues.
 */
#ifndef JEPSEN_PROVENANCE_H
#define JEPSEN_PROVENANCE_H

struct provenance {
    /* Commit of the source tree that contains this program, with "-dirty" if it is modified. */
    char commit[128];
    char sha256[72];   /* checksum of the node binary */
    char version[128]; /* output of its --version option */
    char kernel[256];
};

/* Fills in `provenance` for the node binary `program`. `planted` names the bug that was
 * deliberately built in to test the checkers, or is NULL for a normal build. */
void provenance_find(struct provenance *provenance, const char *program, const char *planted);

#endif
