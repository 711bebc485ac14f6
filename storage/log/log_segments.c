/* log_segments.c - lists and removes segment files, whose names are numbers of sixteen digits. */
#include "log_segments.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* "0000000000000001.log" */
#define NAME_DIGITS 16
#define NAME_SUFFIX ".log"
/* Extra space in a path, because a uint64_t can have more than NAME_DIGITS digits. */
#define SPARE_BYTES 8

char *log_segment_path(const char *directory, uint64_t segment)
{
    size_t size = strlen(directory) + strlen("/") + NAME_DIGITS + sizeof NAME_SUFFIX + SPARE_BYTES;
    char *path = memory_alloc(size);
    snprintf(path, size, "%s/%0*" PRIu64 NAME_SUFFIX, directory, NAME_DIGITS, segment);
    return path;
}

static bool parse_segment_name(const char *name, uint64_t *number)
{
    if (strlen(name) != NAME_DIGITS + strlen(NAME_SUFFIX) ||
        strcmp(name + NAME_DIGITS, NAME_SUFFIX) != 0) {
        return false;
    }
    *number = 0;
    for (size_t i = 0; i < NAME_DIGITS; i++) {
        if (name[i] < '0' || name[i] > '9') {
            return false;
        }
        *number = *number * 10 + (uint64_t)(name[i] - '0');
    }
    return *number > 0;
}

static bool collect_segment(void *context, const char *name)
{
    struct log_segments *segments = context;
    uint64_t number;
    if (parse_segment_name(name, &number)) {
        if (segments->count == segments->capacity) {
            segments->capacity = segments->capacity == 0 ? 16 : segments->capacity * 2;
            segments->numbers =
                memory_realloc(segments->numbers, segments->capacity * sizeof *segments->numbers);
        }
        segments->numbers[segments->count++] = number;
    }
    return true;
}

static int compare_numbers(const void *a, const void *b)
{
    uint64_t left = *(const uint64_t *)a;
    uint64_t right = *(const uint64_t *)b;
    return (left > right) - (left < right);
}

bool log_segments_list(const struct file_system *files, const char *directory,
                       struct log_segments *segments, struct error *error)
{
    *segments = (struct log_segments){0};
    if (!files->list(files->context, directory, collect_segment, segments, error)) {
        return false;
    }
    if (segments->count > 0) {
        qsort(segments->numbers, segments->count, sizeof *segments->numbers, compare_numbers);
    }
    return true;
}

bool log_segment_is_missing(const struct file_system *files, const char *directory,
                            uint64_t segment)
{
    struct log_segments segments = {0};
    struct error ignored; /* the caller reports its own error */
    bool missing = log_segments_list(files, directory, &segments, &ignored);
    for (size_t i = 0; missing && i < segments.count; i++) {
        missing = segments.numbers[i] != segment;
    }
    free(segments.numbers);
    return missing;
}

/* Removes one segment, and adds its size to *bytes. Closing the file with `close_removed` frees its
 * disk space. That must not happen while a crash could still bring the file back, so the file stays
 * open until the removal is durable. */
static bool remove_segment(const struct file_system *files, const char *directory, uint64_t segment,
                           void (*close_removed)(struct file *file), uint64_t *bytes,
                           struct error *error)
{
    uint64_t size = 0;
    char *path = log_segment_path(directory, segment);
    struct file *file = files->open(files->context, path, false, error);
    if (file == NULL && log_segment_is_missing(files, directory, segment)) {
        free(path);
        return files->sync_directory(files->context, directory, error);
    }
    bool removed = file != NULL && files->size(file, &size, error) &&
                   files->remove(files->context, path, error) &&
                   files->sync_directory(files->context, directory, error);
    if (removed) {
        close_removed(file);
    } else if (file != NULL) {
        files->close(file);
    }
    free(path);
    *bytes += size;
    return removed;
}

bool log_segments_remove(const struct file_system *files, const char *directory, uint64_t from,
                         uint64_t to, struct error *error)
{
    uint64_t ignored_bytes = 0;
    uint64_t segment = from;
    while (remove_segment(files, directory, segment, files->close, &ignored_bytes, error)) {
        if (segment == to) {
            return true;
        }
        segment = from <= to ? segment + 1 : segment - 1;
    }
    return false;
}

bool log_segments_trim(const struct file_system *files, const char *directory, uint64_t from,
                       uint64_t to, uint64_t *bytes, struct error *error)
{
    *bytes = 0;
    for (uint64_t segment = from; segment <= to; segment++) {
        if (!remove_segment(files, directory, segment, files->close_gently, bytes, error)) {
            return false;
        }
    }
    return true;
}
