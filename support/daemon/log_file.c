/*
 * log_file.c - the log file's writer thread. New lines collect in one buffer while the thread
 * writes another.
 *
 * After a failed write, the rest of that buffer is lost. The next write first ends any partial
 * line, so that at most one line is invalid JSON.
 */
#include "daemon/log_file.h"

#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/bytes.h"
#include "base/limits.h"
#include "base/shown_path.h"
#include "daemon/log.h"

#define FLUSH_TIMEOUT_S 1

static struct {
    pthread_mutex_t mutex; /* guards all members */
    pthread_cond_t work;
    pthread_cond_t idle;
    bool is_running; /* the thread has been started; it never exits */
    bool is_writing;
    int fd;     /* the current file, or -1 */
    int old_fd; /* the previous file, which the thread will close; or -1 */
    struct buffer queued;
    struct buffer old_file_lines; /* lines still queued for the previous file */
    uint64_t lost;                /* lines dropped since the last report */
} file = {.mutex = PTHREAD_MUTEX_INITIALIZER,
          .work = PTHREAD_COND_INITIALIZER,
          .idle = PTHREAD_COND_INITIALIZER,
          .fd = -1,
          .old_fd = -1};

/* ---- the thread ---- */

static uint64_t count_lines(struct bytes text)
{
    uint64_t count = 0;
    for (size_t i = 0; i < text.len; i++) {
        if (text.data[i] == '\n') {
            count++;
        }
    }
    return count;
}

/* Writes the lines, and returns the number that could not be written. *is_torn records whether the
 * file ends with a partial line. */
static uint64_t write_lines(int fd, struct bytes text, bool *is_torn)
{
    if (*is_torn && write(fd, "\n", 1) != 1) {
        return count_lines(text);
    }
    *is_torn = false;
    while (text.len > 0) {
        ssize_t written = write(fd, text.data, text.len);
        if (written < 0 && errno == EINTR) {
            continue;
        }
        if (written <= 0) {
            break;
        }
        *is_torn = text.data[written - 1] != '\n';
        text = bytes_of(text.data + written, text.len - (size_t)written);
    }
    return count_lines(text);
}

static void log_lost_count(uint64_t lost)
{
    log_warning(
        "log", LOG_NUMBER("lost", lost),
        LOG_TEXT("message",
                 "log lines were dropped because the disk of --log-file was full or too slow"));
}

/* Moves the next lines to write into the empty buffer `lines`, and returns the descriptor to write
 * them to. Lines for the previous file are taken first. In that case *should_close is set to true.
 * The caller holds the mutex. */
static int take_queued(struct buffer *lines, bool *should_close)
{
    *should_close = file.old_fd >= 0;
    struct buffer *from = *should_close ? &file.old_file_lines : &file.queued;
    int fd = *should_close ? file.old_fd : file.fd;
    struct buffer empty = *lines;
    *lines = *from;
    *from = empty;
    file.old_fd = -1;
    return fd;
}

static void *writer_main(void *)
{
    struct buffer lines = {0};
    bool is_torn = false;
    bool should_close;
    pthread_mutex_lock(&file.mutex);
    while (true) {
        while (file.queued.len == 0 && file.old_fd < 0) {
            file.is_writing = false;
            pthread_cond_broadcast(&file.idle);
            pthread_cond_wait(&file.work, &file.mutex);
        }
        file.is_writing = true;
        int fd = take_queued(&lines, &should_close);
        pthread_mutex_unlock(&file.mutex);

        uint64_t lost = write_lines(fd, buffer_bytes(&lines), &is_torn);
        bool has_written = lines.len > 0 && lost == 0;
        buffer_clear(&lines);
        if (should_close) {
            close(fd);
            is_torn = false;
        }

        pthread_mutex_lock(&file.mutex);
        file.lost += lost;
        /* Report lost lines only after a successful write. While writes fail, the report would be
         * lost too. */
        uint64_t unreported = has_written ? file.lost : 0;
        file.lost -= unreported;
        if (unreported > 0) {
            pthread_mutex_unlock(&file.mutex);
            log_lost_count(unreported);
            pthread_mutex_lock(&file.mutex);
        }
    }
    return NULL;
}

