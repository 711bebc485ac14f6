/* mixed_units.c - see mixed_units.h. */
#include "mixed_units.h"

#include <inttypes.h>

constexpr uint32_t SKUS_MAX =
    1'000'000; /* the number of SKUs whose first known unit is remembered */
constexpr size_t SHOWN_BYTES = 40;

struct first_row {
    uint64_t line;
    uint32_t unit; /* its number in `units` */
};

/* An item can be weighed, bought and sold in other units than it is counted in. */
static bool is_other_unit(struct bytes heading)
{
    return column_matches(heading, COLUMN_NAMES("*weight*", "gewicht*", "重量*", "*purch*", "*buy*",
                                                "*order*", "pouom", "*supplier*", "*vendor*",
                                                "*sale*", "*sell*", "*pric*", "*kauf*", "bestell*",
                                                "preis*", "*采购*", "*採購*", "*销售*", "*銷售*"));
}

static size_t find_column(const struct table_file *file, const struct column_choices *choices)
{
    const char *const *headings = COLUMN_NAMES(
        "unit", "units", "*uom", "unitofmeasure*", "baseunit*", "stock*unit", "measure", "um",
        "u/m", "me", "*einheit", "unité", "unidad", "*单位", "*單位", "単位");
    struct column_names names = table_file_names(file);
    for (size_t i = 0; i < names.count; i++) {
        if (column_matches(names.each[i], headings) && !table_file_is_read(file, i) &&
            !column_is_ignored(choices, names.each[i]) && !is_other_unit(names.each[i])) {
            return i;
        }
    }
    return TABLE_NO_CELL;
}

/* Returns the same number, above 0, for all names of a unit of measure. Returns 0 for other text,
 * which may be a placeholder, another spelling of any unit, or the name of a store. */
static size_t measure_of(struct bytes unit)
{
    const char *const *const measures[] = {
        COLUMN_NAMES("pc", "pc[es]", "piece*", "ea", "each", "unit", "units", "un", "st", "stk",
                     "stück", "个", "件", "只", "個"),
        COLUMN_NAMES("m", "mtr", "meter*", "metre*", "米"),
        COLUMN_NAMES("cm"),
        COLUMN_NAMES("mm"),
        COLUMN_NAMES("m2", "m²", "sqm"),
        COLUMN_NAMES("ft", "foot", "feet"),
        COLUMN_NAMES("yd", "yard*"),
        COLUMN_NAMES("kg", "kgs", "kilo*", "千克", "公斤"),
        COLUMN_NAMES("g", "gram*", "克"),
        COLUMN_NAMES("lb", "lbs"),
        COLUMN_NAMES("oz"),
        COLUMN_NAMES("l", "ltr", "liter*", "litre*", "升"),
        COLUMN_NAMES("ml", "毫升"),
        COLUMN_NAMES("box", "boxes", "bx", "盒"),
        COLUMN_NAMES("case", "cases", "cs", "ctn", "[ck]arton*", "箱"),
        COLUMN_NAMES("pack", "packs", "pk", "包"),
        COLUMN_NAMES("pair", "pairs", "paar", "双"),
        COLUMN_NAMES("roll", "roll[es]", "卷"),
        COLUMN_NAMES("set", "sets", "套"),
        COLUMN_NAMES("drum", "drums", "barrel*", "桶"),
        COLUMN_NAMES("pallet*", "palette*"),
    };
    for (size_t i = 0; i < sizeof measures / sizeof *measures; i++) {
        if (column_matches(unit, measures[i])) {
            return i + 1;
        }
    }
    return 0;
}

bool mixed_units_check(struct mixed_units *state, const struct table_file *file,
                       const struct column_choices *choices, size_t sku_column, struct error *error)
{
    if (state->search != table_file_name_changes(file) + 1) {
        state->search = table_file_name_changes(file) + 1;
        state->position = find_column(file, choices);
    }
    if (state->position == TABLE_NO_CELL) {
        return true;
    }
    struct bytes unit = table_file_text_at(file, state->position);
    struct bytes sku = table_file_row_name(file, sku_column);
    uint32_t number;
    if (!id_table_find(&state->skus, sku, &number)) {
        if (state->skus.count < SKUS_MAX && measure_of(unit) != 0) {
            const struct first_row row = {table_file_line(file), id_table_add(&state->units, unit)};
            id_table_add(&state->skus, sku);
            buffer_append(&state->first_rows, &row, sizeof row);
        }
        return true;
    }
    const struct first_row *first =
        (const struct first_row *)(const void *)state->first_rows.data + number;
    struct bytes first_unit = id_table_bytes(&state->units, first->unit);
    if (bytes_equal(unit, first_unit) || measure_of(unit) == 0 ||
        measure_of(unit) == measure_of(first_unit)) {
        return true;
    }
    return table_file_refuse(
        file, sku_column, error,
        "has rows with different units, \"%.*s\" here and \"%.*s\" in line %" PRIu64
        "; give them different SKUs, or convert them to one unit; if the units are equal, use "
        "--ignore %s",
        bytes_shown_len(unit, SHOWN_BYTES), (const char *)unit.data,
        bytes_shown_len(first_unit, SHOWN_BYTES), (const char *)first_unit.data, first->line,
        remedy_word(table_file_names(file).each[state->position]).text);
}

void mixed_units_free(struct mixed_units *state)
{
    id_table_free(&state->units);
    id_table_free(&state->skus);
    buffer_free(&state->first_rows);
}
