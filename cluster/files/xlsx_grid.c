/* xlsx_grid.c - see xlsx_grid.h. */
#include "xlsx_grid.h"

#include <assert.h>
#include <ctype.h>
#include <inttypes.h>
#include <stdio.h>
#include <time.h>

#include "base/json_text.h"
#include "cell.h"
#include "output/json.h"
#include "xlsx.h"

#define APPEND(buffer, literal) buffer_append_bytes(buffer, BYTES_LITERAL(literal))

/* The limits of spreadsheet programs. */
constexpr size_t CELL_CHARACTERS = 32767;
constexpr size_t EXACT_DIGITS = 15;
constexpr int64_t FIRST_DAY = 61;     /* 1900-03-01; programs disagree about earlier days */
constexpr int64_t LAST_DAY = 2958465; /* 9999-12-31 */

constexpr int64_t DAY_SECONDS = 86400;
constexpr size_t MIN_WIDTH = 9;
constexpr size_t MAX_WIDTH = 48;

/* The positions in cellXfs. */
enum style : uint8_t { GENERAL, HEADING, TEXT, EXACT_TEXT, WHOLE, DECIMAL, PERCENT, DATE, TIME };

#define STYLE(format, font, parent)                                                                \
    "<xf numFmtId=\"" #format "\" fontId=\"" #font "\" fillId=\"0\" borderId=\"0\" "               \
    "xfId=\"" #parent "\" applyNumberFormat=\"1\" applyFont=\"1\"/>"

/* The built-in number formats 1, 10 and 49 are 0, 0.00% and text. */
// clang-format off
const char xlsx_grid_styles[] =
    XLSX_DECLARATION "<styleSheet xmlns=\"" XLSX_MAIN_NAMESPACE "\">"
    "<numFmts count=\"3\">"
    "<numFmt numFmtId=\"164\" formatCode=\"#,##0.00####\"/>"
    "<numFmt numFmtId=\"165\" formatCode=\"yyyy\\-mm\\-dd\"/>"
    "<numFmt numFmtId=\"166\" formatCode=\"yyyy\\-mm\\-dd\\ hh:mm:ss\"/>"
    "</numFmts>"
    "<fonts count=\"2\">"
    "<font><sz val=\"11\"/><name val=\"Calibri\"/></font>"
    "<font><b/><sz val=\"11\"/><name val=\"Calibri\"/></font>"
    "</fonts>"
    "<fills count=\"2\">"
    "<fill><patternFill patternType=\"none\"/></fill>"
    "<fill><patternFill patternType=\"gray125\"/></fill>"
    "</fills>"
    "<borders count=\"1\"><border><left/><right/><top/><bottom/><diagonal/></border></borders>"
    "<cellStyleXfs count=\"2\">"
    "<xf numFmtId=\"0\" fontId=\"0\" fillId=\"0\" borderId=\"0\"/>"
    "<xf numFmtId=\"49\" fontId=\"0\" fillId=\"0\" borderId=\"0\"/>"
    "</cellStyleXfs>"
    "<cellXfs count=\"9\">"
    STYLE(0, 0, 0) STYLE(49, 1, 0) STYLE(49, 0, 0) STYLE(49, 0, 1) STYLE(1, 0, 0)
    STYLE(164, 0, 0) STYLE(10, 0, 0) STYLE(165, 0, 0) STYLE(166, 0, 0)
    "</cellXfs>"
    "<cellStyles count=\"2\">"
    "<cellStyle name=\"Normal\" xfId=\"0\" builtinId=\"0\"/>"
    "<cellStyle name=\"" XLSX_EXACT_STYLE "\" xfId=\"1\"/>"
    "</cellStyles>"
    "</styleSheet>";
// clang-format on

/* ---- cells ---- */

/* Leaves the cell's start tag open. `width` is the number of characters that it shows. */
static void begin_cell(struct xlsx_grid *grid, enum style style, size_t width)
{
    constexpr size_t letters = 26;
    size_t column = grid->column++;
    assert(column < XLSX_GRID_COLUMNS);
    if (grid->row_number.len == 0) {
        json_append_uint(&grid->row_number, grid->rows + 1);
        APPEND(&grid->xml, "<row r=\"");
        buffer_append_bytes(&grid->xml, buffer_bytes(&grid->row_number));
        APPEND(&grid->xml, "\">");
    }
    if (width > grid->columns[column].width) {
        grid->columns[column].width = (uint8_t)(width < MAX_WIDTH ? width : MAX_WIDTH);
    }
    const char name[] = {(char)('A' + (column / letters) - 1), (char)('A' + (column % letters))};
    size_t skipped = column < letters ? 1 : 0;
    const char style_digit = (char)('0' + style);
    APPEND(&grid->xml, "<c r=\"");
    buffer_append(&grid->xml, name + skipped, sizeof name - skipped);
    buffer_append_bytes(&grid->xml, buffer_bytes(&grid->row_number));
    APPEND(&grid->xml, "\" s=\"");
    buffer_append(&grid->xml, &style_digit, 1);
    APPEND(&grid->xml, "\"");
}

