/*
 * cell.c - parses numbers and ids in table cells.
 *
 * A number is first split into its sign, digits, fraction and exponent, and then validated. Nothing
 * here keeps state or does I/O.
 */
#include "cell.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdckdint.h>

#include "base/limits.h"

/* ---- names ---- */

static bool is_filler(uint8_t byte)
{
    return isspace(byte) || byte == '_' || byte == '-';
}

bool cell_is_name(struct bytes cell, const char *name)
{
    for (size_t i = 0; i < cell.len; i++) {
        if (is_filler(cell.data[i])) {
            continue;
        }
        while (*name == '_' || *name == '-' || *name == ' ') {
            name++;
        }
        if (*name == '\0' || tolower(cell.data[i]) != tolower((unsigned char)*name)) {
            return false;
        }
        name++;
    }
    return *name == '\0';
}

/* ---- numbers ---- */

/* The parts of a number of the form [sign] whole [point fraction] [E exponent]. The strings point
 * into the cell, and contain only digits. */
struct parts {
    bool negative;
    struct bytes whole;
    uint8_t point; /* '.' or ','; 0 without a fraction */
    struct bytes fraction;
    struct bytes exponent;
    bool exponent_negative;
};

static struct bytes take_digits(struct bytes *text)
{
    size_t len = 0;
    while (len < text->len && isdigit(text->data[len])) {
        len++;
    }
    struct bytes digits = bytes_of(text->data, len);
    *text = bytes_of(text->data + len, text->len - len);
    return digits;
}

static inline bool skip_prefix(struct bytes *text, const char *what)
{
    size_t len = strlen(what);
    if (text->len < len || memcmp(text->data, what, len) != 0) {
        return false;
    }
    *text = bytes_of(text->data + len, text->len - len);
    return true;
}

/* Consumes an optional sign, and returns true if it is a minus. Accepts the Unicode minus sign,
 * which word processors substitute for a hyphen. */
static bool take_sign(struct bytes *text)
{
    if (skip_prefix(text, "+")) {
        return false;
    }
    return skip_prefix(text, "-") || skip_prefix(text, "\xe2\x88\x92");
}

static bool split_number(struct bytes text, struct parts *parts)
{
    *parts = (struct parts){.negative = take_sign(&text)};
    parts->whole = take_digits(&text);
    if (skip_prefix(&text, ".") || skip_prefix(&text, ",")) {
        parts->point = text.data[-1];
        parts->fraction = take_digits(&text);
        if (parts->fraction.len == 0) {
            return false;
        }
    }
    if (skip_prefix(&text, "E") || skip_prefix(&text, "e")) {
        parts->exponent_negative = take_sign(&text);
        parts->exponent = take_digits(&text);
        if (parts->exponent.len == 0) {
            return false;
        }
    }
    return parts->whole.len > 0 && text.len == 0;
}

/* Appends decimal digits to *sum, so that 12 and "34" give 1234. Returns false on overflow. */
static bool accumulate_digits(struct bytes digits, int64_t *sum)
{
    for (size_t i = 0; i < digits.len; i++) {
        if (ckd_mul(sum, *sum, (int64_t)10) ||
            ckd_add(sum, *sum, (int64_t)(digits.data[i] - '0'))) {
            return false;
        }
    }
    return true;
}

static bool all_zeros(struct bytes digits)
{
    for (size_t i = 0; i < digits.len; i++) {
        if (digits.data[i] != '0') {
            return false;
        }
    }
    return true;
}

/* Applies an exponent of N by moving the first N digits of the fraction to *moved. The caller
 * appends them to the whole part. For 1.250E+02, *moved becomes "25" and the fraction "0". */
static bool apply_exponent(struct parts *parts, struct bytes *moved, struct error *error)
{
    int64_t places = 0;
    if (!accumulate_digits(parts->exponent, &places) || (parts->exponent_negative && places > 0)) {
        return error_set(error, "is not a whole number");
    }
    if ((uint64_t)places > parts->fraction.len) {
        return error_set(error,
                         "is in scientific notation and has lost digits; write the full number");
    }
    *moved = bytes_of(parts->fraction.data, (size_t)places);
    parts->fraction = bytes_of(parts->fraction.data + places, parts->fraction.len - (size_t)places);
    return true;
}

