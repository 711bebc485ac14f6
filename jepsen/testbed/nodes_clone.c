/*
 * nodes_clone.c - runs a second process on a copy of a node's data directory. It uses other ports
 * of the node's host, and logs to clone.log.
 */
#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>

#include "nodes_internal.h"

/* Turns port 7070 into 8070, and 7071 into 8071. */
static void change_port(char *address)
{
    strrchr(address, ':')[1]++;
}

/* SIGSTOP is asynchronous: until all threads have stopped, one can still rename a file. WNOWAIT
 * leaves an exit for nodes.c to record. */
static bool wait_stopped(pid_t pid, struct error *error)
{
    siginfo_t info;
    while (waitid(P_PID, (id_t)pid, &info, WSTOPPED | WEXITED | WNOWAIT) != 0) {
        if (errno != EINTR) {
            return error_set(error, "cannot wait for the node to stop: %s", strerror(errno));
        }
    }
    return true;
}

bool nodes_start_clone(struct nodes *nodes, uint32_t id, struct error *error)
{
    struct node clone = *nodes_of(nodes, id);
    clone.joins = true; /* the list of initial members has the original's address */
    clone.data = nodes_format("%s/clone", nodes->directory);
    clone.log = nodes_format("%s/clone.log", nodes->directory);
    change_port(clone.endpoint);
    change_port(clone.peer_address);
    const char *const copy[] = {"cp", "-a", nodes_data(nodes, id), clone.data, NULL};
    if (nodes_pause(nodes, id, error) && wait_stopped(clone.pid, error) &&
        disk_run_program(copy, error) && nodes_resume(nodes, id, error)) {
        nodes->clone_pid = nodes_spawn(nodes, id, &clone, error);
    }
    free(clone.data);
    free(clone.log);
    return nodes->clone_pid > 0;
}

bool nodes_remove_clone(struct nodes *nodes, struct error *error)
{
    pid_t pid = nodes->clone_pid;
    nodes->clone_pid = 0;
    if (pid > 0 && (kill(pid, SIGKILL) != 0 || waitpid(pid, NULL, 0) != pid)) {
        return error_set(error, "cannot stop the clone: %s", strerror(errno));
    }
    char *data = nodes_format("%s/clone", nodes->directory);
    bool removed = disk_run_program((const char *const[]){"rm", "-rf", data, NULL}, error);
    free(data);
    return removed;
}