/* Returns true if the text would be read as an escape such as _x000D_. Its closing underscore is
 * not required, because the escape of the next character could supply one. */
static bool begins_like_escape(struct bytes text)
{
    constexpr size_t len = sizeof "_x000D" - 1;
    bool matches = text.len >= len && text.data[0] == '_' && text.data[1] == 'x';
    for (size_t i = 2; matches && i < len; i++) {
        matches = isxdigit(text.data[i]);
    }
    return matches;
}

/* Returns the text's length in UTF-16, by which spreadsheet programs limit it. */
static size_t append_escaped(struct buffer *xml, struct bytes text)
{
    size_t units = 0;
    while (text.len > 0) {
        size_t len = 1;
        uint32_t character = text.data[0] < 0x80 ? text.data[0] : bytes_character(text, &len);
        bool is_forbidden = (character < ' ' && character != '\n' && character != '\t') ||
                            character == 0xfffe || character == 0xffff;
        if (is_forbidden || (character == '_' && begins_like_escape(text))) {
            buffer_printf(xml, "_x%04" PRIX32 "_", character);
        } else if (character == '&') {
            APPEND(xml, "&amp;");
        } else if (character == '<') {
            APPEND(xml, "&lt;");
        } else if (character == '>') {
            APPEND(xml, "&gt;");
        } else if (character == 0xfffd) { /* also stands for an invalid byte */
            APPEND(xml, "\xef\xbf\xbd");
        } else {
            buffer_append(xml, text.data, len);
        }
        units += character > 0xffff ? 2 : 1;
        text = bytes_of(text.data + len, text.len - len);
    }
    return units;
}

static void add_string(struct xlsx_grid *grid, enum style style, struct bytes text)
{
    begin_cell(grid, style, text.len);
    APPEND(&grid->xml, " t=\"inlineStr\"><is><t xml:space=\"preserve\">");
    if (append_escaped(&grid->xml, text) > CELL_CHARACTERS) {
        grid->problem = "a cell exceeds a spreadsheet's limit of 32,767 characters";
    }
    APPEND(&grid->xml, "</t></is></c>");
    grid->text_bytes += text.len + sizeof(uint32_t);
}

static void add_value(struct xlsx_grid *grid, enum style style, const char *digits, size_t width)
{
    begin_cell(grid, style, width);
    grid->columns[grid->column - 1].has_numbers = true;
    APPEND(&grid->xml, "><v>");
    buffer_append_bytes(&grid->xml, bytes_of_string(digits));
    APPEND(&grid->xml, "</v></c>");
}

void xlsx_grid_heading(struct xlsx_grid *grid, const char *text)
{
    add_string(grid, HEADING, bytes_of_string(text));
}

void xlsx_grid_blank(struct xlsx_grid *grid)
{
    assert(grid->column < XLSX_GRID_COLUMNS);
    grid->column++;
}

void xlsx_grid_text(struct xlsx_grid *grid, struct bytes text)
{
    if (text.len == 0) {
        xlsx_grid_blank(grid);
    } else {
        add_string(grid, cell_needs_guard(text) ? EXACT_TEXT : TEXT, text);
    }
    grid->columns[grid->column - 1].has_text = true;
}

void xlsx_grid_number(struct xlsx_grid *grid, const char *digits, enum xlsx_number_style style)
{
    static const enum style styles[] = {
        [XLSX_WHOLE] = WHOLE, [XLSX_DECIMAL] = DECIMAL, [XLSX_PERCENT] = PERCENT};
    size_t len = strlen(digits);
    if (style == XLSX_WHOLE && len > EXACT_DIGITS + (digits[0] == '-' ? 1 : 0)) {
        add_string(grid, TEXT, bytes_of(digits, len));
    } else {
        add_value(grid, styles[style], digits, len + (len / 3)); /* with thousands separators */
    }
}

