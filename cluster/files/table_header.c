/*
 * table_header.c - tries each of the first lines with each separator.
 *
 * What can fail: no line names a column that is needed, or one is named twice.
 */
#include "table_header.h"

#include <inttypes.h>

#include "cell.h"

/* Titles and notes above a table have fewer. */
#define HEADER_LINES 64
/* What is shown of a line. */
#define SHOWN_LINE_BYTES 120

static const char separators[] = {',', ';', '\t', '|'};

/* A line, cut at one separator. */
struct trial {
    struct table_header header;
    struct bytes text;
};

/* Where a column of this name stands; TABLE_NO_CELL: nowhere. */
static size_t look_for(const char *name, const struct bytes *names, size_t count, bool *is_twice)
{
    size_t place = TABLE_NO_CELL;
    for (size_t i = 0; i < count; i++) {
        if (cell_is_name(names[i], name)) {
            *is_twice = *is_twice || place != TABLE_NO_CELL;
            place = i;
        }
    }
    return place;
}

static size_t place_of(const struct table_column *column, const struct bytes *names, size_t count,
                       const char **name, bool *is_twice)
{
    size_t place = look_for(column->name, names, count, is_twice);
    bool is_found = place != TABLE_NO_CELL;
    *name = column->name;
    for (size_t i = 0; !is_found && column->also != NULL && column->also[i] != NULL; i++) {
        size_t other = look_for(column->also[i], names, count, is_twice);
        if (other != TABLE_NO_CELL) {
            *is_twice = *is_twice || place != TABLE_NO_CELL;
            *name = column->also[i];
            place = other;
            is_found = column->is_ranked;
        }
    }
    return place;
}

struct column_places columns_find(const struct table_column *columns, const struct bytes *names,
                                  size_t count)
{
    struct column_places places = {.named = 0};
    for (size_t i = 0; columns[i].name != NULL; i++) {
        bool is_twice = false;
        size_t place = place_of(&columns[i], names, count, &places.name[i], &is_twice);
        places.at[i] = place;
        places.twice = is_twice ? columns[i].name : places.twice;
        places.named += place != TABLE_NO_CELL;
        if (!columns[i].optional) {
            places.is_missing = places.is_missing || place == TABLE_NO_CELL;
            places.needed =
                place != TABLE_NO_CELL && place >= places.needed ? place + 1 : places.needed;
        }
    }
    return places;
}

static struct trial try_line(struct bytes line, char separator, const struct table_column *columns)
{
    struct trial trial = {.header.separator = separator, .text = line};
    struct csv_reader csv;
    struct error ignored;
    csv_open(&csv, bytes_source, &line, separator);
    if (csv_read(&csv, &ignored) == CSV_RECORD) {
        trial.header.places = columns_find(columns, csv.field, csv.field_count);
        for (size_t i = 0; i < csv.field_count; i++) {
            trial.header.width = bytes_trim(csv.field[i]).len > 0 ? i + 1 : trial.header.width;
        }
    } else {
        trial.header.places.is_missing = true;
    }
    csv_close(&csv);
    return trial;
}

static size_t line_len(struct bytes text)
{
    size_t len = 0;
    while (len < text.len && text.data[len] != '\n' && text.data[len] != '\r') {
        len++;
    }
    return len;
}

/* The first line that names all that is needed, or else the one that names most; line 0: there is
 * no text. */
static struct trial find_best(struct bytes text, const struct table_column *columns)
{
    struct trial best = {.header.line = 0};
    size_t offset = 0;
    for (uint64_t line = 1; line <= HEADER_LINES && offset < text.len; line++) {
        struct bytes left = bytes_of(text.data + offset, text.len - offset);
        size_t len = line_len(left);
        bool is_blank = bytes_trim(bytes_of(left.data, len)).len == 0;
        for (size_t i = 0; !is_blank && i < sizeof separators; i++) {
            struct trial trial = try_line(bytes_of(left.data, len), separators[i], columns);
            trial.header.line = line;
            trial.header.offset = offset;
            if (best.header.line == 0 || trial.header.places.named > best.header.places.named) {
                best = trial;
            }
            if (!trial.header.places.is_missing && trial.header.places.named > 0) {
                return trial;
            }
        }
        bool is_crlf = len + 1 < left.len && memcmp(left.data + len, "\r\n", 2) == 0;
        offset += len + 1 + is_crlf;
    }
    return best;
}

/* Those that are needed; with a trial, those that it lacks. */
static void append_names(struct buffer *out, const struct table_column *columns,
                         const struct trial *trial)
{
    for (size_t i = 0; columns[i].name != NULL; i++) {
        if (!columns[i].optional &&
            (trial == NULL || trial->header.places.at[i] == TABLE_NO_CELL)) {
            buffer_printf(out, "%s%s", out->len > 0 ? "," : "", columns[i].name);
        }
    }
}

static bool refuse(const struct trial *trial, const struct table_column *columns,
                   struct error *error)
{
    const struct column_places *places = &trial->header.places;
    struct buffer names = {0};
    int shown = bytes_shown_len(trial->text, SHOWN_LINE_BYTES);
    const char *text = (const char *)trial->text.data;
    if (places->named > 0 && places->is_missing) {
        append_names(&names, columns, trial);
        error_set(error, "the header has no column %.*s; found \"%.*s\"", (int)names.len,
                  (const char *)names.data, shown, text);
    } else if (places->named > 0) {
        error_set(error, "the header has two columns %s; found \"%.*s\"", places->twice, shown,
                  text);
    } else {
        append_names(&names, columns, NULL);
        error_set(
            error,
            "missing header: expected a line with the columns %.*s above the rows; found \"%.*s\"",
            (int)names.len, (const char *)names.data, shown, text);
    }
    buffer_free(&names);
    return false;
}

static bool is_good(const struct trial *trial)
{
    return !trial->header.places.is_missing && trial->header.places.twice == NULL;
}

bool table_header_find(struct bytes text, const struct table_column *columns,
                       struct table_header *header, struct error *error)
{
    struct trial best = find_best(text, columns);
    if (best.header.line == 0) {
        return error_set(error, "the file is empty");
    }
    *header = best.header;
    return is_good(&best) || refuse(&best, columns, error) ||
           error_wrap(error, "line %" PRIu64, best.header.line);
}

/* By which the first row, if there is one, has as many cells; 0: none. */
static char separator_for(struct bytes text, size_t cells)
{
    char found = bytes_trim(text).len == 0 ? separators[0] : 0;
    for (size_t i = 0; found == 0 && i < sizeof separators; i++) {
        struct csv_reader csv;
        struct error ignored;
        struct bytes left = text;
        csv_open(&csv, bytes_source, &left, separators[i]);
        csv.has_escapes = true;
        if (csv_read(&csv, &ignored) == CSV_RECORD && csv.field_count == cells) {
            found = separators[i];
        }
        csv_close(&csv);
    }
    return found;
}

bool table_header_make(const char *names, struct bytes text, const struct table_column *columns,
                       struct table_header *header, struct error *error)
{
    struct trial trial = try_line(bytes_of_string(names), ',', columns);
    trial.header.line = 1;
    trial.header.separator = separator_for(text, trial.header.width);
    *header = trial.header;
    if (!is_good(&trial)) {
        return refuse(&trial, columns, error) || error_wrap(error, "--columns");
    }
    return header->separator != 0 ||
           error_set(error,
                     "line 1: --columns lists %zu names, but the row has a different number of "
                     "cells with every separator (comma, semicolon, tab, bar)",
                     header->width);
}
