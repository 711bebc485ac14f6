/*
 * csv.h - splits text into records and fields as in RFC 4180, with any separator.
 *
 * Lines end in LF, CRLF or CR, and empty lines are skipped. A quoted field may contain separators,
 * line breaks and doubled quotes. Spaces around its quotes are ignored. A quote inside an unquoted
 * field, such as an inch mark, is ordinary text.
 *
 * Three errors are reported with their line number: a NUL byte, an unterminated quote, and text
 * after a closing quote. As an exception to the last, tab-separated text may have a field such as
 * `"Tall" jug`, which is read with its quotes.
 *
 * Limits: a record has at most LIMIT_CSV_RECORD_BYTES bytes and CSV_FIELDS fields. The whole input
 * has at most LIMIT_CSV_BYTES bytes and CSV_LINES lines.
 *
 * Ownership: fields point into the reader, and are valid until the next csv_read.
 */
#ifndef CLUSTER_CSV_H
#define CLUSTER_CSV_H

#include "base/bytes.h"
#include "base/text_reader.h"

#define CSV_FIELDS 1024
#define CSV_LINES  (1u << 26) /* the maximum number of lines, including empty ones */

enum csv_outcome { CSV_RECORD, CSV_END, CSV_FAILED };

struct csv_reader {
    text_source source;
    void *user;
    char separator;
    /* The next four flags may be set after csv_open. has_escapes enables the C escapes \t, \n, \\
     * and \", which databases use in dumps without a header. Any other backslash is literal. */
    bool has_escapes;
    bool is_unquoted;               /* treat all quotes as ordinary text */
    bool counts_records;            /* do not advance `line` for line breaks inside quotes */
    bool has_any_size;              /* do not limit the size of the whole input */
    struct bytes field[CSV_FIELDS]; /* the fields of the current record */
    size_t field_count;
    uint64_t line;    /* the line on which the record begins, counted from 1 */
    bool spans_lines; /* true if a quoted field of the record contains a line break */
    bool ends_in_eof; /* true if the input ends after the record, without a line break */

    /* private */
    uint8_t *block;
    size_t block_at;
    size_t block_len;
    uint64_t total_bytes;
    uint64_t next_line;
    uint8_t *record; /* the unquoted text of the fields, concatenated */
    size_t record_len;
    size_t field_start;
    size_t blanks_after_quote;
};

void csv_open(struct csv_reader *csv, text_source source, void *user, char separator);
/* Reads the next record. After CSV_FAILED, the error begins with "line N: " if the input is
 * malformed. Its kind is ERROR_PRECONDITION if the quotes are at fault, and ERROR_ARGUMENT if the
 * record exceeds a limit. */
enum csv_outcome csv_read(struct csv_reader *csv, struct error *error);
void csv_close(struct csv_reader *csv);

/* A text_source that reads from memory. `user` points to a struct bytes with the unread text. */
long bytes_source(void *user, void *into, size_t size, struct error *error);

#endif
