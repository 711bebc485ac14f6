/*
 * warehouse_names.c - resolves a warehouse that is given by number or by name. See
 * warehouse_names.h.
 */
#include "warehouse_names.h"

#include <inttypes.h>
#include <stdlib.h>
#include <strings.h>

#include "subcommand.h"

/* An error lists at most this many warehouses. */
#define MAX_LISTED 10

/* The warehouses that have a name. They are read only once, so that all lines of a batch resolve
 * names in the same way. */
static struct {
    bool is_read;
    size_t count;
    struct named_warehouse {
        uint32_t number;
        char *name;
    } *items;
} registered;

void warehouse_names_preset(void)
{
    registered.is_read = true;
}

void warehouse_names_add(uint32_t warehouse, const char *name)
{
    registered.items =
        memory_realloc(registered.items, (registered.count + 1) * sizeof *registered.items);
    registered.items[registered.count++] = (struct named_warehouse){warehouse, memory_strdup(name)};
}

static bool read_names(struct cli *cli)
{
    if (registered.is_read) {
        return true;
    }
    if (!cli_connect(cli)) {
        return false;
    }
    bool had_rows = cli->reading.has_rows;
    struct pages pages = pages_of(cli, NULL);
    while (pages_next(&pages)) {
        hf_warehouse_list *page;
        hf_verdict verdict =
            CLI_CALL(cli, hf_list_warehouses(cli->client, LIMIT_PAGE_ROWS, pages.token,
                                             &cli->reading.options, &page));
        registered.is_read = pages_accept(&pages, verdict, page);
        for (size_t i = 0; i < page->count; i++) {
            if (page->items[i].name[0] != '\0') {
                warehouse_names_add(page->items[i].warehouse, page->items[i].name);
            }
        }
    }
    /*
     * With --stale, the CLI reports the age of the data that the subcommand read. Keep this lookup
     * of names out of that report.
     */
    cli->reading.log_index = 0;
    cli->reading.has_rows = had_rows;
    return registered.is_read;
}

typedef int (*name_comparison)(const char *a, const char *b);

/*
 * Returns how many warehouses match `name`. If `compare` is NULL, every named warehouse matches.
 * Stores the warehouse number of the last match in *number. Lists the matches in `list`, for use in
 * an error message.
 */
static size_t find_matches(const char *name, name_comparison compare, uint32_t *number,
                           struct buffer *list)
{
    size_t found = 0;
    buffer_clear(list);
    for (size_t i = 0; i < registered.count; i++) {
        const struct named_warehouse *each = &registered.items[i];
        if (compare != NULL && compare(each->name, name) != 0) {
            continue;
        }
        *number = each->number;
        if (++found <= MAX_LISTED) {
            buffer_printf(list, "%s%s (%" PRIu32 ")", found > 1 ? ", " : "", each->name,
                          each->number);
        }
    }
    if (found > MAX_LISTED) {
        buffer_printf(list, " and %zu more (see holdfast warehouse list)", found - MAX_LISTED);
    }
    buffer_append(list, "", 1);
    return found;
}

bool warehouse_find_name(struct cli *cli, const char *name, uint32_t *warehouse,
                         struct error *error)
{
    if (!read_names(cli)) {
        return error_set(error, "cannot read the names of the warehouses");
    }
    struct buffer list = {0};
    uint32_t ignored;
    /* Prefer an exact match. Ignore case only if there is none. */
    size_t found = find_matches(name, strcmp, warehouse, &list);
    if (found == 0) {
        found = find_matches(name, strcasecmp, warehouse, &list);
    }
    if (found > 1) {
        error_set(error, "\"%.100s\" matches several warehouses: %s; use the number", name,
                  (const char *)list.data);
    } else if (found == 0 && find_matches(name, NULL, &ignored, &list) > 0) {
        error_set(error, "no warehouse is named \"%.100s\"; use a number or one of: %s", name,
                  (const char *)list.data);
    } else if (found == 0) {
        error_set(error,
                  "no warehouse is named \"%.100s\"; use a number, or register the name with: "
                  "holdfast warehouse put NUMBER --name NAME",
                  name);
    }
    buffer_free(&list);
    return found == 1;
}

bool warehouse_name_matches_other(const char *name, uint32_t warehouse)
{
    for (size_t i = 0; i < registered.count; i++) {
        if (registered.items[i].number != warehouse &&
            strcasecmp(registered.items[i].name, name) == 0) {
            return true;
        }
    }
    return false;
}

