/*
 * xlsx.c - reads a sheet of an Excel workbook as CSV text. See xlsx.h.
 *
 * A workbook is a zip archive of XML files, which are called parts. A part refers to other parts
 * through links called relationships. The main part lists the sheets. Its relationships give the
 * paths of the sheets, the shared strings and the styles.
 */
#include "xlsx.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

#include "xlsx_cells.h"

#define USUAL_WORKBOOK_PATH "xl/workbook.xml"
#define SHEETS_MAX          256
#define NAME_BYTES          256
#define BLOCK_BYTES         (64u << 10)

struct worksheet {
    char name[NAME_BYTES];
    char relationship[NAME_BYTES];
    char path[XLSX_PATH_BYTES];
    bool is_hidden;
};

struct xlsx {
    struct buffer data;
    struct xlsx_archive *archive;
    struct worksheet sheets[SHEETS_MAX];
    size_t sheet_count;
    char workbook_path[XLSX_PATH_BYTES];
    char strings_path[XLSX_PATH_BYTES]; /* "" if the workbook has no such part */
    char styles_path[XLSX_PATH_BYTES];
    struct xlsx_cells cells;
    struct xlsx_part *part; /* the selected sheet */
    bool is_done;
    size_t csv_offset; /* the number of bytes of cells.csv that xlsx_read has returned */
};

/* ---- the list of sheets ---- */

static bool is_true(const char *value)
{
    return strcmp(value, "1") == 0 || strcmp(value, "true") == 0;
}

static bool on_workbook_element(void *user, const char *name, const char **attributes,
                                struct error *error)
{
    struct xlsx *xlsx = user;
    if (strcmp(name, "workbookPr") == 0 && is_true(xml_attribute(attributes, "date1904"))) {
        xlsx->cells.counts_from_1904 = true;
    } else if (strcmp(name, "calcPr") == 0) {
        xlsx->cells.is_uncalculated = is_true(xml_attribute(attributes, "fullCalcOnLoad")) ||
                                      strcmp(xml_attribute(attributes, "calcMode"), "manual") == 0;
    } else if (strcmp(name, "sheet") == 0) {
        if (xlsx->sheet_count == SHEETS_MAX) {
            return error_set(error, "the workbook exceeds the limit of %d sheets", SHEETS_MAX);
        }
        struct worksheet *sheet = &xlsx->sheets[xlsx->sheet_count++];
        const char *state = xml_attribute(attributes, "state");
        snprintf(sheet->name, NAME_BYTES, "%s", xml_attribute(attributes, "name"));
        snprintf(sheet->relationship, NAME_BYTES, "%s", xml_attribute(attributes, "id"));
        sheet->is_hidden = *state != '\0' && strcmp(state, "visible") != 0;
    }
    return true;
}

static bool on_package_element(void *user, const char *name, const char **attributes,
                               struct error *)
{
    struct xlsx *xlsx = user;
    if (xlsx_is_relationship(name, attributes, "officeDocument")) {
        xlsx_target_path("", attributes, xlsx->workbook_path);
    }
    return true;
}

static bool on_relationship_element(void *user, const char *name, const char **attributes,
                                    struct error *)
{
    struct xlsx *xlsx = user;
    const char *id = xml_attribute(attributes, "Id");
    if (xlsx_is_relationship(name, attributes, "sharedStrings")) {
        xlsx_target_path(xlsx->workbook_path, attributes, xlsx->strings_path);
    } else if (xlsx_is_relationship(name, attributes, "styles")) {
        xlsx_target_path(xlsx->workbook_path, attributes, xlsx->styles_path);
    }
    for (size_t i = 0; strcmp(name, "Relationship") == 0 && i < xlsx->sheet_count; i++) {
        if (strcmp(xlsx->sheets[i].relationship, id) == 0) {
            xlsx_target_path(xlsx->workbook_path, attributes, xlsx->sheets[i].path);
        }
    }
    return true;
}

/* ---- opening ---- */

static bool read_all(struct buffer *data, text_source source, void *user, struct error *error)
{
    long len = 1;
    while (len > 0 && data->len <= XLSX_MEMORY_BYTES) {
        len = source(user, buffer_reserve(data, BLOCK_BYTES), BLOCK_BYTES, error);
        data->len += len > 0 ? (size_t)len : 0;
    }
    if (len > 0) { /* the loop stopped before the end of the source */
        return error_set(error, "the workbook exceeds the limit of %u MiB; save the sheet as CSV",
                         XLSX_MEMORY_BYTES >> 20);
    }
    return len == 0;
}

