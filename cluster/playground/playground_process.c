/*
 * playground_process.c - runs the nodes and the gateway of a playground (a local trial cluster).
 * Each process is started through a generated shell script.
 *
 * Starting a process reports only a failed fork. If the program itself fails, the playground finds
 * out later, when it reaps the process.
 */
#include "playground_process.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/shell.h"

#define LOG_TAIL_BYTES 4096
#define LOG_TAIL_LINES 5

char *playground_path(const char *directory, const char *name, const char *suffix)
{
    struct buffer path = {0};
    buffer_printf(&path, "%s/%s%s", directory, name, suffix);
    buffer_append(&path, "", 1);
    return (char *)path.data;
}

void playground_process_init(struct playground_process *process, const char *title,
                             const char *directory, const char *name, char *identifying_arg)
{
    *process = (struct playground_process){
        .log = playground_path(directory, name, ".log"),
        .command = playground_path(directory, name, ".command"),
        .pid_file = playground_path(directory, name, ".pid"),
        .identifying_arg = identifying_arg,
    };
    snprintf(process->title, sizeof process->title, "%s", title);
}

void playground_process_free(struct playground_process *process)
{
    free(process->log);
    free(process->command);
    free(process->pid_file);
    free(process->identifying_arg);
    *process = (struct playground_process){.pid = 0};
}

/* ---- the start script ---- */

static void append_script(struct buffer *out, const struct playground_process *process,
                          struct bytes command_line)
{
    buffer_printf(out,
                  "#!/bin/sh\n"
                  "# Runs %s of this playground in the foreground.\n"
                  "pid=$(cat ",
                  process->title);
    shell_append_quoted(out, process->pid_file);
    /* The script exits if the pid file names a running instance. A second instance would overwrite
     * the pid file, and the playground could then no longer stop the first instance.
     *
     * To recognize an instance, grep searches its command line for identifying_arg: -z splits the
     * input at NULs, -x and -F match a whole argument literally, and -q and -s suppress all output.
     * The pattern is not an argument, because grep itself may have a pid of an earlier container.
     */
    buffer_printf(out, " 2>/dev/null)\nif printf %%s ");
    shell_append_quoted(out, process->identifying_arg);
    buffer_printf(out,
                  " | grep -qszxF -f - \"/proc/$pid/cmdline\"; then\n"
                  "    echo \"%s is already running as process $pid\" >&2\n"
                  "    exit 1\n"
                  "fi\n"
                  "echo $$ >",
                  process->title);
    shell_append_quoted(out, process->pid_file);
    /*
     * Pass the memory size in an environment variable, because older versions of holdfastd reject
     * the equivalent command-line option.
     */
    if (process->memory_bytes != 0) {
        buffer_printf(out, "\nexport HOLDFAST_MEMORY=\"${HOLDFAST_MEMORY:-%uMiB}\"",
                      (unsigned)(process->memory_bytes >> 20));
    }
    if (process->election_timeout_ms != 0) {
        buffer_printf(
            out, "\nexport HOLDFAST_ELECTION_TIMEOUT_MS=\"${HOLDFAST_ELECTION_TIMEOUT_MS:-%u}\"",
            process->election_timeout_ms);
    }
    buffer_printf(out, "\nexec ");
    buffer_append_bytes(out, command_line);
    buffer_printf(out, " \\\n    >>");
    shell_append_quoted(out, process->log);
    buffer_printf(out, " 2>&1 </dev/null\n");
}

bool playground_process_write_script(const struct playground_process *process,
                                     struct bytes command_line, struct error *error)
{
    struct buffer script = {0};
    append_script(&script, process, command_line);
    int fd = open(process->command, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0755);
    ssize_t written = fd >= 0 ? write(fd, script.data, script.len) : -1;
    int failure = written < 0 ? errno : ENOSPC; /* a short write sets no errno */
    bool ok = written == (ssize_t)script.len;
    if (fd >= 0 && close(fd) != 0 && ok) {
        failure = errno;
        ok = false;
    }
    buffer_free(&script);
    return ok || error_set(error, "cannot write %s: %s", process->command, strerror(failure));
}