bool warehouse_names_are_unused(void)
{
    return registered.is_read && registered.count == 0;
}

/* Returns true if the names can be read. Reports an error if the cluster does not answer. */
static bool may_read_names(struct cli *cli)
{
    static bool is_refused;
    if (registered.is_read) {
        return true;
    }
    if (is_refused || cli->exit_code != EXIT_CODE_DONE || !cli_connect(cli)) {
        return false;
    }
    hf_warehouse_list *page;
    hf_verdict verdict =
        CLI_CALL(cli, hf_list_warehouses(cli->client, 1, "", &cli->reading.options, &page));
    is_refused = verdict == HF_DENIED;
    if (verdict < 0 && !is_refused) {
        cli_fail_call(cli, verdict, page->message, NULL);
    }
    hf_free(page);
    return verdict == HF_OK;
}

bool warehouse_name_is_registered(struct cli *cli, const char *text, uint32_t *warehouse)
{
    struct error ignored;
    return may_read_names(cli) && warehouse_find_name(cli, text, warehouse, &ignored);
}

const char *warehouse_name_at(struct cli *cli, size_t index, uint32_t *warehouse)
{
    if (!may_read_names(cli) || !read_names(cli) || index >= registered.count) {
        return NULL;
    }
    *warehouse = registered.items[index].number;
    return registered.items[index].name;
}

static bool resolve_name(struct cli *cli, const char *what, const char *name, uint32_t *warehouse)
{
    /* A line of a batch has no connection of its own, and uses the batch's. */
    struct cli *connection = cli->collector != NULL ? cli->collector->cli : cli;
    struct error error;
    if (!read_names(connection)) {
        cli->exit_code = connection->exit_code;
        return false;
    }
    return warehouse_find_name(connection, name, warehouse, &error) ||
           cli_fail(cli, EXIT_CODE_USAGE, "%s: %s", what, error.text);
}

bool resolve_warehouse(struct cli *cli, const char *what, const char *text, uint32_t min,
                       uint32_t *warehouse)
{
    struct error error;
    int64_t number;
    /* Text with only digits, signs and separators is meant as a number, even if it is malformed,
     * such as "1,000" or "@2". parse_number then explains the mistake. */
    if (text[strspn(text, "0123456789+-.,_'@ ")] != '\0') {
        return resolve_name(cli, what, text, warehouse);
    }
    if (!parse_number(what, text, min, UINT32_MAX, &number, &error)) {
        return cli_usage_error(cli, error.text);
    }
    *warehouse = (uint32_t)number;
    return true;
}

bool resolve_warehouse_list(struct cli *cli, const char *what, const char *text,
                            uint32_t *warehouses, size_t max, size_t *count)
{
    char *copy = memory_strdup(text);
    char *rest = copy;
    bool is_valid = true;
    for (*count = 0; is_valid && rest != NULL; ++*count) {
        const char *one = strsep(&rest, ",");
        if (*count == max) {
            is_valid =
                cli_fail(cli, EXIT_CODE_USAGE, "%s lists more than %zu warehouses", what, max);
        } else {
            is_valid = resolve_warehouse(cli, what, one, 0, &warehouses[*count]);
        }
    }
    free(copy);
    return is_valid;
}

const char *sources_option;

/*
 * Some options are valid only with --sources or --pool. Returns the name of such an option if the
 * user gave one, or else NULL.
 */
static const char *option_that_needs_sources(void)
{
    if (request.split) {
        return "--split";
    }
    if (request.split_lines) {
        return "--split-lines";
    }
    return request.near != NULL ? "--near" : NULL;
}

bool resolve_sources(struct cli *cli)
{
    static uint32_t warehouses[LIMIT_SOURCES];
    struct error error;
    bool has_sources = sources_option != NULL || request.pool != NULL;
    const char *dependent = option_that_needs_sources();
    if (!has_sources && dependent != NULL) {
        error_set(&error, "%s requires --sources or --pool", dependent);
        return cli_usage_error(cli, error.text);
    }
    if (has_sources && lines_warehouse != 0) {
        error_set(&error, "--warehouse and %s cannot be used together",
                  request.pool != NULL ? "--pool" : "--sources");
        return cli_usage_error(cli, error.text);
    }
    if (sources_option == NULL) {
        return true;
    }
    request.sources = warehouses;
    return resolve_warehouse_list(cli, "--sources", sources_option, warehouses, LIMIT_SOURCES,
                                  &request.source_count);
}
