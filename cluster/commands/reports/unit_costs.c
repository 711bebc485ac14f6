/*
 * unit_costs.c - see unit_costs.h.
 */
#include "unit_costs.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "commands/import/shop_columns.h"

/* A cost is an integer in millionths, so it has DECIMALS decimal places. At least SHOWN_DECIMALS of
 * them are printed. WHOLE_DIGITS is the maximum number of digits before the decimal point. */
enum { DECIMALS = 6, SHOWN_DECIMALS = 2, WHOLE_DIGITS = 12 };
enum { COLUMN_SKU, COLUMN_COST };

/* The aliases are also listed in docs/reference/file-formats.md. */
static const struct table_column columns[] = {
    [COLUMN_SKU] = {.name = "sku",
                    .also = COLUMN_NAMES("variant_sku", CHINESE_SKU_NAMES),
                    SHOP_COLUMN(RARE_SKU_NAMES, "stock_code")},
    [COLUMN_COST] = {.name = "unit_cost",
                     .also = COLUMN_NAMES("cost", "cost_per_item"),
                     SHOP_COLUMN("cost_price", "单位成本", "成本单价", "成本价", "成本價")},
    {.name = NULL},
};
static const struct table_layout plain_layout = {
    .name = "unit costs", .columns = columns, .kind = FILE_COSTS};
static const struct table_layout shopify_layout = {.name = "the costs in a Shopify product export",
                                                   .columns = columns,
                                                   .kind = FILE_COSTS,
                                                   .marks = COLUMN_NAMES("cost per item")};
const struct table_layout *const cost_layouts[] = {&plain_layout, &shopify_layout, NULL};

struct reader {
    struct unit_costs *costs;
    struct noted_rows without_sku;
    bool has_decimal_comma;
    uint64_t ambiguous_line; /* of a cost such as 1.250, which was read with a decimal point */
};

static size_t count_digits(struct bytes text, size_t from)
{
    size_t end = from;
    while (end < text.len && isdigit(text.data[end])) {
        end++;
    }
    return end - from;
}

/* Converts a small cost from a spreadsheet's scientific notation to plain digits: 5E-05 becomes
 * 0.00005. Returns any other text unchanged. */
static struct bytes without_exponent(struct bytes text, char plain[MONEY_TEXT_BYTES])
{
    if (text.len >= MONEY_TEXT_BYTES || count_digits(text, 0) != 1) {
        return text;
    }
    snprintf(plain, MONEY_TEXT_BYTES, "%.*s", (int)text.len, (const char *)text.data);
    if (plain[1] == ',') {
        plain[1] = '.';
    }
    char *rest;
    double value = strtod(plain, &rest);
    const char *exponent = plain + strspn(plain, "0123456789.");
    if (*rest != '\0' || toupper((unsigned char)exponent[0]) != 'E' || exponent[1] != '-' ||
        value >= 10) {
        return text;
    }
    /* Keep extra decimal places, so that read_cost does the rounding. */
    snprintf(plain, MONEY_TEXT_BYTES, "%.*f", 2 * DECIMALS, value);
    return bytes_of_string(plain);
}

/* Checks a cost such as "1,234" or "1.234", whose separator could be a decimal mark or a thousands
 * separator. Only the file's decimal mark is accepted. If that mark is unknown, a point is accepted
 * and a comma is refused as ambiguous. */
static bool check_separator(const struct table_file *file, uint8_t separator, struct error *error)
{
    enum decimal_mark mark = table_file_decimal_mark(file, COLUMN_COST);
    if ((separator == ',') == (mark == DECIMAL_COMMA)) {
        return true;
    }
    if (mark != DECIMAL_UNKNOWN) {
        return table_file_refuse(file, COLUMN_COST, error, "has a thousands separator; remove it");
    }
    remedies_add(table_file_remedies(file), "decimal", "comma");
    return table_file_refuse(file, COLUMN_COST, error,
                             "may have a decimal comma or a thousands separator; use --decimal "
                             "comma, or write it without the comma");
}

/* Removes the thousands separators from a cost that has both marks, such as 1,250.75 or 1.250,75.
 * Returns any other text unchanged. */
static struct bytes without_groups(struct bytes text, char plain[MONEY_TEXT_BYTES])
{
    size_t at = count_digits(text, 0);
    size_t len = at;
    if (at == 0 || at > 3 || at == text.len || text.len >= MONEY_TEXT_BYTES) {
        return text;
    }
    uint8_t separator = text.data[at] == ',' ? ',' : '.';
    memcpy(plain, text.data, len);
    for (; at < text.len && text.data[at] == separator && count_digits(text, at + 1) == 3;
         at += 4, len += 3) {
        memcpy(plain + len, text.data + at + 1, 3);
    }
    if (at == text.len || text.data[at] != (separator == ',' ? '.' : ',')) {
        return text;
    }
    memcpy(plain + len, text.data + at, text.len - at);
    return bytes_of(plain, len + text.len - at);
}

/* Refuses a file that has both a decimal comma and a cost such as 1.250, in either order. */
static bool check_marks_agree(struct reader *reader, const struct table_file *file,
                              uint8_t separator, bool is_ambiguous, struct error *error)
{
    reader->has_decimal_comma |= separator == ',';
    if (is_ambiguous && table_file_decimal_mark(file, COLUMN_COST) == DECIMAL_UNKNOWN) {
        reader->ambiguous_line = table_file_line(file);
    }
    uint64_t line = reader->ambiguous_line;
    if (!reader->has_decimal_comma || line == 0) {
        return true;
    }
    reader->ambiguous_line = 0;
    error_set(error, "the point in unit_cost may separate thousands, because other costs have a "
                     "decimal comma; write it like 1250 or 1,25");
    return table_file_add_line(file, line, error);
}

