/*
 * loop_probe.c - preloaded into a node, measures the processor time of its event loop, and lets a
 * test advance that thread's clocks. Both clocks move, so the node sees time pass, not a wrong
 * clock.
 *
 * HOLDFAST_TEST_PROBE_FILE names a file that holds a struct probe, which probed_node.py also maps.
 */
#include <fcntl.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

struct probe {
    _Atomic int64_t offset_s; /* of the wall clock; set by the test, and never lowered */
    _Atomic int64_t applied_offset_s;
    _Atomic int64_t longest_turn_ns; /* reset by the test */
    _Atomic int64_t total_ns;
    _Atomic int64_t is_waiting;
};

static thread_local struct probe *probe; /* NULL except on the main thread */
static int64_t first_offset_s;
static int64_t turn_began_ns;

__attribute__((constructor)) static void map_probe(void)
{
    const char *path = getenv("HOLDFAST_TEST_PROBE_FILE");
    int fd = path != NULL ? open(path, O_RDWR | O_CLOEXEC) : -1;
    void *memory =
        fd >= 0 ? mmap(NULL, sizeof *probe, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0) : MAP_FAILED;
    if (memory == MAP_FAILED) {
        perror("cannot map HOLDFAST_TEST_PROBE_FILE");
        abort();
    }
    close(fd);
    probe = memory;
    first_offset_s = probe->offset_s;
    probe->applied_offset_s = first_offset_s;
}

/* NOLINTBEGIN(readability-inconsistent-declaration-parameter-name): glibc's are reserved */
int clock_gettime(clockid_t clock, struct timespec *now)
{
    int result = (int)syscall(SYS_clock_gettime, clock, now);
    if (result != 0 || probe == NULL) {
        return result;
    }
    if (clock == CLOCK_REALTIME) {
        now->tv_sec += probe->applied_offset_s;
    } else if (clock == CLOCK_MONOTONIC || clock == CLOCK_MONOTONIC_COARSE) {
        now->tv_sec += probe->applied_offset_s - first_offset_s;
    }
    return 0;
}

static int64_t thread_ns(void)
{
    struct timespec now;
    clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
    return (now.tv_sec * 1000000000) + now.tv_nsec;
}

int epoll_pwait(int fd, struct epoll_event *events, int count, int timeout, const sigset_t *mask)
{
    if (probe != NULL && turn_began_ns != 0) {
        int64_t turn_ns = thread_ns() - turn_began_ns;
        probe->total_ns += turn_ns;
        if (turn_ns > probe->longest_turn_ns) {
            probe->longest_turn_ns = turn_ns;
        }
        probe->is_waiting = 1;
    }
    int result = (int)syscall(SYS_epoll_pwait, fd, events, count, timeout, mask, _NSIG / 8);
    if (probe != NULL) {
        probe->is_waiting = 0;
        probe->applied_offset_s = probe->offset_s;
        turn_began_ns = thread_ns();
    }
    return result;
}

int epoll_wait(int fd, struct epoll_event *events, int count, int timeout)
{
    return epoll_pwait(fd, events, count, timeout, NULL);
}
/* NOLINTEND(readability-inconsistent-declaration-parameter-name) */
