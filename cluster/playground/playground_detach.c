/*
 * playground_detach.c - `playground --detach`: runs the playground (a local cluster) in a child
 * process. The parent exits once the child reports that it is ready. See playground_detach.h.
 */
#include "playground_detach.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <unistd.h>

#include "files/output_file.h"
#include "playground_process.h"

#define READABLE_UMASK 0022

/* Waits for the byte that the child sends when it is ready. If the child exits first, sets the exit
 * code. */
static void await_child(struct cli *cli, pid_t child, int channel)
{
    char ready;
    int status = 0;
    if (recv(channel, &ready, 1, MSG_WAITALL) == 1) {
        return;
    }
    if (waitpid(child, &status, 0) == child && WIFEXITED(status) && WEXITSTATUS(status) != 0) {
        cli->exit_code = (enum exit_code)WEXITSTATUS(status); /* the child has reported why */
    } else {
        cli_fail(cli, EXIT_CODE_REFUSED, "the playground was stopped before it was ready");
    }
}

bool playground_detach_fork(struct playground_detach *detach, struct cli *cli)
{
    int sockets[2];
    pid_t parent = getpid();
    if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, sockets) != 0) {
        return cli_fail(cli, EXIT_CODE_USAGE, "cannot detach: %s", strerror(errno));
    }
    pid_t child = fork();
    if (child == 0) {
        close(sockets[0]);
        detach->parent = sockets[1];
        /* Ask for SIGTERM when the parent exits. If the parent has exited before this request, no
         * signal will come, so check that the parent is still running. */
        return prctl(PR_SET_PDEATHSIG, SIGTERM) == 0 && getppid() == parent;
    }
    if (child < 0) {
        cli_fail(cli, EXIT_CODE_USAGE, "cannot detach: %s", strerror(errno));
    }
    close(sockets[1]);
    if (child > 0) {
        await_child(cli, child, sockets[0]);
    }
    close(sockets[0]);
    return false;
}

bool playground_detach_prepare(struct playground_detach *detach, const char *directory,
                               struct error *error)
{
    char pid[24];
    char *log = playground_path(directory, "playground", ".log");
    detach->log = open(log, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0644);
    bool opened = detach->log >= 0 || error_set(error, "cannot write %s: %s", log, strerror(errno));
    free(log);
    if (!opened) {
        return false;
    }
    snprintf(pid, sizeof pid, "%d\n", (int)getpid());
    detach->pid_file = playground_path(directory, "playground", ".pid");
    return output_file_write(detach->pid_file, bytes_of_string(pid), READABLE_UMASK, error);
}

void playground_detach_finish(struct playground_detach *detach)
{
    /* Replace the inherited standard streams. A script that captures the output would otherwise
     * hang, because it waits until every copy of its pipes is closed. */
    int null_fd = open("/dev/null", O_RDONLY | O_CLOEXEC);
    if (null_fd >= 0) {
        dup2(null_fd, STDIN_FILENO);
        close(null_fd);
    }
    dup2(detach->log, STDOUT_FILENO);
    dup2(detach->log, STDERR_FILENO);
    close(detach->log);
    setsid();
    /* Cancel the parent-death signal first, because the parent exits once it receives the byte. */
    prctl(PR_SET_PDEATHSIG, 0);
    send(detach->parent, "", 1, MSG_NOSIGNAL);
    close(detach->parent);
}

void playground_detach_free(struct playground_detach *detach)
{
    if (detach->pid_file != NULL) {
        unlink(detach->pid_file);
        free(detach->pid_file);
        detach->pid_file = NULL;
    }
}