/* Returns true for 1,000 or 1.000, which means a thousand in some locales and one in others. */
static bool is_ambiguous(const struct parts *parts)
{
    return parts->fraction.len == 3 && parts->exponent.len == 0 && parts->whole.len <= 3 &&
           parts->whole.data[0] != '0';
}

/* The size of a buffer that fits any valid number, including separators. */
#define PLAIN_BYTES 64

/* Returns the ASCII character that normalize_number writes for `character`, or '?' if there is
 * none. */
static char plain_character(uint32_t character)
{
    if (character >= 0xff01 && character <= 0xff5e) { /* the full-width forms of '!' to '~' */
        character -= 0xfee0;
    }
    switch (character) {
    case ' ':
    case '\'':
    case 0xa0:   /* no-break space */
    case 0x2009: /* thin space */
    case 0x2019: /* typographic apostrophe */
    case 0x202f: /* narrow no-break space */
        return '_';
    case 0x2212: /* minus sign */
        return '-';
    default:
        return (char)(character > 0 && character < 0x80 && character != '_' ? character : '?');
    }
}

/* Copies a number to `plain` in a normal form. The copy is ASCII, any minus comes first, and each
 * space or apostrophe between digits becomes '_'. Returns false if the number is too long. */
static bool normalize_number(struct bytes cell, char plain[PLAIN_BYTES])
{
    size_t len = 0;
    skip_prefix(&cell, "'"); /* a leading apostrophe keeps a spreadsheet from evaluating -2 */
    bool in_parentheses = cell.len > 2 && cell.data[0] == '(' && cell.data[cell.len - 1] == ')';
    /* Accountants write -12 as (12) or as 12-. */
    if (in_parentheses) {
        plain[len++] = '-';
        cell = bytes_of(cell.data + 1, cell.len - 2);
    } else if (cell.len > 1 && cell.data[cell.len - 1] == '-') {
        plain[len++] = '-';
        cell = bytes_of(cell.data, cell.len - 1);
    }
    while (cell.len > 0 && len < PLAIN_BYTES - 1) {
        size_t taken = 0;
        plain[len++] = plain_character(bytes_character(cell, &taken));
        cell = bytes_of(cell.data + taken, cell.len - taken);
    }
    plain[len] = '\0';
    return cell.len == 0;
}

/* Removes the thousands separators from numbers such as 1,234,567, 12,34,567, 1.200,00 and 1_200.
 * Leaves a number unchanged if it is grouped incorrectly, or if its only separator may be a decimal
 * mark, as in 1,200. */
static void ungroup(char *plain)
{
    static const char digits[] = "0123456789";
    char *first = *plain == '-' || *plain == '+' ? plain + 1 : plain;
    size_t len = strspn(first, digits);
    char separator = first[len];
    if (len == 0 || len > 3 || *first == '0' || separator == '\0' || !strchr(",._", separator)) {
        return;
    }
    size_t groups = 0;
    char *end = first + len;
    for (; *end == separator; end += 1 + len, groups++) {
        len = strspn(end + 1, digits);
        /* A group has three digits. Indian notation also has groups of two, between commas. */
        if (len != 3 && (len != 2 || separator != ',')) {
            return;
        }
    }
    /* `len` is now the length of the last group, which must have three digits. A number with a
     * single comma or dot, such as 1,200, is left alone because that may be a decimal mark. In
     * 1,200.00 a decimal mark follows, so the comma must separate thousands. */
    if (len != 3 || (groups == 1 && separator != '_' && *end != '.' && *end != ',')) {
        return;
    }
    char *out = first;
    for (const char *in = first; *in != '\0'; in++) {
        if (in >= end || *in != separator) {
            *out++ = *in;
        }
    }
    *out = '\0';
}

static bool refuse_uncalculated(struct error *error)
{
    return error_set(error, "is a formula whose result is not stored; open the workbook in a "
                            "spreadsheet program and save it");
}

