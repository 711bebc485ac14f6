/*
 * names.c - formats and parses object names. Each kind of name has one pattern, used in both
 * directions. In a pattern, 'X' is a number of 16 hexadecimal digits, 'I' is a log index that is
 * zero-padded so that names sort, and 'D' is any other decimal number.
 */
#include "names.h"

#include <assert.h>
#include <inttypes.h>
#include <stdio.h>

#define ORIGIN      FOLDER_TIMELINES "X/origin-D-X-D-X-X"
#define BASE        FOLDER_TIMELINES "X/bases/I-D-D-D-D"
#define SEGMENT     FOLDER_TIMELINES "X/log/I-I-D-D-X-D"
#define FORK        FOLDER_TIMELINES "X/fork"
#define ABANDONED   FOLDER_TIMELINES "X/abandoned"
#define STEP        FOLDER_TIMELINES "X/step-I-D-D"
#define AGES_FOLDER FOLDER_TIMELINES "X/ages/"
#define AGES        AGES_FOLDER "D-X"
#define CHUNK       FOLDER_CHUNKS "XX"
#define CHECK       FOLDER_CHECKS "D"

#define HEX_DIGITS   16
#define INDEX_DIGITS 17
/* The archiver never writes longer numbers. The limit ensures that sums of parsed numbers cannot
 * overflow. */
#define MAX_DECIMAL_DIGITS 18

/* Returns the width to which a number of the given kind is padded with zeros. */
static size_t min_digits(char kind)
{
    if (kind == 'X') {
        return HEX_DIGITS;
    }
    return kind == 'I' ? INDEX_DIGITS : 1;
}

static const char *format(const char *pattern, const uint64_t *numbers, object_name name)
{
    size_t len = 0;
    for (; *pattern != '\0'; pattern++) {
        size_t capacity = ARCHIVE_NAME_BYTES - len;
        int added;
        if (*pattern == 'X') {
            added = snprintf(name + len, capacity, "%016" PRIx64, *numbers++);
        } else if (*pattern == 'I' || *pattern == 'D') {
            added =
                snprintf(name + len, capacity, "%0*" PRIu64, (int)min_digits(*pattern), *numbers++);
        } else {
            added = snprintf(name + len, capacity, "%c", *pattern);
        }
        assert(added > 0 && (size_t)added < capacity);
        len += (size_t)added;
    }
    return name;
}

/* Parses a number of the given kind ('X', 'I' or 'D'). Returns the text after the number, or NULL
 * if the number is invalid. */
static const char *parse_number(const char *text, char kind, uint64_t *number)
{
    static const char digits[] = "0123456789abcdef";
    size_t len = strspn(text, kind == 'X' ? digits : "0123456789");
    size_t width = min_digits(kind);
    unsigned radix = kind == 'X' ? 16 : 10;
    if (kind == 'X' && len > width) {
        len = width; /* another number may follow without a separator, as in CHUNK */
    }
    /* A leading zero is valid only as padding to the minimum width. */
    if (len < width || len > MAX_DECIMAL_DIGITS || (len > width && text[0] == '0')) {
        return NULL;
    }
    *number = 0;
    for (size_t i = 0; i < len; i++) {
        uint64_t digit = (uint64_t)(strchr(digits, text[i]) - digits);
        *number = *number * radix + digit;
    }
    return text + len;
}

static bool parse(const char *pattern, const char *name, uint64_t *numbers)
{
    if (strlen(name) >= ARCHIVE_NAME_BYTES) {
        return false;
    }
    for (; *pattern != '\0' && name != NULL; pattern++) {
        if (*pattern == 'X' || *pattern == 'I' || *pattern == 'D') {
            name = parse_number(name, *pattern, numbers++);
        } else {
            name = *name == *pattern ? name + 1 : NULL;
        }
    }
    return name != NULL && *name == '\0';
}

const char *name_of_origin(const struct archive_timeline *timeline, object_name name)
{
    const uint64_t numbers[] = {timeline->id,
                                timeline->sequence,
                                timeline->predecessor,
                                timeline->witness_node_id,
                                timeline->witness_incarnation,
                                timeline->creator};
    return format(ORIGIN, numbers, name);
}

bool parse_origin(const char *name, struct archive_timeline *timeline)
{
    uint64_t n[6] = {0};
    bool matches = parse(ORIGIN, name, n);
    *timeline = (struct archive_timeline){.id = n[0],
                                          .sequence = n[1],
                                          .predecessor = n[2],
                                          .witness_node_id = n[3],
                                          .witness_incarnation = n[4],
                                          .creator = n[5]};
    return matches && timeline->sequence > 0;
}