/* Parses a cost such as "12", "12.5" or "12,5". Rounds it to DECIMALS places, because spreadsheets
 * may store more. */
static bool read_cost(struct reader *reader, const struct table_file *file, uint64_t *cost,
                      struct error *error)
{
    char plain[MONEY_TEXT_BYTES];
    struct bytes text = without_exponent(table_file_text(file, COLUMN_COST), plain);
    char ungrouped[MONEY_TEXT_BYTES];
    text = without_groups(text, ungrouped);
    size_t whole = count_digits(text, 0);
    bool has_separator = whole < text.len && (text.data[whole] == '.' || text.data[whole] == ',');
    size_t decimals = has_separator ? count_digits(text, whole + 1) : 0;
    size_t parsed_len = has_separator ? whole + 1 + decimals : whole;
    if (whole + decimals == 0 || whole > WHOLE_DIGITS || parsed_len != text.len) {
        return table_file_refuse(file, COLUMN_COST, error,
                                 "is not a cost; write it like 1234.50, without a sign, a "
                                 "currency or thousands separators");
    }
    /* The separator could mark thousands only if it has one to three digits before it, without a
     * leading zero, and exactly three after it. So "1,234" needs the check, but "0,234" and
     * "1234,567" do not. */
    bool is_ambiguous = decimals == 3 && whole >= 1 && whole <= 3 && text.data[0] != '0';
    if ((is_ambiguous && !check_separator(file, text.data[whole], error)) ||
        (has_separator &&
         !check_marks_agree(reader, file, text.data[whole], is_ambiguous, error))) {
        return false;
    }
    *cost = 0;
    for (size_t i = 0; i < whole; i++) {
        *cost = 10 * *cost + (uint64_t)(text.data[i] - '0');
    }
    for (size_t i = 0; i < DECIMALS; i++) {
        *cost = 10 * *cost + (i < decimals ? (uint64_t)(text.data[whole + 1 + i] - '0') : 0);
    }
    if (decimals > DECIMALS && text.data[whole + 1 + DECIMALS] >= '5') {
        *cost += 1; /* round up */
    }
    return true;
}

static uint64_t cost_at(const struct unit_costs *costs, uint32_t number)
{
    return ((const uint64_t *)(const void *)costs->costs.data)[number];
}

static bool take_row(void *user, const struct table_file *file, struct error *error)
{
    struct reader *reader = user;
    struct unit_costs *costs = reader->costs;
    struct bytes sku;
    uint64_t cost = 0;
    uint32_t number;
    if (table_file_text(file, COLUMN_COST).len == 0) {
        return true;
    }
    if (layout_is_platform(table_file_layout(file)) && table_file_lacks_id(file, COLUMN_SKU)) {
        noted_rows_add(&reader->without_sku, file);
        return true;
    }
    if (!table_file_id(file, COLUMN_SKU, &sku, error) || !read_cost(reader, file, &cost, error)) {
        return false;
    }
    if (id_table_find(&costs->skus, sku, &number)) {
        return cost_at(costs, number) == cost ||
               table_file_refuse(file, COLUMN_SKU, error,
                                 "has another cost in an earlier row; keep only one of them");
    }
    id_table_add(&costs->skus, sku);
    buffer_append(&costs->costs, &cost, sizeof cost);
    return true;
}

bool unit_costs_read(struct unit_costs *costs, const struct import *import, struct table_file *file,
                     struct line_errors *line_errors)
{
    struct reader reader = {.costs = costs};
    *costs = (struct unit_costs){0};
    import_report_columns(import, file, "a cost applies to all warehouses");
    if (!import_read_rows(import, file, take_row, &reader, line_errors)) {
        unit_costs_free(costs);
        return false;
    }
    noted_rows_report(&reader.without_sku, import, "skipped, because the row has no SKU");
    return true;
}

bool unit_costs_find(const struct unit_costs *costs, const char *sku, money *cost)
{
    uint32_t number;
    bool found = id_table_find(&costs->skus, bytes_of_string(sku), &number);
    *cost = found ? cost_at(costs, number) : 0;
    return found;
}

void unit_costs_free(struct unit_costs *costs)
{
    id_table_free(&costs->skus);
    buffer_free(&costs->costs);
}

const char *money_text(money amount, char text[MONEY_TEXT_BYTES])
{
    char *at = text + MONEY_TEXT_BYTES - 1;
    int decimals = DECIMALS;
    /* Drop trailing zeros, but keep SHOWN_DECIMALS decimal places. */
    for (; decimals > SHOWN_DECIMALS && amount % 10 == 0; decimals--) {
        amount /= 10;
    }
    *at = '\0';
    /* Write the digits from right to left: all decimal places, the point, and at least one digit
     * before the point. */
    for (int digits = 0; digits <= decimals || amount > 0; digits++) {
        if (digits == decimals) {
            *--at = '.';
        }
        *--at = (char)('0' + (int)(amount % 10));
        amount /= 10;
    }
    return at;
}

const char *signed_money_text(signed_money amount, char text[MONEY_TEXT_BYTES])
{
    size_t start = (size_t)(money_text(amount < 0 ? -(money)amount : (money)amount, text) - text);
    if (amount < 0) {
        text[--start] = '-';
    }
    return text + start;
}
