/* xlsx_package.c - see xlsx_package.h. */
#include "xlsx_package.h"

#include <errno.h>
#include <zip.h>

#include "xlsx.h"
#include "xlsx_grid.h"

/* ---- streams as libzip's sources ---- */

struct stream {
    FILE *file;
    const struct deflated_sheet *sheet; /* nullptr for the archive */
    zip_error_t error;
};

static zip_int64_t checked(struct stream *stream, bool succeeded, zip_int64_t result, int code)
{
    if (!succeeded) {
        zip_error_set(&stream->error, code, errno);
    }
    return succeeded ? result : -1;
}

/* libzip copies data that is described as compressed. */
static zip_int64_t describe(const struct stream *stream, zip_stat_t *status)
{
    zip_stat_init(status);
    status->valid = ZIP_STAT_SIZE;
    status->size = 0;
    if (stream->sheet != nullptr) {
        status->valid |= ZIP_STAT_COMP_SIZE | ZIP_STAT_COMP_METHOD | ZIP_STAT_CRC;
        status->size = stream->sheet->xml_bytes;
        status->comp_size = stream->sheet->deflated_bytes;
        status->comp_method = ZIP_CM_DEFLATE;
        status->crc = stream->sheet->crc;
    }
    return sizeof *status;
}

static zip_int64_t on_command(void *user, void *data, zip_uint64_t len, zip_source_cmd_t command)
{
    struct stream *stream = user;
    FILE *file = stream->file;
    switch (command) {
    case ZIP_SOURCE_SUPPORTS:
        return stream->sheet != nullptr ? ZIP_SOURCE_SUPPORTS_READABLE
                                        : ZIP_SOURCE_SUPPORTS_WRITABLE;
    case ZIP_SOURCE_STAT:
        return describe(stream, data);
    case ZIP_SOURCE_OPEN:
        return checked(stream, fseeko(file, 0, SEEK_SET) == 0, 0, ZIP_ER_SEEK);
    case ZIP_SOURCE_READ: {
        size_t count = fread(data, 1, len, file);
        return checked(stream, ferror(file) == 0, (zip_int64_t)count, ZIP_ER_READ);
    }
    case ZIP_SOURCE_WRITE:
        return checked(stream, fwrite(data, 1, len, file) == len, (zip_int64_t)len, ZIP_ER_WRITE);
    case ZIP_SOURCE_SEEK_WRITE: {
        const zip_source_args_seek_t *seek = data;
        return checked(stream, fseeko(file, seek->offset, seek->whence) == 0, 0, ZIP_ER_WRITE);
    }
    case ZIP_SOURCE_TELL_WRITE: {
        off_t position = ftello(file);
        return checked(stream, position >= 0, position, ZIP_ER_TELL);
    }
    case ZIP_SOURCE_COMMIT_WRITE:
        return checked(stream, fflush(file) == 0, 0, ZIP_ER_WRITE);
    case ZIP_SOURCE_ERROR:
        return zip_error_to_data(&stream->error, data, len);
    case ZIP_SOURCE_CLOSE:
    case ZIP_SOURCE_FREE:
    case ZIP_SOURCE_BEGIN_WRITE:
    case ZIP_SOURCE_ROLLBACK_WRITE:
        return 0; /* the caller owns the file */
    default:
        return checked(stream, false, 0, ZIP_ER_OPNOTSUPP);
    }
}

/* ---- the parts ---- */

#define PACKAGE "http://schemas.openxmlformats.org/package/2006/"
#define OFFICE  "http://schemas.openxmlformats.org/officeDocument/2006/relationships"
#define TYPE(path, type)                                                                           \
    "<Override PartName=\"/xl/" path ".xml\" "                                                     \
    "ContentType=\"application/vnd.openxmlformats-officedocument.spreadsheetml." type "+xml\"/>"
#define LINKS "<Relationships xmlns=\"" PACKAGE "relationships\">"
#define LINK(id, type, target)                                                                     \
    "<Relationship Id=\"rId" #id "\" Type=\"" OFFICE "/" type "\" Target=\"" target ".xml\"/>"

