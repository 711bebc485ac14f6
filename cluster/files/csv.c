/*
 * csv.c - an RFC 4180 parser, written as a state machine that consumes one byte at a time. A record
 * ends at the first line break outside quotes.
 *
 * Invariant: record[field_start..record_len) is the text of the current field, and all earlier
 * fields are complete.
 */
#include "csv.h"

#include <inttypes.h>
#include <stdlib.h>

#include "base/limits.h"

#define BLOCK_BYTES (64u << 10)
#define END_OF_FILE (-1)
#define FAILED      (-2)

enum field_state {
    FIELD_START,       /* the field is empty so far, or has only spaces and tabs */
    FIELD_PLAIN,       /* unquoted text */
    FIELD_QUOTED,      /* inside quotes */
    FIELD_AFTER_QUOTE, /* after the closing quote */
};

void csv_open(struct csv_reader *csv, text_source source, void *user, char separator)
{
    *csv = (struct csv_reader){
        .source = source,
        .user = user,
        .separator = separator,
        .next_line = 1,
        .block = memory_alloc(BLOCK_BYTES),
        .record = memory_alloc(LIMIT_CSV_RECORD_BYTES),
    };
}

void csv_close(struct csv_reader *csv)
{
    free(csv->block);
    free(csv->record);
    *csv = (struct csv_reader){0};
}

/* Fills the block, unless the input ends first. The loop is needed because a source may return
 * fewer bytes than requested. */
static bool fill_block(struct csv_reader *csv, struct error *error)
{
    csv->block_at = 0;
    csv->block_len = 0;
    while (csv->block_len < BLOCK_BYTES) {
        long len = csv->source(csv->user, csv->block + csv->block_len, BLOCK_BYTES - csv->block_len,
                               error);
        if (len < 0) {
            return false;
        }
        if (len == 0) {
            break;
        }
        csv->block_len += (size_t)len;
    }
    csv->total_bytes += csv->block_len;
    if (csv->total_bytes > LIMIT_CSV_BYTES && !csv->has_any_size) {
        return error_set(error, "the file exceeds the limit of %" PRIu64 " MiB of text",
                         LIMIT_CSV_BYTES >> 20);
    }
    return true;
}

/* Returns the next byte, END_OF_FILE or FAILED. */
static int next_byte(struct csv_reader *csv, struct error *error)
{
    if (csv->block_at == csv->block_len) {
        if (!fill_block(csv, error)) {
            return FAILED;
        }
        if (csv->block_len == 0) {
            return END_OF_FILE;
        }
    }
    return csv->block[csv->block_at++];
}

static int peek_byte(struct csv_reader *csv, struct error *error)
{
    int byte = next_byte(csv, error);
    if (byte >= 0) {
        csv->block_at--;
    }
    return byte;
}

/* Sets an error that quotes the part of the field that has been read. */
static bool fail_in_field(const struct csv_reader *csv, struct error *error, const char *what,
                          const char *advice)
{
    size_t len = csv->record_len - csv->field_start;
    return error_set(error, "line %" PRIu64 ": %s \"%.*s\"; %s", csv->line, what,
                     len < 40 ? (int)len : 40, (const char *)csv->record + csv->field_start,
                     advice);
}

static bool add_byte(struct csv_reader *csv, int byte, struct error *error)
{
    if (byte == '\0') {
        return fail_in_field(csv, error, "NUL byte after", "this is not a text file");
    }
    if (csv->record_len == LIMIT_CSV_RECORD_BYTES) {
        return error_refuse(error, ERROR_ARGUMENT,
                            "line %" PRIu64
                            ": the record is longer than 64 KiB; check for an unterminated quote",
                            csv->line);
    }
    csv->record[csv->record_len++] = (uint8_t)byte;
    return true;
}

static bool end_field(struct csv_reader *csv, struct error *error)
{
    if (csv->field_count == CSV_FIELDS) {
        return error_refuse(error, ERROR_ARGUMENT,
                            "line %" PRIu64 ": too many fields; the limit is %d", csv->line,
                            CSV_FIELDS);
    }
    csv->field[csv->field_count++] =
        bytes_of(csv->record + csv->field_start, csv->record_len - csv->field_start);
    csv->field_start = csv->record_len;
    return true;
}

