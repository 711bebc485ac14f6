/*
 * locations.c - maps the locations in an imported file, such as "North", to warehouse numbers. See
 * locations.h.
 *
 * locations->given is the value of --location, and locations->for_empty is the value of
 * --empty-warehouse.
 */
#include "locations.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>
#include <strings.h>

#include "base/shell.h"
#include "cli/warehouse_names.h"
#include "files/encoding_hint.h"
#include "unread_columns.h"

#define SHOWN_NAME_BYTES 60
#define REPORTED_NAMES   20
/* Reading stops after this many unknown names. */
#define UNKNOWN_NAMES_MAX 1000
/* The maximum length of the list of unknown names in a message. */
#define LISTED_NAMES_BYTES 1000

/* Parses the next "NAME=N" in the list and advances *list. The entry ends at the first comma after
 * an "=", and its last "=" ends the name. Returns false at the end of the list, or if the entry is
 * invalid. */
static bool next_mapping(const char **list, struct bytes *name, uint32_t *warehouse)
{
    const char *equals = strchr(*list, '=');
    if (equals != NULL) {
        equals = memrchr(equals, '=', strcspn(equals, ","));
    }
    if (equals == NULL || !isdigit((unsigned char)equals[1])) {
        return false;
    }
    char *end;
    unsigned long long number = strtoull(equals + 1, &end, 10);
    *name = bytes_trim(bytes_of(*list, (size_t)(equals - *list)));
    *warehouse = (uint32_t)number;
    *list = *end == ',' ? end + 1 : end;
    return name->len > 0 && number >= 1 && number <= UINT32_MAX && (*end == ',' || *end == '\0');
}

/* Detects a list with the wrong separator, such as "North=1;South=2", which would otherwise map a
 * location called "North=1;South". */
static bool joins_mappings(struct bytes name)
{
    for (size_t i = 0; i < name.len; i++) {
        size_t end = i + 1;
        while (name.data[i] == '=' && end < name.len && isdigit(name.data[end])) {
            end++;
        }
        if (end > i + 1 && end < name.len) {
            return true;
        }
    }
    return false;
}

static bool takes_row_above(const struct locations *locations)
{
    return locations->for_empty != NULL && strcmp(locations->for_empty, "above") == 0;
}

/* Returns the number in --empty-warehouse, or 0 if there is none. */
static uint32_t warehouse_for_empty_cell(const struct locations *locations)
{
    struct error ignored;
    int64_t number = 0;
    bool is_number =
        locations->for_empty != NULL &&
        cell_number(bytes_of_string(locations->for_empty), 1, UINT32_MAX, &number, &ignored);
    return is_number ? (uint32_t)number : 0;
}

bool locations_check_options(const struct locations *locations, struct error *error)
{
    const char *given = locations->given;
    struct bytes name;
    uint32_t warehouse;
    if (locations->for_empty != NULL && !takes_row_above(locations) &&
        warehouse_for_empty_cell(locations) == 0) {
        return error_set(error,
                         "--empty-warehouse: expected a warehouse number, or the word above");
    }
    while (given != NULL && *given != '\0') {
        if (!next_mapping(&given, &name, &warehouse) || joins_mappings(name)) {
            return error_set(error, "--location: expected names and warehouse numbers, such as "
                                    "North=1,South=2");
        }
    }
    return true;
}

enum match { MATCH_NONE, MATCH_EXACT, MATCH_OTHER_CASE, MATCH_AMBIGUOUS };

/* Looks up a name in --location. An exact match wins. Matches that differ in case are ambiguous if
 * they name different warehouses. */
