/* xlsx_writer.c - see xlsx_writer.h. */
#include "xlsx_writer.h"

#include <assert.h>
#include <errno.h>
#include <stdlib.h>
#include <zlib.h>

#include "base/limits.h"
#include "xlsx.h"

/* The rows of the first block determine the widths of the columns. */
constexpr size_t BLOCK_BYTES = 1 << 20;
constexpr int COMPRESSION_LEVEL = 3;
constexpr int MEMORY_LEVEL = 8;
/* More than the archive adds to the table. */
constexpr size_t OTHER_PARTS_BYTES = 64 << 10;

void xlsx_writer_begin(struct xlsx_writer *writer, FILE *scratch)
{
    z_stream *deflater = memory_zalloc(sizeof *deflater);
    int status = deflateInit2(deflater, COMPRESSION_LEVEL, Z_DEFLATED, -MAX_WBITS, MEMORY_LEVEL,
                              Z_DEFAULT_STRATEGY);
    *writer = (struct xlsx_writer){
        .deflated = {.file = scratch},
        .deflater = memory_require(status == Z_OK ? deflater : nullptr, sizeof *deflater)};
}

static void compress_xml(struct xlsx_writer *writer, struct buffer *xml, int flush)
{
    struct deflated_sheet *sheet = &writer->deflated;
    z_stream *deflater = writer->deflater;
    sheet->crc = (uint32_t)crc32_z(sheet->crc, xml->data, xml->len);
    sheet->xml_bytes += xml->len;
    deflater->next_in = xml->data;
    deflater->avail_in = (uInt)xml->len;
    do {
        uint8_t block[32 << 10];
        deflater->next_out = block;
        deflater->avail_out = sizeof block;
        int status = deflate(deflater, flush);
        assert(status != Z_STREAM_ERROR);
        size_t len = sizeof block - deflater->avail_out;
        sheet->deflated_bytes += len;
        if (fwrite(block, 1, len, sheet->file) != len && writer->write_errno == 0) {
            writer->write_errno = errno != 0 ? errno : ENOSPC;
        }
    } while (deflater->avail_out == 0);
    deflater->next_out = nullptr;
}

static void flush_rows(struct xlsx_writer *writer, int flush)
{
    if (writer->deflated.xml_bytes == 0) {
        struct buffer start = {};
        xlsx_grid_append_start(&writer->table, true, &start);
        compress_xml(writer, &start, Z_NO_FLUSH);
        buffer_free(&start);
    }
    compress_xml(writer, &writer->table.xml, flush);
    buffer_clear(&writer->table.xml);
}

void xlsx_writer_end_row(struct xlsx_writer *writer)
{
    xlsx_grid_end_row(&writer->table);
    if (writer->table.problem != nullptr || writer->write_errno != 0) {
        buffer_clear(&writer->table.xml);
    } else if (writer->table.xml.len >= BLOCK_BYTES) {
        flush_rows(writer, Z_NO_FLUSH);
    }
}

bool xlsx_writer_finish(struct xlsx_writer *writer, FILE *out, struct error *error)
{
    const char *problem =
        writer->table.problem != nullptr ? writer->table.problem : writer->summary.problem;
    if (problem != nullptr) {
        return error_refuse(error, ERROR_ARGUMENT, "%s", problem);
    }
    xlsx_grid_append_end(&writer->table.xml);
    flush_rows(writer, Z_FINISH);
    if (writer->write_errno != 0 || fflush(writer->deflated.file) != 0) {
        return error_set(error, "%s",
                         strerror(writer->write_errno != 0 ? writer->write_errno : errno));
    }
    struct buffer summary = {};
    if (writer->summary.rows > 0) {
        xlsx_grid_append_start(&writer->summary, false, &summary);
        buffer_append_bytes(&summary, buffer_bytes(&writer->summary.xml));
        xlsx_grid_append_end(&summary);
    }
    bool is_written = xlsx_package_write(out, &writer->deflated, buffer_bytes(&summary), error);
    buffer_free(&summary);
    return is_written;
}

bool xlsx_writer_is_importable(const struct xlsx_writer *writer)
{
    return writer->deflated.deflated_bytes + OTHER_PARTS_BYTES <= XLSX_MEMORY_BYTES &&
           writer->deflated.xml_bytes + OTHER_PARTS_BYTES <= LIMIT_CSV_BYTES &&
           writer->table.text_bytes <= XLSX_MEMORY_BYTES;
}

void xlsx_writer_free(struct xlsx_writer *writer)
{
    deflateEnd(writer->deflater);
    free(writer->deflater);
    xlsx_grid_free(&writer->table);
    xlsx_grid_free(&writer->summary);
}
