/*
 * table_header.c - finds the header by trying each of the first lines with each separator.
 *
 * The search fails if no line has the required columns, or if the first line that has them is
 * ambiguous.
 */
#include "table_header.h"

#include <inttypes.h>

/* The number of lines that are searched, which allows for titles and notes above the table. */
#define HEADER_LINES 64
/* The maximum length of a line in an error message. */
#define SHOWN_LINE_BYTES 280

static const char separators[] = {',', ';', '\t', '|'};

/* The result of trying one line as the header, with one separator. */
struct trial {
    struct table_header header;
    struct bytes text;
    bool is_ambiguous; /* if true, `why` explains how to resolve the ambiguity */
    bool is_too_large; /* if true, `why` names the limit that the line exceeds */
    struct error why;
};

static size_t line_len(struct bytes text)
{
    size_t len = 0;
    while (len < text.len && text.data[len] != '\n' && text.data[len] != '\r') {
        len++;
    }
    return len;
}

/* Tries the first record of `text` as the header. */
static struct trial try_record(struct bytes text, uint64_t line, char separator,
                               const struct table_layout *const *layouts,
                               const struct column_choices *choices)
{
    struct trial trial = {.header = {.line = line, .separator = separator},
                          .text = bytes_of(text.data, line_len(text))};
    struct csv_reader csv;
    csv_open(&csv, bytes_source, &text, separator);
    csv.next_line = line;
    bool is_record = csv_read(&csv, &trial.why) == CSV_RECORD;
    trial.is_too_large = !is_record && trial.why.kind == ERROR_ARGUMENT;
    struct column_names names = {csv.field, is_record ? csv.field_count : 0};
    trial.header.match = layouts_match(layouts, choices, names);
    trial.is_ambiguous = !layout_match_check(&trial.header.match, names, &trial.why);
    for (size_t i = 0; i < names.count; i++) {
        if (bytes_trim(names.each[i]).len > 0) {
            trial.header.width = i + 1;
        }
    }
    csv_close(&csv);
    return trial;
}

/* Returns true if `trial` is a more likely header than `best`. The line that lacks fewer required
 * columns wins (`lacking`). On a tie, the line with more recognized columns wins (`named`). */
static bool is_better_match(const struct trial *trial, const struct trial *best)
{
    const struct column_places *a = &trial->header.match.places;
    const struct column_places *b = &best->header.match.places;
    if (a->lacking != b->lacking) {
        return a->lacking < b->lacking;
    }
    if (a->named > 0 || b->named > 0) {
        return a->named > b->named;
    }
    /* Neither line has a known column name. Prefer the first line that exceeds a limit, so that the
     * limit is reported. Otherwise prefer the first of the widest lines, which is probably the
     * header. */
    return !best->is_too_large && (trial->is_too_large || trial->header.width > best->header.width);
}

/* Returns the first line that has all required columns, or else the line that comes closest.
 * header.line is 0 if the text is blank. */
static struct trial find_best(struct bytes text, const struct table_layout *const *layouts,
                              const struct column_choices *choices)
{
    struct trial best = {.header.line = 0};
    size_t offset = 0;
    for (uint64_t line = 1; line <= HEADER_LINES && offset < text.len; line++) {
        struct bytes left = bytes_of(text.data + offset, text.len - offset);
        size_t len = line_len(left);
        bool is_blank = bytes_trim(bytes_of(left.data, len)).len == 0;
        for (size_t i = 0; !is_blank && i < sizeof separators; i++) {
            struct trial trial = try_record(left, line, separators[i], layouts, choices);
            trial.header.offset = offset;
            if (best.header.line == 0 || is_better_match(&trial, &best)) {
                best = trial;
            }
            if (best.header.match.places.lacking == 0) {
                return best;
            }
        }
        bool is_crlf = len + 1 < left.len && memcmp(left.data + len, "\r\n", 2) == 0;
        offset += len + (is_crlf ? 2 : 1);
    }
    return best;
}

