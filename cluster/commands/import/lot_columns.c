/*
 * lot_columns.c - see lot_columns.h.
 *
 * A file is read "by lot" if each row gives the quantity of one lot, instead of the total of a
 * stock level. The columns for lots are consecutive in a layout. Throughout this file, `first` is
 * the index of the first of them, the column "lot".
 */
#include "lot_columns.h"

#include <stdio.h>

#include "base/amount.h"
#include "base/local_time.h"
#include "commands/import/guards/unread_columns.h"
#include "files/cell_time.h"

#define CELL_BYTES 64
#define HOUR_MS    INT64_C(3600000)
#define YEAR_MS    (HOUR_MS * 24 * 365)
/* 2000-01-03. Systems write dates such as 1970-01-01 and 2000-01-01 for "none", in any zone. */
#define PLACEHOLDERS_END_MS INT64_C(946857600000)

/* ---- the header ---- */

/* Patterns for the usual words for expiry. They only cause a warning or a stop: as aliases, they
 * would change how existing files are read. Only ASCII letters are folded to lower case. Spaces are
 * removed, so "Warehouse By" ends in "useby". */
static const char *const expiry_words[] = {"*expir*",       "exp",          "expdate",
                                           "expdt",         "*bestbefore*", "useby*",
                                           "*[!o]useby*",   "*[!h]ouseby*", "bbd",
                                           "*validade*",    "*vencimento*", "*vencimiento*",
                                           "*caducidad*",   "*peremption*", "*péremption*",
                                           "*pÉremption*",  "dlc",          "dluo",
                                           "ddm",           "*scadenza*",   "mhd",
                                           "*haltbar*",     "*verfall*",    "*ablaufdat*",
                                           "tht",           "*houdbaar*",   "*vervaldat*",
                                           "*ważno*",       "*wazno*",      "skt",
                                           "*sonkullanma*", "*kadaluarsa*", "*kedaluwarsa*",
                                           "hsd",           "*hạnsửdụng*",  "*годн*",
                                           "*Годн*",        "*ГОДН*",       "*有效期*",
                                           "*效期*",        "*到期*",       "*过期*",
                                           "*過期*",        "*失效*",       "*保质期*",
                                           "*賞味期限*",    "*消費期限*",   "*使用期限*",
                                           "*有効期限*",    "*유통기한*",   "*소비기한*",
                                           "*유효기*",      "*หมดอายุ*",     "*الصلاحية*",
                                           "*الانتهاء*",    "*समाप्ति*",     NULL};

bool lot_columns_is_expiry_heading(struct bytes heading)
{
    /* The console's export has a quantity of that name. */
    return column_matches(heading, expiry_words) && !column_is_named(heading, "blocked or expired");
}

/* Returns true if a column that is neither read nor ignored has such a heading. */
static bool has_expiry_heading(const struct import *import, const struct table_file *file)
{
    struct column_names names = table_file_names(file);
    for (size_t i = 0; i < names.count; i++) {
        if (!table_file_is_read(file, i) && lot_columns_is_expiry_heading(names.each[i]) &&
            !column_is_ignored(&import->form->choices, names.each[i])) {
            return true;
        }
    }
    return false;
}

/* Returns true if the file has the column under its own name, and not under an alias. */
static bool has_canonical_name(const struct table_file *file, size_t column)
{
    const char *name = table_file_column_name(file, column);
    return name != NULL && strcmp(name, table_file_layout(file)->columns[column].name) == 0;
}

/* Returns true if the file must be read by lot: an option asks for that, or the file is a Holdfast
 * export with lots. */
static bool is_by_lot_requested(const struct import *import, const struct table_file *file,
                                size_t first)
{
    struct bytes heading;
    /* A recall applies to a lot. If an export were imported without its lots, the recalled units
     * would be for sale again. */
    bool is_export_by_lot =
        table_file_is_export(file) && has_canonical_name(file, first + LOT_COLUMN_RECALLED);
    return import->by_lot || import->date_as_lot || is_export_by_lot ||
           column_is_mapped(&import->form->choices, "lot", &heading) ||
           column_is_mapped(&import->form->choices, "recalled", &heading) ||
           column_is_mapped(&import->form->choices, "expires", &heading);
}

