/* own_views.c - see own_views.h. */
#include "own_views.h"

#define LOTS   "a list of lots"
#define REPORT "a report"

/* The first column of each is one that no stock list needs. */
static const struct view {
    const char *name;
    const char *const *columns;
} views[] = {
    /* The console adds this column to the views that have no typical one. */
    {"a view of the console", COLUMN_NAMES("not_for_import")},
    {LOTS, COLUMN_NAMES("pinned", "lot", "marked")},
    {LOTS, COLUMN_NAMES("days_left", "lot", "sku", "name", "status", "expires", "on_hand")},
    {REPORT, COLUMN_NAMES("days_left", "lot", "sku", "warehouse", "state", "expires", "quantity")},
    {REPORT, COLUMN_NAMES("net_sold", "sold", "returned")},
    {REPORT, COLUMN_NAMES("net_sold", "turnover", "average_on_hand")},
    {REPORT, COLUMN_NAMES("net_sold", "abc_class")},
    {REPORT, COLUMN_NAMES("net_sold", "class")},
    {REPORT, COLUMN_NAMES("suggested_safety_stock", "available")},
    {REPORT, COLUMN_NAMES("stock_out_rate", "expired_units")},
    {REPORT, COLUMN_NAMES("in_transit_value", "unit_cost")},
};

static bool has_column(struct column_names names, const struct column_choices *choices,
                       const char *column)
{
    for (size_t i = 0; i < names.count; i++) {
        if (column_is_named(names.each[i], column) && !column_is_ignored(choices, names.each[i])) {
            return true;
        }
    }
    return false;
}

bool own_views_check(const struct table_file *file, const struct column_choices *choices,
                     struct error *error)
{
    for (const struct view *view = views; view < views + sizeof views / sizeof *views; view++) {
        const char *const *column = view->columns;
        while (*column != NULL && has_column(table_file_names(file), choices, *column)) {
            column++;
        }
        if (*column == NULL) {
            return error_set(error,
                             "this is %s, which may omit lots or add up warehouses, and is not a "
                             "stock list; edit an export of the inventory instead; if it is "
                             "another system's complete list, use --ignore %s",
                             view->name, view->columns[0]);
        }
    }
    return true;
}
