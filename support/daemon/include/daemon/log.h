/*
 * log.h - structured logging. Each line is a JSON object, written to stderr or to a file
 * (log_file.h).
 *
 *   {"time":"2026-11-20T08:00:00.123Z","level":"info","node":1,"event":"leader","term":7}
 *
 * `event` is a fixed, searchable name, and is followed by the caller's fields. A line that is
 * written while a traced call is being handled ends with the trace_id. Each line is output with a
 * single write, so that lines from several nodes in one file do not interleave.
 *
 * These functions may be called from any thread. If a line cannot be written, it is lost and the
 * program continues.
 */
#ifndef DAEMON_LOG_H
#define DAEMON_LOG_H

#include <stdint.h>

enum log_level { LOG_DEBUG, LOG_INFO, LOG_WARNING, LOG_ERROR };

struct log_field {
    const char *name;
    const char *text; /* NULL if the value is `number` */
    uint64_t number;
};

#define LOG_TEXT(name, value)   ((struct log_field){(name), (value), 0})
#define LOG_NUMBER(name, value) ((struct log_field){(name), NULL, (uint64_t)(value)})

/* Sets the minimum level and the node id, and may be called at any time. The id is included in
 * every line. Pass 0 while the id is not known; it is then omitted. */
void log_configure(enum log_level level, uint64_t node_id);
/* Returns true if this level is enabled. Use it to avoid building expensive lines. */
bool log_has(enum log_level level);
/* Sets the trace id (32 hexadecimal digits) for this thread's lines, or clears it if NULL. The
 * string must stay valid until it is cleared. */
void log_set_trace(const char *trace_id);
/* Parses a level name such as "info", ignoring case. */
bool log_level_parse(const char *text, enum log_level *level);

void log_write(enum log_level level, const char *event, const struct log_field *fields, int count);

#define LOG_LINE(level, event, ...)                                                                \
    log_write((level), (event), (const struct log_field[]){__VA_ARGS__},                           \
              (int)(sizeof((const struct log_field[]){__VA_ARGS__}) / sizeof(struct log_field)))
#define log_debug(event, ...)   LOG_LINE(LOG_DEBUG, event, __VA_ARGS__)
#define log_info(event, ...)    LOG_LINE(LOG_INFO, event, __VA_ARGS__)
#define log_warning(event, ...) LOG_LINE(LOG_WARNING, event, __VA_ARGS__)
#define log_error(event, ...)   LOG_LINE(LOG_ERROR, event, __VA_ARGS__)

/* Logs the response to an operator's request, at info level, regardless of the configured level. */
void log_write_always(const char *event, const struct log_field *fields, int count);
#define log_always(event, ...)                                                                     \
    log_write_always(                                                                              \
        (event), (const struct log_field[]){__VA_ARGS__},                                          \
        (int)(sizeof((const struct log_field[]){__VA_ARGS__}) / sizeof(struct log_field)))

/* Logs the message to stderr and to the log file, and exits immediately without any cleanup. Use it
 * for faults after which nothing may be acknowledged. */
[[noreturn]] void log_fatal(const char *event, const char *message);

#endif
