/*
 * playground_process.h - one process of a playground, which is a node or the gateway.
 *
 * A process NAME has three files in the playground's directory: the start script NAME.command, the
 * log NAME.log, and NAME.pid. The playground starts the process through that script, so a user who
 * kills the process can restart it in the same way with `sh NAME.command`.
 */
#ifndef CLUSTER_PLAYGROUND_PROCESS_H
#define CLUSTER_PLAYGROUND_PROCESS_H

#include <sys/types.h>

#include "base/bytes.h"
#include "base/error.h"

struct playground_process {
    char title[24]; /* the name in messages, such as "node 1" */
    /* The paths of the three files. */
    char *log;
    char *command;
    char *pid_file;
    char *identifying_arg;        /* a unique command-line argument that identifies the process */
    uint64_t memory_bytes;        /* a node's default memory budget; 0 for the gateway */
    unsigned election_timeout_ms; /* a node's default election timeout; 0 for the gateway */
    pid_t pid;                    /* the pid of the child process; 0 if no child is running */
};

/* Returns "DIRECTORY/NAME" followed by `suffix`. The caller frees the result. */
char *playground_path(const char *directory, const char *name, const char *suffix);

/* Initializes the process, which takes ownership of `identifying_arg`. */
void playground_process_init(struct playground_process *process, const char *title,
                             const char *directory, const char *name, char *identifying_arg);
void playground_process_free(struct playground_process *process);

/* Writes the start script. `command_line` is the program and its arguments, already quoted for the
 * shell. */
[[nodiscard]] bool playground_process_write_script(const struct playground_process *process,
                                                   struct bytes command_line, struct error *error);
/* Runs the start script in a child process, which is killed if the calling process exits. */
[[nodiscard]] bool playground_process_start(struct playground_process *process,
                                            struct error *error);

/* Appends the last lines of the process's log, each indented and with a newline. Appends nothing if
 * the log is empty. */
void playground_process_append_log_tail(const struct playground_process *process,
                                        struct buffer *out);

/* Returns the pid of an instance that the user restarted by hand, or 0 if there is none. The pid
 * comes from the pid file, and is verified by finding `identifying_arg` in that process's command
 * line. */
pid_t playground_process_restarted_pid(const struct playground_process *process);

#endif