/* Returns true if the file's quantities exclude some units on hand (--net-of or --held). */
static bool has_net_quantities(const struct import *import)
{
    return import->net.confirmed || import->net.unsellable || import->held != NULL;
}

/* Returns true if the file should be read by lot because it has columns of lots and of dates.
 *
 * Returns false if the options show that the user wants totals. --sum-duplicates is such an option,
 * because scripts that predate lots use it to import totals. It does not count in an import from
 * the console (edits_catalog), which sets it to add up two rows of the same lot. */
static bool is_by_lot_implied(const struct import *import, const struct table_file *file,
                              size_t first)
{
    bool wants_totals =
        has_net_quantities(import) || (import->sum_duplicates && !import->edits_catalog);
    return table_file_column_name(file, first) != NULL &&
           table_file_column_name(file, first + LOT_COLUMN_EXPIRES) != NULL && !wants_totals;
}

/* Adds an error if the file must be read by lot, but cannot be. */
static void check_by_lot_possible(const struct import *import, const struct table_file *file,
                                  size_t first, struct line_errors *errors)
{
    bool has_dates = table_file_column_name(file, first + LOT_COLUMN_EXPIRES) != NULL;
    if (import->date_as_lot && !has_dates) {
        remedies_add_blank(table_file_remedies(file), "map", BYTES_LITERAL("expires"),
                           REMEDY_NEEDS_COLUMN);
        import_add_error(import, errors, 0,
                         "the file has no known column of expiry dates; name it with --map "
                         "expires=COLUMN");
    } else if (table_file_column_name(file, first) == NULL && !import->date_as_lot) {
        remedies_add_blank(table_file_remedies(file), "map", BYTES_LITERAL("lot"),
                           REMEDY_NEEDS_COLUMN);
        if (has_dates) {
            remedies_add(table_file_remedies(file), "date-as-lot", NULL);
        }
        import_add_error(import, errors, 0, "a file by lot needs a lot column; %s%s",
                         table_file_is_json(file) ? "give the first object a lot, even an empty one"
                                                  : "name it with --map lot=COLUMN",
                         has_dates ? ", or use --date-as-lot" : "");
    } else if (has_net_quantities(import)) {
        import_add_error(
            import, errors, 0,
            "a file by lot must include all units of each lot; omit --net-of and --held");
    }
}

struct lot_columns lot_columns_choose(const struct import *import, struct table_file *file,
                                      struct line_errors *errors)
{
    struct lot_columns columns = {.first = layout_column(table_file_layout(file), "lot"),
                                  .date_as_lot = import->date_as_lot};
    if (is_by_lot_requested(import, file, columns.first)) {
        check_by_lot_possible(import, file, columns.first, errors);
        columns.is_by_lot = true;
    } else {
        columns.is_by_lot = is_by_lot_implied(import, file, columns.first);
        columns.is_tentative =
            columns.is_by_lot && !(has_canonical_name(file, columns.first) &&
                                   has_canonical_name(file, columns.first + LOT_COLUMN_EXPIRES));
    }
    if (!columns.is_by_lot) {
        columns.has_unread_lots = table_file_column_name(file, columns.first) != NULL;
        columns.has_unread_dates =
            table_file_column_name(file, columns.first + LOT_COLUMN_EXPIRES) != NULL ||
            has_expiry_heading(import, file);
        for (size_t i = 0; i < LOT_COLUMNS; i++) {
            table_file_move(file, columns.first + i, TABLE_NO_CELL);
        }
    }
    return columns;
}

void lot_columns_watch(struct lot_columns *columns, const struct import *import,
                       const struct table_file *file)
{
    if (columns->is_by_lot || columns->name_changes == table_file_name_changes(file)) {
        return;
    }
    columns->name_changes = table_file_name_changes(file);
    struct column_names names = table_file_names(file);
    for (size_t i = 0; i < names.count; i++) {
        if (column_is_named(names.each[i], "lot") &&
            !column_is_ignored(&import->form->choices, names.each[i])) {
            columns->has_unread_lots = true;
        }
    }
}

