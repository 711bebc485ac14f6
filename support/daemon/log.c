/*
 * log.c - builds each line in memory, and passes it to the log file or writes it to stderr. If a
 * line is too long, its strings are truncated so that it remains valid JSON.
 */
#include "daemon/log.h"

#include <inttypes.h>
#include <stdatomic.h>
#include <stdio.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "base/json_text.h"
#include "daemon/log_file.h"

#define LINE_BYTES 2048
#define TAIL_BYTES 2 /* reserved for the closing brace and the newline */
/* The space that a field needs besides its name: enough for its punctuation and any number. If the
 * line has less space left, the field is omitted. */
#define MIN_FIELD_BYTES 32

static _Atomic enum log_level configured_level = LOG_INFO;
static uint64_t configured_node;
static thread_local const char *current_trace; /* NULL if none */

static const char *const level_names[] = {"debug", "info", "warning", "error"};

void log_configure(enum log_level level, uint64_t node_id)
{
    configured_level = level;
    configured_node = node_id;
}

bool log_has(enum log_level level)
{
    return level >= atomic_load_explicit(&configured_level, memory_order_relaxed);
}

void log_set_trace(const char *trace_id)
{
    current_trace = trace_id;
}

bool log_level_parse(const char *text, enum log_level *level)
{
    for (int i = LOG_DEBUG; i <= LOG_ERROR; i++) {
        if (strcasecmp(text, level_names[i]) == 0) {
            *level = (enum log_level)i;
            return true;
        }
    }
    return false;
}

struct line {
    char text[LINE_BYTES];
    size_t len;
};

static void put_raw(struct line *line, const char *text)
{
    size_t len = strlen(text);
    if (line->len + len + TAIL_BYTES <= LINE_BYTES) {
        memcpy(line->text + line->len, text, len);
        line->len += len;
    }
}

/* Appends a JSON string, truncated to fit. There must be space for at least the two quotes. */
static void put_text(struct line *line, const char *text)
{
    struct bytes left = bytes_of_string(text);
    line->len +=
        json_write_text(line->text + line->len, LINE_BYTES - TAIL_BYTES - line->len, &left);
}

static void put_field(struct line *line, const struct log_field *field)
{
    char part[128];
    if (line->len + strlen(field->name) + MIN_FIELD_BYTES + TAIL_BYTES > LINE_BYTES) {
        return;
    }
    snprintf(part, sizeof part, ",\"%s\":", field->name);
    put_raw(line, part);
    if (field->text != NULL) {
        put_text(line, field->text);
    } else {
        snprintf(part, sizeof part, "%" PRIu64, field->number);
        put_raw(line, part);
    }
}

static void make_line(struct line *line, enum log_level level, const char *event,
                      const struct log_field *fields, int count)
{
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    struct tm utc;
    gmtime_r(&now.tv_sec, &utc);

    char part[128];
    char stamp[32];
    strftime(stamp, sizeof stamp, "%Y-%m-%dT%H:%M:%S", &utc);
    snprintf(part, sizeof part, "{\"time\":\"%s.%03ldZ\",\"level\":\"%s\"", stamp,
             now.tv_nsec / 1000000, level_names[level]);
    line->len = 0;
    put_raw(line, part);
    if (configured_node != 0) {
        snprintf(part, sizeof part, ",\"node\":%" PRIu64, configured_node);
        put_raw(line, part);
    }
    put_raw(line, ",\"event\":");
    put_text(line, event);
    for (int i = 0; i < count; i++) {
        put_field(line, &fields[i]);
    }
    if (current_trace != NULL) {
        put_field(line, &LOG_TEXT("trace_id", current_trace));
    }
    line->text[line->len++] = '}';
    line->text[line->len++] = '\n';
}

static void write_to_stderr(const struct line *line)
{
    ssize_t written = write(STDERR_FILENO, line->text, line->len);
    (void)written; /* there is nowhere to report a failure */
}

static void write_line(enum log_level level, const char *event, const struct log_field *fields,
                       int count)
{
    struct line line;
    make_line(&line, level, event, fields, count);
    if (!log_file_enqueue(line.text, line.len)) {
        write_to_stderr(&line);
    }
}

void log_write(enum log_level level, const char *event, const struct log_field *fields, int count)
{
    if (log_has(level)) {
        write_line(level, event, fields, count);
    }
}

void log_write_always(const char *event, const struct log_field *fields, int count)
{
    write_line(LOG_INFO, event, fields, count);
}

[[noreturn]] void log_fatal(const char *event, const char *message)
{
    struct line line;
    make_line(&line, LOG_ERROR, event, (const struct log_field[]){LOG_TEXT("message", message)}, 1);
    write_to_stderr(&line);
    if (log_file_enqueue(line.text, line.len)) {
        log_file_flush();
    }
    _exit(1);
}
