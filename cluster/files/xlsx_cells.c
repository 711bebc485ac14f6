/*
 * xlsx_cells.c - converts the XML of a workbook's sheet to CSV. See xlsx_cells.h.
 *
 * Parsing fails if a limit is exceeded, if cells are out of order, or if a cell refers to a missing
 * shared string.
 */
#include "xlsx_cells.h"

#include <ctype.h>
#include <inttypes.h>
#include <math.h>
#include <stdlib.h>
#include <time.h>

#include "base/limits.h"
#include "cell.h"
#include "xlsx_format.h"

#define FORMATS_MAX 4096
#define STYLES_MAX  (1u << 16)

#define SECONDS_PER_DAY 86400
/* The day number of 1970-01-01 in the other date system. */
#define UNIX_EPOCH_DAY_1904 24107
/* Day numbers below this have a four-digit year. */
#define DAYS_MAX 2900000

/* A `style` value says how a number is printed. It is one of these constants, or a positive width
 * for zero padding: 5 for the format 00000. By contrast, cells->styles lists the workbook's own
 * cell styles, each as a struct number_format. */
enum { STYLE_GENERAL = 0, STYLE_DATE = -1, STYLE_DATE_TIME = -2, STYLE_MONTH = -3 };

struct number_format {
    unsigned long id;
    int8_t style;
    size_t code_at;            /* the offset of its code in cells.codes, or NO_CODE */
    unsigned long named_style; /* of a cell style: the one that it is based on */
};
#define NO_CODE SIZE_MAX
/* The id of the built-in format 0.00. */
#define TWO_DECIMALS_ID 2

struct described_cell {
    uint64_t row;
    size_t column;
    struct xlsx_cell description;
};

static bool equals(const char *name, const char *wanted)
{
    return strcmp(name, wanted) == 0;
}

/* ---- text ---- */

/* Tracks whether the parser is inside an element that holds the cell's value. Phonetic hints have
 * text elements of their own, which are not part of the value. */
static void track_text(struct xlsx_cells *cells, const char *name, bool is_start)
{
    if (equals(name, "rPh")) {
        cells->in_phonetics = is_start;
    }
    cells->in_text = is_start && !cells->in_phonetics && (equals(name, "t") || equals(name, "v"));
}

static bool on_text(void *user, struct bytes text, struct error *error)
{
    struct xlsx_cells *cells = user;
    if (cells->in_text) {
        buffer_append_bytes(&cells->text, text);
    }
    return cells->text.len <= (size_t)2 * LIMIT_CSV_RECORD_BYTES ||
           error_set(error, "a cell exceeds the limit of 128 KiB");
}

/* Decodes the escape, such as _x000D_, with which the text begins, and returns false if there is
 * none. Workbooks use these escapes for characters that XML cannot contain, and _x005F_ for the
 * underscore. Only those of ASCII characters, U+FFFE and U+FFFF are recognized. */
static bool decode_escape(struct bytes text, struct buffer *decoded)
{
    if (bytes_begin_with(text, BYTES_LITERAL("_xFFFE_")) ||
        bytes_begin_with(text, BYTES_LITERAL("_xFFFF_"))) {
        buffer_append(decoded, text.data[5] == 'E' ? "\xef\xbf\xbe" : "\xef\xbf\xbf", 3);
        return true;
    }
    if (text.len < 7 || memcmp(text.data, "_x00", 4) != 0 || text.data[4] < '0' ||
        text.data[4] >= '8' || !isxdigit(text.data[5]) || text.data[6] != '_') {
        return false;
    }
    uint8_t byte = (uint8_t)strtoul((const char *)text.data + 2, nullptr, 16);
    buffer_append(decoded, &byte, 1);
    return true;
}

/* The result is valid until the next call. */
static struct bytes without_escapes(struct xlsx_cells *cells, struct bytes text)
{
    if (text.len == 0 || memchr(text.data, '_', text.len) == nullptr) {
        return text;
    }
    buffer_clear(&cells->decoded);
    for (size_t i = 0; i < text.len; i++) {
        if (text.data[i] == '_' &&
            decode_escape(bytes_of(text.data + i, text.len - i), &cells->decoded)) {
            i += strlen("x000D_");
        } else {
            buffer_append(&cells->decoded, &text.data[i], 1);
        }
    }
    return buffer_bytes(&cells->decoded);
}

