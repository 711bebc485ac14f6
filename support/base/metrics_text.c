/* metrics_text.c - formats the lines of the Prometheus text format (metrics_text.h). */
#include "base/metrics_text.h"

#include <ctype.h>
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

/* Returns true if the text begins with what append_character writes for a hidden byte. */
static bool looks_escaped(struct bytes text)
{
    return text.len >= 4 && bytes_begin_with(text, BYTES_LITERAL("\\x")) &&
           isxdigit(text.data[2]) && isxdigit(text.data[3]);
}

/* Appends the first character of a label's value, and returns its length. The format has escapes
 * only for a line feed, a quote and a backslash. So the value gets the text \xNN for each byte of
 * another invisible character, or of invalid UTF-8. The backslash of such a text in the original is
 * replaced likewise, because two series must not end up with the same labels. */
static size_t append_character(struct buffer *out, struct bytes text)
{
    size_t len;
    uint32_t character = bytes_character(text, &len);
    if (character == '\n') {
        buffer_append(out, "\\n", 2);
    } else if (character_is_hidden(character) || bytes_character_len(text) == 0 ||
               looks_escaped(text)) {
        for (size_t i = 0; i < len; i++) {
            buffer_printf(out, "\\\\x%02x", text.data[i]);
        }
    } else {
        buffer_append(out, "\\", character == '"' || character == '\\' ? 1 : 0);
        buffer_append(out, text.data, len);
    }
    return len;
}

void metric_label_bytes(struct metrics_text *text, const char *name, struct bytes value)
{
    struct buffer *labels = &text->labels;
    if (value.len == 0) {
        return;
    }
    buffer_printf(labels, "%s%s=\"", labels->len != 0 ? "," : "", name);
    for (size_t at = 0; at < value.len;) {
        at += append_character(labels, bytes_of(value.data + at, value.len - at));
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