bool lot_columns_is_unread_lot(const struct lot_columns *columns, struct bytes heading)
{
    const struct table_column known[] = {COUNT_LOT_COLUMNS};
    const struct table_column *column = &known[LOT_COLUMN_ID];
    bool is_lot = column_is_named(heading, column->name);
    for (const char *const *alias = column->ranked; *alias != nullptr; alias++) {
        is_lot = is_lot || column_is_named(heading, *alias);
    }
    return is_lot && !columns->is_by_lot;
}

const char *lot_columns_advice(const struct import *import)
{
    return has_net_quantities(import)
               ? "to keep the lots, list all their units, and use --by-lot without "
                 "--net-of or --held"
               : "to keep the lots, use --by-lot";
}

void lot_columns_report(const struct lot_columns *columns, const struct import *import)
{
    if (columns->is_by_lot) {
        cli_note(import->cli, "%s is read by lot, and a row without a lot has unassigned units",
                 import->name);
    } else if (columns->has_unread_lots) {
        cli_note(import->cli, "warning: the lots in %s are not read; %s, or --ignore their column",
                 import->name,
                 has_net_quantities(import)
                     ? lot_columns_advice(import)
                     : "use --by-lot to read them (with --overwrite, if a stock list "
                       "has already set the totals)");
    } else if (columns->has_unread_dates) {
        cli_note(import->cli,
                 "warning: the expiry dates in %s are not enforced without a lot column, so "
                 "expired units can be sold; add one, or use --date-as-lot with --map "
                 "expires=COLUMN, or --ignore the column of dates",
                 import->name);
    }
}

/* ---- cells ---- */

/* Copies the cell as a C string, truncated to fit. Truncation is harmless: every valid value is
 * shorter than the buffer, so the truncated text is still invalid. */
static void copy_cell(struct bytes cell, char text[CELL_BYTES])
{
    snprintf(text, CELL_BYTES, "%.*s", (int)cell.len, cell.len > 0 ? (const char *)cell.data : "");
}

/* Copies a date to `text` in a form that can be parsed. Removes the time of day that spreadsheets
 * and databases append, and turns YYYYMMDD into YYYY-MM-DD. A time with a zone is not removed,
 * because the date would depend on the zone. The parser then refuses the cell. */
static void normalize_date(struct bytes cell, char text[CELL_BYTES])
{
    static const char *const times[] = {" 00:00:00", "T00:00:00", " 00:00:00.000", " 0:00:00",
                                        " 00:00",    " 0:00",     " 23:59:59",     "T23:59:59"};
    copy_cell(cell, text);
    size_t len = strlen(text);
    for (size_t i = 0; i < sizeof times / sizeof *times; i++) {
        if (len > strlen(times[i]) && strcmp(text + len - strlen(times[i]), times[i]) == 0) {
            text[len - strlen(times[i])] = '\0';
            return;
        }
    }
    if (len == strlen("YYYYMMDD") && strspn(text, "0123456789") == len) {
        const char *digits = (const char *)cell.data;
        snprintf(text, CELL_BYTES, "%.4s-%.2s-%.2s", digits, digits + 4, digits + 6);
    }
}

/* Returns false for a cell that is no date, or is a placeholder. */
static bool has_passed(struct bytes cell, int64_t now_ms)
{
    char text[CELL_BYTES];
    struct expiry_date date = {0};
    struct error ignored;
    normalize_date(cell, text);
    /* Midnight in any zone is how an API writes a date, which lasts until the end of that day. */
    char *midnight = strstr(text, "00:00:00");
    if (midnight != NULL && midnight > text && (midnight[-1] == 'T' || midnight[-1] == ' ')) {
        midnight[-1] = '\0';
    }
    return (expiry_date_parse(bytes_of_string(text), &date, &ignored) ||
            (strchr(text, ':') != NULL && cell_time(cell, &date.ends_at_ms, &ignored))) &&
           date.ends_at_ms > PLACEHOLDERS_END_MS && date.ends_at_ms <= now_ms;
}

/* Returns true for a cell such as 27.03.15 that has not passed if the year comes first, and passed
 * over five years ago otherwise. A more recent date, such as 31.12.26, may well have passed. */
