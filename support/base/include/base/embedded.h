/*
 * embedded.h - files that are compiled into a program, so that they are always present and match
 * its release.
 *
 * The script base/embed generates an array of these. The code that uses an array declares it:
 *
 *   extern const struct embedded_file console_files[];
 */
#ifndef BASE_EMBEDDED_H
#define BASE_EMBEDDED_H

#include "base/bytes.h"

struct embedded_file {
    /* The path from the root of the source tree, such as "/console/index.html". NULL ends the
     * array. */
    const char *name;
    struct bytes content;
};

#endif
