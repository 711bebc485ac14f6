/*
 * flips.h - changes one byte of a file, for the nemeses (fault injectors) that damage disks.
 */
#ifndef JEPSEN_FLIPS_H
#define JEPSEN_FLIPS_H

#include <stdint.h>

#include "base/error.h"

/* Inverts the bits of `mask` in the byte at offset `at`, and syncs the file. A file that no
 * longer exists is not an error. */
[[nodiscard]] bool flip_bits(const char *path, uint64_t at, uint8_t mask, struct error *error);

#endif
