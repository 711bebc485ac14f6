/*
 * machine_memory.c - reads the machine's memory size and cgroup limits. A cgroup file that is
 * missing or holds no number ("max") sets no limit.
 */
#include "base/machine_memory.h"

#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/limits.h"

static uint64_t lower(uint64_t a, uint64_t b)
{
    return a < b ? a : b;
}

/* Returns the number in the file, or UINT64_MAX if the file is missing or holds no number. */
static uint64_t read_limit(const char *path)
{
    char text[32];
    char *end = text;
    uint64_t limit = 0;
    FILE *file = fopen(path, "re");
    if (file != NULL) {
        limit = fgets(text, sizeof text, file) != NULL ? strtoull(text, &end, 10) : 0;
        fclose(file);
    }
    return end != text ? limit : UINT64_MAX;
}

/* Returns the lowest limit of the group and all of its ancestors, including the root of the
 * mount. The root matters in a container: /proc may give the group's path on the host, while the
 * container sees that group as the root of the mount. */
static uint64_t lowest_limit(const char *root, const char *mount, const char *group,
                             const char *name)
{
    uint64_t limit = UINT64_MAX;
    /* Drop one path component at a time: "/a/b", then "/a", then "" for the root. */
    for (const char *end = group + strlen(group); end != NULL;
         end = memrchr(group, '/', (size_t)(end - group))) {
        char path[PATH_MAX];
        int len = snprintf(path, sizeof path, "%s%s%.*s/%s", root, mount, (int)(end - group), group,
                           name);
        if (len > 0 && (size_t)len < sizeof path) {
            limit = lower(limit, read_limit(path));
        }
    }
    return limit;
}

uint64_t machine_cgroup_limit(const char *root)
{
    char line[PATH_MAX];
    uint64_t limit = UINT64_MAX;
    snprintf(line, sizeof line, "%s/proc/self/cgroup", root);
    FILE *file = fopen(line, "re");
    if (file == NULL) {
        return limit;
    }
    while (fgets(line, sizeof line, file) != NULL) {
        char *rest = line; /* "ID:CONTROLLERS:GROUP"; v2 names no controllers */
        strsep(&rest, ":");
        const char *controllers = strsep(&rest, ":");
        const char *group = strsep(&rest, "\n");
        if (group != NULL && controllers[0] == '\0') {
            limit = lower(limit, lowest_limit(root, "/sys/fs/cgroup", group, "memory.max"));
            limit = lower(limit, lowest_limit(root, "/sys/fs/cgroup", group, "memory.high"));
        } else if (group != NULL && strstr(controllers, "memory") != NULL) {
            limit = lower(
                limit, lowest_limit(root, "/sys/fs/cgroup/memory", group, "memory.limit_in_bytes"));
        }
    }
    fclose(file);
    return limit;
}

uint64_t machine_memory_share(uint64_t machine_bytes, uint64_t cgroup_bytes, unsigned nodes)
{
    /* The nodes share a quarter of the machine's memory or half of the cgroup limit, whichever is
     * less. The result is rounded down to whole MiB. */
    uint64_t share = lower(lower(machine_bytes / 4, cgroup_bytes / 2) / nodes, MAX_MEMORY_BYTES);
    const uint64_t mib = UINT64_C(1) << 20;
    return share > MIN_MEMORY_BYTES ? share - share % mib : MIN_MEMORY_BYTES;
}

uint64_t machine_default_memory(unsigned nodes)
{
    long pages = sysconf(_SC_PHYS_PAGES);
    uint64_t machine_bytes = pages > 0 ? (uint64_t)pages * (uint64_t)sysconf(_SC_PAGESIZE) : 0;
    return machine_memory_share(machine_bytes, machine_cgroup_limit(""), nodes);
}