/* ---- the process ---- */

/* Executes the start script in the child. Between fork and exec, only async-signal-safe calls are
 * allowed. */
static void exec_script(const struct playground_process *process, pid_t parent)
{
    sigset_t none;
    sigemptyset(&none);
    char *const argv[] = {(char *)"sh", process->command, NULL};
    /*
     * Start a new process group, so that only the playground receives Ctrl-C. Undo the playground's
     * signal settings. Ask for SIGKILL when the playground exits, and check that the playground has
     * not exited already.
     */
    bool ready = setpgid(0, 0) == 0 && signal(SIGPIPE, SIG_DFL) != SIG_ERR &&
                 sigprocmask(SIG_SETMASK, &none, NULL) == 0 &&
                 prctl(PR_SET_PDEATHSIG, SIGKILL) == 0 && getppid() == parent;
    if (ready) {
        execv("/bin/sh", argv);
    }
    _exit(127); /* a shell's status for a command that cannot be run */
}

bool playground_process_start(struct playground_process *process, struct error *error)
{
    pid_t parent = getpid();
    pid_t pid = fork();
    if (pid < 0) {
        return error_set(error, "cannot start %s: %s", process->title, strerror(errno));
    }
    if (pid == 0) {
        exec_script(process, parent);
    }
    process->pid = pid;
    return true;
}

/* Reads the last `size` bytes of a file, or all of a shorter file. Returns the number of bytes
 * read, which is 0 on failure. */
static size_t read_tail(const char *path, char *into, size_t size)
{
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0) {
        return 0;
    }
    off_t end = lseek(fd, 0, SEEK_END);
    off_t start = end > (off_t)size ? end - (off_t)size : 0;
    ssize_t len = end < 0 ? -1 : pread(fd, into, size, start);
    close(fd);
    return len > 0 ? (size_t)len : 0;
}

void playground_process_append_log_tail(const struct playground_process *process,
                                        struct buffer *out)
{
    char tail[LOG_TAIL_BYTES];
    size_t len = read_tail(process->log, tail, sizeof tail);
    while (len > 0 && tail[len - 1] == '\n') {
        len--;
    }
    /* Walk back to the start of the last LOG_TAIL_LINES lines. */
    size_t start = len;
    for (int lines = 0; start > 0; start--) {
        if (tail[start - 1] == '\n') {
            lines++;
        }
        if (lines == LOG_TAIL_LINES) {
            break;
        }
    }
    for (size_t i = start; i < len; i++) {
        if (i == start || tail[i - 1] == '\n') {
            buffer_printf(out, "  ");
        }
        buffer_append(out, &tail[i], 1);
    }
    if (len > start) {
        buffer_append(out, "\n", 1);
    }
}

/* Returns true if the command line of `pid` contains the identifying argument of `process`. This
 * guards against a pid that has been reused. */
static bool pid_matches_process(pid_t pid, const struct playground_process *process)
{
    char path[64];
    char command_line[8192];
    snprintf(path, sizeof path, "/proc/%d/cmdline", (int)pid);
    int fd = open(path, O_RDONLY | O_CLOEXEC);
    if (fd < 0) {
        return false;
    }
    ssize_t len = read(fd, command_line, sizeof command_line);
    close(fd);
    /* Arguments are NUL-terminated. Matching the NUL too keeps "node-1" from matching
     * "node-1.log". */
    return len > 0 && memmem(command_line, (size_t)len, process->identifying_arg,
                             strlen(process->identifying_arg) + 1) != NULL;
}

pid_t playground_process_restarted_pid(const struct playground_process *process)
{
    char text[32];
    size_t len = read_tail(process->pid_file, text, sizeof text - 1);
    text[len] = '\0';
    char *end;
    long pid = strtol(text, &end, 10);
    if (end == text || pid <= 1 || pid > INT32_MAX || (pid_t)pid == process->pid) {
        return 0;
    }
    return pid_matches_process((pid_t)pid, process) ? (pid_t)pid : 0;
}
