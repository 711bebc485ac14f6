/*
 * total_rows.c - see total_rows.h.
 *
 * A row's traits are the kinds of character in its SKU, and which of its cells are filled. A row
 * looks like a total if its quantity is the sum of the rows above, and its traits are unlike those
 * of the ordinary rows. All other rows are ordinary.
 *
 * A row that looks like a total is at first only a suspect. It is reported if it is still unlike
 * the ordinary rows after the whole file is read. This avoids a false alarm for a file that begins
 * with the quantities 1, 1, 2, where there are too few rows to compare with.
 */
#include "total_rows.h"

#include <ctype.h>

#include "base/limits.h"

#define SUSPECTS_MAX 1000
#define SHOWN_BYTES  60
/* If the file's last row is the sum of at least this many rows, a coincidence is unlikely. The row
 * is then reported even if its traits are ordinary. */
#define UNLIKELY_SUM_ROWS 5

enum {
    HAS_DIGIT = 1 << 0,
    HAS_CAPITAL = 1 << 1,
    HAS_SMALL_LETTER = 1 << 2,
    HAS_NON_ASCII = 1 << 3,
    HAS_SPACE = 1 << 4,
    HAS_COLON = 1 << 5,
    /* The kinds of character that a label such as "Grand total:" has. A row is unlike the ordinary
     * rows if it has one of these traits and no ordinary row does. */
    WORD_TRAITS = HAS_CAPITAL | HAS_SMALL_LETTER | HAS_NON_ASCII | HAS_SPACE | HAS_COLON,
    /* The remaining bits are set for the filled cells. */
    FIRST_CELL_BIT = 6,
    CELL_BITS = 64 - FIRST_CELL_BIT,
};

struct suspect {
    uint64_t line;
    uint64_t traits;
    bool is_unlikely; /* true if it is the sum of at least UNLIKELY_SUM_ROWS rows */
    char sku[LIMIT_ID_BYTES + 1];
};

static uint64_t trait_of(uint8_t byte)
{
    if (byte >= 0x80) {
        return HAS_NON_ASCII;
    }
    if (isalpha(byte)) {
        return isupper(byte) ? HAS_CAPITAL : HAS_SMALL_LETTER;
    }
    if (isdigit(byte)) {
        return HAS_DIGIT;
    }
    if (byte == ' ') {
        return HAS_SPACE;
    }
    return byte == ':' ? HAS_COLON : 0;
}

static uint64_t traits_of_row(const struct table_file *file, struct bytes sku)
{
    uint64_t traits = 0;
    for (size_t i = 0; i < sku.len; i++) {
        traits |= trait_of(sku.data[i]);
    }
    for (size_t i = 0; i < table_file_names(file).count && i < CELL_BITS; i++) {
        if (table_file_text_at(file, i).len > 0) {
            traits |= UINT64_C(1) << (FIRST_CELL_BIT + i);
        }
    }
    return traits;
}

/* Returns true if a row with these traits is unlike the ordinary rows, in one of two ways:
 * - It has one of the WORD_TRAITS that no ordinary row has.
 * - It lacks a trait that every ordinary row has: a digit in the SKU, or a certain filled cell. */
static bool is_unlike(const struct total_rows *totals, uint64_t traits)
{
    uint64_t common = ~totals->absent_traits & ~(uint64_t)WORD_TRAITS;
    return (traits & WORD_TRAITS & ~totals->some_traits) != 0 || (common & ~traits) != 0;
}

static bool is_sum(struct running_sum sum, uint64_t units, uint64_t min_rows)
{
    return sum.rows >= min_rows && sum.units == units;
}

static void add_units(struct running_sum *sum, uint64_t units)
{
    sum->units += units; /* wraparound keeps the sum right for negative quantities */
    sum->rows += units != 0 ? 1 : 0;
}

