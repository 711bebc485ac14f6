/* machine_memory.h - computes the default memory budget of the nodes on this machine. */
#ifndef BASE_MACHINE_MEMORY_H
#define BASE_MACHINE_MEMORY_H

#include <stdint.h>

/* Returns the lowest memory limit of this process's cgroup and its ancestors, in cgroup v1 or v2,
 * or UINT64_MAX if there is none. `root` is a prefix for /proc and /sys, and is "" except in
 * tests. */
uint64_t machine_cgroup_limit(const char *root);

/* Returns the memory budget of one node, if `nodes` nodes share the machine. Together they get a
 * quarter of the machine's memory or half of the cgroup's limit, whichever is less. The rest is
 * left for the page cache, among other uses. The result is in bytes. It is a multiple of 1 MiB, and
 * at least MIN_MEMORY_BYTES. */
uint64_t machine_memory_share(uint64_t machine_bytes, uint64_t cgroup_bytes, unsigned nodes);
/* Returns machine_memory_share for this machine and this process's cgroup. */
uint64_t machine_default_memory(unsigned nodes);

#endif
