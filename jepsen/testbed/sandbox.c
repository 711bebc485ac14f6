/*
 * sandbox.c - creates the namespaces of a run.
 *
 * There are three processes:
 *
 *   outside   The process that the user started. It forwards signals, waits, and exits with the
 *             run's status.
 *   init      The first process of the PID namespace. It reaps orphans, forwards signals, and
 *             exits with the run. The kernel then kills all other processes in the namespace.
 *   run       The process in which sandbox_enter returns.
 *
 * The run cannot be the first process of the namespace, because the kernel delivers a signal to
 * that process only if the process has a handler for it. Neither abort() nor SIGTERM would end the
 * run.
 *
 * Killing any of the three ends the others. Init dies with its parent (PR_SET_PDEATHSIG), and all
 * other processes die with init. Init starts a new session, so that a signal from the terminal
 * arrives only once, through the outside process.
 *
 * clone, unshare and mount fail without root (EPERM), and fork fails if resources run out. Init
 * performs the setup and sends any error message to the caller through a socket pair. Init also
 * uses the socket to detect that its parent died before PR_SET_PDEATHSIG took effect: the parent's
 * end is then closed.
 */
#include "sandbox.h"

#include <errno.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mount.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

/* Returns the signals that the outside process and init wait for with sigwaitinfo. */
static sigset_t waited_signals(void)
{
    sigset_t set;
    sigemptyset(&set);
    sigaddset(&set, SIGCHLD);
    sigaddset(&set, SIGINT);
    sigaddset(&set, SIGTERM);
    sigaddset(&set, SIGHUP);
    return set;
}

/* Converts a wait status to an exit code, as a shell does. */
static int exit_code(int status)
{
    return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

/* Waits for `child` and returns its exit code. Meanwhile, forwards signals to it and reaps
 * orphans. */
static int wait_for(pid_t child)
{
    const sigset_t set = waited_signals();
    for (;;) {
        int status;
        pid_t reaped;
        while ((reaped = waitpid(-1, &status, WNOHANG)) > 0) {
            if (reaped == child) {
                return exit_code(status);
            }
        }
        if (reaped < 0 && errno != EINTR) {
            fprintf(stderr, "sandbox: can't wait for process %d: %s\n", (int)child,
                    strerror(errno));
            return EXIT_FAILURE;
        }
        int signal = sigwaitinfo(&set, NULL);
        if (signal > 0 && signal != SIGCHLD) {
            (void)kill(child, signal); /* not reaped yet, so the pid cannot have been reused */
        }
    }
}

static bool set_up(struct error *error)
{
    if (unshare(CLONE_NEWNS | CLONE_NEWNET) != 0) {
        return error_set(error, "can't make a mount and a network namespace: %s", strerror(errno));
    }
    /* Keep mounts from propagating into or out of the namespace. */
    if (mount("none", "/", NULL, MS_REC | MS_PRIVATE, NULL) != 0) {
        return error_set(error, "can't make the mounts private: %s", strerror(errno));
    }
    if (mount("proc", "/proc", "proc", MS_NOSUID | MS_NODEV | MS_NOEXEC, NULL) != 0) {
        return error_set(error, "cannot remount /proc: %s", strerror(errno));
    }
    return true;
}

/* Runs as the first process of the PID namespace. Returns only in the forked run process. */
static void run_init(int channel, const sigset_t *signals_before)
{
    struct error error = {.text = ""};
    /* With no events requested, poll still reports POLLHUP if the parent's end is closed. */
    struct pollfd parent = {.fd = channel, .events = 0};
    if (prctl(PR_SET_PDEATHSIG, SIGKILL) != 0 || poll(&parent, 1, 0) < 0) {
        error_set(&error, "cannot set the parent-death signal: %s", strerror(errno));
    } else if ((parent.revents & POLLHUP) != 0) {
        _exit(EXIT_FAILURE); /* the parent has already died */
    }
    pid_t run = -1;
    if (error.text[0] == '\0' && set_up(&error)) {
        if (setsid() < 0) {
            error_set(&error, "can't begin a session: %s", strerror(errno));
        } else if ((run = fork()) < 0) {
            error_set(&error, "can't make a process: %s", strerror(errno));
        }
    }
    if (run == 0) {
        (void)close(channel);
        (void)sigprocmask(SIG_SETMASK, signals_before, NULL);
        return;
    }
    /* Always send the error. An empty text reports that the setup succeeded. */
    ssize_t sent = send(channel, &error, sizeof error, MSG_NOSIGNAL);
    (void)close(channel);
    if (run < 0 || sent != (ssize_t)sizeof error) {
        _exit(EXIT_FAILURE);
    }
    _exit(wait_for(run));
}

bool sandbox_enter(struct error *error)
{
    int channel[2];
    const sigset_t set = waited_signals();
    sigset_t before;
    if (geteuid() != 0) {
        return error_set(error, "namespaces need root: start this as root");
    }
    if (socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, channel) != 0) {
        return error_set(error, "can't make a pair of sockets: %s", strerror(errno));
    }
    (void)fflush(NULL); /* otherwise both processes would write the buffered output */
    (void)sigprocmask(SIG_BLOCK, &set, &before);

    /* This clone acts as a fork whose child is the first process of a new PID namespace. The
     * alternative is unshare followed by fork, but unshare puts all of the caller's future children
     * in the new namespace. If the setup failed and init exited, the caller could never fork again.
     *
     * The raw system call skips the C library's fork handlers, which init does not need. Init
     * creates the run process with a normal fork. */
    long init = syscall(SYS_clone, (unsigned long)(CLONE_NEWPID | SIGCHLD), NULL, NULL, NULL, 0UL);
    if (init == 0) {
        (void)close(channel[0]);
        run_init(channel[1], &before);
        return true;
    }
    (void)close(channel[1]);
    if (init < 0) {
        error_set(error, "can't make a process in a PID namespace of its own: %s", strerror(errno));
    } else {
        if (recv(channel[0], error, sizeof *error, 0) != (ssize_t)sizeof *error) {
            error_set(error, "the first process of the namespace ended before it had set it up");
        }
        int code = wait_for((pid_t)init);
        /* An empty error means that the setup succeeded and the run has ended, so exit with its
         * status. */
        if (error->text[0] == '\0') {
            _exit(code);
        }
    }
    (void)close(channel[0]);
    (void)sigprocmask(SIG_SETMASK, &before, NULL);
    return error_wrap(error, "no sandbox");
}