static enum match find_mapping(const char *given, struct bytes wanted, uint32_t *warehouse)
{
    enum match match = MATCH_NONE;
    struct bytes name;
    uint32_t number;
    while (given != NULL && next_mapping(&given, &name, &number)) {
        if (bytes_equal(name, wanted)) {
            *warehouse = number;
            return MATCH_EXACT;
        }
        if (name.len == wanted.len &&
            strncasecmp((const char *)name.data, (const char *)wanted.data, name.len) == 0) {
            bool agrees =
                match == MATCH_NONE || (match == MATCH_OTHER_CASE && number == *warehouse);
            match = agrees ? MATCH_OTHER_CASE : MATCH_AMBIGUOUS;
            *warehouse = number;
        }
    }
    return match;
}

void locations_merge(struct buffer *kept, const char *earlier, const char *later)
{
    while (*earlier != '\0') {
        const char *entry = earlier;
        struct bytes name;
        uint32_t warehouse;
        uint32_t overriding;
        if (!next_mapping(&earlier, &name, &warehouse)) {
            /* The "=" keeps the entry invalid, so that locations_check_options refuses it. */
            buffer_printf(kept, "%s=,", entry);
            return;
        }
        if (find_mapping(later, name, &overriding) != MATCH_EXACT) {
            buffer_printf(kept, "%.*s=%" PRIu32 ",", (int)name.len, (const char *)name.data,
                          warehouse);
        }
    }
}

/* Refuses a row for another warehouse than that of --warehouse. */
static bool check_only(const struct locations *locations, const struct table_file *file,
                       uint32_t warehouse, struct error *error)
{
    /* After an unknown name, `warehouse` may be a placeholder, and the file is refused anyway. */
    if (locations->only == 0 || locations->only == warehouse || locations->unknown.count > 0) {
        return true;
    }
    error_set(error,
              "the row is for warehouse %" PRIu32 ", but --warehouse is %" PRIu32
              "; remove the row, or omit the option",
              warehouse, locations->only);
    return table_file_add_location(file, error);
}

/* Records a name that matches no warehouse, and returns a placeholder warehouse number. The
 * placeholders count down from UINT32_MAX. Each name gets its own, so that the rows of two unknown
 * locations are not mistaken for duplicates. */
static uint32_t add_unknown(struct locations *locations, const struct table_file *file,
                            const char *name, const char *why)
{
    if (locations->unknown.count == 0) {
        error_set(&locations->why_unknown, "%s", why);
        locations->unknown_line = table_file_line(file);
    }
    return UINT32_MAX - id_table_add(&locations->unknown, bytes_of_string(name));
}

static void remember_zero(struct locations *locations, struct bytes spelling)
{
    if (locations->zero.len == 0) {
        buffer_append_bytes(&locations->zero, spelling);
    }
}

/* Call this for each row with a location, after remember_zero if that applies. */
static void count_named_row(struct locations *locations, struct bytes name, uint32_t warehouse)
{
    struct error ignored;
    int64_t number;
    locations->has_named_row = true;
    if (!bytes_equal(name, buffer_bytes(&locations->zero))) {
        locations->has_nonzero = true;
        /* Another spelling of 0 is the same warehouse. */
        locations->has_one =
            locations->has_one || (warehouse == 1 && !cell_number(name, 0, 0, &number, &ignored));
    }
}

/* Parses a location name as a warehouse number. 0 means the default warehouse, 1. A name can be
 * numeric because locations_read treats every location in a shop platform's export as a name. */
static bool parse_warehouse_number(struct locations *locations, const char *name,
                                   uint32_t *warehouse)
{
    struct error ignored;
    int64_t number = 0;
    bool parsed = cell_number(bytes_of_string(name), 0, UINT32_MAX, &number, &ignored);
    if (parsed && number == 0) {
        remember_zero(locations, bytes_of_string(name));
    }
    *warehouse = number == 0 ? 1 : (uint32_t)number;
    return parsed;
}

/* Handles a second location in a file whose first location was assumed to be warehouse 1. That
 * assumption holds only for a file with a single location, so the first one becomes unknown. */
