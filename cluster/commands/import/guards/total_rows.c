/*
 * total_rows.c - detects rows of totals in an imported file, so that they do not become SKUs.
 *
 * A total row usually differs in form from the rows of products, called ordinary rows. For example,
 * "All items" has a space and no digit, unlike "MUG-01", and its price is empty. These features are
 * a row's traits: the kinds of character in its SKU, and which of its cells are filled.
 *
 * A row looks like a total if its quantity is the sum of the rows above, and its traits are unlike
 * those of the ordinary rows so far. Otherwise it counts as one more ordinary row.
 *
 * A row that looks like a total is at first only a suspect. It is reported if it is still unlike
 * the ordinary rows after the whole file is read. This avoids a false alarm for a file that begins
 * with the quantities 1, 1, 2, where there are too few rows to compare with.
 *
 * In a pivot table, each total is above the rows that it sums. To detect this layout, the file is
 * divided into groups. A group's first row, the head, is assumed to be a total. The following rows
 * are the group's members, until their quantities add up to the head's. For example, 5, 2, 3, 4, 4
 * forms the groups (5: 2, 3) and (4: 4). A head is reported if its traits are unlike those of all
 * members.
 *
 * A footer may state the number of rows. A product can easily have that quantity by chance. A
 * footer is therefore reported only if the footer and every row below it are unlike the rows above.
 *
 * A section consists of the ordinary rows since the last total or skipped row.
 */
#include "total_rows.h"

#include <ctype.h>

#include "base/limits.h"

#define SUSPECTS_MAX 1000
#define SHOWN_BYTES  60
/* If the file's last row is the sum of at least this many rows, a coincidence is unlikely. The row
 * is then reported even if its traits are ordinary. */
#define LONG_SUM_ROWS 5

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
    /* Bit FIRST_CELL_BIT + i is set if the cell in column i is filled. */
    FIRST_CELL_BIT = 6,
    CELL_BITS = 64 - FIRST_CELL_BIT,
};

