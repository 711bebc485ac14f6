/*
 * xlsx_part.c - parses the parts of an .xlsx workbook, which are XML files in a ZIP archive. See
 * xlsx_part.h. The sizes that an archive declares are not trusted, so the decompressed bytes are
 * counted.
 */
#include "xlsx_part.h"

#include <expat.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <zip.h>

#include "base/limits.h"

/* An archive may decompress to EXPANSION_FACTOR times its size or to EXPANSION_BYTES_MIN, whichever
 * is larger, but never to more than LIMIT_CSV_BYTES. */
#define EXPANSION_FACTOR    100
#define EXPANSION_BYTES_MIN (UINT64_C(16) << 20)
#define DEPTH_MAX           64
#define TAG_BYTES_MAX       (1u << 20)
/* The amount of XML to parse in one step. It is small in order to limit a step's output: each short
 * reference to a shared string can expand to a long text. */
#define BLOCK_BYTES (8u << 10)

struct xlsx_archive {
    zip_t *zip;
    uint64_t limit;
    uint64_t expanded; /* the bytes decompressed so far, over all parts */
};

struct xlsx_part {
    struct xlsx_archive *archive;
    zip_file_t *file;
    XML_Parser parser;
    const struct xml_handlers *handlers;
    void *user;
    unsigned depth;
    size_t bytes_since_callback; /* the bytes parsed since the last element or text */
    bool failed;
    struct error error;
};

static bool refuse_damaged(struct error *error, const char *why)
{
    return error_set(error, "the workbook is damaged (%s); save it again, or save the sheet as CSV",
                     why);
}

static bool refuse_expansion(const struct xlsx_archive *archive, struct error *error)
{
    return error_set(error,
                     "the workbook expands beyond the limit of %" PRIu64
                     " MiB for a file of its size; save the sheet as CSV",
                     archive->limit >> 20);
}

/* ---- the archive ---- */

struct xlsx_archive *xlsx_archive_open(struct bytes data, struct error *error)
{
    zip_error_t why;
    zip_error_init(&why);
    zip_source_t *source = zip_source_buffer_create(data.data, data.len, 0, &why);
    zip_t *zip = source != NULL ? zip_open_from_source(source, ZIP_RDONLY, &why) : NULL;
    if (zip == NULL) {
        refuse_damaged(error, zip_error_strerror(&why));
        zip_source_free(source);
    }
    zip_error_fini(&why);
    if (zip == NULL) {
        return NULL;
    }
    uint64_t limit = (uint64_t)data.len * EXPANSION_FACTOR;
    if (limit < EXPANSION_BYTES_MIN) {
        limit = EXPANSION_BYTES_MIN;
    }
    struct xlsx_archive *archive = memory_alloc(sizeof *archive);
    *archive = (struct xlsx_archive){.zip = zip,
                                     .limit = limit < LIMIT_CSV_BYTES ? limit : LIMIT_CSV_BYTES};
    return archive;
}

bool xlsx_archive_has(const struct xlsx_archive *archive, const char *path)
{
    return zip_name_locate(archive->zip, path, ZIP_FL_NOCASE) >= 0;
}

void xlsx_archive_close(struct xlsx_archive *archive)
{
    if (archive != NULL) {
        zip_discard(archive->zip);
        free(archive);
    }
}

/* ---- XML ---- */

static const char *without_prefix(const char *name)
{
    const char *colon = strchr(name, ':');
    return colon != NULL ? colon + 1 : name;
}

const char *xml_attribute(const char **attributes, const char *name)
{
    for (; attributes[0] != NULL; attributes += 2) {
        if (strcmp(without_prefix(attributes[0]), name) == 0) {
            return attributes[1];
        }
    }
    return "";
}

/* Every parser callback calls this last. Resets part->bytes_since_callback, and stops parsing if
 * `good` is false. */
static void finish_callback(struct xlsx_part *part, bool good)
{
    part->bytes_since_callback = 0;
    if (!good) {
        part->failed = true;
        XML_StopParser(part->parser, XML_FALSE);
    }
}

static void on_start(void *user, const char *name, const char **attributes)
{
    struct xlsx_part *part = user;
    if (!part->failed) {
        part->depth++;
        bool good =
            part->depth > DEPTH_MAX
                ? refuse_damaged(&part->error, "XML is nested too deeply")
                : part->handlers->start(part->user, without_prefix(name), attributes, &part->error);
        finish_callback(part, good);
    }
}

static void on_end(void *user, const char *name)
{
    struct xlsx_part *part = user;
    if (!part->failed) {
        part->depth--;
        finish_callback(part,
                        part->handlers->end == NULL ||
                            part->handlers->end(part->user, without_prefix(name), &part->error));
    }
}

static void on_text(void *user, const char *text, int len)
{
    struct xlsx_part *part = user;
    if (!part->failed) {
        finish_callback(
            part, part->handlers->text == NULL ||
                      part->handlers->text(part->user, bytes_of(text, (size_t)len), &part->error));
    }
}

