/* decimal_marks.c - see decimal_marks.h. */
#include "decimal_marks.h"

/* `seen` has a bit for each notation that occurs in a column. */
static bool has_notation(unsigned seen, enum notation notation)
{
    return (seen & (1U << notation)) != 0;
}

static enum decimal_mark mark_of_column(unsigned seen)
{
    bool shows_point =
        has_notation(seen, NOTATION_POINT_DECIMALS) || has_notation(seen, NOTATION_COMMA_GROUPS);
    bool shows_comma =
        has_notation(seen, NOTATION_COMMA_DECIMALS) || has_notation(seen, NOTATION_POINT_GROUPS);
    bool has_groups =
        has_notation(seen, NOTATION_COMMA_GROUPS) || has_notation(seen, NOTATION_POINT_GROUPS);
    /* The decimal mark is unknown if the column shows both a point and a comma in that role, or
     * neither. If no value has thousands separators, the only evidence comes from values such as
     * 1250.000. That evidence is trusted only if every number in the column has three decimals. */
    if (shows_point == shows_comma || (!has_groups && has_notation(seen, NOTATION_FEW_DECIMALS))) {
        return DECIMAL_UNKNOWN;
    }
    return shows_point ? DECIMAL_POINT : DECIMAL_COMMA;
}

void decimal_marks_find(struct csv_reader *csv, enum decimal_mark marks[CSV_FIELDS])
{
    unsigned seen[CSV_FIELDS] = {0};
    struct error ignored;
    while (csv_read(csv, &ignored) == CSV_RECORD) {
        for (size_t i = 0; i < csv->field_count; i++) {
            seen[i] |= 1U << cell_notation(bytes_trim(csv->field[i]));
        }
    }
    for (size_t i = 0; i < CSV_FIELDS; i++) {
        marks[i] = mark_of_column(seen[i]);
    }
}
