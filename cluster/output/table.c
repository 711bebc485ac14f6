/* table.c - see table.h. In text that is not valid UTF-8, all non-ASCII bytes are escaped. */
#include "table.h"

#include <assert.h>
#include <inttypes.h>
#include <stdlib.h>
#include <sys/ioctl.h>
#include <unistd.h>
#include <wchar.h>

#include "readable.h"

/* If a wrapping cell would be narrower than MIN_WRAP_WIDTH characters, its text moves below the row
 * and is indented by BELOW_INDENT. */
#define MIN_WRAP_WIDTH 12
#define BELOW_INDENT   4
/* The number of spaces between two columns. */
#define COLUMN_GAP 2

static bool is_wide;

void table_widen(void)
{
    is_wide = true;
}

/* Returns the length of the longest prefix of printable ASCII, in which each byte is shown as it is
 * and is one column wide. */
static size_t plain_len(struct bytes text)
{
    size_t len = 0;
    while (len < text.len && text.data[len] >= ' ' && text.data[len] <= '~') {
        len++;
    }
    return len;
}

void append_printable(struct buffer *out, struct bytes text)
{
    size_t plain = plain_len(text);
    buffer_append(out, text.data, plain);
    if (plain == text.len) {
        return;
    }
    text = bytes_of(text.data + plain, text.len - plain);
    bool utf8 = bytes_is_utf8(text);
    while (text.len > 0) {
        size_t len;
        uint32_t character = bytes_character(text, &len);
        bool shown = !character_is_hidden(character) && (utf8 || text.data[0] < 0x80);
        buffer_append(out, text.data, shown ? len : 0);
        for (size_t i = 0; !shown && i < len; i++) {
            buffer_printf(out, "\\x%02x", text.data[i]);
        }
        text = bytes_of(text.data + len, text.len - len);
    }
}

static bool needs_quotes(struct bytes name)
{
    return bytes_trim(name).len < name.len || (name.len > 0 && name.data[0] == '"');
}

void append_name(struct buffer *out, struct bytes name)
{
    if (!needs_quotes(name)) {
        append_printable(out, name);
        return;
    }
    buffer_append(out, "\"", 1);
    for (size_t i = 0; i < name.len;) {
        /* Copy the text up to the next quote, and then write that quote as \". */
        size_t plain = 0;
        while (i + plain < name.len && name.data[i + plain] != '"') {
            plain++;
        }
        append_printable(out, bytes_of(name.data + i, plain));
        i += plain;
        if (i < name.len) {
            buffer_append(out, "\\\"", 2);
            i++;
        }
    }
    buffer_append(out, "\"", 1);
}

/* Returns the display width of a text. A combining accent has width 0, and a wide character has
 * width 2. */
static size_t width_of(struct bytes text)
{
    size_t width = plain_len(text);
    for (size_t at = width, len; at < text.len; at += len) {
        int columns =
            wcwidth((wchar_t)bytes_character(bytes_of(text.data + at, text.len - at), &len));
        width += columns >= 0 ? (size_t)columns : 1;
    }
    return width;
}

static void append_spaces(struct buffer *out, size_t count)
{
    if (count > 0) {
        memset(buffer_reserve(out, count), ' ', count);
        out->len += count;
    }
}

static void append_line_break(struct buffer *out, size_t indent)
{
    buffer_append(out, "\n", 1);
    append_spaces(out, indent);
}

void append_wrapped(struct buffer *out, size_t indent, size_t line_width, const char *text)
{
    size_t column = indent;
    while (*text != '\0') {
        size_t len = strcspn(text, " \n");
        size_t width = width_of(bytes_of(text, len));
        if (column > indent && column + 1 + width > line_width) {
            append_line_break(out, indent);
            column = indent;
        }
        append_spaces(out, column > indent ? 1 : 0);
        buffer_append(out, text, len);
        column += column > indent ? width + 1 : width;
        text += len;
        /* Keep a line break from the text. Indent the next line, unless it is empty. */
        if (*text == '\n') {
            append_line_break(out, text[1] != '\n' ? indent : 0);
            column = indent;
        }
        if (*text != '\0') {
            text++; /* skip the space or newline */
        }
    }
    append_line_break(out, 0);
}