static bool refuse_ambiguous(const struct parts *parts, struct error *error)
{
    const char *whole = (const char *)parts->whole.data;
    const char *fraction = (const char *)parts->fraction.data;
    int len = (int)parts->whole.len;
    return error_refuse(error, ERROR_PRECONDITION, "is ambiguous (%.*s%.3s or %.*s.%.3s)", len,
                        whole, fraction, len, whole, fraction);
}

static enum decimal_mark decimal_mark_of(uint8_t point)
{
    return point == '.' ? DECIMAL_POINT : DECIMAL_COMMA;
}

enum notation cell_notation(struct bytes cell)
{
    char plain[PLAIN_BYTES];
    struct parts parts;
    if (!normalize_number(cell, plain)) {
        return NOTATION_OTHER;
    }
    size_t grouped_len = strlen(plain);
    char first_separator = plain[strspn(plain, "+-0123456789")];
    ungroup(plain);
    if (!split_number(bytes_of_string(plain), &parts) || parts.exponent.len > 0) {
        return NOTATION_OTHER;
    }
    if (strlen(plain) < grouped_len && first_separator != '_') {
        return first_separator == '.' ? NOTATION_POINT_GROUPS : NOTATION_COMMA_GROUPS;
    }
    if (is_ambiguous(&parts)) {
        return NOTATION_OTHER;
    }
    if (parts.fraction.len != 3) {
        return NOTATION_FEW_DECIMALS;
    }
    return parts.point == '.' ? NOTATION_POINT_DECIMALS : NOTATION_COMMA_DECIMALS;
}

bool cell_number(struct bytes cell, int64_t min, int64_t max, int64_t *number, struct error *error)
{
    return cell_number_with(cell, DECIMAL_UNKNOWN, min, max, number, error);
}

/* The result is DECIMAL_SCALE if the fraction rounds up to 1. */
static uint32_t millionths_of(struct bytes fraction)
{
    uint32_t sum = 0;
    size_t at = 0;
    for (uint32_t scale = 1; scale < DECIMAL_SCALE; scale *= 10, at++) {
        sum = 10 * sum + (at < fraction.len ? (uint32_t)(fraction.data[at] - '0') : 0);
    }
    return sum + (at < fraction.len && fraction.data[at] >= '5');
}

static bool parse_number(struct bytes cell, enum decimal_mark mark, bool allows_fraction,
                         int64_t min, int64_t max, struct decimal *number, struct error *error)
{
    char plain[PLAIN_BYTES];
    if (bytes_equal(cell, BYTES_LITERAL(CELL_UNCALCULATED))) {
        return refuse_uncalculated(error);
    }
    if (normalize_number(cell, plain)) {
        ungroup(plain);
        cell = bytes_of_string(plain);
    }
    struct parts parts;
    struct bytes moved = {0};
    int64_t sum = 0;
    if (!split_number(cell, &parts)) {
        return error_set(error, "is not a whole number; write only digits, without a unit");
    }
    if (is_ambiguous(&parts) && mark == DECIMAL_UNKNOWN) {
        return refuse_ambiguous(&parts, error);
    }
    /* A separator that is not the decimal mark separates thousands. */
    if (is_ambiguous(&parts) && mark != decimal_mark_of(parts.point)) {
        moved = parts.fraction;
        parts.fraction.len = 0;
    }
    if (parts.exponent.len > 0 && !apply_exponent(&parts, &moved, error)) {
        return false;
    }
    if (!allows_fraction && !all_zeros(parts.fraction)) {
        return error_set(error,
                         "is not a whole number; round it, or use a smaller unit, such as grams");
    }
    bool fits = accumulate_digits(parts.whole, &sum) && accumulate_digits(moved, &sum);
    uint32_t millionths = millionths_of(parts.fraction);
    if (parts.negative) {
        sum = fits ? -sum - (millionths != 0) : 0;
        millionths = DECIMAL_SCALE - millionths;
    } else if (millionths == DECIMAL_SCALE) {
        fits = fits && !ckd_add(&sum, sum, 1);
    }
    if (!fits || sum < min || sum > max) {
        return error_set(error, "is not between %" PRId64 " and %" PRId64, min, max);
    }
    *number = (struct decimal){sum, millionths % DECIMAL_SCALE};
    return true;
}