/* Finds the main part, and reads its list of sheets. */
static bool read_sheet_list(struct xlsx *xlsx, struct error *error)
{
    static const struct xml_handlers package = {.start = on_package_element};
    static const struct xml_handlers workbook = {.start = on_workbook_element};
    char path[XLSX_PATH_BYTES];
    snprintf(xlsx->workbook_path, sizeof xlsx->workbook_path, USUAL_WORKBOOK_PATH);
    xlsx_relationships_path("", path);
    if (!xlsx_part_parse_optional(xlsx->archive, path, &package, xlsx, error)) {
        return false;
    }
    /* The main part of an .xlsb workbook is not XML. */
    if (strstr(xlsx->workbook_path, ".bin") == NULL &&
        !xlsx_part_parse_optional(xlsx->archive, xlsx->workbook_path, &workbook, xlsx, error)) {
        return false;
    }
    return xlsx->sheet_count > 0 ||
           error_set(error, "the file is a zip archive, but not an .xlsx workbook with sheets; "
                            "unpack it, or save the sheet as CSV or .xlsx");
}

static bool load(struct xlsx *xlsx, struct error *error)
{
    static const struct xml_handlers relationships = {.start = on_relationship_element};
    char path[XLSX_PATH_BYTES];
    xlsx->archive = xlsx_archive_open(buffer_bytes(&xlsx->data), error);
    if (xlsx->archive == NULL || !read_sheet_list(xlsx, error)) {
        return false;
    }
    xlsx_relationships_path(xlsx->workbook_path, path);
    /* Some programs list a shared strings part without storing it. */
    return xlsx_part_parse(xlsx->archive, path, &relationships, xlsx, error) &&
           xlsx_part_parse_optional(xlsx->archive, xlsx->styles_path, &xlsx_style_handlers,
                                    &xlsx->cells, error) &&
           xlsx_part_parse_optional(xlsx->archive, xlsx->strings_path, &xlsx_string_handlers,
                                    &xlsx->cells, error);
}

struct xlsx *xlsx_open(text_source source, void *user, struct error *error)
{
    struct xlsx *xlsx = memory_zalloc(sizeof *xlsx);
    if (read_all(&xlsx->data, source, user, error) && load(xlsx, error)) {
        return xlsx;
    }
    xlsx_close(xlsx);
    return NULL;
}

void xlsx_close(struct xlsx *xlsx)
{
    if (xlsx != NULL) {
        xlsx_part_close(xlsx->part);
        xlsx_archive_close(xlsx->archive);
        xlsx_cells_free(&xlsx->cells);
        buffer_free(&xlsx->data);
        free(xlsx);
    }
}

/* ---- sheets ---- */

size_t xlsx_sheet_count(const struct xlsx *xlsx)
{
    return xlsx->sheet_count;
}

const char *xlsx_sheet_name(const struct xlsx *xlsx, size_t sheet)
{
    assert(sheet < xlsx->sheet_count);
    return xlsx->sheets[sheet].name;
}

bool xlsx_sheet_is_hidden(const struct xlsx *xlsx, size_t sheet)
{
    assert(sheet < xlsx->sheet_count);
    return xlsx->sheets[sheet].is_hidden;
}

bool xlsx_select(struct xlsx *xlsx, size_t sheet, enum xlsx_reading reading, struct error *error)
{
    assert(sheet < xlsx->sheet_count);
    xlsx_part_close(xlsx->part);
    xlsx->part = NULL;
    xlsx_cells_rewind(&xlsx->cells);
    xlsx->is_done = false;
    xlsx->csv_offset = 0;
    if (reading == XLSX_READ_ALL &&
        !xlsx_ranges_read(&xlsx->cells.ranges, xlsx->archive, xlsx->sheets[sheet].path, error)) {
        return false;
    }
    xlsx->part = xlsx_part_open(xlsx->archive, xlsx->sheets[sheet].path, &xlsx_sheet_handlers,
                                &xlsx->cells, error);
    return xlsx->part != NULL;
}

long xlsx_read(void *user, void *into, size_t size, struct error *error)
{
    struct xlsx *xlsx = user;
    struct buffer *csv = &xlsx->cells.csv;
    assert(xlsx->part != NULL);
    while (xlsx->csv_offset == csv->len) {
        if (xlsx->is_done) {
            return 0;
        }
        buffer_clear(csv);
        xlsx->csv_offset = 0;
        if (!xlsx_part_step(xlsx->part, &xlsx->is_done, error)) {
            return -1;
        }
    }
    size_t len = csv->len - xlsx->csv_offset < size ? csv->len - xlsx->csv_offset : size;
    memcpy(into, csv->data + xlsx->csv_offset, len);
    xlsx->csv_offset += len;
    return (long)len;
}

void xlsx_enter_row(struct xlsx *xlsx, uint64_t row)
{
    xlsx_cells_enter_row(&xlsx->cells, row);
}

struct xlsx_cell xlsx_cell_at(const struct xlsx *xlsx, size_t position)
{
    /* Positions are counted from 0, and columns from 1. */
    return xlsx_cells_describe(&xlsx->cells, position + 1);
}
