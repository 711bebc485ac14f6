/*
 * embedded.h - files that a program carries in itself, so that they can't be missing, nor be of
 * another release. base/embed makes such a list; who uses it declares it: extern const struct
 * embedded_file console_files[];
 */
#ifndef BASE_EMBEDDED_H
#define BASE_EMBEDDED_H

#include "base/bytes.h"

struct embedded_file {
    /* "/console/index.html": / is the root of the sources. NULL: the list's end. */
    const char *name;
    struct bytes content;
};

#endif
