/*
 * xlsx_part.h - parses one XML part of a workbook's zip archive, with libzip and expat.
 *
 * A part is a file in the archive. Handlers receive names without their namespace prefix.
 *
 * Limits: all parts together may expand to 100 times the archive's size. That expansion limit is
 * clamped to the range from 16 MiB to LIMIT_CSV_BYTES. Elements may be nested 64 deep, and a tag
 * may be 1 MiB long. Document type declarations are rejected, because they can define entities.
 */
#ifndef CLUSTER_XLSX_PART_H
#define CLUSTER_XLSX_PART_H

#include "base/bytes.h"
#include "base/error.h"

struct xlsx_archive;
struct xlsx_part;

/* `data` must outlive the archive. */
struct xlsx_archive *xlsx_archive_open(struct bytes data, struct error *error);
bool xlsx_archive_has(const struct xlsx_archive *archive, const char *path);
void xlsx_archive_close(struct xlsx_archive *archive); /* accepts NULL */

/* To stop parsing, a handler sets `error` and returns false. `end` and `text` may be NULL. */
struct xml_handlers {
    bool (*start)(void *user, const char *name, const char **attributes, struct error *error);
    bool (*end)(void *user, const char *name, struct error *error);
    bool (*text)(void *user, struct bytes text, struct error *error);
};

/* Returns the value of an attribute, or "" if the element does not have it. */
const char *xml_attribute(const char **attributes, const char *name);

struct xlsx_part *xlsx_part_open(struct xlsx_archive *archive, const char *path,
                                 const struct xml_handlers *handlers, void *user,
                                 struct error *error);
/* Parses the next block. */
[[nodiscard]] bool xlsx_part_step(struct xlsx_part *part, bool *is_done, struct error *error);
void xlsx_part_close(struct xlsx_part *part); /* accepts NULL */

/* Opens, parses and closes a part. */
[[nodiscard]] bool xlsx_part_parse(struct xlsx_archive *archive, const char *path,
                                   const struct xml_handlers *handlers, void *user,
                                   struct error *error);
/* Like xlsx_part_parse, but succeeds if `path` is empty or the archive has no such part. */
[[nodiscard]] bool xlsx_part_parse_optional(struct xlsx_archive *archive, const char *path,
                                            const struct xml_handlers *handlers, void *user,
                                            struct error *error);
/* Like xlsx_part_parse, for a part that will be parsed again later. The bytes of this first pass
 * are not deducted from the expansion limit, so the part counts only once. */
[[nodiscard]] bool xlsx_part_preview(struct xlsx_archive *archive, const char *path,
                                     const struct xml_handlers *handlers, void *user,
                                     struct error *error);

/* ---- relationships, through which one part names others ---- */

#define XLSX_PATH_BYTES 256

/* Sets `path` to the part that lists the relationships of the part `source`. If `source` is "",
 * these are the relationships of the archive itself. */
void xlsx_relationships_path(const char *source, char path[XLSX_PATH_BYTES]);
/* Returns true if the element is a relationship whose type ends with `type`, such as "styles". */
bool xlsx_is_relationship(const char *name, const char **attributes, const char *type);
/* Sets `path` to the target of a relationship of `source`. */
void xlsx_target_path(const char *source, const char **attributes, char path[XLSX_PATH_BYTES]);

#endif
