/*
 * provenance.c - collects version information by running git, sha256sum and holdfastd. No shell is
 * involved, so paths need no quoting.
 */
#include "provenance.h"

#include <libgen.h>
#include <limits.h>
#include <spawn.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/utsname.h>
#include <sys/wait.h>
#include <unistd.h>

/* Runs a command and stores the first line of its output in `out`. Stores "unknown" if the command
 * cannot be run or fails. */
static void read_first_line(char *out, size_t size, const char *const *arguments)
{
    int pipe_fds[2];
    pid_t child;
    posix_spawn_file_actions_t actions;
    size_t len = 0;
    int status = -1;
    snprintf(out, size, "unknown");
    if (pipe(pipe_fds) != 0) {
        return;
    }
    posix_spawn_file_actions_init(&actions);
    posix_spawn_file_actions_adddup2(&actions, pipe_fds[1], STDOUT_FILENO);
    posix_spawn_file_actions_addclose(&actions, pipe_fds[0]);
    posix_spawn_file_actions_addclose(&actions, pipe_fds[1]);
    /* posix_spawn does not modify the arguments, although its parameter is not const. */
    char *const *argv = (char *const *)(uintptr_t)arguments;
    bool spawned = posix_spawnp(&child, arguments[0], &actions, NULL, argv, environ) == 0;
    posix_spawn_file_actions_destroy(&actions);
    close(pipe_fds[1]);
    if (spawned) {
        char text[512];
        while (len < sizeof text - 1) {
            ssize_t got = read(pipe_fds[0], text + len, sizeof text - 1 - len);
            if (got <= 0) {
                break;
            }
            len += (size_t)got;
        }
        text[len] = '\0';
        text[strcspn(text, "\n")] = '\0';
        close(pipe_fds[0]);
        if (waitpid(child, &status, 0) == child && status == 0 && text[0] != '\0') {
            snprintf(out, size, "%.*s", (int)size - 1, text);
        }
        return;
    }
    close(pipe_fds[0]);
}

static void find_commit(char *out, size_t size)
{
    char self[PATH_MAX];
    ssize_t len = readlink("/proc/self/exe", self, sizeof self - 1);
    self[len > 0 ? len : 0] = '\0';
    /* Excluding all tags makes `git describe` print the commit's hash. */
    const char *const arguments[] = {"git",      "-C",          dirname(self),
                                     "describe", "--always",    "--abbrev=40",
                                     "--dirty",  "--exclude=*", NULL};
    read_first_line(out, size, arguments);
}

void provenance_find(struct provenance *provenance, const char *program, const char *planted)
{
    struct utsname system;
    const char *const sum[] = {"sha256sum", "--", program, NULL};
    const char *const version[] = {program, "--version", NULL};
    find_commit(provenance->commit, sizeof provenance->commit);
    read_first_line(provenance->sha256, sizeof provenance->sha256, sum);
    provenance->sha256[strcspn(provenance->sha256, " ")] = '\0';
    if (planted != NULL) {
        (void)setenv("HOLDFAST_PLANTED", planted, 1); /* holdfastd-planted exits if this is unset */
    }
    read_first_line(provenance->version, sizeof provenance->version, version);
    (void)unsetenv("HOLDFAST_PLANTED");
    if (uname(&system) == 0) {
        snprintf(provenance->kernel, sizeof provenance->kernel, "%s %s %s", system.sysname,
                 system.release, system.machine);
    } else {
        snprintf(provenance->kernel, sizeof provenance->kernel, "unknown");
    }
}
