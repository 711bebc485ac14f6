/*
 * reader_process.h - runs `holdfast --read-table` as a child process, so that no uploaded file is
 * ever parsed in the node.
 *
 * The child has pipes as its standard streams, and no other descriptor of the node. It gets none of
 * the node's options or secrets from the environment. It runs at a lower priority, and is killed if
 * it exceeds a limit. There is no further sandbox: the child runs as the same user as the node.
 *
 * Threads: reader_process_run blocks, so it must run in the thread pool.
 */
#ifndef NODE_TABLES_READER_PROCESS_H
#define NODE_TABLES_READER_PROCESS_H

#include <limits.h>
#include <stdatomic.h>

#include "base/bytes.h"
#include "base/error.h"

#define READER_MEMORY_MIB  192 /* address space, including the program and its libraries */
#define READER_CPU_SECONDS 10
#define READER_SECONDS     30 /* elapsed time */
#define READER_OUTPUT_MIB  12

enum reader_end {
    READER_DONE,
    READER_CANCELLED,
    READER_OVER_LIMIT,
    READER_FAILED, /* the program is missing, cannot be started, or has crashed */
};

/* Set `input`, and zero the rest. The caller frees the three buffers. */
struct reader_process {
    struct buffer input;
    atomic_bool is_cancelled; /* may be set from any thread, to kill the child */

    enum reader_end end;
    struct buffer output;
    struct buffer diagnostics; /* the beginning of the child's standard error */
    struct error error;        /* message for the user; not set if `end` is READER_DONE */
};

/* Finds the program `holdfast` relative to the node's executable, and stores its path in
 * `program`. Never searches the PATH, where the program could be from another release. */
[[nodiscard]] bool reader_process_find(char program[PATH_MAX], struct error *error);

/* Starts the child, gives it the input and collects its output. Returns when the child has
 * ended. */
void reader_process_run(struct reader_process *process, const char *program);

#endif
