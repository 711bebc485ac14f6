/*
 * names.h - formats and parses the names of an archive's objects. The names contain everything that
 * the catalog needs, so it is loaded from a listing, without downloading the objects.
 *
 * Each name_of_* function writes to `name` and returns it. Each parse_* function returns true only
 * for a name that the matching name_of_* function can produce.
 */
#ifndef ARCHIVE_NAMES_H
#define ARCHIVE_NAMES_H

#include "archive/catalog.h"
#include "base/hash.h"

#define NAME_MARKER      "holdfast-archive"
#define MARKER_CONTENT   "Holdfast archive, format 1\n"
#define FOLDER_TIMELINES "timelines/"
#define FOLDER_CHUNKS    "chunks/"
#define FOLDER_CHECKS    "checks/"
#define FOLDER_TEMPORARY "tmp/"

typedef char object_name[ARCHIVE_NAME_BYTES];

const char *name_of_origin(const struct archive_timeline *timeline, object_name name);
const char *name_of_base(uint64_t timeline, const struct archive_base *base, object_name name);
const char *name_of_segment(uint64_t timeline, const struct archive_segment *segment,
                            object_name name);
const char *name_of_fork(uint64_t timeline, object_name name);
const char *name_of_abandoned(uint64_t timeline, object_name name);
const char *name_of_step(uint64_t timeline, const struct archive_step *step, object_name name);
const char *name_of_ages(uint64_t timeline, int64_t clock_ms, uint64_t writer, object_name name);
const char *name_of_ages_folder(uint64_t timeline, object_name name);
const char *name_of_chunk(struct hash128 hash, object_name name);
const char *name_of_check(int64_t time_ms, object_name name);

bool parse_origin(const char *name, struct archive_timeline *timeline);
bool parse_base(const char *name, uint64_t *timeline, struct archive_base *base);
bool parse_segment(const char *name, uint64_t *timeline, struct archive_segment *segment);
bool parse_fork(const char *name, uint64_t *timeline);
bool parse_abandoned(const char *name, uint64_t *timeline);
bool parse_step(const char *name, uint64_t *timeline, struct archive_step *step);
bool parse_ages(const char *name, int64_t *clock_ms);
bool parse_chunk(const char *name, struct hash128 *hash);
bool parse_check(const char *name, int64_t *time_ms);
bool is_temporary_name(const char *name);

#endif