struct heading {
    bool only_wide;   /* '+': show the column only with --wide */
    bool only_filled; /* '?': show the column only if it has a non-empty cell */
    bool right;       /* '>': align to the right */
    bool wraps;       /* '~': wrap long text */
    const char *title;
};

/* Removes `flag` (see table.h) from the start of the title. Returns true if it was there. */
static bool take_flag(struct heading *heading, char flag)
{
    bool is_present = *heading->title == flag;
    if (is_present) {
        heading->title++;
    }
    return is_present;
}

static struct heading heading_of(const struct table *table, size_t column)
{
    struct heading heading = {.title = table->headings[column]};
    heading.only_wide = take_flag(&heading, '+');
    heading.only_filled = take_flag(&heading, '?');
    heading.right = take_flag(&heading, '>');
    heading.wraps = take_flag(&heading, '~');
    return heading;
}

/* Returns the maximum width of a line: the width of the terminal or, without a terminal, $COLUMNS.
 * Returns SIZE_MAX, meaning no limit, if neither is known or if --wide was given. */
static size_t line_width_of(FILE *out)
{
    struct winsize size;
    const char *columns = getenv("COLUMNS");
    if (is_wide) {
        return SIZE_MAX;
    }
    if (ioctl(fileno(out), TIOCGWINSZ, &size) == 0 && size.ws_col > 0) {
        return size.ws_col;
    }
    unsigned long env_width = columns != NULL ? strtoul(columns, NULL, 10) : 0;
    return env_width > 0 ? env_width : SIZE_MAX;
}

void table_begin(struct table *table, FILE *out, const char *const *headings)
{
    *table = (struct table){.out = out, .headings = headings, .line_width = line_width_of(out)};
    for (; headings[table->column_count] != NULL; table->column_count++) {
        assert(table->column_count < TABLE_COLUMNS);
        struct heading heading = heading_of(table, table->column_count);
        table->widths[table->column_count] = width_of(bytes_of_string(heading.title));
        table->is_shown[table->column_count] =
            !heading.only_filled && (is_wide || !heading.only_wide);
    }
    assert(table->column_count > 0);
}

void table_text(struct table *table, const char *text)
{
    size_t start = table->cells.len;
    append_name(&table->cells, bytes_of_string(text));
    buffer_append(&table->cells, "", 1);
    size_t column = table->cell_count++ % table->column_count;
    size_t width = width_of(bytes_of_string((const char *)table->cells.data + start));
    if (width > table->widths[column]) {
        table->widths[column] = width;
    }
    /* The first non-empty cell reveals a '?' column, unless that column also requires --wide. */
    if (width > 0 && !table->is_shown[column] &&
        (is_wide || !heading_of(table, column).only_wide)) {
        table->is_shown[column] = true;
        table->heading_written = false; /* repeat the heading, to include the new column */
    }
}

void table_texts(struct table *table, const char *const *texts)
{
    struct buffer all = {0};
    for (; *texts != NULL; texts++) {
        buffer_append(&all, ", ", all.len > 0 && **texts != '\0' ? 2 : 0);
        buffer_append_bytes(&all, bytes_of_string(*texts));
    }
    buffer_append(&all, "", 1);
    table_text(table, (const char *)all.data);
    buffer_free(&all);
}

void table_int(struct table *table, int64_t value)
{
    char text[READABLE_BYTES];
    table_text(table, readable_number(value, text));
}

void table_change(struct table *table, int64_t value)
{
    if (value <= 0) {
        table_nonzero(table, value);
        return;
    }
    char text[READABLE_BYTES + 1] = "+";
    readable_number(value, text + 1);
    table_text(table, text);
}

void table_nonzero(struct table *table, int64_t value)
{
    if (value == 0) {
        table_text(table, "");
    } else {
        table_int(table, value);
    }
}

