/*
 * xlsx_fuzz.c - any workbook is refused in one line, or gives rows with increasing line numbers.
 *
 * Checksums would reject nearly every mutation of an archive, so an input is the XML parts,
 * separated by NUL bytes, and is packed here. Its first three bytes then damage the archive: a
 * position, and the bits to flip.
 */
#include <stdio.h>
#include <stdlib.h>
#include <zlib.h>

#include "base/limits.h"
#include "files/table_file.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static const char *const paths[] = {
    "xl/workbook.xml", "xl/_rels/workbook.xml.rels", "xl/styles.xml", "xl/strings.xml", "xl/1.xml",
    "xl/2.xml",        "xl/_rels/1.xml.rels",        "xl/table.xml",  "_rels/.rels"};

static const struct table_column columns[] = {{.name = "sku"}, {.name = "on_hand"}, {.name = NULL}};

static void put(struct buffer *out, uint64_t value, size_t bytes)
{
    for (size_t i = 0; i < bytes; i++) {
        uint8_t byte = (uint8_t)(value >> 8 * i);
        buffer_append(out, &byte, 1);
    }
}

/* The fields that a local header and a directory entry share, for an uncompressed part. */
static void put_description(struct buffer *out, const char *path, struct bytes part)
{
    put(out, 20, 2);
    put(out, 0, 8);
    put(out, crc32(0, part.data, (unsigned)part.len), 4);
    put(out, part.len, 4);
    put(out, part.len, 4);
    put(out, strlen(path), 2);
    put(out, 0, 2);
}

static void pack(struct bytes parts, struct buffer *zip)
{
    struct buffer directory = {0};
    size_t count = 0;
    for (; count < sizeof paths / sizeof *paths && parts.len > 0; count++) {
        struct bytes part = bytes_of(parts.data, strnlen((const char *)parts.data, parts.len));
        size_t taken = part.len + (part.len < parts.len);
        parts = bytes_of(parts.data + taken, parts.len - taken);
        put(&directory, 0x02014b50, 4);
        put(&directory, 20, 2);
        put_description(&directory, paths[count], part);
        put(&directory, 0, 6);
        put(&directory, 0, 4);
        put(&directory, zip->len, 4);
        buffer_printf(&directory, "%s", paths[count]);
        put(zip, 0x04034b50, 4);
        put_description(zip, paths[count], part);
        buffer_printf(zip, "%s", paths[count]);
        buffer_append_bytes(zip, part);
    }
    size_t offset = zip->len;
    buffer_append_bytes(zip, buffer_bytes(&directory));
    put(zip, 0x06054b50, 8);
    put(zip, count, 2);
    put(zip, count, 2);
    put(zip, directory.len, 4);
    put(zip, offset, 6);
    buffer_free(&directory);
}

static void check_message(const struct error *error)
{
    if (strncmp(error->text, "FILE: ", 6) != 0 || strpbrk(error->text, "\r\n") != NULL) {
        fprintf(stderr, "not a line that names the file: %s\n", error->text);
        abort();
    }
}

static void read_rows(struct table_file *file)
{
    struct error error;
    struct bytes sku;
    int64_t on_hand;
    uint64_t line = 0;
    enum table_outcome outcome;
    while ((outcome = table_file_next(file, &error)) == TABLE_FILE_ROW ||
           outcome == TABLE_FILE_BAD_ROW) {
        if (table_file_line(file) <= line) {
            abort();
        }
        line = table_file_line(file);
        if (outcome == TABLE_FILE_BAD_ROW || !table_file_id(file, 0, &sku, &error) ||
            !table_file_quantity(file, 1, 0, LIMIT_QUANTITY, &on_hand, &error)) {
            check_message(&error);
        }
    }
    if (outcome == TABLE_FILE_FAILED) {
        check_message(&error);
    }
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (size < 4) {
        return -1;
    }
    const struct table_form form = {.guarded_ids = true};
    struct buffer zip = {0};
    struct error error;
    pack(bytes_of(data + 3, size - 3), &zip);
    zip.data[(data[0] + (size_t)256 * data[1]) % zip.len] ^= data[2];
    struct bytes left = buffer_bytes(&zip);
    struct table_file *file =
        table_file_open_source(bytes_source, &left, "FILE", columns, &form, &error);
    if (file == NULL) {
        check_message(&error);
    } else {
        read_rows(file);
    }
    table_file_close(file);
    buffer_free(&zip);
    return 0;
}