static bool is_year_first(struct bytes cell, int64_t now_ms)
{
    char text[CELL_BYTES];
    struct expiry_date date;
    struct error ignored;
    if (cell.len != strlen("YY.MM.DD") || cell.data[2] != '.' || cell.data[5] != '.') {
        return false;
    }
    const char *digits = (const char *)cell.data;
    snprintf(text, sizeof text, "20%.2s-%.2s-%.2s", digits, digits + 3, digits + 6);
    return expiry_date_parse(bytes_of_string(text), &date, &ignored) && date.ends_at_ms > now_ms &&
           has_passed(cell, now_ms - 5 * YEAR_MS);
}

bool lot_columns_has_passed(struct bytes cell, int64_t now_ms)
{
    if (cell_time_date_order() != DATE_ORDER_DAY_FIRST && is_year_first(cell, now_ms)) {
        return false;
    }
    bool is_past = has_passed(cell, now_ms);
    if (!is_past && cell_time_date_order() == DATE_ORDER_UNKNOWN) {
        cell_time_set_date_order(DATE_ORDER_DAY_FIRST);
        is_past = has_passed(cell, now_ms);
        cell_time_set_date_order(DATE_ORDER_MONTH_FIRST);
        is_past = is_past && (has_passed(cell, now_ms) || memchr(cell.data, '.', cell.len) != NULL);
        cell_time_set_date_order(DATE_ORDER_UNKNOWN);
    }
    return is_past;
}

static bool read_date(const struct table_file *file, size_t column, struct expiry_dates *parsed,
                      struct expiry_date *date, struct error *error)
{
    char text[CELL_BYTES];
    struct error why;
    normalize_date(table_file_text(file, column), text);
    /* A spreadsheet stores a month as its first day. Any other day was entered as such. */
    if (table_file_shows_month(file, column) && strcmp(text + strlen("YYYY-MM"), "-01") == 0) {
        text[strlen("YYYY-MM")] = '\0';
    }
    /* ERP systems write the last possible date for goods that do not expire. */
    if (text[0] == '\0' || strcmp(text, "9999-12-31") == 0 || strcmp(text, "31.12.9999") == 0 ||
        expiry_dates_parse(parsed, bytes_of_string(text), date, &why)) {
        return true;
    }
    if (why.kind != ERROR_PRECONDITION) {
        return table_file_refuse(file, column, error, "%s", why.text);
    }
    remedies_add(table_file_remedies(file), "dates", "day-first");
    if (strchr(text, '.') != NULL) { /* the month never comes first */
        return table_file_refuse(file, column, error, "%s; or use --dates day-first", why.text);
    }
    remedies_add(table_file_remedies(file), "dates", "month-first");
    return table_file_refuse(file, column, error,
                             "%s; or use --dates day-first or --dates month-first", why.text);
}

/* Reads the exact time at which a lot expires, and checks it against the expiry date. Exports
 * include this time, so that the expiry does not depend on the time zone of the importing
 * machine. A row without it keeps the end of the local day, which needs a known zone. */
static bool read_expiry_time(const struct table_file *file, size_t first, struct expiry_date *date,
                             struct error *error)
{
    size_t column = first + LOT_COLUMN_EXPIRES_AT;
    char midnight[CELL_BYTES];
    int64_t start_ms;
    struct error why;
    if (table_file_text(file, column).len == 0) {
        return date->ends_at_ms == 0 || local_time_check_zone(&why) ||
               table_file_refuse(file, first + LOT_COLUMN_EXPIRES, error, "%s", why.text);
    }
    if (!table_file_time(file, column, &date->ends_at_ms, error)) {
        return false;
    }
    snprintf(midnight, sizeof midnight, "%s 00:00Z", date->text);
    /* The time must fall on the expiry date in some time zone, from UTC+14 to UTC-12. */
    return (cell_time(bytes_of_string(midnight), &start_ms, error) &&
            date->ends_at_ms >= start_ms - 14 * HOUR_MS &&
            date->ends_at_ms <= start_ms + (24 + 12) * HOUR_MS) ||
           table_file_refuse(file, column, error, "is not on the date in expires; leave it empty");
}

