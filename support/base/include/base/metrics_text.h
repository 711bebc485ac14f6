/*
 * metrics_text.h - figures in the text that Prometheus reads: its exposition format, 0.0.4.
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
 * All samples of a metric stand together, and each metric once. Names are as Prometheus has them:
 * what is measured in seconds or bytes says so, and a counter ends with _total.
 *
 * Ownership: `out` is the caller's; names and helps must outlive the text. Threads: one at a time.
 */
#ifndef BASE_METRICS_TEXT_H
#define BASE_METRICS_TEXT_H

#include "base/bytes.h"
#include "base/durations.h"

#define METRICS_CONTENT_TYPE "text/plain; version=0.0.4; charset=utf-8"

enum metric_type { METRIC_GAUGE, METRIC_COUNTER, METRIC_HISTOGRAM };

struct metrics_text {
    struct buffer *out;
    const char *name;     /* of the metric that has begun */
    struct buffer labels; /* of the next sample */
};

struct metrics_text metrics_text_begin(struct buffer *out);
void metrics_text_end(struct metrics_text *text);

/* The samples that follow are this metric's. The help is one line. */
void metric_begin(struct metrics_text *text, enum metric_type type, const char *name,
                  const char *help);
/* Of the next sample alone. An empty value is none. */
void metric_label(struct metrics_text *text, const char *name, const char *value);
void metric_label_bytes(struct metrics_text *text, const char *name, struct bytes value);

void metric_number(struct metrics_text *text, uint64_t value);
/* Told in seconds. */
void metric_ms(struct metrics_text *text, int64_t ms);
/* All samples of a METRIC_HISTOGRAM with the same labels, told in seconds. */
void metric_durations(struct metrics_text *text, const struct durations *durations);

/* A metric of one sample. */
void metric_gauge(struct metrics_text *text, const char *name, const char *help, uint64_t value);
void metric_gauge_ms(struct metrics_text *text, const char *name, const char *help, int64_t ms);
void metric_counter(struct metrics_text *text, const char *name, const char *help, uint64_t value);

#endif
