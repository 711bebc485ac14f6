/*
 * build.h - the ledger version that this build of holdfastd supports, and its wall clock.
 *
 * These functions are in a separate file so that tests can link a replacement
 * (tests/integration/next_build.c), which simulates a future release or a wrong clock.
 */
#ifndef NODE_BUILD_H
#define NODE_BUILD_H

#include <stdint.h>

/* Returns the highest ledger version that this build supports. */
uint16_t build_ledger_version_known(void);
/* Returns the system's Unix time in milliseconds. */
int64_t build_wall_ms(void);

#endif
