/*
 * csv.h - cuts text into records and fields: RFC 4180, with any separator.
 *
 * Lines end in LF, CRLF or CR; empty lines are skipped. A quoted field may hold separators, line
 * breaks and doubled quotes, and blanks may stand around its quotes. A quote inside an unquoted
 * field is text, such as an inch mark. Everything else that RFC 4180 rules out is an error with its
 * line number: text after a closing quote, a NUL, a quote that is never closed.
 *
 * Bounds: a record has LIMIT_CSV_RECORD_BYTES and CSV_FIELDS at most, the whole input
 * LIMIT_CSV_BYTES and CSV_LINES. Ownership: fields point into the reader until the next csv_read.
 */
#ifndef CLUSTER_CSV_H
#define CLUSTER_CSV_H

#include "base/bytes.h"
#include "base/text_reader.h"

#define CSV_FIELDS 1024
#define CSV_LINES  (1u << 26) /* including empty ones */

enum csv_outcome { CSV_RECORD, CSV_END, CSV_FAILED };

struct csv_reader {
    text_source source;
    void *user;
    char separator;
    bool has_escapes;    /* to be set once it is open: \t, \n, \\ and \" mean what they do in C, as
                            databases write text without a header; any other backslash is one */
    bool is_unquoted;    /* likewise: quotes are text everywhere */
    bool counts_records; /* likewise: line breaks inside quotes do not advance `line` */
    struct bytes field[CSV_FIELDS]; /* of the record read last */
    size_t field_count;
    uint64_t line;    /* on which that record begins; from 1 */
    bool spans_lines; /* that record: a quoted field contains a line break */
    bool ends_in_eof; /* that record: no line break closes it */

    /* private */
    uint8_t *block;
    size_t block_at;
    size_t block_len;
    uint64_t total_bytes;
    uint64_t next_line;
    uint8_t *record; /* the fields' text, unquoted, one after the other */
    size_t record_len;
    size_t field_start;
};

void csv_open(struct csv_reader *csv, text_source source, void *user, char separator);
/* CSV_FAILED: the text begins with "line N: " where the input is at fault. */
enum csv_outcome csv_read(struct csv_reader *csv, struct error *error);
void csv_close(struct csv_reader *csv);

/* A text_source whose `user` is a struct bytes: what is left of it. */
long bytes_source(void *user, void *into, size_t size, struct error *error);

#endif