static void withdraw_assumed_warehouse(struct locations *locations, const struct table_file *file,
                                       const char *second)
{
    struct error why;
    error_set(&why,
              "the file has a second location, \"%.*s\", so the first cannot be assumed to be "
              "warehouse 1; register their names with: holdfast warehouse put NUMBER --name NAME",
              bytes_shown_len(bytes_of_string(second), SHOWN_NAME_BYTES), second);
    add_unknown(locations, file, id_table_text(&locations->seen, 0), why.text);
    locations->assumed_first = false;
}

/* Resolves a name that has not occurred before. Tries --location, then the registered names, and
 * then the name as a number. As a last resort, the file's first location may be assumed to be
 * warehouse 1. locations_find withdraws that assumption if a second location appears. */
static bool resolve(struct locations *locations, const struct table_file *file, const char *name,
                    uint32_t *warehouse, struct error *why)
{
    uint32_t registered = 0;
    enum match match = find_mapping(locations->given, bytes_of_string(name), warehouse);
    if (match == MATCH_EXACT) {
        return true;
    }
    bool is_registered = warehouse_find_name(locations->cli, name, &registered, why);
    /* --location has the name only in a different case. Accept that match unless it is ambiguous,
     * either within --location or with the registered name of another warehouse. */
    if (match != MATCH_NONE) {
        return (match == MATCH_OTHER_CASE && !warehouse_name_matches_other(name, *warehouse)) ||
               error_set(why, "names that differ only in case refer to different warehouses");
    }
    *warehouse = registered;
    if (is_registered || parse_warehouse_number(locations, name, warehouse)) {
        return true;
    }
    if (locations->created.is_allowed && !warehouse_name_matches_other(name, 0)) {
        return new_warehouses_add(&locations->created, locations->cli, name, warehouse, why);
    }
    *warehouse = 1;
    /* Assume warehouse 1 for the first location of a shop platform's export, if all of these hold:
     * - --location was not given, and --warehouse names no other warehouse.
     * - No warehouse has a name, or the location is Magento's "default".
     * - The name does not belong to another warehouse. */
    locations->assumed_first = layout_is_platform(table_file_layout(file)) &&
                               locations->seen.count == 1 && locations->given == NULL &&
                               locations->only <= 1 &&
                               (warehouse_names_are_unused() || strcmp(name, "default") == 0) &&
                               !warehouse_name_matches_other(name, 1);
    return locations->assumed_first;
}

bool locations_find(struct locations *locations, const struct table_file *file, struct bytes name,
                    uint32_t *warehouse, struct error *error)
{
    struct error why;
    uint32_t previous_count = locations->seen.count;
    uint32_t number = id_table_add(&locations->seen, name);
    if (number < previous_count) {
        memcpy(warehouse, locations->warehouses.data + number * sizeof *warehouse,
               sizeof *warehouse);
        count_named_row(locations, name, *warehouse);
        return check_only(locations, file, *warehouse, error);
    }
    const char *text = id_table_text(&locations->seen, number);
    if (locations->assumed_first) {
        withdraw_assumed_warehouse(locations, file, text);
    }
    if (!resolve(locations, file, text, warehouse, &why)) {
        if (!bytes_is_utf8(name)) {
            error_set(&why, "the name is not valid UTF-8; %s", encoding_advice(NULL));
        }
        *warehouse = add_unknown(locations, file, text, why.text);
    }
    buffer_append(&locations->warehouses, warehouse, sizeof *warehouse);
    count_named_row(locations, name, *warehouse);
    if (locations->cli->exit_code != EXIT_CODE_DONE) {
        error_refuse(error, ERROR_BROKEN, "cannot read the names of the warehouses");
        return table_file_add_location(file, error);
    }
    if (locations->unknown.count > UNKNOWN_NAMES_MAX) {
        error_refuse(error, ERROR_BROKEN,
                     "the file exceeds the limit of %d unknown locations; check that the right "
                     "column is read as the warehouse",
                     UNKNOWN_NAMES_MAX);
        return table_file_add_location(file, error);
    }
    return check_only(locations, file, *warehouse, error);
}