bool cell_number_with(struct bytes cell, enum decimal_mark mark, int64_t min, int64_t max,
                      int64_t *number, struct error *error)
{
    struct decimal parsed = {0};
    if (!parse_number(cell, mark, false, min, max, &parsed, error)) {
        return false;
    }
    *number = parsed.whole;
    return true;
}

bool cell_decimal(struct bytes cell, enum decimal_mark mark, int64_t min, int64_t max,
                  struct decimal *number, struct error *error)
{
    return parse_number(cell, mark, true, min, max, number, error);
}

bool cell_is_positive(struct bytes cell)
{
    char plain[PLAIN_BYTES];
    return normalize_number(cell, plain) && strchr(plain, '-') == NULL &&
           strpbrk(plain, "123456789") != NULL;
}

/* ---- ids ---- */

/* Returns true if the cell looks like an id that a program has formatted as a number, such as
 * 536366.0, 12345678,00 or 5.36E+05. These are the three recognized forms: a single zero decimal,
 * two zero decimals after at least eight digits, and an exponent with a plus sign. */
static bool is_rewritten_number(struct bytes cell)
{
    struct parts parts;
    if (cell.len == 0 || !split_number(cell, &parts)) {
        return false;
    }
    if (parts.exponent.len > 0) {
        return memchr(cell.data, '+', cell.len) != NULL;
    }
    return bytes_equal(parts.fraction, BYTES_LITERAL("0")) ||
           (parts.whole.len >= 8 && bytes_equal(parts.fraction, BYTES_LITERAL("00")));
}

/* Returns true for a spreadsheet's error values:
 * - #N/A and its translations
 * - values that begin with '#' and end with '!' or '?', such as "#NAME?"
 * - ####
 * - codes such as Err:502 */
static bool is_spreadsheet_error(struct bytes cell)
{
    static const char *const unavailable[] = {"N/A", "NV", "N/D", "N/B"};
    if (skip_prefix(&cell, "Err:")) {
        return take_digits(&cell).len == 3 && cell.len == 0;
    }
    if (!skip_prefix(&cell, "#") || cell.len < 2) {
        return false;
    }
    for (size_t i = 0; i < sizeof unavailable / sizeof *unavailable; i++) {
        if (bytes_equal(cell, bytes_of_string(unavailable[i]))) {
            return true;
        }
    }
    uint8_t last = cell.data[cell.len - 1];
    return last == '!' || last == '?' || bytes_begin_with(cell, BYTES_LITERAL("##"));
}

bool cell_is_marked_digits(struct bytes cell)
{
    return skip_prefix(&cell, "'") && take_digits(&cell).len > 0 && cell.len == 0;
}

/* Returns true for '00417 or ="00417", the two notations that make a spreadsheet keep digits as
 * text. */
static bool is_marked_as_text(struct bytes cell)
{
    return cell_is_marked_digits(cell) ||
           (skip_prefix(&cell, "=\"") && cell.len > 0 && cell.data[cell.len - 1] == '"');
}

bool cell_check_formula(struct bytes cell, struct error *error)
{
    if (is_spreadsheet_error(cell)) {
        return error_set(error, "is a spreadsheet formula error");
    }
    return !bytes_equal(cell, BYTES_LITERAL(CELL_UNCALCULATED)) || refuse_uncalculated(error);
}

bool cell_id(struct bytes cell, bool exact, struct error *error)
{
    if (cell.len > LIMIT_ID_BYTES) {
        return error_set(error, "is %zu bytes long; the maximum is %d", cell.len, LIMIT_ID_BYTES);
    }
    if (!bytes_is_utf8(cell)) {
        return error_set(error, "is not valid UTF-8");
    }
    if (!exact && is_rewritten_number(cell)) {
        return error_refuse(error, ERROR_PRECONDITION,
                            "looks like an id that was converted to a number; save the column "
                            "as text, or use --exact-ids to accept it");
    }
    if (!exact && !cell_check_formula(cell, error)) {
        return false;
    }
    if (!exact && is_marked_as_text(cell)) {
        return error_refuse(error, ERROR_PRECONDITION,
                            "contains a spreadsheet's marks for text; remove them, or use "
                            "--exact-ids to keep them");
    }
    if (!exact && bytes_equal(cell, BYTES_LITERAL("\\N"))) {
        return error_set(error, "is a database NULL marker");
    }
    return true;
}