static void on_doctype(void *user, const char *, const char *, const char *, int)
{
    struct xlsx_part *part = user;
    finish_callback(part, refuse_damaged(&part->error, "XML has a document type"));
}

/* ---- parts ---- */

struct xlsx_part *xlsx_part_open(struct xlsx_archive *archive, const char *path,
                                 const struct xml_handlers *handlers, void *user,
                                 struct error *error)
{
    zip_stat_t status;
    if (zip_stat(archive->zip, path, ZIP_FL_NOCASE, &status) == 0 && status.size > archive->limit) {
        refuse_expansion(archive, error);
        return NULL;
    }
    zip_file_t *file = zip_fopen(archive->zip, path, ZIP_FL_NOCASE);
    if (file == NULL) {
        refuse_damaged(error, zip_strerror(archive->zip));
        return NULL;
    }
    struct xlsx_part *part = memory_zalloc(sizeof *part);
    part->archive = archive;
    part->file = file;
    part->handlers = handlers;
    part->user = user;
    part->parser = memory_require(XML_ParserCreate(NULL), BLOCK_BYTES);
    XML_SetUserData(part->parser, part);
    XML_SetElementHandler(part->parser, on_start, on_end);
    XML_SetCharacterDataHandler(part->parser, on_text);
    XML_SetStartDoctypeDeclHandler(part->parser, on_doctype);
    return part;
}

bool xlsx_part_step(struct xlsx_part *part, bool *is_done, struct error *error)
{
    char block[BLOCK_BYTES];
    zip_int64_t len = zip_fread(part->file, block, sizeof block);
    if (len < 0) {
        return refuse_damaged(error, zip_file_strerror(part->file));
    }
    *is_done = len == 0;
    part->bytes_since_callback += (size_t)len;
    part->archive->expanded += (uint64_t)len;
    if (part->archive->expanded > part->archive->limit) {
        return refuse_expansion(part->archive, error);
    }
    if (part->bytes_since_callback > TAG_BYTES_MAX) {
        return refuse_damaged(error, "an XML tag exceeds the limit of 1 MiB");
    }
    if (XML_Parse(part->parser, block, (int)len, *is_done) == XML_STATUS_OK) {
        return true;
    }
    return part->failed ? error_set(error, "%s", part->error.text)
                        : refuse_damaged(error, XML_ErrorString(XML_GetErrorCode(part->parser)));
}

void xlsx_part_close(struct xlsx_part *part)
{
    if (part != NULL) {
        XML_ParserFree(part->parser);
        zip_fclose(part->file); /* zip_fread has already reported any error */
        free(part);
    }
}

bool xlsx_part_parse(struct xlsx_archive *archive, const char *path,
                     const struct xml_handlers *handlers, void *user, struct error *error)
{
    struct xlsx_part *part = xlsx_part_open(archive, path, handlers, user, error);
    bool good = part != NULL;
    for (bool is_done = false; good && !is_done;) {
        good = xlsx_part_step(part, &is_done, error);
    }
    xlsx_part_close(part);
    return good;
}

bool xlsx_part_parse_optional(struct xlsx_archive *archive, const char *path,
                              const struct xml_handlers *handlers, void *user, struct error *error)
{
    return *path == '\0' || !xlsx_archive_has(archive, path) ||
           xlsx_part_parse(archive, path, handlers, user, error);
}

bool xlsx_part_preview(struct xlsx_archive *archive, const char *path,
                       const struct xml_handlers *handlers, void *user, struct error *error)
{
    uint64_t expanded = archive->expanded;
    bool good = xlsx_part_parse(archive, path, handlers, user, error);
    archive->expanded = expanded;
    return good;
}

/* ---- relationships ---- */

/* Returns the length of the folder, with its slash, in the first `len` bytes of a path. */
static int folder_len(const char *path, int len)
{
    while (len > 0 && path[len - 1] != '/') {
        len--;
    }
    return len;
}

void xlsx_relationships_path(const char *source, char path[XLSX_PATH_BYTES])
{
    int folder = folder_len(source, (int)strlen(source));
    snprintf(path, XLSX_PATH_BYTES, "%.*s_rels/%s.rels", folder, source, source + folder);
}

bool xlsx_is_relationship(const char *name, const char **attributes, const char *type)
{
    const char *slash = strrchr(xml_attribute(attributes, "Type"), '/');
    return strcmp(name, "Relationship") == 0 && slash != NULL && strcmp(slash + 1, type) == 0;
}

void xlsx_target_path(const char *source, const char **attributes, char path[XLSX_PATH_BYTES])
{
    const char *target = xml_attribute(attributes, "Target");
    int folder = folder_len(source, (int)strlen(source));
    if (*target == '/') {
        folder = 0;
        target++;
    }
    while (folder > 0 && strncmp(target, "../", strlen("../")) == 0) {
        folder = folder_len(source, folder - 1);
        target += strlen("../");
    }
    snprintf(path, XLSX_PATH_BYTES, "%.*s%s", folder, source, target);
}