/* Appends the current cell's text as a quoted CSV field. */
static void append_quoted(struct xlsx_cells *cells, struct bytes escaped)
{
    struct buffer *csv = &cells->csv;
    struct bytes text = without_escapes(cells, escaped);
    buffer_append(csv, "\"", 1);
    if (cells->is_exact && cell_needs_guard(text)) {
        buffer_append(csv, "'", 1);
    }
    for (size_t i = 0; i < text.len; i++) {
        if (text.data[i] == '"') {
            buffer_append(csv, "\"", 1); /* a quote is doubled */
        }
        buffer_append(csv, &text.data[i], 1);
    }
    buffer_append(csv, "\"", 1);
}

/* ---- shared strings ---- */

static bool start_string(void *user, const char *name, const char **, struct error *)
{
    track_text(user, name, true);
    return true;
}

static bool end_string(void *user, const char *name, struct error *error)
{
    struct xlsx_cells *cells = user;
    track_text(cells, name, false);
    if (!equals(name, "si")) {
        return true;
    }
    buffer_append_bytes(&cells->strings, buffer_bytes(&cells->text));
    buffer_clear(&cells->text);
    uint32_t end = (uint32_t)cells->strings.len;
    buffer_append(&cells->string_ends, &end, sizeof end);
    return cells->strings.len + cells->string_ends.len <= XLSX_MEMORY_BYTES ||
           error_set(error,
                     "the workbook's texts exceed the limit of %u MiB; save the sheet as CSV",
                     XLSX_MEMORY_BYTES >> 20);
}

const struct xml_handlers xlsx_string_handlers = {start_string, end_string, on_text};

static bool find_string(const struct xlsx_cells *cells, const char *number, struct bytes *text)
{
    char *rest;
    unsigned long index = strtoul(number, &rest, 10);
    const uint32_t *ends = (const void *)cells->string_ends.data;
    if (*rest != '\0' || index >= cells->string_ends.len / sizeof *ends) {
        return false;
    }
    uint32_t start = index > 0 ? ends[index - 1] : 0;
    *text = ends[index] > start ? bytes_of(cells->strings.data + start, ends[index] - start)
                                : bytes_of(NULL, 0);
    return true;
}

/* ---- number formats ---- */

/* Returns the style of a format code, ignoring text in quotes or brackets:
 * - For 1 to 32 zeros, such as 00000: the number of zeros.
 * - For a code with hours or seconds: STYLE_DATE_TIME.
 * - For any other code with days, such as yyyy-mm-dd: STYLE_DATE.
 * - For a code with only years or months: STYLE_MONTH. */
static int8_t style_of_code(const char *code)
{
    size_t zeros = strspn(code, "0");
    if (code[zeros] == '\0') {
        return (int8_t)(zeros <= 32 ? zeros : 0);
    }
    int8_t style = STYLE_GENERAL;
    char closer = '\0'; /* the character that ends the current literal text, color or locale */
    for (; *code != '\0'; code++) {
        if (closer != '\0') {
            if (*code == closer) {
                closer = '\0';
            }
        } else if (*code == '"' || *code == '[') {
            closer = *code == '"' ? '"' : ']';
        } else if (strchr("\\_*", *code) != NULL) {
            if (code[1] != '\0') {
                code++; /* the next character is a literal or padding */
            }
        } else if (strchr("hHsS", *code) != NULL) {
            return STYLE_DATE_TIME;
        } else if (strchr("dD", *code) != NULL) {
            style = STYLE_DATE;
        } else if (strchr("yYmM", *code) != NULL && style != STYLE_DATE) {
            style = STYLE_MONTH;
        }
    }
    return style;
}

