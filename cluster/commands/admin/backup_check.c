/*
 * backup_check.c - runs holdfastd as a child process and parses its standard output, which consists
 * of "name value" lines. The child inherits standard error, so its own errors, such as a missing
 * library, reach the user directly.
 */
#include "backup_check.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/bytes.h"

#define POLL_MS 100

/* Returns a copy of the environment without the HOLDFAST_* variables, which holdfastd would read as
 * node options. The caller frees the array, but not the strings. */
static char **environment_without_options(void)
{
    size_t count = 0;
    while (environ[count] != NULL) {
        count++;
    }
    char **kept = memory_alloc((count + 1) * sizeof *kept);
    size_t kept_count = 0;
    for (size_t i = 0; i < count; i++) {
        if (strncmp(environ[i], "HOLDFAST_", strlen("HOLDFAST_")) != 0) {
            kept[kept_count++] = environ[i];
        }
    }
    kept[kept_count] = NULL;
    return kept;
}

static bool spawn_child(char *const *argv, int output, pid_t *pid, struct error *error)
{
    const char *program = argv[0];
    char **environment = environment_without_options();
    posix_spawn_file_actions_t actions;
    posix_spawn_file_actions_init(&actions);
    posix_spawn_file_actions_adddup2(&actions, output, STDOUT_FILENO);
    int code = posix_spawn(pid, program, &actions, NULL, argv, environment);
    posix_spawn_file_actions_destroy(&actions);
    free((void *)environment);
    return code == 0 || error_set(error, "cannot start %s: %s", program, strerror(code));
}

/* Returns the value of a "name value" line, or "" if the line has a different name. Removes the
 * newline from `line`. */
static const char *value_of(char *line, const char *name)
{
    size_t len = strlen(name);
    bool is_named = strncmp(line, name, len) == 0 && line[len] == ' ';
    line[strcspn(line, "\n")] = '\0';
    return is_named ? line + len + strspn(line + len, " ") : "";
}

/* Waits until `output` is readable. Returns false if *cancelled is set first. If `cancelled` is
 * NULL, returns true immediately, because the caller can then simply block in its read. */
static bool wait_for_output(FILE *output, const atomic_bool *cancelled)
{
    struct pollfd readable = {.fd = fileno(output), .events = POLLIN};
    while (cancelled != NULL && !atomic_load(cancelled)) {
        if (poll(&readable, 1, POLL_MS) > 0) {
            return true;
        }
    }
    return cancelled == NULL;
}

/* Stores the line's value in *count if the line has the given name. */
static void read_count(char *line, const char *name, uint64_t *count)
{
    const char *value = value_of(line, name);
    if (*value != '\0') {
        *count = strtoull(value, NULL, 10);
    }
}

/* Parses holdfastd's output into `summary`. If holdfastd reports corruption, stores its message in
 * `corruption`.
 *
 * A restore from an archive may skip an unusable base backup and fall back to an older one. If
 * holdfastd reports a fallback and may_fall_back is false, this function stops reading and returns
 * false. */
static bool read_summary(FILE *output, const atomic_bool *cancelled, bool may_fall_back,
                         struct backup_summary *summary, struct error *corruption)
{
    char line[1024];
    setvbuf(output, NULL, _IONBF, 0); /* poll cannot see data in a stdio buffer */
    while (wait_for_output(output, cancelled) && fgets(line, sizeof line, output) != NULL) {
        read_count(line, "ledger version", &summary->supported_version);
        read_count(line, "stocks", &summary->stocks);
        read_count(line, "orders", &summary->orders);
        read_count(line, "history_rows", &summary->history_rows);
        read_count(line, "skipped_bases", &summary->skipped_bases);
        if (summary->skipped_bases > 0 && !may_fall_back) {
            return false;
        }
        const char *digest = value_of(line, "digest");
        if (*digest != '\0') {
            snprintf(summary->digest, sizeof summary->digest, "%.32s", digest);
        }
        /* A corrupt backup is reported as "sound no: REASON". */
        const char *sound = value_of(line, "sound");
        if (strncmp(sound, "no: ", strlen("no: ")) == 0) {
            error_set(corruption, "%s", sound + strlen("no: "));
        }
    }
    return true;
}

bool backup_run_holdfastd(char *const *argv, const atomic_bool *cancelled, bool may_fall_back,
                          struct backup_summary *summary, struct error *error)
{
    const char *program = argv[0];
    struct error corruption = {0};
    int pipe_fds[2];
    pid_t pid;
    int status = 0;
    *summary = (struct backup_summary){0};
    if (pipe2(pipe_fds, O_CLOEXEC) != 0) {
        return error_set(error, "cannot create a pipe: %s", strerror(errno));
    }
    bool started = spawn_child(argv, pipe_fds[1], &pid, error);
    close(pipe_fds[1]);
    FILE *output = started ? fdopen(pipe_fds[0], "r") : NULL;
    if (output == NULL) {
        close(pipe_fds[0]);
        return started ? error_set(error, "cannot open a pipe: out of memory") : false;
    }
    if (!read_summary(output, cancelled, may_fall_back, summary, &corruption) ||
        (cancelled != NULL && atomic_load(cancelled))) {
        kill(pid, SIGKILL);
    }
    fclose(output);
    while (waitpid(pid, &status, 0) < 0 && errno == EINTR) {
    }
    if (status == 0 && summary->digest[0] != '\0') {
        return true;
    }
    if (corruption.text[0] != '\0') {
        return error_refuse(error, ERROR_DAMAGED, "%s", corruption.text);
    }
    return error_set(error, "%s ended without a result (%s %d)", program,
                     WIFSIGNALED(status) ? "signal" : "exit status",
                     WIFSIGNALED(status) ? WTERMSIG(status) : WEXITSTATUS(status));
}

uint64_t backup_supported_version(const char *program)
{
    char *const argv[] = {(char *)program, (char *)"--version", NULL};
    struct backup_summary summary;
    struct error no_digest; /* expected, because nothing is verified */
    (void)backup_run_holdfastd(argv, NULL, false, &summary, &no_digest);
    return summary.supported_version;
}

bool backup_check(const char *program, const char *directory, struct backup_summary *summary,
                  struct error *error)
{
    char *const argv[] = {(char *)program, (char *)"--check-backup", (char *)directory, NULL};
    return backup_run_holdfastd(argv, NULL, false, summary, error);
}
