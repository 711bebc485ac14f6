/*
 * choose.c - activates a planted bug (base/planted.h) in holdfastd-planted before main runs. The
 * environment variable HOLDFAST_PLANTED names the bug. If the variable is unset or the name is
 * unknown, the process exits, because a test that silently ran without its bug would prove nothing.
 */
#include <stdio.h>
#include <stdlib.h>

#include "base/planted.h"

__attribute__((constructor)) static void choose(void)
{
    const char *name = getenv("HOLDFAST_PLANTED");
    if (name == NULL || !planted_choose(name)) {
        fprintf(stderr,
                "holdfastd-planted: HOLDFAST_PLANTED=%s: name a bug of base/planted.h, or use "
                "holdfastd\n",
                name != NULL ? name : "");
        exit(2);
    }
}
