/*
 * cell.c - numbers and ids as they stand in tables.
 *
 * A number is taken apart first (sign, digits, fraction, exponent), and judged then. Nothing here
 * keeps state or does I/O.
 */
#include "cell.h"

#include <ctype.h>
#include <inttypes.h>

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
        name += strspn(name, "_- ");
        if (*name == '\0' || tolower(cell.data[i]) != tolower((unsigned char)*name)) {
            return false;
        }
        name++;
    }
    return *name == '\0';
}

/* ---- numbers ---- */

/* [sign] whole [point fraction] [E exponent]: views of the cell, no sign in them. */
struct parts {
    bool negative;
    struct bytes whole;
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

static bool take(struct bytes *text, const char *what)
{
    size_t len = strlen(what);
    if (text->len < len || memcmp(text->data, what, len) != 0) {
        return false;
    }
    *text = bytes_of(text->data + len, text->len - len);
    return true;
}

/* The typographic minus is what word processors make of a dash. */
static bool take_sign(struct bytes *text)
{
    if (take(text, "+")) {
        return false;
    }
    return take(text, "-") || take(text, "\xe2\x88\x92");
}

static bool take_apart(struct bytes text, struct parts *parts)
{
    *parts = (struct parts){.negative = take_sign(&text)};
    parts->whole = take_digits(&text);
    if (take(&text, ".") || take(&text, ",")) {
        parts->fraction = take_digits(&text);
        if (parts->fraction.len == 0) {
            return false;
        }
    }
    if (take(&text, "E") || take(&text, "e")) {
        parts->exponent_negative = take_sign(&text);
        parts->exponent = take_digits(&text);
        if (parts->exponent.len == 0) {
            return false;
        }
    }
    return parts->whole.len > 0 && text.len == 0;
}

static bool add_digits(struct bytes digits, int64_t *sum)
{
    for (size_t i = 0; i < digits.len; i++) {
        if (__builtin_mul_overflow(*sum, (int64_t)10, sum) ||
            __builtin_add_overflow(*sum, (int64_t)(digits.data[i] - '0'), sum)) {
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

/* Moves as many digits as the exponent says from the fraction to the whole. */
static bool apply_exponent(struct parts *parts, struct bytes *moved, struct error *error)
{
    int64_t places = 0;
    if (!add_digits(parts->exponent, &places) || (parts->exponent_negative && places > 0)) {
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

/* 1,000 or 1.000: a thousand here, and one with three places there. */
static bool is_ambiguous(const struct parts *parts)
{
    return parts->fraction.len == 3 && parts->exponent.len == 0 && parts->whole.len <= 3 &&
           parts->whole.data[0] != '0';
}

bool cell_number(struct bytes cell, int64_t min, int64_t max, int64_t *number, struct error *error)
{
    struct parts parts;
    struct bytes moved = {0};
    int64_t sum = 0;
    if (!take_apart(cell, &parts)) {
        return error_set(error, "is not a whole number");
    }
    if (is_ambiguous(&parts)) {
        const char *whole = (const char *)parts.whole.data;
        const char *fraction = (const char *)parts.fraction.data;
        int len = (int)parts.whole.len;
        return error_set(error,
                         "is ambiguous (%.*s%.3s or %.*s.%.3s); write it without a separator", len,
                         whole, fraction, len, whole, fraction);
    }
    if (parts.exponent.len > 0 && !apply_exponent(&parts, &moved, error)) {
        return false;
    }
    if (!all_zeros(parts.fraction)) {
        return error_set(error, "is not a whole number");
    }
    bool fits = add_digits(parts.whole, &sum) && add_digits(moved, &sum);
    sum = parts.negative ? -sum : sum;
    if (!fits || sum < min || sum > max) {
        return error_set(error, "is not between %" PRId64 " and %" PRId64, min, max);
    }
    *number = sum;
    return true;
}

/* ---- ids ---- */

/* 536366.0 and 5.36E+05: numbers, as programs write them that take an id for one. */
static bool is_rewritten_number(struct bytes cell)
{
    struct parts parts;
    if (cell.len == 0 || !take_apart(cell, &parts)) {
        return false;
    }
    return parts.exponent.len > 0 ? memchr(cell.data, '+', cell.len) != NULL
                                  : bytes_equal(parts.fraction, BYTES_LITERAL("0"));
}

static bool is_spreadsheet_error(struct bytes cell)
{
    static const char *const errors[] = {"#N/A",    "#NAME?", "#REF!", "#VALUE!",
                                         "#DIV/0!", "#NULL!", "#NUM!"};
    for (size_t i = 0; i < sizeof errors / sizeof *errors; i++) {
        if (bytes_equal(cell, bytes_of_string(errors[i]))) {
            return true;
        }
    }
    return false;
}

bool cell_id(struct bytes cell, bool as_it_stands, struct error *error)
{
    if (cell.len > LIMIT_ID_BYTES) {
        return error_set(error, "is %zu bytes long; the maximum is %d", cell.len, LIMIT_ID_BYTES);
    }
    if (!bytes_is_utf8(cell)) {
        return error_set(error, "is not valid UTF-8; save the file as UTF-8, or specify its "
                                "encoding, such as --encoding cp1252");
    }
    if (!as_it_stands && is_rewritten_number(cell)) {
        return error_set(error, "looks like an id that was converted to a number; save the column "
                                "as text, or use --exact-ids to accept it");
    }
    if (!as_it_stands && is_spreadsheet_error(cell)) {
        return error_set(error, "is a spreadsheet formula error");
    }
    if (!as_it_stands && bytes_equal(cell, BYTES_LITERAL("\\N"))) {
        return error_set(error, "is a database NULL marker");
    }
    return true;
}

bool cell_is_total(struct bytes cell)
{
    static const char *const names[] = {"total", "totals", "grand_total", "subtotal", "sum"};
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        if (cell_is_name(cell, names[i])) {
            return true;
        }
    }
    return false;
}

/* ---- guards ---- */

/* Also in the wide forms of East Asian keyboards. */
static bool begins_formula(struct bytes text)
{
    static const char *const signs[] = {
        "=", "+", "-", "@", "\xef\xbc\x9d", "\xef\xbc\x8b", "\xef\xbc\x8d", "\xef\xbc\xa0"};
    for (size_t i = 0; i < sizeof signs / sizeof *signs; i++) {
        if (bytes_begin_with(text, bytes_of_string(signs[i]))) {
            return true;
        }
    }
    return false;
}

bool cell_needs_guard(struct bytes text)
{
    struct error ignored;
    while (text.len > 0 && text.data[0] == '\'') {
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
