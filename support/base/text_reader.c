/*
 * text_reader.c - detects the encoding from the first bytes, and then converts the input in blocks
 * with iconv. Input that needs no conversion goes straight to the caller.
 */
#include "base/text_reader.h"

#include <errno.h>
#include <iconv.h>
#include <inttypes.h>
#include <stdlib.h>
#include <strings.h>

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
    bool may_be_utf8;    /* another encoding was named, and the input has been ASCII so far */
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

/* Strict Shift JIS turns the backslash and the tilde into a yen sign and an overline. Files that
 * are called Shift JIS come from Windows, which keeps them. */
static const char *iconv_name(const char *encoding)
{
    bool is_shift_jis = strcasecmp(encoding, "shift_jis") == 0 ||
                        strcasecmp(encoding, "shift-jis") == 0 || strcasecmp(encoding, "sjis") == 0;
    return is_shift_jis ? "CP932" : encoding;
}

static bool set_encoding(struct text_reader *reader, const char *encoding, struct error *error)
{
    if (reader->converter != NO_ICONV) {
        iconv_close(reader->converter);
    }
    reader->encoding = encoding;
    reader->converter = encoding != NULL ? iconv_open("UTF-8", iconv_name(encoding)) : NO_ICONV;
    reader->may_be_utf8 = encoding != NULL && strncasecmp(encoding, "utf", strlen("utf")) != 0;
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

/* Refuses UTF-8 that would be garbled by the conversion. The first block that is not ASCII decides.
 * It must have a character of three bytes or more, because shorter ones are often valid by chance.
 */
static bool check_not_utf8(struct text_reader *reader, struct error *error)
{
    struct bytes block = bytes_of(reader->raw, reader->raw_len);
    uint8_t highest = 0;
    if (block.len == BLOCK_BYTES) { /* its last character may be cut off */
        block.len = (size_t)bytes_shown_len(block, BLOCK_BYTES - 1);
    }
    for (size_t i = 0; i < block.len; i++) {
        highest = block.data[i] > highest ? block.data[i] : highest;
    }
    reader->may_be_utf8 = highest < 0x80;
    return highest < 0xe0 || !bytes_is_utf8(block) ||
           error_set(error, "the file is UTF-8, not %.64s; omit --encoding", reader->encoding);
}

/* Converts the next block into `text`, which stays empty at the end of the input. */
static bool convert(struct text_reader *reader, struct error *error)
{
    reader->text_at = 0;
    reader->text_len = 0;
    while (reader->text_len == 0) {
        if (reader->may_be_utf8 && !check_not_utf8(reader, error)) {
            return false;
        }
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
            /* Some converters hold a character back, in case an accent follows. */
            rc = iconv(reader->converter, NULL, NULL, &out, &out_left);
            reader->text_len = BLOCK_BYTES - out_left;
            return rc != (size_t)-1 || fail_invalid(reader, error);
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