bool locations_read(struct locations *locations, const struct table_file *file, size_t column,
                    uint32_t *warehouse, struct error *error)
{
    struct bytes cell = table_file_text(file, column);
    struct error ignored;
    int64_t number = 0;
    if (cell.len == 0 && takes_row_above(locations) && locations->above.len > 0) {
        return locations_find(locations, file, buffer_bytes(&locations->above), warehouse, error);
    }
    if (cell.len == 0) {
        locations->has_unnamed_row = true;
        *warehouse = locations->only != 0 ? locations->only : warehouse_for_empty_cell(locations);
        return true;
    }
    bool is_name = layout_is_platform(table_file_layout(file)) ||
                   find_mapping(locations->given, cell, warehouse) != MATCH_NONE ||
                   !cell_number(cell, INT64_MIN, INT64_MAX, &number, &ignored);
    if (is_name) {
        return locations_find(locations, file, cell, warehouse, error);
    }
    if (locations->created.is_allowed) { /* a new warehouse might get the same number */
        return table_file_refuse(file, column, error,
                                 "is a number, but --create-warehouses needs a name in every row");
    }
    *warehouse = (uint32_t)number;
    if (number == 0) {
        remember_zero(locations, cell);
    }
    count_named_row(locations, cell, *warehouse);
    return table_file_number(file, column, 0, UINT32_MAX, &number, error) &&
           check_only(locations, file, number == 0 ? 1 : *warehouse, error);
}

bool locations_read_level(struct locations *locations, const struct table_file *file, size_t column,
                          uint32_t *warehouse, struct error *error)
{
    if (!locations_read(locations, file, column, warehouse, error)) {
        return false;
    }
    /* Remember the first line without a warehouse, so that locations_end_file can report it. Such a
     * line may result from merged spreadsheet cells. JSON is exempt: it has no merged cells, and
     * omitting a member is the usual way to select the default. */
    bool is_empty = *warehouse == 0 && table_file_text(file, column).len == 0;
    if (is_empty && locations->empty_line == 0 && !table_file_is_json(file)) {
        locations->empty_line = table_file_line(file);
    }
    locations->has_warehouse = locations->has_warehouse || !is_empty;
    locations->has_other_warehouse = locations->has_other_warehouse || *warehouse > 1;
    return true;
}

bool locations_are_stated(const struct locations *locations)
{
    return locations->has_warehouse || locations->seen.count > 0;
}

bool locations_have_default(const struct locations *locations)
{
    return locations->for_empty != NULL || locations->only != 0;
}

void locations_enter_row(struct locations *locations, const struct table_file *file, size_t column)
{
    struct bytes cell = table_file_text(file, column);
    if (cell.len > 0 && takes_row_above(locations)) {
        buffer_clear(&locations->above);
        buffer_append_bytes(&locations->above, cell);
    }
}

static void report_unknown(const struct locations *locations, struct remedies *remedies,
                           struct buffer *text)
{
    uint32_t count = locations->unknown.count;
    uint32_t listed = 0;
    struct buffer list = {0};
    for (uint32_t i = 0; i < count; i++) {
        struct bytes name = bytes_of_string(id_table_text(&locations->unknown, i));
        if (bytes_is_utf8(name)) {
            remedies_add_blank(remedies, "location", name, REMEDY_NEEDS_WAREHOUSE);
        } else {
            encoding_advice(remedies);
        }
        if (list.len < LISTED_NAMES_BYTES) {
            buffer_printf(&list, "%s%.*s=NUMBER", listed > 0 ? "," : "",
                          bytes_shown_len(name, LIMIT_TEXT_BYTES), (const char *)name.data);
            listed++;
        }
    }
    buffer_printf(&list, "%s", listed < count ? ",..." : "");
    buffer_printf(text, "cannot match %" PRIu32 " %s without --location %s: %s", count,
                  count == 1 ? "location to a warehouse" : "locations to warehouses",
                  shell_quote(buffer_bytes(&list)).text, locations->why_unknown.text);
    buffer_free(&list);
}

