/*
 * locations.c - see locations.h.
 */
#include "locations.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>
#include <strings.h>

#include "cli/warehouse_names.h"
#include "files/cell.h"

#define SHOWN_NAME_BYTES 60
#define REPORTED_NAMES   20

/* Parses the next "NAME=N" in the list and advances *list. A name may contain commas. Returns false
 * at the end of the list, or if the entry is invalid. */
static bool next_mapping(const char **list, struct bytes *name, uint32_t *warehouse)
{
    const char *equals = strchr(*list, '=');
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

bool locations_check_options(const struct locations *locations, struct error *error)
{
    const char *given = locations->given;
    struct bytes name;
    uint32_t warehouse;
    while (given != NULL && *given != '\0') {
        if (!next_mapping(&given, &name, &warehouse)) {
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

/* Sets the error for an unresolved name. The advice precedes `why`, which may be a long list of
 * warehouses and get truncated. */
static bool refuse(const struct table_file *file, const char *name, const char *why,
                   struct error *error)
{
    int len = bytes_shown_len(bytes_of_string(name), SHOWN_NAME_BYTES);
    error_refuse(error, ERROR_BROKEN,
                 "cannot match \"%.*s\" to a warehouse without --location \"%.*s=NUMBER\": %s", len,
                 name, len, name, why);
    return table_file_add_location(file, error);
}

/* Parses a location name as a warehouse number. In a shop platform's export, even numeric locations
 * are first looked up as names. */
static bool parse_warehouse_number(const char *name, uint32_t *warehouse)
{
    struct error ignored;
    int64_t number = 0;
    bool parsed = cell_number(bytes_of_string(name), 0, UINT32_MAX, &number, &ignored);
    *warehouse = number == 0 ? 1 : (uint32_t)number;
    return parsed;
}

static bool refuse_second_location(const struct table_file *file, const char *first,
                                   const char *second, struct error *error)
{
    int first_len = bytes_shown_len(bytes_of_string(first), SHOWN_NAME_BYTES);
    int second_len = bytes_shown_len(bytes_of_string(second), SHOWN_NAME_BYTES);
    error_refuse(error, ERROR_BROKEN,
                 "the file has a second location, \"%.*s\", so the first cannot be assumed to be "
                 "warehouse 1; use --location \"%.*s=NUMBER,%.*s=NUMBER\", or register their names "
                 "with: holdfast warehouse put NUMBER --name NAME",
                 second_len, second, first_len, first, second_len, second);
    return table_file_add_location(file, error);
}

/* Resolves a name that has not occurred before. Tries --location, then the registered names, then
 * the name as a number, and finally the rule for a single location (see locations_find). */
static bool resolve(struct locations *locations, const struct table_file *file, const char *name,
                    uint32_t *warehouse, struct error *error)
{
    struct error why;
    uint32_t registered = 0;
    if (locations->assumed_first) {
        return refuse_second_location(file, id_table_text(&locations->seen, 0), name, error);
    }
    enum match match = find_mapping(locations->given, bytes_of_string(name), warehouse);
    if (match == MATCH_EXACT) {
        return true;
    }
    bool is_registered = warehouse_find_name(locations->cli, name, &registered, &why);
    if (locations->cli->exit_code != EXIT_CODE_DONE) {
        return refuse(file, name, why.text, error);
    }
    if (match != MATCH_NONE) {
        return (match == MATCH_OTHER_CASE && !warehouse_name_matches_other(name, *warehouse)) ||
               refuse(file, name, "names that differ only in case refer to different warehouses",
                      error);
    }
    *warehouse = registered;
    if (is_registered || parse_warehouse_number(name, warehouse)) {
        return true;
    }
    *warehouse = 1;
    locations->assumed_first = layout_is_platform(table_file_layout(file)) &&
                               locations->seen.count == 1 && locations->given == NULL &&
                               (warehouse_names_are_unused() || strcmp(name, "default") == 0) &&
                               !warehouse_name_matches_other(name, 1);
    return locations->assumed_first || refuse(file, name, why.text, error);
}

bool locations_find(struct locations *locations, const struct table_file *file, struct bytes name,
                    uint32_t *warehouse, struct error *error)
{
    uint32_t previous_count = locations->seen.count;
    uint32_t number = id_table_add(&locations->seen, name);
    if (number < previous_count) {
        memcpy(warehouse, locations->warehouses.data + number * sizeof *warehouse,
               sizeof *warehouse);
        return true;
    }
    *warehouse = 0;
    bool found =
        resolve(locations, file, id_table_text(&locations->seen, number), warehouse, error);
    buffer_append(&locations->warehouses, warehouse, sizeof *warehouse);
    return found;
}

bool locations_read(struct locations *locations, const struct table_file *file, size_t column,
                    uint32_t *warehouse, struct error *error)
{
    struct bytes cell = table_file_text(file, column);
    struct error ignored;
    int64_t number = 0;
    bool is_name = cell.len > 0 && (layout_is_platform(table_file_layout(file)) ||
                                    find_mapping(locations->given, cell, warehouse) != MATCH_NONE ||
                                    !cell_number(cell, INT64_MIN, INT64_MAX, &number, &ignored));
    if (is_name) {
        return locations_find(locations, file, cell, warehouse, error);
    }
    *warehouse = (uint32_t)number;
    return cell.len == 0 || table_file_number(file, column, 0, UINT32_MAX, &number, error);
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
}