static int8_t built_in_style(unsigned long id)
{
    /* The built-in formats of ECMA-376. The ids 18 to 22 and 45 to 47 include a time, and 14 to 17
     * are dates. The ids 27 to 36 and 50 to 58 are East Asian dates. */
    if ((id >= 18 && id <= 22) || (id >= 45 && id <= 47)) {
        return STYLE_DATE_TIME;
    }
    if (id == 17) { /* mmm-yy */
        return STYLE_MONTH;
    }
    bool is_date = (id >= 14 && id <= 16) || (id >= 27 && id <= 36) || (id >= 50 && id <= 58);
    return is_date ? STYLE_DATE : STYLE_GENERAL;
}

static struct number_format find_format(const struct xlsx_cells *cells, unsigned long id)
{
    const struct number_format *formats = (const void *)cells->formats.data;
    for (size_t i = 0; i < cells->formats.len / sizeof *formats; i++) {
        if (formats[i].id == id) {
            return formats[i];
        }
    }
    return (struct number_format){id, built_in_style(id), NO_CODE, 0};
}

static void add_format(struct xlsx_cells *cells, unsigned long id, const char *code)
{
    struct number_format format = {id, style_of_code(code), NO_CODE, 0};
    if (strlen(code) <= XLSX_CODE_BYTES) {
        format.code_at = cells->codes.len;
        buffer_append(&cells->codes, code, strlen(code) + 1);
    }
    buffer_append(&cells->formats, &format, sizeof format);
}

/* Sets the style and the format code of the current cell. */
static void select_style(struct xlsx_cells *cells, unsigned long index)
{
    const struct number_format *styles = (const void *)cells->styles.data;
    cells->style = STYLE_GENERAL;
    cells->format = NULL;
    cells->is_exact = false;
    if (index >= cells->styles.len / sizeof *styles) {
        return;
    }
    cells->is_exact = cells->exact_style != 0 && styles[index].named_style == cells->exact_style;
    cells->style = styles[index].style;
    if (styles[index].code_at != NO_CODE) {
        cells->format = (const char *)cells->codes.data + styles[index].code_at;
    } else if (styles[index].id == TWO_DECIMALS_ID) {
        cells->format = "0.00";
    }
}

static bool start_style(void *user, const char *name, const char **attributes, struct error *error)
{
    struct xlsx_cells *cells = user;
    unsigned long id = strtoul(xml_attribute(attributes, "numFmtId"), NULL, 10);
    if (equals(name, "numFmt")) {
        add_format(cells, id, xml_attribute(attributes, "formatCode"));
    } else if (equals(name, "xf") && cells->in_styles) {
        struct number_format format = find_format(cells, id);
        format.named_style = strtoul(xml_attribute(attributes, "xfId"), nullptr, 10);
        buffer_append(&cells->styles, &format, sizeof format);
    } else if (equals(name, "cellStyle") &&
               equals(xml_attribute(attributes, "name"), XLSX_EXACT_STYLE)) {
        cells->exact_style = strtoul(xml_attribute(attributes, "xfId"), nullptr, 10);
    }
    cells->in_styles = cells->in_styles || equals(name, "cellXfs");
    return (cells->formats.len <= FORMATS_MAX * sizeof(struct number_format) &&
            cells->styles.len <= STYLES_MAX * sizeof(struct number_format)) ||
           error_set(error, "the workbook exceeds the limit of %d number formats or %u styles",
                     FORMATS_MAX, STYLES_MAX);
}

static bool end_style(void *user, const char *name, struct error *)
{
    struct xlsx_cells *cells = user;
    cells->in_styles = cells->in_styles && !equals(name, "cellXfs");
    return true;
}

const struct xml_handlers xlsx_style_handlers = {start_style, end_style, NULL};

/* Appends a date, which a workbook stores as the number of days since 1899-12-30 or since
 * 1904-01-01. */
static void append_date(struct xlsx_cells *cells, double days)
{
    char text[32];
    struct tm tm;
    int epoch_day = cells->counts_from_1904 ? UNIX_EPOCH_DAY_1904 : (int)XLSX_UNIX_EPOCH_DAY;
    time_t seconds = (time_t)llround((days - epoch_day) * SECONDS_PER_DAY);
    gmtime_r(&seconds, &tm);
    size_t len = strftime(text, sizeof text, "%Y-%m-%d %H:%M:%S", &tm);
    bool has_time = cells->style == STYLE_DATE_TIME || seconds % SECONDS_PER_DAY != 0;
    buffer_append(&cells->csv, text, has_time ? len : strlen("2026-11-20"));
}

