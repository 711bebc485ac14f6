/*
 * machine_memory.h - how much memory the nodes on this machine take unless they are told otherwise.
 */
#ifndef BASE_MACHINE_MEMORY_H
#define BASE_MACHINE_MEMORY_H

#include <stdint.h>

/* The lowest memory limit of this process's cgroup and its ancestors, in cgroup v1 or v2;
 * UINT64_MAX if there is none. `root` precedes /proc and /sys: "" except in tests. */
uint64_t machine_cgroup_limit(const char *root);

/* The budget of each of `nodes` nodes. Together they get a quarter of the machine's memory or half
 * of the cgroup's limit, whichever is less: the page cache needs memory too. Whole MiB, and at
 * least MIN_MEMORY_BYTES. */
uint64_t machine_memory_share(uint64_t machine_bytes, uint64_t cgroup_bytes, unsigned nodes);
/* The same, for this machine and this process. */
uint64_t machine_default_memory(unsigned nodes);

#endif
