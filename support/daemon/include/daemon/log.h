/*
 * log.h - a program's log: one JSON object a line, on stderr or in a file (log_file.h), for people
 * and for collectors.
 *
 *   {"time":"2026-11-20T08:00:00.123Z","level":"info","node":1,"event":"leader","term":7}
 *
 * `event` is a fixed word that can be searched for; the fields after it are given as pairs. A line
 * that is written while a traced call is looked after ends with its trace_id. Each line leaves in
 * one write, so that lines of several nodes in one file do not mix. Threads: any.
 * Errors: a log that can't be written is no reason to stop; the line is lost.
 */
#ifndef DAEMON_LOG_H
#define DAEMON_LOG_H

#include <stdbool.h>
#include <stdint.h>

enum log_level { LOG_DEBUG, LOG_INFO, LOG_WARNING, LOG_ERROR };

struct log_field {
    const char *name;
    const char *text; /* NULL: the number counts */
    uint64_t number;
};

#define LOG_TEXT(name, value)   ((struct log_field){(name), (value), 0})
#define LOG_NUMBER(name, value) ((struct log_field){(name), NULL, (uint64_t)(value)})

/* Lines below the level are dropped, from now on: it may be called at any time. The id stands in
 * each line; 0: left out (not known yet). */
void log_configure(enum log_level level, uint64_t node_id);
/* Whether lines of this level are written: for those that cost something to make. */
bool log_has(enum log_level level);
/* This thread works for a call of this trace, 32 hexadecimal digits, until it says NULL. The text
 * must stay till then. */
void log_set_trace(const char *trace_id);
/* "info", in any case. */
bool log_level_parse(const char *text, enum log_level *level);

void log_write(enum log_level level, const char *event, const struct log_field *fields, int count);

#define LOG_LINE(level, event, ...)                                                                \
    log_write((level), (event), (const struct log_field[]){__VA_ARGS__},                           \
              (int)(sizeof((const struct log_field[]){__VA_ARGS__}) / sizeof(struct log_field)))
#define log_debug(event, ...)   LOG_LINE(LOG_DEBUG, event, __VA_ARGS__)
#define log_info(event, ...)    LOG_LINE(LOG_INFO, event, __VA_ARGS__)
#define log_warning(event, ...) LOG_LINE(LOG_WARNING, event, __VA_ARGS__)
#define log_error(event, ...)   LOG_LINE(LOG_ERROR, event, __VA_ARGS__)

/* The answer to what an operator has just asked for: an info, which no level drops. */
void log_write_answer(const char *event, const struct log_field *fields, int count);
#define log_answer(event, ...)                                                                     \
    log_write_answer(                                                                              \
        (event), (const struct log_field[]){__VA_ARGS__},                                          \
        (int)(sizeof((const struct log_field[]){__VA_ARGS__}) / sizeof(struct log_field)))

/* Says why, on stderr too, and ends the process at once without touching its data again: for faults
 * after which nothing may be acknowledged. */
_Noreturn void log_fatal(const char *event, const char *message);

#endif