bool cell_is_set(struct bytes cell)
{
    static const char *const unset[] = {"no", "n", "false", "f", "none", "null", "否"};
    for (size_t i = 0; i < sizeof unset / sizeof *unset; i++) {
        if (cell_is_name(cell, unset[i])) {
            return false;
        }
    }
    /* Zero and a zero date, such as 0.0 or 0000-00-00 00:00:00, have only these characters. */
    for (size_t i = 0; i < cell.len; i++) {
        if (strchr("0-:. ", cell.data[i]) == NULL) {
            return true;
        }
    }
    return false;
}

bool cell_is_total(struct bytes cell)
{
    static const char *const names[] = {"total", "totals", "grand_total", "subtotal", "sum"};
    /* An export tests every text, so the first letter rules out most of them. */
    int first = cell.len > 0 && !is_filler(cell.data[0]) ? tolower(cell.data[0]) : 0;
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        if ((first == 0 || first == names[i][0]) && cell_is_name(cell, names[i])) {
            return true;
        }
    }
    return false;
}

bool cell_is_total_label(struct bytes cell)
{
    static const char *const labels[] = {
        "合计",           "总计",          "小计",   "共计",   "汇总",
        "总数",           "总合计",        "合計",   "總計",   "総計",
        "小計",           "합계",          "summe",  "gesamt", "gesamtsumme",
        "gesamtergebnis", "zwischensumme", "totale", "totaal", "total_general",
        "total_geral",    "Итого",         "ИТОГО",  "Всего",  "ergebnis"};
    static const char *const colons[] = {":", "："};
    for (size_t i = 0; i < sizeof colons / sizeof *colons; i++) {
        size_t len = strlen(colons[i]);
        if (cell.len > len && memcmp(cell.data + cell.len - len, colons[i], len) == 0) {
            cell.len -= len;
        }
    }
    /* An import tests every SKU, so the first letter rules out most labels. */
    int first = cell.len > 0 && !is_filler(cell.data[0]) ? tolower(cell.data[0]) : 0;
    for (size_t i = 0; i < sizeof labels / sizeof *labels; i++) {
        if ((first == 0 || first == (unsigned char)labels[i][0]) && cell_is_name(cell, labels[i])) {
            return true;
        }
    }
    return cell_is_total(cell);
}

bool cell_is_null(struct bytes cell)
{
    static const char *const markers[] = {"NULL", "null", "(null)", "\\N", "NaN", "nan", "None"};
    for (size_t i = 0; i < sizeof markers / sizeof *markers; i++) {
        if (bytes_equal(cell, bytes_of_string(markers[i]))) {
            return true;
        }
    }
    return false;
}

/* ---- guards: apostrophes that escape text in a CSV export ---- */

/* Returns true if the text begins with a character that starts a formula, including the full-width
 * forms from East Asian keyboards. */
static bool begins_formula(struct bytes text)
{
    static const char *const signs[] = {
        "=", "+", "-", "@", "\xef\xbc\x9d", "\xef\xbc\x8b", "\xef\xbc\x8d", "\xef\xbc\xa0"};
    for (size_t i = 0; text.len > 0 && i < sizeof signs / sizeof *signs; i++) {
        if (text.data[0] == (uint8_t)signs[i][0] &&
            bytes_begin_with(text, bytes_of_string(signs[i]))) {
            return true;
        }
    }
    return false;
}

bool cell_needs_guard(struct bytes text)
{
    struct error ignored;
    while (text.len > 0 && text.data[0] == '\'') {
        if (cell_is_marked_digits(text)) {
            return true;
        }
        text = bytes_of(text.data + 1, text.len - 1);
    }
    return text.len > 0 && (begins_formula(text) || bytes_trim(text).len != text.len ||
                            cell_is_total(text) || !cell_id(text, false, &ignored));
}

bool cell_is_guarded(struct bytes cell)
{
    return cell.len > 1 && cell.data[0] == '\'' &&
           cell_needs_guard(bytes_of(cell.data + 1, cell.len - 1));
}