static void append_number(struct xlsx_cells *cells, const char *text, struct xlsx_cell *description)
{
    char *rest;
    double value = strtod(text, &rest);
    if (*rest != '\0' || !isfinite(value)) {
        append_quoted(cells, bytes_of_string(text));
    } else if (cells->style < 0 && value >= 0 && value < DAYS_MAX) {
        /* The negative styles are those of dates. */
        append_date(cells, value);
        description->type = XLSX_DATE;
        description->hides_day = cells->style == STYLE_MONTH;
    } else {
        /* A number with 16 or more digits is printed with an exponent. Only 15 digits are kept, so
         * the table reader rejects such a number as inexact. */
        int width = cells->style > 0 && value == floor(value) ? cells->style : 0;
        buffer_printf(&cells->csv, "%0*.15G", width, value);
        *description =
            (struct xlsx_cell){.type = XLSX_NUMBER, .number = value, .format = cells->format};
    }
}

/* ---- descriptions ---- */

/*
 * Saves the facts about a cell that CSV cannot express, such as its type, for xlsx_cells_describe.
 * An ordinary text cell needs no entry.
 */
static void describe(struct xlsx_cells *cells, size_t column, struct xlsx_cell description)
{
    if (description.type != XLSX_TEXT || description.is_repeated) {
        const struct described_cell cell = {cells->row, column, description};
        buffer_append(&cells->described, &cell, sizeof cell);
    }
}

void xlsx_cells_enter_row(struct xlsx_cells *cells, uint64_t row)
{
    struct described_cell *each = (void *)cells->described.data;
    size_t count = cells->described.len / sizeof *each;
    size_t first = cells->first_described;
    while (first < count && each[first].row < row) {
        first++;
    }
    /* Drop the entries of earlier rows once they fill more than half of the buffer. */
    if (first > count / 2) {
        cells->described.len = (count - first) * sizeof *each;
        memmove(each, each + first, cells->described.len);
        first = 0;
    }
    cells->first_described = first;
    cells->entered_row = row;
}

struct xlsx_cell xlsx_cells_describe(const struct xlsx_cells *cells, size_t column)
{
    const struct described_cell *each = (const void *)cells->described.data;
    size_t count = cells->described.len / sizeof *each;
    for (size_t i = cells->first_described; i < count && each[i].row == cells->entered_row; i++) {
        if (each[i].column == column) {
            return each[i].description;
        }
    }
    return (struct xlsx_cell){.type = XLSX_TEXT};
}

/* ---- merged cells ---- */

static void move_to_column(struct xlsx_cells *cells, size_t column)
{
    for (; cells->written_column < column; cells->written_column++) {
        buffer_append(&cells->csv, ",", 1);
    }
    cells->filled_column = column;
}

/* Moves the merged ranges that begin in or above the current row into cells->merged. Each is stored
 * under its leftmost column. */
static void begin_merged(struct xlsx_cells *cells)
{
    const struct xlsx_range *ranges = (const void *)cells->ranges.merged.data;
    size_t count = cells->ranges.merged.len / sizeof *ranges;
    while (cells->next_range < count && ranges[cells->next_range].top <= cells->row) {
        const struct xlsx_range *range = &ranges[cells->next_range++];
        if (range->left > CSV_FIELDS) {
            continue;
        }
        struct merged_cell *merged = &cells->merged[range->left - 1];
        buffer_free(&merged->field);
        *merged = (struct merged_cell){.top = range->top, .bottom = range->bottom};
        if (range->left > cells->merged_columns) {
            cells->merged_columns = range->left;
        }
    }
}

/* Fills the empty cells before the column `end` with the values of merged cells that begin in a row
 * above. */
