/*
 * interrupt.c - handles SIGINT and SIGTERM. The handler writes to an eventfd that is never read, so
 * every later wait returns immediately.
 */
#include "interrupt.h"

#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdatomic.h>
#include <string.h>
#include <sys/eventfd.h>
#include <unistd.h>

#include "clock.h"

/* One Ctrl-C can arrive twice. A signal within this time after the first one is therefore ignored.
 * A signal after this time exits the process. */
#define DUPLICATE_SIGNAL_NS INT64_C(250000000)

static int wakeup_fd = -1;
static atomic_llong first_ns; /* time of the first signal, or 0 if there has been none */

static void on_signal(int number)
{
    int saved = errno;
    long long previous_ns = 0;
    /* If this is not the first signal, the exchange fails and stores the first signal's time in
     * previous_ns. */
    bool is_first = atomic_compare_exchange_strong(&first_ns, &previous_ns, clock_now_ns());
    if (is_first) {
        uint64_t one = 1;
        /* The write fails only if the counter is full. */
        ssize_t written = write(wakeup_fd, &one, sizeof one);
        (void)written;
    } else if (clock_now_ns() - previous_ns > DUPLICATE_SIGNAL_NS) {
        _exit(128 + number); /* the status that a shell reports for death by this signal */
    }
    errno = saved;
}

bool interrupt_watch(struct error *error)
{
    struct sigaction action = {.sa_handler = on_signal, .sa_flags = SA_RESTART};
    if (wakeup_fd >= 0) {
        close(wakeup_fd);
    }
    atomic_store(&first_ns, 0);
    wakeup_fd = eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK);
    if (wakeup_fd < 0 || sigaction(SIGINT, &action, NULL) != 0 ||
        sigaction(SIGTERM, &action, NULL) != 0) {
        return error_set(error, "signals can't be watched: %s", strerror(errno));
    }
    return true;
}

bool interrupt_received(void)
{
    return atomic_load(&first_ns) != 0;
}

bool interrupt_wait(int64_t time_ms)
{
    int64_t until_ns = clock_now_ns() + time_ms * 1000000;
    while (!interrupt_received()) {
        struct pollfd watched = {.fd = wakeup_fd, .events = POLLIN};
        int64_t left_ms = (until_ns - clock_now_ns() + 999999) / 1000000;
        if (left_ms <= 0) {
            return false;
        }
        poll(&watched, 1, left_ms > 1000 ? 1000 : (int)left_ms);
    }
    return true;
}