/* `seconds` is the wall clock's time, counted as if it were UTC. Returns false if it is out of a
 * spreadsheet's range. */
static bool add_wall_time(struct xlsx_grid *grid, enum style style, int64_t seconds)
{
    constexpr int64_t scale = 10'000'000'000;
    char digits[48];
    seconds += XLSX_UNIX_EPOCH_DAY * DAY_SECONDS;
    int64_t day = seconds / DAY_SECONDS;
    if (day < FIRST_DAY || day > LAST_DAY) {
        return false;
    }
    /* Rounded up, because some programs truncate the seconds that they show. */
    int64_t fraction = ((seconds % DAY_SECONDS * scale) + DAY_SECONDS - 1) / DAY_SECONDS;
    snprintf(digits, sizeof digits, "%" PRId64 ".%010" PRId64, day, fraction);
    add_value(grid, style, digits, strlen(style == TIME ? "2026-12-31 23:59:59" : "2026-12-31"));
    return true;
}

void xlsx_grid_time(struct xlsx_grid *grid, int64_t time_ms)
{
    time_t seconds = (time_ms / 1000) - (time_ms % 1000 < 0 ? 1 : 0);
    struct tm local;
    if (localtime_r(&seconds, &local) == nullptr ||
        !add_wall_time(grid, TIME, seconds + local.tm_gmtoff)) {
        char text[TIME_TEXT_BYTES];
        add_string(grid, TEXT, bytes_of_string(time_text(time_ms, text)));
    }
}

void xlsx_grid_date(struct xlsx_grid *grid, const char *text)
{
    struct tm day = {};
    char again[sizeof "2026-12-31"];
    if (*text == '\0') {
        xlsx_grid_blank(grid);
        return;
    }
    bool is_parsed = strptime(text, "%F", &day) != nullptr;
    time_t seconds = timegm(&day); /* turns 30 February into another day */
    if (!is_parsed || strftime(again, sizeof again, "%F", &day) == 0 || strcmp(again, text) != 0 ||
        !add_wall_time(grid, DATE, seconds)) {
        xlsx_grid_text(grid, bytes_of_string(text));
    }
}

/* ---- the sheet ---- */

void xlsx_grid_end_row(struct xlsx_grid *grid)
{
    if (grid->row_number.len > 0) {
        APPEND(&grid->xml, "</row>");
    }
    buffer_clear(&grid->row_number);
    grid->column = 0;
    if (++grid->rows > XLSX_ROWS) {
        grid->problem = "the table exceeds a sheet's limit of 1,048,576 rows";
    }
}

void xlsx_grid_append_start(const struct xlsx_grid *grid, bool has_header, struct buffer *out)
{
    assert(grid->columns[0].width > 0);
    APPEND(out, XLSX_DECLARATION "<worksheet xmlns=\"" XLSX_MAIN_NAMESPACE "\">");
    if (has_header) {
        APPEND(out, "<sheetViews><sheetView workbookViewId=\"0\"><pane ySplit=\"1\" "
                    "topLeftCell=\"A2\" activePane=\"bottomLeft\" state=\"frozen\"/></sheetView>"
                    "</sheetViews>");
    }
    APPEND(out, "<cols>");
    for (size_t i = 0; i < XLSX_GRID_COLUMNS; i++) {
        size_t width = grid->columns[i].width;
        /* An id that is typed into a new row must stay text too. */
        bool is_text = grid->columns[i].has_text && !grid->columns[i].has_numbers;
        if (width > 0) {
            buffer_printf(
                out, "<col min=\"%zu\" max=\"%zu\" width=\"%zu\" style=\"%d\" customWidth=\"1\"/>",
                i + 1, i + 1, 2 + (width > MIN_WIDTH ? width : MIN_WIDTH),
                is_text ? TEXT : GENERAL);
        }
    }
    APPEND(out, "</cols><sheetData>");
}

void xlsx_grid_append_end(struct buffer *out)
{
    /* Excel would offer to convert an id such as 00123 to a number. */
    APPEND(out, "</sheetData><ignoredErrors><ignoredError sqref=\"A1:XFD1048576\" "
                "numberStoredAsText=\"1\"/></ignoredErrors></worksheet>");
}

void xlsx_grid_free(struct xlsx_grid *grid)
{
    buffer_free(&grid->xml);
    buffer_free(&grid->row_number);
}
