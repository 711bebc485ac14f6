/*
 * text_reader.c - detects the encoding from the first bytes, and then converts the input in blocks
 * with iconv. Input that needs no conversion goes straight to the caller.
 */
#include "base/text_reader.h"

#include <errno.h>
#include <iconv.h>
#include <inttypes.h>
#include <stdlib.h>

#include "base/bytes.h"

#define BLOCK_BYTES    8192
#define MAX_MARK_BYTES 4 /* the longest byte order mark */
#define NO_ICONV       ((iconv_t) - 1)

struct text_reader {
    text_source source;
    void *user;
    const char *encoding; /* the input encoding of `converter` */
    iconv_t converter;    /* NO_ICONV if bytes pass through unchanged */
    bool is_encoding_detected;
    uint64_t raw_offset; /* offset of raw[0] in the source */
    /* Input from the source. The bytes from raw_at to raw_len have not been consumed yet. */
    char raw[BLOCK_BYTES];
    size_t raw_at;
    size_t raw_len;
    /* Converted UTF-8. The bytes from text_at to text_len have not been returned yet. */
    char text[BLOCK_BYTES];
    size_t text_at;
    size_t text_len;
};

/* Byte order marks. The UTF-32 marks come before those of UTF-16, because the UTF-32LE mark begins
 * with the UTF-16LE one. */
static const struct {
    const char *encoding; /* NULL for UTF-8, which needs no conversion */
    struct bytes bytes;
} marks[] = {
    {NULL, {(const uint8_t *)"\xef\xbb\xbf", 3}},
    {"UTF-32LE", {(const uint8_t *)"\xff\xfe\0\0", 4}},
    {"UTF-32BE", {(const uint8_t *)"\0\0\xfe\xff", 4}},
    {"UTF-16LE", {(const uint8_t *)"\xff\xfe", 2}},
    {"UTF-16BE", {(const uint8_t *)"\xfe\xff", 2}},
};

static bool set_encoding(struct text_reader *reader, const char *encoding, struct error *error)
{
    if (reader->converter != NO_ICONV) {
        iconv_close(reader->converter);
    }
    reader->encoding = encoding;
    reader->converter = encoding != NULL ? iconv_open("UTF-8", encoding) : NO_ICONV;
    return encoding == NULL || reader->converter != NO_ICONV ||
           error_set(error,
                     "unknown encoding \"%.64s\"; run iconv -l to list the supported encodings",
                     encoding);
}

struct text_reader *text_reader_open(text_source source, void *user, const char *encoding,
                                     struct error *error)
{
    struct text_reader *reader = memory_zalloc(sizeof *reader);
    reader->source = source;
    reader->user = user;
    reader->converter = NO_ICONV;
    if (!set_encoding(reader, encoding, error)) {
        text_reader_close(reader);
        return NULL;
    }
    return reader;
}

void text_reader_close(struct text_reader *reader)
{
    if (reader != NULL && reader->converter != NO_ICONV) {
        iconv_close(reader->converter);
    }
    free(reader);
}

/* Moves the unconsumed bytes to the front of `raw`, and reads more. Returns the number read, 0 at
 * the end, or -1 on failure. */
static long fill_raw(struct text_reader *reader, struct error *error)
{
    size_t left = reader->raw_len - reader->raw_at;
    memmove(reader->raw, reader->raw + reader->raw_at, left);
    reader->raw_offset += reader->raw_at;
    reader->raw_at = 0;
    reader->raw_len = left;
    long len = reader->source(reader->user, reader->raw + left, BLOCK_BYTES - left, error);
    reader->raw_len += len > 0 ? (size_t)len : 0;
    return len;
}

static bool detect_encoding(struct text_reader *reader, struct error *error)
{
    long len = 1;
    while (len > 0 && reader->raw_len < MAX_MARK_BYTES) {
        len = fill_raw(reader, error);
    }
    if (len < 0) {
        return false;
    }
    const char *raw = reader->raw;
    for (size_t i = 0; i < sizeof marks / sizeof *marks; i++) {
        struct bytes mark = marks[i].bytes;
        if (reader->raw_len >= mark.len && memcmp(raw, mark.data, mark.len) == 0) {
            reader->raw_at = mark.len;
            return set_encoding(reader, marks[i].encoding, error);
        }
    }
    /*
     * There is no byte order mark, so look at the first two bytes. If exactly one is zero, they are
     * probably an ASCII character in UTF-16, because 8-bit text has no zero bytes.
     */
    if (reader->raw_len >= 2 && (raw[0] == '\0') != (raw[1] == '\0')) {
        return set_encoding(reader, raw[0] == '\0' ? "UTF-16BE" : "UTF-16LE", error);
    }
    return true;
}

static bool fail_invalid(const struct text_reader *reader, struct error *error)
{
    return error_set(
        error, "invalid %s at byte %" PRIu64 ": the file is truncated or uses another encoding",
        reader->encoding, reader->raw_offset + reader->raw_at + 1);
}

/* Converts the next block into `text`, which stays empty at the end of the input. */
static bool convert(struct text_reader *reader, struct error *error)
{
    reader->text_at = 0;
    reader->text_len = 0;
    while (reader->text_len == 0) {
        char *in = reader->raw + reader->raw_at;
        char *out = reader->text;
        size_t in_left = reader->raw_len - reader->raw_at;
        size_t out_left = BLOCK_BYTES;
        size_t rc = iconv(reader->converter, &in, &in_left, &out, &out_left);
        int code = rc == (size_t)-1 ? errno : 0;
        reader->raw_at = reader->raw_len - in_left;
        reader->text_len = BLOCK_BYTES - out_left;
        if (reader->text_len > 0) {
            return true; /* any conversion error recurs in the next call */
        }
        if (code == EILSEQ) {
            return fail_invalid(reader, error);
        }
        /* iconv produced nothing, so it needs more input. */
        long len = fill_raw(reader, error);
        if (len < 0) {
            return false;
        }
        if (len == 0 && reader->raw_len > 0) {
            return fail_invalid(reader, error); /* the input ends inside a character */
        }
        if (len == 0) {
            return true;
        }
    }
    return true;
}

static long copy_out(const char *from, size_t *at, size_t len, void *into, size_t size)
{
    size_t count = len - *at < size ? len - *at : size;
    memcpy(into, from + *at, count);
    *at += count;
    return (long)count;
}

long text_reader_read(void *user, void *into, size_t size, struct error *error)
{
    struct text_reader *reader = user;
    if (!reader->is_encoding_detected && !detect_encoding(reader, error)) {
        return -1;
    }
    reader->is_encoding_detected = true;
    if (reader->converter == NO_ICONV) {
        return reader->raw_at < reader->raw_len
                   ? copy_out(reader->raw, &reader->raw_at, reader->raw_len, into, size)
                   : reader->source(reader->user, into, size, error);
    }
    if (reader->text_at == reader->text_len && !convert(reader, error)) {
        return -1;
    }
    return copy_out(reader->text, &reader->text_at, reader->text_len, into, size);
}
