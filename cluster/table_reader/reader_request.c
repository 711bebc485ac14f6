/* reader_request.c - parses the request that a node passes to `holdfast --read-table` when a user
 * uploads a file in the web console. Standard input holds the request as one line of JSON, followed
 * by the file. See reader_request.h. */
#include "reader_request.h"

#include <stdlib.h>
#include <unistd.h>

#include "cli/warehouse_names.h"
#include "files/cell_time.h"

/* The version of the request and its reply. Raise it with each incompatible change. The versions
 * can differ after an upgrade: a node that has not been restarted still serves the old console, but
 * runs the newly installed `holdfast` to read files. */
#define PROTOCOL       2
#define MAX_LINE_BYTES (1u << 20)

/* Reads the request line byte by byte, so that it consumes nothing of the file that follows. */
static json_t *read_line(struct error *error)
{
    struct buffer line = {0};
    json_error_t why;
    char byte = '\0';
    while (byte != '\n' && line.len < MAX_LINE_BYTES && read(STDIN_FILENO, &byte, 1) == 1) {
        buffer_append(&line, &byte, 1);
    }
    json_t *json = json_loadb((const char *)line.data, line.len, JSON_REJECT_DUPLICATES, &why);
    buffer_free(&line);
    if (json == NULL) {
        error_set(error, "the request is not valid JSON, or is longer than 1 MiB");
    }
    return json;
}

static bool take_purpose(struct reader_request *request, const char *name, struct error *error)
{
    static const char *const names[] = {[READER_IMPORT] = "import",
                                        [READER_COUNT] = "count",
                                        [READER_COSTS] = "costs",
                                        [READER_WORKBOOK] = "workbook"};
    for (size_t i = 0; i < sizeof names / sizeof *names; i++) {
        if (strcmp(names[i], name) == 0) {
            request->purpose = (enum reader_purpose)i;
            return true;
        }
    }
    return error_set(error, "the request's purpose must be import, count, costs or workbook");
}

static bool take_warehouses(const json_t *warehouses, struct error *error)
{
    warehouse_names_preset();
    for (size_t i = 0; i < json_array_size(warehouses); i++) {
        json_int_t number;
        const char *name;
        int failure = json_unpack(json_array_get(warehouses, i), "{s:I, s:s}", "warehouse", &number,
                                  "name", &name);
        if (failure != 0 || number < 1 || number > UINT32_MAX) {
            return error_set(error, "a warehouse in the request lacks a valid number or a name");
        }
        if (name[0] != '\0') {
            warehouse_names_add((uint32_t)number, name);
        }
    }
    return true;
}

/* `lots` may be NULL. */
static bool take_blocked_lots(const json_t *lots, struct blocked_lots *blocked, struct error *error)
{
    blocked->is_complete = true;
    for (size_t i = 0; i < json_array_size(lots); i++) {
        const char *sku;
        const char *lot;
        if (json_unpack(json_array_get(lots, i), "{s:s, s:s}", "sku", &sku, "lot", &lot) != 0) {
            return error_set(error, "a blocked lot in the request lacks its SKU or its name");
        }
        blocked_lots_add(blocked, bytes_of_string(sku), bytes_of_string(lot));
    }
    return true;
}

static bool take_zone(const json_t *zones, struct error *error)
{
    for (size_t i = 0; i < json_array_size(zones); i++) {
        const char *zone = json_string_value(json_array_get(zones, i));
        if (zone != NULL && cell_time_set_zone(zone, error)) {
            return true;
        }
    }
    return error_set(error, "the request has no known time zone");
}

/* Turns the options into arguments, so that they are checked like those of the command line. */
static bool make_arguments(struct reader_request *request, json_t *options, struct error *error)
{
    request->arguments = memory_zalloc((json_object_size(options) + 1) * sizeof(char *));
    for (void *at = json_object_iter(options); at != NULL;
         at = json_object_iter_next(options, at)) {
        const json_t *value = json_object_iter_value(at);
        struct buffer argument = {0};
        if (!json_is_true(value) && !json_is_string(value)) {
            return error_set(error, "an option in the request is neither text nor true");
        }
        buffer_printf(&argument, "--%s", json_object_iter_key(at));
        if (json_is_string(value)) {
            buffer_printf(&argument, "=%s", json_string_value(value));
        }
        buffer_append(&argument, "", 1);
        request->arguments[request->argument_count++] = (char *)argument.data;
    }
    return true;
}

static bool parse_arguments(const struct reader_request *request, struct table_input *input,
                            struct error *error)
{
    /* The request must not name files or servers. The global options do, so they are not
     * accepted. */
    static const struct command_option no_options[] = {{.kind = OPTION_END}};
    const struct command_syntax syntax = {
        .name = "import",
        .operands = "",
        .options = OPTIONS(TABLE_INPUT_OPTIONS(*input), IMPORT_ROW_OPTIONS(*input)),
        .common = no_options,
    };
    struct arguments parsed;
    return arguments_parse(&syntax, (int)request->argument_count, request->arguments, &parsed,
                           error) &&
           arguments_check_rules(&syntax, error);
}

bool reader_request_read(struct reader_request *request, struct table_input *input,
                         struct error *error)
{
    const char *purpose;
    json_t *options;
    json_t *zones;
    json_t *warehouses;
    json_error_t why;
    request->json = read_line(error);
    if (request->json == NULL) {
        return false;
    }
    if (json_integer_value(json_object_get(request->json, "protocol")) != PROTOCOL) {
        return error_set(error, "the console and the installed program holdfast are of different "
                                "releases; restart the node, and reload this page");
    }
    if (json_unpack_ex(request->json, &why, 0, "{s:s, s:s, s:o, s:o, s:o}", "name", &request->name,
                       "purpose", &purpose, "options", &options, "zones", &zones, "warehouses",
                       &warehouses) != 0) {
        return error_set(error, "the request is invalid: %s", why.text);
    }
    request->summary = json_object_get(request->json, "summary");
    return take_purpose(request, purpose, error) && take_warehouses(warehouses, error) &&
           take_blocked_lots(json_object_get(request->json, "blockedLots"), &input->blocked_lots,
                             error) &&
           take_zone(zones, error) && make_arguments(request, options, error) &&
           parse_arguments(request, input, error);
}

void reader_request_free(struct reader_request *request)
{
    for (size_t i = 0; i < request->argument_count; i++) {
        free(request->arguments[i]);
    }
    free((void *)request->arguments);
    json_decref(request->json);
}