struct suspect {
    uint64_t line;
    uint64_t traits;
    bool is_long_sum; /* true if it is the sum of at least LONG_SUM_ROWS rows */
    bool is_labelled; /* true if its SKU ends in a word like "Total" and it sums its section */
    bool is_skipped;  /* true for a head that --skip-rows has left out */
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
static bool is_unlike(struct seen_traits ordinary, uint64_t traits)
{
    uint64_t in_every_row = ~ordinary.absent & ~(uint64_t)WORD_TRAITS;
    bool has_new_trait = (traits & WORD_TRAITS & ~ordinary.present) != 0;
    bool lacks_shared_trait = (in_every_row & ~traits) != 0;
    return has_new_trait || lacks_shared_trait;
}

static void add_traits(struct seen_traits *seen, uint64_t traits)
{
    seen->present |= traits;
    seen->absent |= ~traits;
}

/* Returns true for a SKU such as "Mugs Total" or "东仓小计". */
static bool ends_with_label(struct bytes sku)
{
    for (size_t i = 1; i < sku.len; i++) {
        bool may_begin_word = sku.data[i - 1] == ' ' || sku.data[i] >= 0x80;
        if (may_begin_word && cell_is_total_label(bytes_of(sku.data + i, sku.len - i))) {
            return true;
        }
    }
    return false;
}

/* Returns true if `test` accepts one of the cells that form the SKU. */
static bool has_sku_cell(const struct total_rows *totals, const struct table_file *file,
                         bool (*test)(struct bytes cell))
{
    struct bytes cells[SKU_CELLS_MAX];
    size_t count = table_file_sku_cells(file, totals->sku_column, cells);
    while (count > 0 && !test(cells[count - 1])) {
        count--;
    }
    return count > 0;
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

static bool add_suspect(struct buffer *suspects, struct bytes sku, struct suspect suspect)
{
    if (sku.len > LIMIT_ID_BYTES || suspects->len == SUSPECTS_MAX * sizeof suspect) {
        return false;
    }
    memcpy(suspect.sku, sku.data, sku.len);
    buffer_append(suspects, &suspect, sizeof suspect);
    return true;
}

/* Adds the row as a member of the current group. If that group is complete, the row becomes the
 * head of a new group instead. */
static void add_to_group(struct total_rows *totals, struct bytes sku, struct suspect row,
                         uint64_t units, bool is_positive)
{
    if (totals->open_head_units == 0) {
        bool is_head = is_positive && add_suspect(&totals->heads, sku, row);
        totals->open_head_units = is_head ? units : 0;
        totals->members = (struct running_sum){0};
        return;
    }
    add_units(&totals->members, units);
    add_traits(&totals->member_traits, row.traits);
    if (totals->members.units == totals->open_head_units) {
        totals->has_group = totals->has_group || totals->members.rows > 1;
        totals->open_head_units = 0;
    }
}

/* Updates the suspected footer. Call this before the row is added to the ordinary rows. */
static void track_footer(struct total_rows *totals, struct bytes sku, struct suspect row,
                         uint64_t units)
{
    if (!is_unlike(totals->traits_above_footer, row.traits)) {
        /* The table continues, so the suspected row was not a footer. */
        buffer_clear(&totals->footer);
    }
    bool is_row_count =
        totals->ordinary_rows >= 2 && units == totals->ordinary_rows * DECIMAL_SCALE;
    if (totals->footer.len == 0 && is_row_count && is_unlike(totals->ordinary_traits, row.traits)) {
        add_suspect(&totals->footer, sku, row);
        totals->traits_above_footer = totals->ordinary_traits;
    }
}

/* Reads the quantity in millionths, so that fractions add up too. The product may wrap around. */
static bool read_quantity(const struct total_rows *totals, const struct table_file *file,
                          uint64_t *units, bool *is_positive)
{
    struct error ignored;
    struct decimal quantity;
    if (!cell_decimal(table_file_text(file, totals->quantity_column),
                      table_file_decimal_mark(file, totals->quantity_column), -LIMIT_QUANTITY,
                      LIMIT_QUANTITY, &quantity, &ignored)) {
        return false;
    }
    *units = (uint64_t)quantity.whole * DECIMAL_SCALE + quantity.millionths;
    *is_positive = quantity.whole >= 0 && *units != 0;
    return true;
}

void total_rows_add_skipped(struct total_rows *totals, const struct table_file *file)
{
    struct bytes sku = table_file_row_name(file, totals->sku_column);
    uint64_t units;
    bool is_positive;
    if (totals->open_head_units == 0 && !has_sku_cell(totals, file, cell_is_total_label) &&
        read_quantity(totals, file, &units, &is_positive)) {
        add_to_group(totals, sku, (struct suspect){.is_skipped = true}, units, is_positive);
    }
}

void total_rows_add(struct total_rows *totals, const struct table_file *file)
{
    struct bytes sku = table_file_row_name(file, totals->sku_column);
    uint64_t units;
    bool is_positive;
    if (sku.len == 0 || !read_quantity(totals, file, &units, &is_positive)) {
        return;
    }
    uint64_t traits = traits_of_row(file, sku);
    bool has_sum =
        is_positive && (is_sum(totals->all, units, 2) || is_sum(totals->ordinary, units, 2) ||
                        is_sum(totals->section, units, 2));
    bool is_long_sum = has_sum && is_sum(totals->ordinary, units, LONG_SUM_ROWS);
    bool is_labelled =
        is_sum(totals->section, units, 1) && has_sku_cell(totals, file, ends_with_label);
    bool looks_like_total = is_labelled || (has_sum && is_unlike(totals->ordinary_traits, traits));
    totals->last_line = table_file_line(file);
    add_units(&totals->all, units);
    if (looks_like_total || is_long_sum) {
        add_suspect(
            &totals->suspects, sku,
            (struct suspect){table_file_line(file), traits, is_long_sum, is_labelled, false, ""});
    }
    if (looks_like_total) {
        total_rows_end_section(totals);
        return;
    }
    struct suspect row = {.line = table_file_line(file), .traits = traits};
    track_footer(totals, sku, row, units);
    totals->ordinary_rows++;
    add_units(&totals->ordinary, units);
    add_units(&totals->section, units);
    add_traits(&totals->ordinary_traits, traits);
    add_to_group(totals, sku, row, units, is_positive);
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
              "sku \"%.*s\" looks like a total row%s; skip it with --skip-rows %s, or use "
              "--exact-ids if it is a SKU",
              len, (const char *)sku.data, reason, remedy_word(sku).text);
}

bool total_rows_check_label(struct total_rows *totals, const struct table_file *file,
                            struct error *error)
{
    struct bytes sku = table_file_row_name(file, totals->sku_column);
    /* A file from `holdfast export` may have a real SKU named "Total", which must not be refused.
     * The test therefore depends on the file:
     * - A CSV export escapes every SKU that matches cell_is_total. An unescaped match is not a SKU,
     *   and is refused.
     * - A JSON export is not checked.
     * - Any other file is checked with cell_is_total_label, which knows more labels. */
    bool is_label = table_file_is_export(file) ? cell_is_total(sku) && !table_file_is_json(file)
                                               : has_sku_cell(totals, file, cell_is_total_label);
    if (!is_label) {
        return true;
    }
    total_rows_end_section(totals);
    refuse(file, sku, "", error);
    return table_file_add_location(file, error);
}

static void report(const struct suspect *suspect, const char *reason, const struct table_file *file,
                   struct line_errors *line_errors)
{
    struct error error;
    refuse(file, bytes_of_string(suspect->sku), reason, &error);
    table_file_add_line(file, suspect->line, &error);
    line_errors_add_with(line_errors, suspect->line, error.text, table_file_remedies(file));
}

static void report_heads(const struct total_rows *totals, const struct table_file *file,
                         struct line_errors *line_errors)
{
    const struct suspect *heads = (const void *)totals->heads.data;
    size_t count = totals->heads.len / sizeof *heads;
    /* If the last group does not add up to its head, assume that the earlier groups did so by
     * coincidence, and report nothing. */
    if (!totals->has_group || (totals->open_head_units != 0 && totals->members.rows > 0)) {
        return;
    }
    for (size_t i = 0; i < count; i++) {
        if (!heads[i].is_skipped && is_unlike(totals->member_traits, heads[i].traits)) {
            report(&heads[i], ", because its quantity is the sum of the rows below", file,
                   line_errors);
        }
    }
}

void total_rows_report(const struct total_rows *totals, const struct table_file *file,
                       struct line_errors *line_errors)
{
    const struct suspect *suspects = (const void *)totals->suspects.data;
    for (size_t i = 0; i < totals->suspects.len / sizeof *suspects; i++) {
        const struct suspect *suspect = &suspects[i];
        if (suspect->is_labelled || is_unlike(totals->ordinary_traits, suspect->traits) ||
            (suspect->is_long_sum && suspect->line == totals->last_line)) {
            report(suspect, ", because its quantity is the sum of the rows above", file,
                   line_errors);
        }
    }
    if (totals->footer.len > 0) {
        report((const void *)totals->footer.data,
               ", because its quantity is the number of rows above", file, line_errors);
    }
    report_heads(totals, file, line_errors);
}

void total_rows_free(struct total_rows *totals)
{
    buffer_free(&totals->suspects);
    buffer_free(&totals->heads);
    buffer_free(&totals->footer);
}