static void report_empty(const struct locations *locations, struct remedies *remedies,
                         struct buffer *text)
{
    bool offers_above = !takes_row_above(locations);
    if (offers_above) {
        remedies_add(remedies, "empty-warehouse", "above");
    }
    remedies_add_blank(remedies, "empty-warehouse", bytes_of(NULL, 0), REMEDY_NEEDS_WAREHOUSE);
    buffer_printf(text,
                  "the warehouse is empty, although other rows name one; fill it in, or use "
                  "--empty-warehouse NUMBER%s",
                  offers_above ? ", or --empty-warehouse above if the cells were merged" : "");
}

/* A system that numbers its warehouses from 0 would have its first two merged. */
static void report_zero(const struct locations *locations, const char *name,
                        struct remedies *remedies, struct line_errors *line_errors)
{
    struct bytes zero = buffer_bytes(&locations->zero);
    int len = bytes_shown_len(zero, SHOWN_NAME_BYTES);
    if (zero.len > 0 && locations->has_one) {
        struct error text;
        remedies_add_blank(remedies, "location", zero, REMEDY_NEEDS_WAREHOUSE);
        error_set(
            &text,
            "%s: the file has the warehouses %.*s and 1, which would be merged; give the first a "
            "number with --location %.*s=NUMBER, or use --location %.*s=1 if they are the same",
            name, len, (const char *)zero.data, len, (const char *)zero.data, len,
            (const char *)zero.data);
        line_errors_add_major(line_errors, 0, text.text, remedies);
    } else if (zero.len > 0 && locations->has_nonzero) {
        cli_note(
            locations->cli,
            "%s: warehouse %.*s is read as warehouse 1; if it is a separate warehouse, give it "
            "a number with --location %.*s=NUMBER",
            name, len, (const char *)zero.data, len, (const char *)zero.data);
    }
}

void locations_end_file(struct locations *locations, const struct table_file *file,
                        const char *name, struct line_errors *line_errors)
{
    struct remedies *remedies = table_file_remedies(file);
    struct buffer text = {0};
    if (locations->unknown.count > 0) {
        buffer_printf(&text, "%s: line %" PRIu64 ": ", name, locations->unknown_line);
        report_unknown(locations, remedies, &text);
        if (locations->created.is_offered && !locations->created.is_allowed &&
            table_file_layout(file)->kind == FILE_STOCK) {
            buffer_printf(&text, "; to create them all, use --create-warehouses");
        }
        buffer_append(&text, "", 1);
        line_errors_add_major(line_errors, locations->unknown_line, (const char *)text.data,
                              remedies);
    }
    if (locations->empty_line != 0 && locations->has_other_warehouse) {
        buffer_clear(&text);
        buffer_printf(&text, "%s: line %" PRIu64 ": ", name, locations->empty_line);
        report_empty(locations, remedies, &text);
        buffer_append(&text, "", 1);
        line_errors_add_major(line_errors, locations->empty_line, (const char *)text.data,
                              remedies);
    }
    if (table_file_layout(file)->kind != FILE_COUNT) { /* there, 0 is the count's warehouse */
        report_zero(locations, name, remedies, line_errors);
    }
    buffer_free(&text);
    buffer_free(&locations->above);
    buffer_free(&locations->zero);
    locations->has_nonzero = false;
    locations->has_one = false;
    locations->empty_line = 0;
    locations->has_other_warehouse = false;
}

static bool maps_to_default_warehouse(const char *given)
{
    struct bytes name;
    uint32_t warehouse;
    while (next_mapping(&given, &name, &warehouse)) {
        if (warehouse == 1) {
            return true;
        }
    }
    return false;
}