/* The parts that list the others. */
// clang-format off
static const struct index_part {
    const char *path;
    const char *start;
    const char *summary; /* included if there is a second sheet */
    const char *end;
} index_parts[] = {
    {"[Content_Types].xml",
     "<Types xmlns=\"" PACKAGE "content-types\">"
     "<Default Extension=\"rels\" "
     "ContentType=\"application/vnd.openxmlformats-package.relationships+xml\"/>"
     "<Default Extension=\"xml\" ContentType=\"application/xml\"/>"
     TYPE("workbook", "sheet.main") TYPE("styles", "styles") TYPE("worksheets/sheet1", "worksheet"),
     TYPE("worksheets/sheet2", "worksheet"),
     "</Types>"},
    {"_rels/.rels", LINKS LINK(1, "officeDocument", "xl/workbook"), "", "</Relationships>"},
    {"xl/workbook.xml",
     "<workbook xmlns=\"" XLSX_MAIN_NAMESPACE "\" xmlns:r=\"" OFFICE "\">"
     "<bookViews><workbookView/></bookViews>"
     "<sheets><sheet name=\"Table\" sheetId=\"1\" r:id=\"rId1\"/>",
     "<sheet name=\"Summary\" sheetId=\"2\" r:id=\"rId2\"/>",
     "</sheets></workbook>"},
    {"xl/_rels/workbook.xml.rels",
     LINKS LINK(1, "worksheet", "worksheets/sheet1") LINK(3, "styles", "styles"),
     LINK(2, "worksheet", "worksheets/sheet2"),
     "</Relationships>"},
};
// clang-format on

/* Takes ownership of the source, which is nullptr if it could not be created. */
static bool add_source(zip_t *zip, const char *path, zip_source_t *source)
{
    if (source != nullptr && zip_file_add(zip, path, source, 0) >= 0) {
        return true;
    }
    zip_source_free(source);
    return false;
}

static bool add_bytes(zip_t *zip, const char *path, struct bytes xml)
{
    return add_source(zip, path, zip_source_buffer(zip, xml.data, xml.len, 0));
}

static bool write_parts(zip_t *zip, struct stream *table, struct bytes summary)
{
    constexpr size_t count = sizeof index_parts / sizeof *index_parts;
    struct buffer texts[count] = {}; /* libzip reads them in zip_close */
    bool good = true;
    for (size_t i = 0; i < count; i++) {
        const struct index_part *part = &index_parts[i];
        buffer_printf(&texts[i], XLSX_DECLARATION "%s%s%s", part->start,
                      summary.len > 0 ? part->summary : "", part->end);
        good = good && add_bytes(zip, part->path, buffer_bytes(&texts[i]));
    }
    good =
        good && add_bytes(zip, "xl/styles.xml", bytes_of_string(xlsx_grid_styles)) &&
        add_source(zip, "xl/worksheets/sheet1.xml", zip_source_function(zip, on_command, table)) &&
        (summary.len == 0 || add_bytes(zip, "xl/worksheets/sheet2.xml", summary)) &&
        zip_close(zip) == 0;
    for (size_t i = 0; i < count; i++) {
        buffer_free(&texts[i]);
    }
    return good;
}

bool xlsx_package_write(FILE *out, const struct deflated_sheet *table, struct bytes summary,
                        struct error *error)
{
    struct stream archive = {.file = out};
    struct stream sheet = {.file = table->file, .sheet = table};
    zip_error_t why;
    zip_error_init(&why);
    zip_source_t *source = zip_source_function_create(on_command, &archive, &why);
    zip_t *zip = source != nullptr ? zip_open_from_source(source, ZIP_TRUNCATE, &why) : nullptr;
    if (zip == nullptr) {
        error_set(error, "%s", zip_error_strerror(&why));
        zip_error_fini(&why);
        zip_source_free(source);
        return false;
    }
    if (!write_parts(zip, &sheet, summary)) {
        error_set(error, "%s", zip_strerror(zip));
        zip_discard(zip);
        return false;
    }
    return true;
}