/* Handles a byte inside quotes, which is text, the start of a doubled quote, or the closing
 * quote. */
static bool on_quoted(struct csv_reader *csv, int byte, enum field_state *state,
                      struct error *error)
{
    if (byte != '"') {
        if (byte == '\n' && !csv->counts_records) {
            csv->next_line++;
        }
        csv->spans_lines = csv->spans_lines || byte == '\n' || byte == '\r';
        return add_byte(csv, byte, error);
    }
    int next = peek_byte(csv, error);
    if (next == FAILED) {
        return false;
    }
    if (next == '"') {
        csv->block_at++;
        return add_byte(csv, '"', error);
    }
    *state = FIELD_AFTER_QUOTE;
    csv->blanks_after_quote = 0;
    return true;
}

static bool is_blank(int byte)
{
    return byte == ' ' || byte == '\t';
}

/* Returns true if the field's quotes are to be kept as ordinary text. The question arises when text
 * follows a closing quote, as in `"Tall" jug`. Quotes are kept only in tab-separated files, which
 * marketplaces write without quoting. Returns false if the quoted part contains a tab, a line break
 * or a quote, because the original text then cannot be restored. */
static bool has_literal_quotes(const struct csv_reader *csv)
{
    for (size_t i = csv->field_start; i < csv->record_len; i++) {
        if (strchr("\t\r\n\"", csv->record[i]) != NULL) {
            return false;
        }
    }
    return csv->separator == '\t';
}

/* Puts the quotes and the spaces after them back into the current field. */
static bool restore_quotes(struct csv_reader *csv, struct error *error)
{
    size_t len = csv->record_len - csv->field_start;
    bool good = true;
    /* Append two quotes and the spaces. Then shift the text right by one byte, over the first of
     * those quotes, and write the opening quote in front. */
    for (size_t i = 0; good && i < 2 + csv->blanks_after_quote; i++) {
        good = add_byte(csv, i < 2 ? '"' : ' ', error);
    }
    if (good) {
        uint8_t *field = csv->record + csv->field_start;
        memmove(field + 1, field, len);
        field[0] = '"';
    }
    return good;
}

static bool on_text_after_quote(struct csv_reader *csv, int byte, enum field_state *state,
                                struct error *error)
{
    if (is_blank(byte)) {
        csv->blanks_after_quote++;
        return true;
    }
    if (has_literal_quotes(csv)) {
        *state = FIELD_PLAIN;
        return restore_quotes(csv, error) && add_byte(csv, byte, error);
    }
    fail_in_field(csv, error, "unexpected text after the quoted value",
                  "double any quote inside a quoted value");
    error->kind = ERROR_PRECONDITION;
    return false;
}

/* Copies the rest of an unquoted field at once, as far as the block and the record's limit allow.
 * The next byte that needs attention is left to the state machine. */
static void copy_plain_text(struct csv_reader *csv)
{
    const uint8_t *from = csv->block + csv->block_at;
    const uint8_t separator = (uint8_t)csv->separator;
    size_t space = LIMIT_CSV_RECORD_BYTES - csv->record_len;
    size_t limit = csv->block_len - csv->block_at < space ? csv->block_len - csv->block_at : space;
    size_t len = 0;
    while (len < limit && from[len] > '\r' && from[len] != separator && from[len] != '\\') {
        len++;
    }
    memcpy(csv->record + csv->record_len, from, len);
    csv->record_len += len;
    csv->block_at += len;
}

/* Handles a byte outside quotes that ends neither the field nor the record. */
static bool on_text(struct csv_reader *csv, int byte, enum field_state *state, struct error *error)
{
    if (byte == '"' && *state == FIELD_START && !csv->is_unquoted) {
        csv->record_len = csv->field_start; /* drop any spaces before the quote */
        *state = FIELD_QUOTED;
        return true;
    }
    if (*state == FIELD_AFTER_QUOTE) {
        return on_text_after_quote(csv, byte, state, error);
    }
    if (!is_blank(byte)) {
        *state = FIELD_PLAIN;
    }
    if (!add_byte(csv, byte, error)) {
        return false;
    }
    if (*state == FIELD_PLAIN) {
        copy_plain_text(csv);
    }
    return true;
}

