/*
 * reader_process.c - runs `holdfast --read-table` as a child process with limited resources, to
 * parse an uploaded file. See reader_process.h.
 *
 * The child is started with posix_spawn, because fork would stall the event loop while it copies
 * the node's page tables. posix_spawn cannot set resource limits. The node therefore sets them with
 * prlimit, before it gives the child any input.
 */
#include "reader_process.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>
#include <uv.h>

#define STREAMS           3 /* standard input, output and error, indexed by descriptor */
#define POLL_MS           10
#define READ_BYTES        (64u << 10)
#define DIAGNOSTICS_BYTES 1024
#define NICENESS          5
#define MIB               (UINT64_C(1) << 20)
#define NS_PER_SECOND     UINT64_C(1000000000)

/* The sanitizers reserve terabytes of address space, so their builds cannot limit it. */
#if defined(__SANITIZE_ADDRESS__) || defined(__SANITIZE_THREAD__)
#define ADDRESS_SPACE_BYTES RLIM_INFINITY
#else
#define ADDRESS_SPACE_BYTES (READER_MEMORY_MIB * MIB)
#endif

#define TOO_LARGE_ADVICE "split the file, or use the command holdfast import"

struct child {
    pid_t pid;
    struct pollfd pipes[STREAMS]; /* the node's ends; -1 once closed */
    size_t written;               /* bytes of input written so far */
};

/* ---- finding the program ---- */

bool reader_process_find(char program[PATH_MAX], struct error *error)
{
    static const char *const relative_paths[] = {
        "../libexec/holdfastd/holdfast", /* the Debian package holdfastd has its own copy */
        "holdfast",                      /* every other installation */
        "../cluster/holdfast",           /* the build directory */
    };
    char directory[PATH_MAX] = "";
    if (readlink("/proc/self/exe", directory, sizeof directory - 1) < 0) {
        return error_set(error, "cannot read /proc/self/exe: %s", strerror(errno));
    }
    *strrchr(directory, '/') = '\0';
    for (size_t i = 0; i < sizeof relative_paths / sizeof *relative_paths; i++) {
        int len = snprintf(program, PATH_MAX, "%s/%s", directory, relative_paths[i]);
        if (len < PATH_MAX && access(program, X_OK) == 0) {
            return true;
        }
    }
    return error_set(error, "this node cannot read files, because the program holdfast is missing; "
                            "install it in the same directory as holdfastd");
}

/* ---- starting ---- */

/* The only environment variables that the child inherits from the node. */
static const char *const inherited_variables[] = {
    "LD_LIBRARY_PATH=", "TZDIR=", "ASAN_OPTIONS=", "UBSAN_OPTIONS="};
#define INHERITED_VARIABLES (sizeof inherited_variables / sizeof *inherited_variables)

static char *find_variable(const char *prefix)
{
    char **entry = environ;
    while (*entry != NULL && strncmp(*entry, prefix, strlen(prefix)) != 0) {
        entry++;
    }
    return *entry;
}

static void make_environment(char *environment[INHERITED_VARIABLES + 1])
{
    size_t count = 0;
    for (size_t i = 0; i < INHERITED_VARIABLES; i++) {
        char *entry = find_variable(inherited_variables[i]);
        if (entry != NULL) {
            environment[count++] = entry;
        }
    }
    environment[count] = NULL;
}

/* Sets up the child to use `streams` as its standard streams, to close all other descriptors,
 * and to run in "/". Returns false if memory is exhausted, which is the only way in which these
 * calls fail. */
static bool add_file_actions(posix_spawn_file_actions_t *actions, const int streams[STREAMS])
{
    for (int i = 0; i < STREAMS; i++) {
        if (posix_spawn_file_actions_adddup2(actions, streams[i], i) != 0) {
            return false;
        }
    }
    return posix_spawn_file_actions_addclosefrom_np(actions, STREAMS) == 0 &&
           posix_spawn_file_actions_addchdir_np(actions, "/") == 0;
}

/* Starts the child with no signal blocked, and with the default action for every signal. Returns
 * 0 or an errno. */
static int spawn(const char *program, const int streams[STREAMS], pid_t *pid)
{
    char *const arguments[] = {(char *)"holdfast", (char *)"--read-table", NULL};
    char *environment[INHERITED_VARIABLES + 1];
    posix_spawn_file_actions_t actions;
    posix_spawnattr_t attributes;
    sigset_t signals;
    make_environment(environment);
    posix_spawnattr_init(&attributes);
    sigemptyset(&signals);
    posix_spawnattr_setsigmask(&attributes, &signals);
    sigfillset(&signals);
    posix_spawnattr_setsigdefault(&attributes, &signals);
    posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF);
    posix_spawn_file_actions_init(&actions);
    int failure = ENOMEM;
    if (add_file_actions(&actions, streams)) {
        failure = posix_spawn(pid, program, &actions, &attributes, arguments, environment);
    }
    posix_spawn_file_actions_destroy(&actions);
    posix_spawnattr_destroy(&attributes);
    return failure;
}

