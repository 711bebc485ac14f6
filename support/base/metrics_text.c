/* metrics_text.c - formats the lines of the Prometheus text format (metrics_text.h). */
#include "base/metrics_text.h"

#include <inttypes.h>
#include <stdio.h>

const uint32_t duration_bounds_us[DURATION_BOUNDS] = {1000,    2000,    5000,    10000,  20000,
                                                      50000,   100000,  200000,  500000, 1000000,
                                                      2000000, 5000000, 10000000};

struct metrics_text metrics_text_begin(struct buffer *out)
{
    return (struct metrics_text){.out = out};
}

void metrics_text_end(struct metrics_text *text)
{
    buffer_free(&text->labels);
}

void metric_begin(struct metrics_text *text, enum metric_type type, const char *name,
                  const char *help)
{
    static const char *const types[] = {
        [METRIC_GAUGE] = "gauge", [METRIC_COUNTER] = "counter", [METRIC_HISTOGRAM] = "histogram"};
    buffer_printf(text->out, "# HELP %s %s\n# TYPE %s %s\n", name, help, name, types[type]);
    text->name = name;
}

void metric_label_bytes(struct metrics_text *text, const char *name, struct bytes value)
{
    struct buffer *labels = &text->labels;
    if (value.len == 0) {
        return;
    }
    buffer_printf(labels, "%s%s=\"", labels->len != 0 ? "," : "", name);
    for (size_t i = 0; i < value.len; i++) {
        uint8_t byte = value.data[i];
        if (byte == '\n') {
            buffer_append(labels, "\\n", 2);
            continue;
        }
        if (byte == '"' || byte == '\\') {
            buffer_append(labels, "\\", 1);
        }
        buffer_append(labels, &byte, 1);
    }
    buffer_append(labels, "\"", 1);
}

void metric_label(struct metrics_text *text, const char *name, const char *value)
{
    metric_label_bytes(text, name, bytes_of_string(value));
}

/* Writes a sample's name and labels. For a histogram, `suffix` is appended to the name and
 * `extra_label` is an additional label. Either may be "". */
static void begin_sample(struct metrics_text *text, const char *suffix, const char *extra_label)
{
    const struct buffer *labels = &text->labels;
    bool has_labels = labels->len != 0 || extra_label[0] != '\0';
    buffer_printf(text->out, "%s%s%s", text->name, suffix, has_labels ? "{" : "");
    buffer_append_bytes(text->out, buffer_bytes(labels));
    buffer_printf(text->out, "%s%s%s ", labels->len != 0 && extra_label[0] != '\0' ? "," : "",
                  extra_label, has_labels ? "}" : "");
}

static void put_ms(struct buffer *out, int64_t ms)
{
    uint64_t magnitude = ms < 0 ? 0 - (uint64_t)ms : (uint64_t)ms;
    buffer_printf(out, "%s%" PRIu64 ".%03" PRIu64 "\n", ms < 0 ? "-" : "", magnitude / 1000,
                  magnitude % 1000);
}

void metric_number(struct metrics_text *text, uint64_t value)
{
    begin_sample(text, "", "");
    buffer_printf(text->out, "%" PRIu64 "\n", value);
    buffer_clear(&text->labels);
}

void metric_ms(struct metrics_text *text, int64_t ms)
{
    begin_sample(text, "", "");
    put_ms(text->out, ms);
    buffer_clear(&text->labels);
}

void metric_durations(struct metrics_text *text, const struct durations *durations)
{
    uint64_t count = 0;
    /* Prometheus buckets are cumulative: each counts all samples up to its bound, the label
     * "le". */
    for (unsigned i = 0; i < DURATION_BOUNDS; i++) {
        char bound_label[24];
        snprintf(bound_label, sizeof bound_label, "le=\"%g\"", duration_bounds_us[i] / 1e6);
        count += durations->counts[i];
        begin_sample(text, "_bucket", bound_label);
        buffer_printf(text->out, "%" PRIu64 "\n", count);
    }
    count += durations->counts[DURATION_BOUNDS];
    begin_sample(text, "_bucket", "le=\"+Inf\"");
    buffer_printf(text->out, "%" PRIu64 "\n", count);
    begin_sample(text, "_sum", "");
    buffer_printf(text->out, "%" PRIu64 ".%06" PRIu64 "\n", durations->sum_us / 1000000,
                  durations->sum_us % 1000000);
    begin_sample(text, "_count", "");
    buffer_printf(text->out, "%" PRIu64 "\n", count);
    buffer_clear(&text->labels);
}

void metric_gauge(struct metrics_text *text, const char *name, const char *help, uint64_t value)
{
    metric_begin(text, METRIC_GAUGE, name, help);
    metric_number(text, value);
}

void metric_gauge_ms(struct metrics_text *text, const char *name, const char *help, int64_t ms)
{
    metric_begin(text, METRIC_GAUGE, name, help);
    metric_ms(text, ms);
}

void metric_counter(struct metrics_text *text, const char *name, const char *help, uint64_t value)
{
    metric_begin(text, METRIC_COUNTER, name, help);
    metric_number(text, value);
}