static void add_suspect(struct total_rows *totals, const struct table_file *file, uint64_t traits,
                        bool is_unlikely)
{
    struct bytes sku = table_file_text(file, totals->sku_column);
    struct suspect suspect = {table_file_line(file), traits, is_unlikely, ""};
    if (sku.len <= LIMIT_ID_BYTES && totals->suspects.len < SUSPECTS_MAX * sizeof suspect) {
        memcpy(suspect.sku, sku.data, sku.len);
        buffer_append(&totals->suspects, &suspect, sizeof suspect);
    }
}

void total_rows_add(struct total_rows *totals, const struct table_file *file)
{
    struct bytes sku = table_file_text(file, totals->sku_column);
    struct error ignored;
    int64_t quantity;
    if (sku.len == 0 || !cell_number_with(table_file_text(file, totals->quantity_column),
                                          table_file_decimal_mark(file, totals->quantity_column),
                                          -LIMIT_QUANTITY, LIMIT_QUANTITY, &quantity, &ignored)) {
        return;
    }
    uint64_t units = (uint64_t)quantity;
    uint64_t traits = traits_of_row(file, sku);
    bool has_sum =
        quantity > 0 && (is_sum(totals->all, units, 2) || is_sum(totals->ordinary, units, 2) ||
                         is_sum(totals->section, units, 2));
    bool is_unlikely = has_sum && is_sum(totals->ordinary, units, UNLIKELY_SUM_ROWS);
    bool looks_like_total = has_sum && is_unlike(totals, traits);
    totals->last_line = table_file_line(file);
    add_units(&totals->all, units);
    if (looks_like_total || is_unlikely) {
        add_suspect(totals, file, traits, is_unlikely);
    }
    if (looks_like_total) {
        total_rows_end_section(totals);
        return;
    }
    add_units(&totals->ordinary, units);
    add_units(&totals->section, units);
    totals->some_traits |= traits;
    totals->absent_traits |= ~traits;
}

void total_rows_end_section(struct total_rows *totals)
{
    totals->section = (struct running_sum){0};
}

static void refuse(const struct table_file *file, struct bytes sku, const char *reason,
                   struct error *error)
{
    int len = bytes_shown_len(sku, SHOWN_BYTES);
    remedies_add_item(table_file_remedies(file), "skip-rows", NULL, sku);
    remedies_add(table_file_remedies(file), "exact-ids", NULL);
    error_set(error,
              "sku \"%.*s\" looks like a total row%s; skip it with --skip-rows \"%.*s\", or use "
              "--exact-ids if it is a SKU",
              len, (const char *)sku.data, reason, len, (const char *)sku.data);
}

bool total_rows_check_label(struct total_rows *totals, const struct table_file *file,
                            struct error *error)
{
    struct bytes sku = table_file_text(file, totals->sku_column);
    /* `holdfast export` escapes a real SKU that matches cell_is_total, but not one that matches
     * only the wider cell_is_total_label. An export is therefore checked for the narrower set of
     * labels, and an export in JSON is not checked at all. */
    bool is_label = table_file_is_export(file) ? cell_is_total(sku) && !table_file_is_json(file)
                                               : cell_is_total_label(sku);
    if (!is_label) {
        return true;
    }
    total_rows_end_section(totals);
    refuse(file, sku, "", error);
    return table_file_add_location(file, error);
}

void total_rows_report(const struct total_rows *totals, const struct table_file *file,
                       struct line_errors *line_errors)
{
    const struct suspect *suspects = (const void *)totals->suspects.data;
    for (size_t i = 0; i < totals->suspects.len / sizeof *suspects; i++) {
        const struct suspect *suspect = &suspects[i];
        struct error error;
        if (is_unlike(totals, suspect->traits) ||
            (suspect->is_unlikely && suspect->line == totals->last_line)) {
            refuse(file, bytes_of_string(suspect->sku),
                   ", because its quantity is the sum of the rows above", &error);
            table_file_add_line(file, suspect->line, &error);
            line_errors_add_with(line_errors, suspect->line, error.text, table_file_remedies(file));
        }
    }
}

void total_rows_free(struct total_rows *totals)
{
    buffer_free(&totals->suspects);
}
