/* audit_log.c - formats audit records, and appends each one to the file with a single write. */
#include "daemon/audit_log.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "base/bytes.h"
#include "base/json_text.h"
#include "base/shown_path.h"
#include "daemon/log.h"

/* ---- the file ---- */

static bool open_file(struct audit_log *log, struct error *error)
{
    log->fd = open(log->path, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC | O_NOCTTY, 0640);
    return log->fd >= 0 || error_set(error, "%s: %s", shown_path(log->path), strerror(errno));
}

bool audit_log_open(struct audit_log *log, const char *path, uint64_t node_id, struct error *error)
{
    *log = (struct audit_log){.path = path, .node_id = node_id, .fd = -1};
    return path == NULL || open_file(log, error);
}

static void close_file(struct audit_log *log)
{
    if (log->fd >= 0) {
        close(log->fd);
        log->fd = -1;
    }
}

/* Reports a write error and closes the file. Records go to the main log until audit_log_tick can
 * reopen it. */
static void close_after_write_error(struct audit_log *log, const char *why)
{
    char message[600];
    snprintf(
        message, sizeof message,
        "cannot write to %.400s (%.100s); audit records go to this log until it is writable again",
        log->path, why);
    log_error("audit-log", LOG_TEXT("message", message));
    close_file(log);
}

/* ---- records ---- */

static void append_field(struct buffer *line, const char *name, const char *text)
{
    if (text != NULL) {
        buffer_printf(line, ",\"%s\":", name);
        json_append_text(line, bytes_of_string(text));
    }
}

static void append_time(struct buffer *line)
{
    struct timespec now;
    struct tm utc;
    char text[32];
    clock_gettime(CLOCK_REALTIME, &now);
    gmtime_r(&now.tv_sec, &utc);
    strftime(text, sizeof text, "%Y-%m-%dT%H:%M:%S", &utc);
    buffer_printf(line, "{\"time\":\"%s.%03ldZ\"", text, now.tv_nsec / 1000000);
}

static bool write_file(struct audit_log *log, const char *name, const struct audit_event *event)
{
    struct buffer line = {0};
    append_time(&line);
    if (log->node_id != 0) {
        buffer_printf(&line, ",\"node\":%" PRIu64, log->node_id);
    }
    append_field(&line, "event", name);
    append_field(&line, "who", event->who);
    append_field(&line, "from", event->from);
    append_field(&line, "for", event->behalf);
    append_field(&line, "via", event->via);
    append_field(&line, "what", event->what);
    append_field(&line, "outcome", event->outcome);
    append_field(&line, "setting", event->setting);
    append_field(&line, "old", event->old_value);
    append_field(&line, "new", event->new_value);
    buffer_append(&line, "}\n", 2);
    ssize_t written = write(log->fd, line.data, line.len);
    if (written != (ssize_t)line.len) {
        close_after_write_error(log, written < 0 ? strerror(errno) : "partial write");
    }
    buffer_free(&line);
    return log->fd >= 0;
}

static void write_line(struct audit_log *log, enum log_level level, const char *name,
                       const struct audit_event *event)
{
    if (log->fd >= 0 && write_file(log, name, event)) {
        return;
    }
    struct log_field fields[9] = {
        LOG_TEXT("who", event->who),
        LOG_TEXT("from", event->from),
        LOG_TEXT("for", event->behalf != NULL ? event->behalf : ""),
        LOG_TEXT("what", event->what),
        LOG_TEXT("outcome", event->outcome),
    };
    int count = 5;
    if (event->via != NULL) {
        fields[count++] = LOG_TEXT("via", event->via);
    }
    if (event->setting != NULL) {
        fields[count++] = LOG_TEXT("setting", event->setting);
        fields[count++] = LOG_TEXT("old", event->old_value);
        fields[count++] = LOG_TEXT("new", event->new_value);
    }
    log_write(level, name, fields, count);
}

void audit_log_admin_action(struct audit_log *log, const struct audit_event *event)
{
    write_line(log, LOG_INFO, "admin", event);
}

void audit_log_setting(struct audit_log *log, const struct audit_event *event)
{
    write_line(log, LOG_INFO, "setting", event);
}

static uint64_t this_second(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (uint64_t)now.tv_sec;
}

static void log_suppressed_count(struct audit_log *log)
{
    char message[100];
    if (log->suppressed > 0) {
        snprintf(message, sizeof message, "%" PRIu64 " more calls were refused", log->suppressed);
        log->suppressed = 0;
        write_line(log, LOG_WARNING, "refused",
                   &(struct audit_event){.who = "", .from = "", .what = "", .outcome = message});
    }
}

void audit_log_refusal(struct audit_log *log, const struct audit_event *event)
{
    uint64_t second = this_second();
    if (second != log->second) {
        log_suppressed_count(log);
        log->second = second;
        log->logged = 0;
    }
    if (log->logged == REFUSALS_PER_S) {
        log->suppressed++;
        return;
    }
    log->logged++;
    write_line(log, LOG_WARNING, "refused", event);
}

/* ---- periodic maintenance ---- */

static bool is_same_file(const struct audit_log *log)
{
    struct stat at_path;
    struct stat opened;
    return stat(log->path, &at_path) == 0 && fstat(log->fd, &opened) == 0 &&
           at_path.st_dev == opened.st_dev && at_path.st_ino == opened.st_ino;
}

void audit_log_tick(struct audit_log *log)
{
    struct error error;
    if (this_second() != log->second) {
        log_suppressed_count(log);
    }
    if (log->path != NULL && (log->fd < 0 || !is_same_file(log))) {
        bool was_open = log->fd >= 0; /* otherwise the failure has already been reported */
        close_file(log);
        if (!open_file(log, &error) && was_open) {
            char message[sizeof error.text + 100];
            snprintf(message, sizeof message,
                     "cannot reopen %s; audit records go to this log until it is writable again",
                     error.text);
            log_error("audit-log", LOG_TEXT("message", message));
        }
    }
}

void audit_log_close(struct audit_log *log)
{
    log_suppressed_count(log);
    close_file(log);
}