/* Returns the byte that a backslash followed by `next` stands for, or 0 if this is not an escape
 * sequence. */
static int unescape(const struct csv_reader *csv, int next)
{
    switch (next) {
    case 't':
        return '\t';
    case 'n':
        return '\n';
    case 'r':
        return '\r';
    case '\\':
    case '"':
    case '\n':
        return next;
    default:
        return next == csv->separator ? next : 0;
    }
}

/* Handles the byte after a backslash. */
static bool on_escape(struct csv_reader *csv, enum field_state *state, struct error *error)
{
    int next = peek_byte(csv, error);
    int byte = unescape(csv, next);
    if (*state == FIELD_START) {
        *state = FIELD_PLAIN;
    }
    if (byte != 0) {
        csv->block_at++; /* consume the escaped byte */
    }
    if (next == '\n') {
        csv->next_line++;
    }
    return next != FAILED && add_byte(csv, byte != 0 ? byte : '\\', error);
}

/* Skips the line feed of a CRLF. The caller has consumed the carriage return. */
static bool skip_line_feed(struct csv_reader *csv, struct error *error)
{
    int next = peek_byte(csv, error);
    if (next == '\n') {
        csv->block_at++;
    }
    return next != FAILED;
}

/* Ends the record at `byte`, which is a line break or END_OF_FILE. */
static bool end_record(struct csv_reader *csv, int byte, struct error *error)
{
    if (byte != END_OF_FILE) {
        csv->next_line++;
    }
    csv->ends_in_eof = byte == END_OF_FILE;
    return (byte != '\r' || skip_line_feed(csv, error)) && end_field(csv, error);
}

static bool read_record(struct csv_reader *csv, int byte, struct error *error)
{
    enum field_state state = FIELD_START;
    for (;; byte = next_byte(csv, error)) {
        if (byte == FAILED) {
            return false;
        }
        if (byte == END_OF_FILE && state == FIELD_QUOTED) {
            return error_refuse(error, ERROR_PRECONDITION,
                                "line %" PRIu64 ": unterminated quote in this record", csv->line);
        }
        if (byte == '\\' && csv->has_escapes && state != FIELD_AFTER_QUOTE) {
            if (!on_escape(csv, &state, error)) {
                return false;
            }
        } else if (state == FIELD_QUOTED) {
            if (!on_quoted(csv, byte, &state, error)) {
                return false;
            }
        } else if (byte == csv->separator) {
            if (!end_field(csv, error)) {
                return false;
            }
            state = FIELD_START;
        } else if (byte == '\n' || byte == '\r' || byte == END_OF_FILE) {
            return end_record(csv, byte, error);
        } else if (!on_text(csv, byte, &state, error)) {
            return false;
        }
    }
}

static enum csv_outcome read_next(struct csv_reader *csv, struct error *error)
{
    csv->line = csv->next_line;
    csv->field_count = 0;
    csv->record_len = 0;
    csv->field_start = 0;
    csv->spans_lines = false;
    if (csv->line > CSV_LINES && !csv->has_any_size) {
        error_set(error, "the file exceeds the limit of %u lines", CSV_LINES);
        return CSV_FAILED;
    }
    int first = next_byte(csv, error);
    if (first == END_OF_FILE) {
        return CSV_END;
    }
    return first != FAILED && read_record(csv, first, error) ? CSV_RECORD : CSV_FAILED;
}

enum csv_outcome csv_read(struct csv_reader *csv, struct error *error)
{
    for (;;) {
        enum csv_outcome outcome = read_next(csv, error);
        bool empty = csv->field_count == 1 && csv->record_len == 0;
        if (outcome != CSV_RECORD || !empty) {
            return outcome;
        }
    }
}

long bytes_source(void *user, void *into, size_t size, struct error *)
{
    struct bytes *left = user;
    size_t len = left->len < size ? left->len : size;
    if (len > 0) {
        memcpy(into, left->data, len);
    }
    *left = bytes_of(left->data + len, left->len - len);
    return (long)len;
}