/* Appends the missing columns to `names`, and a --map option that would supply them to `advice`. */
static void list_missing_columns(const struct layout_match *match,
                                 const struct column_choices *choices, struct buffer *names,
                                 struct buffer *advice)
{
    const struct table_column *columns = match->layout->columns;
    for (size_t i = 0; columns[i].name != NULL; i++) {
        struct bytes name;
        bool is_mapped =
            column_is_mapped(choices, columns[i].name, &name) ||
            (columns[i].map_name != NULL && column_is_mapped(choices, columns[i].map_name, &name));
        if (match->places.at[i] != TABLE_NO_CELL || (columns[i].optional && !is_mapped)) {
            continue;
        }
        buffer_printf(names, "%s", names->len > 0 ? "," : "");
        buffer_append_bytes(names, is_mapped ? name : bytes_of_string(columns[i].name));
        if (!is_mapped && match->layout->name != NULL) {
            buffer_printf(advice, "%s%s=COLUMN", advice->len > 0 ? "," : "; use --map ",
                          columns[i].name);
        }
    }
    buffer_append(names, "", 1);
    buffer_append(advice, "", 1);
}

/* Fails if the header lacks a column or is ambiguous. `is_object` means that the names are the keys
 * of a JSON object, which changes the wording of the error. */
static bool check_trial(const struct trial *trial, const struct column_choices *choices,
                        bool is_object, struct error *error)
{
    const struct layout_match *match = &trial->header.match;
    if (match->places.lacking == 0) {
        return !trial->is_ambiguous || error_set(error, "%s", trial->why.text);
    }
    if (match->places.lacking == SIZE_MAX && choices->map != NULL) { /* no layout was a candidate */
        return error_set(error, "--map: these columns do not occur together in this kind of file");
    }
    struct buffer names = {0};
    struct buffer advice = {0};
    const char *before = is_object ? "the object has no field" : "the header has no column";
    const char *after = "";
    if (!is_object && match->places.named == 0) {
        before = "missing header: expected a line with the columns";
        after = " above the rows";
    }
    list_missing_columns(match, choices, &names, &advice);
    error_set(error, "%s %s%s%s; found \"%.*s\"", before, (const char *)names.data, after,
              (const char *)advice.data, bytes_shown_len(trial->text, SHOWN_LINE_BYTES),
              (const char *)trial->text.data);
    buffer_free(&names);
    buffer_free(&advice);
    return false;
}

bool table_header_find(struct bytes text, const struct table_layout *const *layouts,
                       const struct column_choices *choices, struct table_header *header,
                       struct error *error)
{
    struct trial best = find_best(text, layouts, choices);
    *header = best.header;
    if (best.header.line == 0) {
        return error_set(error, "the file is empty");
    }
    if (best.is_too_large) {
        return error_set(error, "%s", best.why.text);
    }
    return check_trial(&best, choices, false, error) ||
           error_wrap(error, "line %" PRIu64, best.header.line);
}

bool table_header_of_object(struct column_names names, struct bytes line,
                            const struct table_layout *const *layouts,
                            const struct column_choices *choices, struct table_header *header,
                            struct error *error)
{
    struct trial trial = {.header.match = layouts_match(layouts, choices, names), .text = line};
    trial.is_ambiguous = !layout_match_check(&trial.header.match, names, &trial.why);
    *header = trial.header;
    return check_trial(&trial, choices, true, error);
}

/* Returns the separator that splits the first row into `cells` cells, or 0 if there is none.
 * Returns a comma if the text is blank. */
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

bool table_header_make(const char *names, struct bytes text,
                       const struct table_layout *const *layouts,
                       const struct column_choices *choices, struct table_header *header,
                       struct error *error)
{
    struct trial trial = try_record(bytes_of_string(names), 1, ',', layouts, choices);
    trial.header.separator = separator_for(text, trial.header.width);
    *header = trial.header;
    if (!check_trial(&trial, choices, false, error)) {
        return error_wrap(error, "--columns");
    }
    return header->separator != 0 ||
           error_set(error,
                     "line 1: --columns lists %zu names, but the row has a different number of "
                     "cells with every separator (comma, semicolon, tab, bar)",
                     header->width);
}