static bool read_flag(const struct table_file *file, size_t column, bool *flag, struct error *error)
{
    struct bytes cell = table_file_text(file, column);
    *flag = column_matches(cell, COLUMN_NAMES("1", "y", "yes", "true"));
    return *flag || cell.len == 0 || column_matches(cell, COLUMN_NAMES("0", "n", "no", "false")) ||
           table_file_refuse(file, column, error, "is neither yes nor no; write 1 or 0");
}

/* Also reads a column of statuses, as in the console's export. A date decides about expiry. */
static bool read_recalled(const struct table_file *file, size_t column, bool *is_recalled,
                          struct error *error)
{
    struct bytes cell = table_file_text(file, column);
    *is_recalled = column_matches(cell, BLOCKED_LOT_WORDS);
    return *is_recalled ||
           column_matches(cell, COLUMN_NAMES("available", "shortdated", "expired",
                                             "tooclosetoexpiry", "lotunknown", "正常")) ||
           read_flag(file, column, is_recalled, error);
}

static bool read_period(const struct table_file *file, size_t column, int64_t *period_ms,
                        struct error *error)
{
    char text[CELL_BYTES];
    uint64_t ms = 0;
    copy_cell(table_file_text(file, column), text);
    /* Refuse a number without a unit, which could mean days or months. amount_parse multiplies such
     * a number by too_long_ms, so any value but 0 fails the range check. */
    const uint64_t too_long_ms = LIMIT_SHELF_LIFE_MS + 1;
    if (text[0] != '\0' &&
        (!amount_parse(text, amount_ms, too_long_ms, &ms) || ms >= too_long_ms)) {
        return table_file_refuse(
            file, column, error,
            "is not a period of at most %d days; write it with a unit, as in 30d",
            LIMIT_SHELF_LIFE_DAYS);
    }
    *period_ms = (int64_t)ms;
    return true;
}

static bool read_policy(const struct table_file *file, size_t first, struct lot_policy *policy,
                        struct error *error)
{
    bool is_required = false;
    bool good =
        read_period(file, first + LOT_COLUMN_MIN_SHELF_LIFE, &policy->min_shelf_life_ms, error) &&
        read_period(file, first + LOT_COLUMN_SHIPPING_WINDOW, &policy->shipping_window_ms, error) &&
        read_flag(file, first + LOT_COLUMN_LOTS_REQUIRED, &is_required, error);
    policy->lots_required = is_required;
    return good;
}

bool lot_id_read(const struct table_file *file, size_t column, struct bytes *lot,
                 struct error *error)
{
    *lot = BYTES_LITERAL("");
    return table_file_lacks_id(file, column) ||
           (table_file_id(file, column, lot, error) &&
            (lot->len <= LIMIT_LOT_BYTES ||
             table_file_refuse(file, column, error, "is longer than %d bytes", LIMIT_LOT_BYTES)));
}

bool lot_cells_read(const struct lot_columns *columns, const struct table_file *file,
                    struct expiry_dates *parsed, struct lot_cells *cells, struct error *error)
{
    size_t first = columns->first;
    *cells = (struct lot_cells){.marked = 0};
    if (!lot_id_read(file, first, &cells->lot, error) ||
        !read_date(file, first + LOT_COLUMN_EXPIRES, parsed, &cells->date, error) ||
        !read_expiry_time(file, first, &cells->date, error) ||
        !read_recalled(file, first + LOT_COLUMN_RECALLED, &cells->is_recalled, error) ||
        !read_policy(file, first, &cells->policy, error)) {
        return false;
    }
    if (cells->lot.len == 0 && columns->date_as_lot) {
        cells->lot = bytes_of_string(cells->date.text);
    }
    if (cells->lot.len == 0 && (cells->date.ends_at_ms != 0 || cells->is_recalled)) {
        return table_file_refuse(
            file, first + (cells->is_recalled ? LOT_COLUMN_RECALLED : LOT_COLUMN_EXPIRES), error,
            "has no lot, and unassigned units are never blocked; fill in the lot");
    }
    return table_file_text(file, first + LOT_COLUMN_MARKED).len == 0 ||
           table_file_number(file, first + LOT_COLUMN_MARKED, 0, LIMIT_QUANTITY, &cells->marked,
                             error);
}