/* Creates the pipe for one standard stream. Only the node's end is non-blocking. */
static bool open_pipe(int stream, struct pollfd *own_end, int *child_end)
{
    int ends[2];
    if (pipe2(ends, O_CLOEXEC) != 0) {
        return false;
    }
    bool is_input = stream == STDIN_FILENO;
    *child_end = ends[is_input ? 0 : 1];
    *own_end = (struct pollfd){.fd = ends[is_input ? 1 : 0], .events = is_input ? POLLOUT : POLLIN};
    return fcntl(own_end->fd, F_SETFL, O_NONBLOCK) == 0;
}

static void close_descriptor(int *fd)
{
    if (*fd >= 0) {
        close(*fd);
        *fd = -1;
    }
}

static bool start(struct child *child, const char *program, struct error *error)
{
    int streams[STREAMS] = {-1, -1, -1};
    bool has_pipes = true;
    for (int i = 0; i < STREAMS && has_pipes; i++) {
        has_pipes = open_pipe(i, &child->pipes[i], &streams[i]);
    }
    int failure = has_pipes ? spawn(program, streams, &child->pid) : errno;
    for (int i = 0; i < STREAMS; i++) {
        close_descriptor(&streams[i]);
    }
    return failure == 0 || error_set(error, "cannot start the file reader: %s", strerror(failure));
}

/* ---- limits ---- */

/* Lowers one resource limit of the child. If the child has inherited a lower limit, that limit
 * stays. */
static bool lower_limit(pid_t pid, unsigned resource, rlim_t soft, rlim_t hard)
{
    struct rlimit limit;
    if (prlimit(pid, resource, NULL, &limit) != 0) {
        return false;
    }
    limit.rlim_cur = soft < limit.rlim_cur ? soft : limit.rlim_cur;
    limit.rlim_max = hard < limit.rlim_max ? hard : limit.rlim_max;
    return prlimit(pid, resource, &limit, NULL) == 0;
}

/* Lowers the child's scheduling priority, and makes the child the kernel's first victim if
 * memory runs out. Failures are ignored, because some sandboxes forbid both changes. The
 * resource limits apply either way. */
static void lower_priority(pid_t pid)
{
    char path[64];
    (void)setpriority(PRIO_PROCESS, (id_t)pid, getpriority(PRIO_PROCESS, 0) + NICENESS);
    snprintf(path, sizeof path, "/proc/%d/oom_score_adj", (int)pid);
    FILE *score = fopen(path, "we");
    if (score != NULL) {
        fputs("1000", score);
        fclose(score);
    }
}

static bool set_limits(pid_t pid, struct error *error)
{
    lower_priority(pid);
    /* The soft limit on processor time sends SIGXCPU, and the hard limit SIGKILL. */
    return (lower_limit(pid, RLIMIT_AS, ADDRESS_SPACE_BYTES, ADDRESS_SPACE_BYTES) &&
            lower_limit(pid, RLIMIT_CPU, READER_CPU_SECONDS, READER_CPU_SECONDS + 1) &&
            lower_limit(pid, RLIMIT_CORE, 0, 0)) ||
           error_set(error, "cannot limit the file reader's resources: %s", strerror(errno));
}

/* ---- input and output ---- */

static bool may_retry(ssize_t result)
{
    return result < 0 && (errno == EAGAIN || errno == EINTR);
}

/* Writes as much of the input as the pipe accepts. After the last byte, closes the pipe and
 * frees `input`.
 *
 * A failed write is not reported, and the rest of the input is dropped. Such a failure is expected:
 * if the child refuses the file, it stops reading and its end of the pipe is closed. */
static void write_input(struct child *child, struct buffer *input)
{
    int *fd = &child->pipes[STDIN_FILENO].fd;
    ssize_t len = write(*fd, input->data + child->written, input->len - child->written);
    if (may_retry(len)) {
        return;
    }
    child->written = len < 0 ? input->len : child->written + (size_t)len;
    if (child->written == input->len) {
        close_descriptor(fd);
        buffer_free(input);
    }
}

/* Appends one chunk from the pipe to `into`, and discards the bytes that would make `into`
 * longer than `max_bytes`. Closes the pipe at its end, or after an error. */
static void read_output(int *fd, struct buffer *into, size_t max_bytes)
{
    uint8_t chunk[READ_BYTES];
    ssize_t len = read(*fd, chunk, sizeof chunk);
    if (len > 0) {
        size_t room = max_bytes - into->len;
        buffer_append(into, chunk, (size_t)len < room ? (size_t)len : room);
    } else if (!may_retry(len)) {
        close_descriptor(fd);
    }
}