static void repeat_merged(struct xlsx_cells *cells, size_t end)
{
    for (size_t column = cells->filled_column + 1; column < end && column <= cells->merged_columns;
         column++) {
        struct merged_cell *merged = &cells->merged[column - 1];
        if (merged->bottom < cells->row) {
            buffer_free(&merged->field);
        } else if (merged->field.len > 0) {
            move_to_column(cells, column);
            buffer_append_bytes(&cells->csv, buffer_bytes(&merged->field));
            describe(cells, column, merged->description);
        }
    }
}

/* If the current cell is the top of a merged cell, saves its value for the rows below. The value
 * begins at `offset` in cells->csv. */
static void keep_merged(struct xlsx_cells *cells, size_t offset, struct xlsx_cell description)
{
    struct merged_cell *merged = &cells->merged[cells->column - 1];
    if (merged->top == cells->row) {
        buffer_append(&merged->field, cells->csv.data + offset, cells->csv.len - offset);
        merged->description = description;
        merged->description.is_repeated = true;
    }
}

/* ---- sheets ---- */

static bool refuse_cell(const struct xlsx_cells *cells, struct error *error, const char *what)
{
    return error_set(error, "line %" PRIu64 ": %s", cells->row, what);
}

static bool start_row(struct xlsx_cells *cells, const char *address, struct error *error)
{
    uint64_t row = *address != '\0' ? strtoull(address, NULL, 10) : cells->row + 1;
    if (row <= cells->row || row > XLSX_ROWS) {
        return refuse_cell(cells, error,
                           "the next row is out of order or beyond the limit of 1,048,576 rows");
    }
    /* A sheet omits empty rows. Write an empty line for each, so that record numbers equal row
     * numbers. */
    size_t skipped = (size_t)(row - cells->row - 1);
    memset(buffer_reserve(&cells->csv, skipped + 1), '\n', skipped);
    cells->csv.len += skipped;
    cells->row = row;
    cells->row_bytes = 0;
    cells->column = 0;
    cells->written_column = 1;
    cells->filled_column = 0;
    begin_merged(cells);
    return true;
}

static bool start_cell(struct xlsx_cells *cells, const char **attributes, struct error *error)
{
    const char *address = xml_attribute(attributes, "r");
    const char *type = xml_attribute(attributes, "t");
    unsigned long style = strtoul(xml_attribute(attributes, "s"), NULL, 10);
    size_t column = xlsx_take_column(&address);
    if (column == 0) {
        column = cells->column + 1; /* a cell without an address follows the previous one */
    }
    if (column <= cells->column) {
        return refuse_cell(cells, error, "the cells are out of order; save the workbook again");
    }
    cells->column = column;
    if (equals(type, "str")) {
        cells->type = 'i'; /* a formula's text result is read like an inline string */
    } else {
        cells->type = (char)(*type != '\0' ? *type : 'n');
    }
    select_style(cells, style);
    cells->has_formula = false;
    buffer_clear(&cells->text);
    return true;
}

/*
 * Appends the current cell's value. cells->type is 'n' for a number, 'b' for a boolean, 's' for an
 * index into the shared strings, or 'd' for a date as text. Any other type is plain text.
 */
static bool append_value(struct xlsx_cells *cells, const char *text, struct xlsx_cell *description,
                         struct error *error)
{
    struct bytes value = bytes_of_string(text);
    /* A formula has no result if its value is missing, or is the placeholder 0 in a workbook that
     * was saved without being calculated. */
    if (cells->type == 'n' && cells->has_formula &&
        (*text == '\0' || (cells->is_uncalculated && equals(text, "0")))) {
        buffer_printf(&cells->csv, CELL_UNCALCULATED);
    } else if (cells->type == 'n') {
        append_number(cells, text, description);
    } else if (cells->type == 'b') {
        buffer_printf(&cells->csv, "%s", equals(text, "0") ? "FALSE" : "TRUE");
    } else if (cells->type == 's' && !find_string(cells, text, &value)) {
        return refuse_cell(cells, error, "a cell's text is missing; save the workbook again");
    } else {
        append_quoted(cells, value);
        description->type = cells->type == 'd' ? XLSX_DATE : XLSX_TEXT;
    }
    return true;
}

