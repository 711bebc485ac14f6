/*
 * playground_process.h - a process of a playground, a node or the gateway: its script, its log and
 * its pid.
 *
 * In the playground's directory a process NAME has NAME.command (a script that starts it), NAME.log
 * (what it says) and NAME.pid. The playground starts it through that very script, so whoever kills
 * one on purpose starts it again with `sh NAME.command`.
 */
#ifndef CLUSTER_PLAYGROUND_PROCESS_H
#define CLUSTER_PLAYGROUND_PROCESS_H

#include <sys/types.h>

#include "base/bytes.h"
#include "base/error.h"

struct playground_process {
    char title[24]; /* "node 1": for people */
    char *log;
    char *command;
    char *pid_file;
    char *mark; /* an argument that nothing else on this machine has: by it the process is known */
    uint64_t memory_bytes;        /* a node's default budget; 0: it is no node */
    unsigned election_timeout_ms; /* a node's default; 0 for the gateway */
    pid_t pid;                    /* our child; 0: it isn't running */
};

/* "DIRECTORY/NAME" and the suffix; the caller frees it. */
char *playground_path(const char *directory, const char *name, const char *suffix);

/* `mark` is taken over. */
void playground_process_init(struct playground_process *process, const char *title,
                             const char *directory, const char *name, char *mark);
void playground_process_free(struct playground_process *process);

/* As one word of a POSIX shell, whatever it holds. */
void shell_append_quoted(struct buffer *out, const char *word);

/* Writes the script; `command_line` is the program and its arguments, as a shell reads them. */
bool playground_process_write_script(const struct playground_process *process,
                                     struct bytes command_line, struct error *error);
/* Runs the script as a child that dies with this process. */
bool playground_process_start(struct playground_process *process, struct error *error);

/* The last lines of its log, each indented and ended; nothing if there are none. */
void playground_process_append_log_tail(const struct playground_process *process,
                                        struct buffer *out);

/* The one that was started again by hand: found through its pid file, and known by its mark. 0:
 * there is none. */
pid_t playground_process_adopted(const struct playground_process *process);

#endif