void table_uint(struct table *table, uint64_t value)
{
    char text[24];
    snprintf(text, sizeof text, "%" PRIu64, value);
    table_text(table, text);
}

/* Returns the position in the line, in characters, at which a column starts. */
static size_t start_of(const struct table *table, size_t column)
{
    size_t start = 0;
    for (size_t i = 0; i < column; i++) {
        start += table->is_shown[i] ? table->widths[i] + COLUMN_GAP : 0;
    }
    return start;
}

/* Returns true if `text` can be shown from position `start` of the line. Either it fits without
 * wrapping, or at least MIN_WRAP_WIDTH characters are left and its longest word fits. */
static bool text_fits(const struct table *table, size_t start, const char *text)
{
    size_t left = table->line_width > start ? table->line_width - start : 0;
    size_t longest = 0;
    for (const char *word = text; *word != '\0'; word += strspn(word, " ")) {
        size_t len = strcspn(word, " ");
        size_t width = width_of(bytes_of(word, len));
        if (width > longest) {
            longest = width;
        }
        word += len;
    }
    return width_of(bytes_of_string(text)) <= left || (left >= MIN_WRAP_WIDTH && longest <= left);
}

/* Writes a cell of a wrapping column. If the text does not fit beside the other cells, it goes on
 * indented lines below the row. */
static void write_wrapped(struct table *table, size_t column, const char *text)
{
    size_t indent = start_of(table, column);
    if (!text_fits(table, indent, text)) {
        indent = BELOW_INDENT;
        table->blanks = indent;
        append_line_break(&table->line, 0);
    }
    append_spaces(&table->line, table->blanks);
    append_wrapped(&table->line, indent, table->line_width, text);
    table->line.len--; /* write_cell adds the final newline */
}

/* Writes a cell of a visible column. Gaps and padding collect in table->blanks, and are written
 * only when more text follows. */
static void write_shown(struct table *table, size_t column, const char *text)
{
    struct heading heading = heading_of(table, column);
    size_t padding = table->widths[column] - width_of(bytes_of_string(text));
    table->blanks += (column > 0 ? COLUMN_GAP : 0) + (heading.right ? padding : 0);
    if (*text != '\0' && heading.wraps) {
        write_wrapped(table, column, text);
    } else if (*text != '\0') {
        append_spaces(&table->line, table->blanks);
        buffer_append_bytes(&table->line, bytes_of_string(text));
    }
    if (*text != '\0') {
        table->blanks = 0; /* the pending spaces were written before the text */
    }
    table->blanks += heading.right ? 0 : padding;
}

static void write_cell(struct table *table, size_t column, const char *text)
{
    if (table->is_shown[column]) {
        write_shown(table, column, text);
    }
    if (column + 1 == table->column_count) {
        buffer_append_bytes(&table->line, bytes_of_string(table->bold ? "\033[0m\n" : "\n"));
        fwrite(table->line.data, 1, table->line.len, table->out);
        buffer_clear(&table->line);
        table->blanks = 0;
    }
}

static void write_heading(struct table *table)
{
    table->bold = isatty(fileno(table->out)) == 1;
    fputs(table->bold ? "\033[1m" : "", table->out);
    for (size_t column = 0; column < table->column_count; column++) {
        write_cell(table, column, heading_of(table, column).title);
    }
    table->bold = false;
    table->heading_written = true;
}

void table_flush(struct table *table)
{
    assert(table->cell_count % table->column_count == 0);
    if (!table->heading_written) {
        write_heading(table);
    }
    const char *text = (const char *)table->cells.data;
    for (size_t i = 0; i < table->cell_count; i++) {
        write_cell(table, i % table->column_count, text);
        text += strlen(text) + 1;
    }
    buffer_clear(&table->cells);
    table->cell_count = 0;
}

void table_free(struct table *table)
{
    buffer_free(&table->cells);
    buffer_free(&table->line);
}

void table_end(struct table *table)
{
    table_flush(table);
    table_free(table);
}
