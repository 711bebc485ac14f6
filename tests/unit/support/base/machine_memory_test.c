/*
 * machine_memory_test.c - the default memory budget, on made-up /proc and /sys trees.
 */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include <ftw.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "base/machine_memory.h"

#define MIB(n) ((uint64_t)(n) << 20)
#define GIB(n) ((uint64_t)(n) << 30)

static int make_root(void **state)
{
    char name[] = "/tmp/holdfast-cgroup-XXXXXX";
    *state = mkdtemp(name) != NULL ? strdup(name) : NULL;
    return *state == NULL;
}

static int remove_entry(const char *path, const struct stat *status, int kind, struct FTW *walk)
{
    (void)status;
    (void)kind;
    (void)walk;
    return remove(path);
}

static int remove_root(void **state)
{
    int result = nftw(*state, remove_entry, 8, FTW_DEPTH | FTW_PHYS);
    free(*state);
    return result;
}

static void put(const char *root, const char *name, const char *text)
{
    char path[256];
    snprintf(path, sizeof path, "%s%s", root, name);
    for (char *slash = path + strlen(root) + 1; (slash = strchr(slash, '/')) != NULL; slash++) {
        *slash = '\0';
        mkdir(path, 0700);
        *slash = '/';
    }
    FILE *file = fopen(path, "we");
    assert_non_null(file);
    fputs(text, file);
    assert_int_equal(fclose(file), 0);
}

static void v2_takes_the_lowest_limit_of_the_group_and_its_ancestors(void **state)
{
    const char *root = *state;
    assert_int_equal(machine_cgroup_limit(root), UINT64_MAX);
    put(root, "/proc/self/cgroup", "nonsense\n0::/system.slice/holdfastd.service\n");
    put(root, "/sys/fs/cgroup/system.slice/holdfastd.service/memory.max", "max\n");
    put(root, "/sys/fs/cgroup/system.slice/other.service/memory.max", "4096\n");
    assert_int_equal(machine_cgroup_limit(root), UINT64_MAX);
    put(root, "/sys/fs/cgroup/system.slice/memory.max", "4294967296\n");
    assert_int_equal(machine_cgroup_limit(root), GIB(4));
    put(root, "/sys/fs/cgroup/system.slice/holdfastd.service/memory.high", "2147483648\n");
    assert_int_equal(machine_cgroup_limit(root), GIB(2));
}

static void v2_in_a_container(void **state)
{
    put(*state, "/proc/self/cgroup", "0::/\n");
    put(*state, "/sys/fs/cgroup/memory.max", "1073741824\n");
    assert_int_equal(machine_cgroup_limit(*state), GIB(1));
}

static void v1_on_a_host_and_in_a_container(void **state)
{
    const char *root = *state;
    put(root, "/proc/self/cgroup", "5:cpu,cpuacct:/other\n4:memory:/docker/abc\n0::/\n");
    put(root, "/sys/fs/cgroup/memory/other/memory.limit_in_bytes", "4096\n");
    put(root, "/sys/fs/cgroup/memory/memory.limit_in_bytes", "3221225472\n");
    assert_int_equal(machine_cgroup_limit(root), GIB(3)); /* its own group is the mount */
    put(root, "/sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712\n");
    put(root, "/sys/fs/cgroup/memory/docker/abc/memory.limit_in_bytes", "536870912\n");
    assert_int_equal(machine_cgroup_limit(root), MIB(512));
}

static void the_share_follows_the_machine_or_the_cgroup(void **state)
{
    (void)state;
    assert_int_equal(machine_memory_share(GIB(24), UINT64_MAX, 1), GIB(6));
    assert_int_equal(machine_memory_share(GIB(24), UINT64_MAX, 3), GIB(2));
    assert_int_equal(machine_memory_share(GIB(24), GIB(2), 1), GIB(1));
    assert_int_equal(machine_memory_share(GIB(24), GIB(2), 3), MIB(341));
    assert_int_equal(machine_memory_share(GIB(4), GIB(3), 1), GIB(1));
    assert_int_equal(machine_memory_share(MIB(512), UINT64_MAX, 1), MIB(256));
    assert_int_equal(machine_memory_share(GIB(8192), UINT64_MAX, 1), GIB(1024));
}

int main(void)
{
#define ON_A_TREE(test) cmocka_unit_test_setup_teardown(test, make_root, remove_root)
    const struct CMUnitTest tests[] = {
        ON_A_TREE(v2_takes_the_lowest_limit_of_the_group_and_its_ancestors),
        ON_A_TREE(v2_in_a_container),
        ON_A_TREE(v1_on_a_host_and_in_a_container),
        cmocka_unit_test(the_share_follows_the_machine_or_the_cgroup),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