/* Waits up to POLL_MS for the pipes, and then writes or reads each pipe that is ready. */
static void exchange(struct child *child, struct reader_process *process)
{
    struct pollfd *pipes = child->pipes;
    if (poll(pipes, STREAMS, POLL_MS) <= 0) {
        return;
    }
    if (pipes[STDIN_FILENO].revents != 0) {
        write_input(child, &process->input);
    }
    if (pipes[STDOUT_FILENO].revents != 0) {
        /* Keep one byte more than the limit, so that must_stop can tell that it was exceeded. */
        read_output(&pipes[STDOUT_FILENO].fd, &process->output, (READER_OUTPUT_MIB * MIB) + 1);
    }
    if (pipes[STDERR_FILENO].revents != 0) {
        read_output(&pipes[STDERR_FILENO].fd, &process->diagnostics, DIAGNOSTICS_BYTES);
    }
}

/* ---- ending ---- */

static void kill_child(const struct child *child)
{
    pid_t reaped;
    kill(child->pid, SIGKILL);
    do {
        reaped = waitpid(child->pid, NULL, 0);
    } while (reaped < 0 && errno == EINTR);
}

/* Returns true if the child must be killed, and then stores the reason in process->end and
 * process->error. Until then, process->end has its initial value, READER_DONE (0). */
static bool must_stop(struct reader_process *process, uint64_t deadline_ns)
{
    if (atomic_load(&process->is_cancelled)) {
        process->end = READER_CANCELLED;
        error_set(&process->error, "the upload was cancelled");
    } else if (process->output.len > READER_OUTPUT_MIB * MIB) {
        process->end = READER_OVER_LIMIT;
        error_set(&process->error, "the file's rows exceed the limit of %d MiB; " TOO_LARGE_ADVICE,
                  READER_OUTPUT_MIB);
    } else if (uv_hrtime() > deadline_ns) {
        process->end = READER_OVER_LIMIT;
        error_set(&process->error,
                  "the file was not read within the limit of %d s; " TOO_LARGE_ADVICE,
                  READER_SECONDS);
    }
    return process->end != READER_DONE;
}

static bool ran_out_of_memory(const struct buffer *diagnostics)
{
    static const char message[] = "out of memory"; /* printed by memory_alloc before it aborts */
    return diagnostics->len > 0 &&
           memmem(diagnostics->data, diagnostics->len, message, strlen(message)) != NULL;
}

/* Interprets the child's waitpid status. Sets process->error unless the child succeeded. */
static enum reader_end interpret_exit_status(struct reader_process *process, int status)
{
    struct error *error = &process->error;
    if (WIFEXITED(status) && WEXITSTATUS(status) == 0) {
        return READER_DONE;
    }
    if (WIFSIGNALED(status) && WTERMSIG(status) == SIGXCPU) {
        error_set(error, "the file exceeds the limit of %d s of processor time; " TOO_LARGE_ADVICE,
                  READER_CPU_SECONDS);
        return READER_OVER_LIMIT;
    }
    if (ran_out_of_memory(&process->diagnostics)) {
        error_set(error, "the file exceeds the limit of %d MiB of memory; " TOO_LARGE_ADVICE,
                  READER_MEMORY_MIB);
        return READER_OVER_LIMIT;
    }
    if (WIFSIGNALED(status)) {
        error_set(error, "the file reader crashed with signal %d; see the node's log",
                  WTERMSIG(status));
    } else {
        error_set(error, "the file reader failed with exit status %d; see the node's log",
                  WEXITSTATUS(status));
    }
    return READER_FAILED;
}

static void supervise(struct child *child, struct reader_process *process)
{
    uint64_t deadline_ns = uv_hrtime() + (READER_SECONDS * NS_PER_SECOND);
    while (!must_stop(process, deadline_ns)) {
        int status;
        bool has_all_output =
            child->pipes[STDOUT_FILENO].fd < 0 && child->pipes[STDERR_FILENO].fd < 0;
        if (has_all_output && waitpid(child->pid, &status, WNOHANG) == child->pid) {
            process->end = interpret_exit_status(process, status);
            return;
        }
        exchange(child, process);
    }
    kill_child(child);
}

void reader_process_run(struct reader_process *process, const char *program)
{
    struct child child = {.pipes = {{.fd = -1}, {.fd = -1}, {.fd = -1}}};
    if (!start(&child, program, &process->error)) {
        process->end = READER_FAILED;
    } else if (!set_limits(child.pid, &process->error)) {
        process->end = READER_FAILED;
        kill_child(&child);
    } else {
        supervise(&child, process);
    }
    for (int i = 0; i < STREAMS; i++) {
        close_descriptor(&child.pipes[i].fd);
    }
}