/* Starts the thread with all signals blocked, so that they go to the main thread. */
static bool start_thread(struct error *error)
{
    pthread_t thread;
    sigset_t all;
    sigset_t before;
    sigfillset(&all);
    pthread_sigmask(SIG_SETMASK, &all, &before);
    int code = pthread_create(&thread, NULL, writer_main, NULL);
    pthread_sigmask(SIG_SETMASK, &before, NULL);
    if (code != 0) {
        return error_set(error, "cannot create the logging thread: %s", strerror(code));
    }
    pthread_detach(thread);
    return true;
}

/* ---- opening ---- */

static bool fail_open(const char *path, int code, struct error *error)
{
    return error_set(error, "cannot write the log to %s: %s", shown_path(path), strerror(code));
}

/* Hands the current file and its queued lines to the thread, which writes them and closes the file.
 * The caller holds the mutex. */
static void retire_current_file(void)
{
    if (file.fd < 0) {
        return;
    }
    if (file.old_file_lines.len + file.queued.len <= LIMIT_LOG_WAITING_BYTES) {
        buffer_append_bytes(&file.old_file_lines, buffer_bytes(&file.queued));
    } else {
        file.lost += count_lines(buffer_bytes(&file.queued));
    }
    buffer_clear(&file.queued);
    if (file.old_fd < 0) {
        file.old_fd = file.fd;
    } else {
        /* The log file was switched twice in quick succession, and the writer thread has not picked
         * up old_fd yet. The lines that were moved above will be written to old_fd too, so the
         * current file can be closed at once. */
        close(file.fd);
    }
    pthread_cond_signal(&file.work);
}

bool log_file_open(const char *path, struct error *error)
{
    /* Without O_NONBLOCK, opening a pipe that has no reader would block startup. */
    int fd = -1;
    if (path != NULL) {
        fd = open(path, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC | O_NONBLOCK, 0640);
        if (fd < 0) {
            return fail_open(path, errno, error);
        }
    }
    pthread_mutex_lock(&file.mutex);
    bool ok = file.is_running || path == NULL || start_thread(error);
    if (ok) {
        file.is_running = file.is_running || path != NULL;
        retire_current_file();
        file.fd = fd;
    }
    pthread_mutex_unlock(&file.mutex);
    if (!ok) {
        close(fd);
    }
    return ok;
}

/* Returns the directory that contains `path`. The caller frees the result. */
static char *folder_of(const char *path)
{
    const char *slash = strrchr(path, '/');
    if (slash == NULL) {
        return memory_strdup(".");
    }
    return slash == path ? memory_strdup("/") : strndup(path, (size_t)(slash - path));
}

bool log_file_check(const char *path, struct error *error)
{
    struct stat status;
    if (stat(path, &status) == 0) {
        if (S_ISDIR(status.st_mode)) {
            return fail_open(path, EISDIR, error);
        }
        return access(path, W_OK) == 0 || fail_open(path, errno, error);
    }
    char *folder = folder_of(path);
    /* A missing file is fine if it can be created. If it cannot, errno comes from whichever call
     * failed last, stat or access. */
    bool can_create = errno == ENOENT && access(folder, W_OK | X_OK) == 0;
    int code = can_create ? 0 : errno;
    free(folder);
    return code == 0 || fail_open(path, code, error);
}

/* ---- lines ---- */

bool log_file_enqueue(const char *line, size_t len)
{
    pthread_mutex_lock(&file.mutex);
    bool has_file = file.fd >= 0;
    if (has_file && file.queued.len + len > LIMIT_LOG_WAITING_BYTES) {
        file.lost++;
    } else if (has_file) {
        buffer_append(&file.queued, line, len);
        pthread_cond_signal(&file.work);
    }
    pthread_mutex_unlock(&file.mutex);
    return has_file;
}

void log_file_flush(void)
{
    struct timespec until;
    clock_gettime(CLOCK_REALTIME, &until);
    until.tv_sec += FLUSH_TIMEOUT_S;
    pthread_mutex_lock(&file.mutex);
    while ((file.queued.len > 0 || file.old_fd >= 0 || file.is_writing) &&
           pthread_cond_timedwait(&file.idle, &file.mutex, &until) == 0) {
        /* Wait until the thread is idle or the time is up. */
    }
    pthread_mutex_unlock(&file.mutex);
}