bool locations_check_used(const struct locations *locations, const struct table_file *file,
                          struct error *error)
{
    if (locations->given == NULL || locations->has_named_row || !locations->has_unnamed_row) {
        return true;
    }
    /* The rows of a count sheet belong to the warehouse of their count. */
    if (locations_have_default(locations) || maps_to_default_warehouse(locations->given) ||
        table_file_layout(file)->kind == FILE_COUNT) {
        cli_note(locations->cli,
                 "warning: --location has no effect, because no row has a location");
        return true;
    }
    remedies_add_blank(table_file_remedies(file), "empty-warehouse", bytes_of(NULL, 0),
                       REMEDY_NEEDS_WAREHOUSE);
    return error_set(error, "no row has a location to map, so all rows would go to warehouse 1; "
                            "use --warehouse NUMBER instead of --location");
}

bool locations_is_name(const struct locations *locations, const char *text, uint32_t *warehouse)
{
    return find_mapping(locations->given, bytes_of_string(text), warehouse) != MATCH_NONE ||
           warehouse_name_is_registered(locations->cli, text, warehouse);
}

/* Returns true if this position is inside a word. Only ASCII is considered, because scripts such as
 * Chinese do not separate their words. */
static bool splits_word(struct bytes text, size_t at)
{
    return at > 0 && at < text.len && isalnum(text.data[at - 1]) && isalnum(text.data[at]);
}

/* Returns true if `name` occurs in `text` as a whole word, ignoring case. Returns false for a
 * numeric name, because a match could be part of a date. */
static bool mentions(struct bytes text, struct bytes name)
{
    struct error ignored;
    int64_t number;
    if (cell_number(name, INT64_MIN, INT64_MAX, &number, &ignored)) {
        return false;
    }
    for (size_t at = 0; at + name.len <= text.len; at++) {
        if (!splits_word(text, at) && !splits_word(text, at + name.len) &&
            strncasecmp((const char *)text.data + at, (const char *)name.data, name.len) == 0) {
            return true;
        }
    }
    return false;
}

struct bytes locations_find_mention(const struct locations *locations, struct bytes text)
{
    const char *given = locations->given;
    struct bytes name;
    uint32_t warehouse;
    while (given != NULL && next_mapping(&given, &name, &warehouse)) {
        if (warehouse != 1 && mentions(text, name)) {
            return name;
        }
    }
    for (size_t i = 0; text.len > 0; i++) {
        const char *registered = warehouse_name_at(locations->cli, i, &warehouse);
        if (registered == NULL) {
            break;
        }
        if (warehouse != 1 && mentions(text, bytes_of_string(registered))) {
            return bytes_of_string(registered);
        }
    }
    return bytes_of(NULL, 0);
}

void locations_report(const struct locations *locations)
{
    const uint32_t *warehouses = (const void *)locations->warehouses.data;
    uint32_t count = locations->seen.count;
    struct buffer text = {0};
    for (uint32_t i = 0; i < count && i < REPORTED_NAMES; i++) {
        buffer_printf(&text, "%s\"%.60s\" is warehouse %" PRIu32, i > 0 ? ", " : "",
                      id_table_text(&locations->seen, i), warehouses[i]);
    }
    if (count > REPORTED_NAMES) {
        buffer_printf(&text, ", and %" PRIu32 " more", count - REPORTED_NAMES);
    }
    if (count > 0) {
        cli_note(locations->cli, "%.*s%s", (int)text.len, (const char *)text.data,
                 locations->assumed_first ? ", because it is the only location in the file" : "");
    }
    buffer_free(&text);
}

void locations_free(struct locations *locations)
{
    id_table_free(&locations->seen);
    buffer_free(&locations->warehouses);
    id_table_free(&locations->unknown);
    id_table_free(&locations->created.names);
    buffer_free(&locations->above);
    buffer_free(&locations->zero);
}
