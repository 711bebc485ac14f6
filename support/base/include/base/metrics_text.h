/*
 * metrics_text.h - writes metrics in the Prometheus text exposition format, version 0.0.4.
 *
 *     struct metrics_text text = metrics_text_begin(out);
 *     metric_gauge(&text, "holdfast_raft_term", "The latest term.", status.term);
 *     metric_begin(&text, METRIC_GAUGE, "holdfast_member_connected", "...");
 *     for (each member) {
 *         metric_label(&text, "member", name);
 *         metric_number(&text, is_connected);
 *     }
 *     metrics_text_end(&text);
 *
 * Write each metric once, with all of its samples together. Follow the Prometheus naming
 * conventions: include the unit (seconds or bytes) in the name, and end a counter's name with
 * _total.
 *
 * Ownership: the caller owns `out`. Names and help strings must outlive the writer. Threads: one at
 * a time.
 */
#ifndef BASE_METRICS_TEXT_H
#define BASE_METRICS_TEXT_H

#include "base/bytes.h"
#include "base/durations.h"

#define METRICS_CONTENT_TYPE "text/plain; version=0.0.4; charset=utf-8"

enum metric_type { METRIC_GAUGE, METRIC_COUNTER, METRIC_HISTOGRAM };

struct metrics_text {
    struct buffer *out;
    const char *name;     /* name of the current metric */
    struct buffer labels; /* labels for the next sample */
};

struct metrics_text metrics_text_begin(struct buffer *out);
void metrics_text_end(struct metrics_text *text);

/* Starts a metric, to which the following samples belong. `help` must be a single line. */
void metric_begin(struct metrics_text *text, enum metric_type type, const char *name,
                  const char *help);
/* Adds a label to the next sample only. A label with an empty value is omitted. */
void metric_label(struct metrics_text *text, const char *name, const char *value);
void metric_label_bytes(struct metrics_text *text, const char *name, struct bytes value);

void metric_number(struct metrics_text *text, uint64_t value);
/* Writes a sample, converted from milliseconds to seconds. */
void metric_ms(struct metrics_text *text, int64_t ms);
/* Writes the buckets, sum and count of a METRIC_HISTOGRAM, in seconds, all with the current
 * labels. */
void metric_durations(struct metrics_text *text, const struct durations *durations);

/* These write a complete metric with a single sample. */
void metric_gauge(struct metrics_text *text, const char *name, const char *help, uint64_t value);
void metric_gauge_ms(struct metrics_text *text, const char *name, const char *help, int64_t ms);
void metric_counter(struct metrics_text *text, const char *name, const char *help, uint64_t value);

#endif