/* Adds the bytes of cells->csv from `offset` on to the row's size, and fails if the row is now too
 * large. */
static bool check_row_size(struct xlsx_cells *cells, size_t offset, struct error *error)
{
    cells->row_bytes += cells->csv.len - offset;
    return cells->row_bytes <= LIMIT_CSV_RECORD_BYTES ||
           refuse_cell(cells, error, "the row exceeds the limit of 64 KiB");
}

static bool end_cell(struct xlsx_cells *cells, struct error *error)
{
    struct xlsx_cell description = {.type = XLSX_TEXT};
    size_t before = cells->csv.len;
    if ((cells->text.len == 0 && !cells->has_formula) ||
        xlsx_ranges_is_total(&cells->ranges, cells->row, cells->column)) {
        return true;
    }
    if (cells->row == 0 || cells->column <= cells->filled_column) {
        return refuse_cell(cells, error, "the cells are out of order; save the workbook again");
    }
    if (cells->column > CSV_FIELDS) {
        return error_set(error, "line %" PRIu64 ": too many fields; the limit is %d", cells->row,
                         CSV_FIELDS);
    }
    repeat_merged(cells, cells->column);
    move_to_column(cells, cells->column);
    size_t offset = cells->csv.len;
    buffer_append(&cells->text, "", 1);
    if (!append_value(cells, (const char *)cells->text.data, &description, error)) {
        return false;
    }
    buffer_clear(&cells->text);
    describe(cells, cells->column, description);
    keep_merged(cells, offset, description);
    return check_row_size(cells, before, error);
}

static bool end_row(struct xlsx_cells *cells, struct error *error)
{
    size_t before = cells->csv.len;
    /* Do not repeat merged values in a row that is otherwise empty. Such a row only makes the
     * merged cells taller, and is not a record. */
    if (cells->filled_column > 0) {
        repeat_merged(cells, CSV_FIELDS + 1);
    }
    bool fits = check_row_size(cells, before, error);
    buffer_append(&cells->csv, "\n", 1);
    return fits;
}

static bool start_in_sheet(void *user, const char *name, const char **attributes,
                           struct error *error)
{
    struct xlsx_cells *cells = user;
    track_text(cells, name, true);
    cells->has_formula = cells->has_formula || equals(name, "f");
    if (equals(name, "row")) {
        return start_row(cells, xml_attribute(attributes, "r"), error);
    }
    return !equals(name, "c") || start_cell(cells, attributes, error);
}

static bool end_in_sheet(void *user, const char *name, struct error *error)
{
    struct xlsx_cells *cells = user;
    track_text(cells, name, false);
    if (equals(name, "row")) {
        return end_row(cells, error);
    }
    return !equals(name, "c") || end_cell(cells, error);
}

const struct xml_handlers xlsx_sheet_handlers = {start_in_sheet, end_in_sheet, on_text};

void xlsx_cells_rewind(struct xlsx_cells *cells)
{
    buffer_clear(&cells->csv);
    buffer_clear(&cells->text);
    cells->row = 0;
    cells->filled_column = 0;
    cells->in_text = false;
    cells->in_phonetics = false;
    xlsx_ranges_free(&cells->ranges);
    cells->next_range = 0;
    for (; cells->merged_columns > 0; cells->merged_columns--) {
        struct merged_cell *merged = &cells->merged[cells->merged_columns - 1];
        buffer_free(&merged->field);
        *merged = (struct merged_cell){.top = 0};
    }
    buffer_clear(&cells->described);
    cells->first_described = 0;
}

void xlsx_cells_free(struct xlsx_cells *cells)
{
    xlsx_cells_rewind(cells);
    buffer_free(&cells->described);
    buffer_free(&cells->codes);
    buffer_free(&cells->csv);
    buffer_free(&cells->strings);
    buffer_free(&cells->string_ends);
    buffer_free(&cells->formats);
    buffer_free(&cells->styles);
    buffer_free(&cells->text);
    buffer_free(&cells->decoded);
}
