/* process.c - receives signals through signalfd, and raises the open file limit with setrlimit. */
#include "daemon/process.h"

#include <signal.h>
#include <sys/resource.h>
#include <sys/signalfd.h>
#include <unistd.h>

#include "base/limits.h"
#include "daemon/log.h"

static void on_signals(uv_poll_t *handle, int, int)
{
    const struct signals *signals = handle->data;
    struct signalfd_siginfo signal;
    if (read(signals->fd, &signal, sizeof signal) != (ssize_t)sizeof signal) {
        return;
    }
    if (signal.ssi_signo == SIGHUP) {
        signals->on_reload(signals->context);
    } else {
        signals->on_terminate(signals->context);
    }
}

bool signals_watch(struct signals *signals, uv_loop_t *loop, void (*on_terminate)(void *context),
                   void (*on_reload)(void *context), void *context)
{
    sigset_t set;
    sigemptyset(&set);
    sigaddset(&set, SIGTERM);
    sigaddset(&set, SIGINT);
    sigaddset(&set, SIGHUP);
    pthread_sigmask(SIG_BLOCK, &set, NULL);
    signals->on_terminate = on_terminate;
    signals->on_reload = on_reload;
    signals->context = context;
    signals->fd = signalfd(-1, &set, SFD_CLOEXEC | SFD_NONBLOCK);
    signals->poll.data = signals;
    return signals->fd >= 0 && uv_poll_init(loop, &signals->poll, signals->fd) == 0 &&
           uv_poll_start(&signals->poll, UV_READABLE, on_signals) == 0;
}

void signals_close(struct signals *signals)
{
    uv_close((uv_handle_t *)&signals->poll, NULL);
    close(signals->fd);
}

void process_allow_descriptors(uint64_t wanted)
{
    struct rlimit limit;
    if (getrlimit(RLIMIT_NOFILE, &limit) != 0 || limit.rlim_cur >= wanted) {
        return;
    }
    limit.rlim_cur = limit.rlim_max < wanted ? limit.rlim_max : wanted;
    if (setrlimit(RLIMIT_NOFILE, &limit) != 0 || limit.rlim_cur < wanted) {
        log_warning("descriptors", LOG_NUMBER("allowed", limit.rlim_cur),
                    LOG_NUMBER("wanted", wanted),
                    LOG_TEXT("message", "the open file limit is too low for the maximum number of "
                                        "client connections; raise it (ulimit -n)"));
    }
}

size_t process_connection_limit(size_t own_descriptors)
{
    struct rlimit files;
    if (getrlimit(RLIMIT_NOFILE, &files) != 0 ||
        files.rlim_cur >= LIMIT_CONNECTIONS + own_descriptors) {
        return LIMIT_CONNECTIONS;
    }
    size_t max_kept = files.rlim_cur / 4 * 3;
    size_t connections = files.rlim_cur - (max_kept < own_descriptors ? max_kept : own_descriptors);
    log_warning("descriptors", LOG_NUMBER("connections", connections),
                LOG_TEXT("message", "lowered the maximum number of client connections to fit"));
    return connections;
}
