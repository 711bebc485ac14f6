/*
 * loop_clock.c - a monotonic clock that ignores scheduling delays, for tests that run both ends of
 * a connection on one libuv loop. Linking this file replaces the C library's functions.
 *
 * The clock advances only when the loop has waited for its whole timeout without an event. A timer
 * therefore never fires before a reply that the same loop is about to send, however long the
 * process is paused. The clock also stands still while another thread resolves a host name. Each
 * reading adds a fraction of a microsecond, so that a busy wait ends.
 *
 * The full test run uses the real clock.
 */
#include "test_mode.h"

#include <dlfcn.h>
#include <stdatomic.h>
#include <sys/epoll.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>
#include <uv.h>

#define EXPORTED __attribute__((visibility("default")))

#define NS_PER_MS     INT64_C(1000000)
#define NS_PER_SECOND INT64_C(1000000000)
#define READING_NS    250
#define MAX_LOOKUPS   64

static bool is_simulated;
static _Atomic int64_t now_ns = 1000 * NS_PER_SECOND;
static typeof(epoll_pwait) *real_epoll_pwait;
static typeof(uv_getaddrinfo) *real_uv_getaddrinfo;

/* The lookups in flight. Only the loop's thread uses them. */
static struct {
    uv_getaddrinfo_t *request;
    uv_getaddrinfo_cb done;
} lookups[MAX_LOOKUPS];
static size_t lookup_count;

__attribute__((constructor)) static void start_clock(void)
{
    *(void **)&real_epoll_pwait = dlsym(RTLD_NEXT, "epoll_pwait");
    *(void **)&real_uv_getaddrinfo = dlsym(RTLD_NEXT, "uv_getaddrinfo");
    is_simulated = !test_is_full();
}

/* The system headers give the parameters reserved names. */
/* NOLINTBEGIN(readability-inconsistent-declaration-parameter-name) */

EXPORTED int clock_gettime(clockid_t clock, struct timespec *time)
{
    if (!is_simulated || (clock != CLOCK_MONOTONIC && clock != CLOCK_MONOTONIC_COARSE)) {
        return (int)syscall(SYS_clock_gettime, clock, time);
    }
    int64_t ns = atomic_fetch_add(&now_ns, READING_NS);
    *time = (struct timespec){.tv_sec = ns / NS_PER_SECOND, .tv_nsec = ns % NS_PER_SECOND};
    return 0;
}

EXPORTED int epoll_pwait(int fd, struct epoll_event *events, int capacity, int timeout_ms,
                         const sigset_t *mask)
{
    int count = real_epoll_pwait(fd, events, capacity, timeout_ms, mask);
    if (count == 0 && lookup_count == 0) {
        atomic_fetch_add(&now_ns, timeout_ms * NS_PER_MS);
    }
    return count;
}

EXPORTED int epoll_wait(int fd, struct epoll_event *events, int capacity, int timeout_ms)
{
    return epoll_pwait(fd, events, capacity, timeout_ms, NULL);
}

static void on_lookup(uv_getaddrinfo_t *request, int status, struct addrinfo *found)
{
    size_t i = 0;
    while (lookups[i].request != request) {
        i++;
    }
    uv_getaddrinfo_cb done = lookups[i].done;
    lookups[i] = lookups[--lookup_count];
    done(request, status, found);
}

EXPORTED int uv_getaddrinfo(uv_loop_t *loop, uv_getaddrinfo_t *request, uv_getaddrinfo_cb done,
                            const char *host, const char *service, const struct addrinfo *hints)
{
    if (done == NULL || lookup_count == MAX_LOOKUPS) {
        return real_uv_getaddrinfo(loop, request, done, host, service, hints);
    }
    int status = real_uv_getaddrinfo(loop, request, on_lookup, host, service, hints);
    if (status == 0) {
        lookups[lookup_count].request = request;
        lookups[lookup_count++].done = done;
    }
    return status;
}

/* NOLINTEND(readability-inconsistent-declaration-parameter-name) */