const char *name_of_base(uint64_t timeline, const struct archive_base *base, object_name name)
{
    const uint64_t numbers[] = {
        timeline,      base->index, (uint64_t)base->time_ms, (uint64_t)base->taken_ms,
        base->node_id, base->bytes};
    return format(BASE, numbers, name);
}

bool parse_base(const char *name, uint64_t *timeline, struct archive_base *base)
{
    uint64_t n[6] = {0};
    bool matches = parse(BASE, name, n);
    *timeline = n[0];
    *base = (struct archive_base){.index = n[1],
                                  .time_ms = (int64_t)n[2],
                                  .taken_ms = (int64_t)n[3],
                                  .node_id = n[4],
                                  .bytes = n[5]};
    return matches && base->index > 0;
}

const char *name_of_segment(uint64_t timeline, const struct archive_segment *segment,
                            object_name name)
{
    const uint64_t numbers[] = {timeline,           segment->first_index,       segment->last_index,
                                segment->last_term, (uint64_t)segment->last_ms, segment->writer,
                                segment->is_start};
    return format(SEGMENT, numbers, name);
}

bool parse_segment(const char *name, uint64_t *timeline, struct archive_segment *segment)
{
    uint64_t n[7] = {0};
    bool matches = parse(SEGMENT, name, n);
    *timeline = n[0];
    *segment = (struct archive_segment){.first_index = n[1],
                                        .last_index = n[2],
                                        .last_term = n[3],
                                        .last_ms = (int64_t)n[4],
                                        .writer = n[5],
                                        .is_start = n[6] == 1};
    return matches && segment->first_index > 0 && segment->first_index <= segment->last_index &&
           n[6] <= 1; /* is_start must be 0 or 1 */
}

const char *name_of_fork(uint64_t timeline, object_name name)
{
    return format(FORK, &timeline, name);
}

bool parse_fork(const char *name, uint64_t *timeline)
{
    return parse(FORK, name, timeline);
}

const char *name_of_abandoned(uint64_t timeline, object_name name)
{
    return format(ABANDONED, &timeline, name);
}

bool parse_abandoned(const char *name, uint64_t *timeline)
{
    return parse(ABANDONED, name, timeline);
}

const char *name_of_step(uint64_t timeline, const struct archive_step *step, object_name name)
{
    const uint64_t numbers[] = {timeline, step->index, (uint64_t)step->from_ms,
                                (uint64_t)step->to_ms};
    return format(STEP, numbers, name);
}

bool parse_step(const char *name, uint64_t *timeline, struct archive_step *step)
{
    uint64_t n[4] = {0};
    bool matches = parse(STEP, name, n);
    *timeline = n[0];
    *step = (struct archive_step){.index = n[1], .from_ms = (int64_t)n[2], .to_ms = (int64_t)n[3]};
    return matches && step->to_ms < step->from_ms;
}

const char *name_of_ages(uint64_t timeline, int64_t clock_ms, uint64_t writer, object_name name)
{
    return format(AGES, (const uint64_t[]){timeline, (uint64_t)clock_ms, writer}, name);
}

const char *name_of_ages_folder(uint64_t timeline, object_name name)
{
    return format(AGES_FOLDER, &timeline, name);
}

bool parse_ages(const char *name, int64_t *clock_ms)
{
    uint64_t n[3] = {0};
    bool matches = parse(AGES, name, n);
    *clock_ms = (int64_t)n[1];
    return matches;
}

const char *name_of_chunk(struct hash128 hash, object_name name)
{
    return format(CHUNK, (const uint64_t[]){hash.high, hash.low}, name);
}

bool parse_chunk(const char *name, struct hash128 *hash)
{
    uint64_t n[2] = {0};
    bool matches = parse(CHUNK, name, n);
    *hash = (struct hash128){.high = n[0], .low = n[1]};
    return matches;
}

const char *name_of_check(int64_t time_ms, object_name name)
{
    return format(CHECK, (const uint64_t[]){(uint64_t)time_ms}, name);
}

bool parse_check(const char *name, int64_t *time_ms)
{
    uint64_t n = 0;
    bool matches = parse(CHECK, name, &n);
    *time_ms = (int64_t)n;
    return matches;
}

bool is_temporary_name(const char *name)
{
    uint64_t random;
    return parse(FOLDER_TEMPORARY "X", name, &random);
}
