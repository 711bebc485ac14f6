/* table_input.c - see table_input.h. */
#include "table_input.h"

#include "cli/command_time.h"
#include "cli/moment.h"
#include "files/cell_time.h"
#include "output/readable.h"
#include "shopify_orders.h"

/* Parses --as-of. Its meaning depends on --zone and --dates, so apply those options first. */
static bool take_as_of(struct import *import, const char *as_of)
{
    struct cli *cli = import->cli;
    struct error error;
    int64_t now_ms = clock_wall_ms();
    if (as_of == NULL) {
        return true;
    }
    bool good = moment_parse(as_of, MOMENT_PAST, now_ms, &import->as_of_ms, &error);
    if (good && import->as_of_ms > now_ms + IMPORT_AHEAD_MS) {
        good = error_set(&error, "is in the future; check the time zone (--zone)");
    }
    int64_t start_ms;
    int64_t end_ms;
    if (good && moment_parse_day(as_of, now_ms, &start_ms, &end_ms)) {
        char time[READABLE_BYTES];
        readable_time(start_ms, time);
        return cli_fail(cli, EXIT_CODE_USAGE,
                        "--as-of \"%s\" has no time of day, so that day's sales and deliveries "
                        "could count twice; give the time of the export, or use --as-of \"%.10s "
                        "00:00\" for the start of the day",
                        as_of, time);
    }
    return good || cli_fail(cli, EXIT_CODE_USAGE, "--as-of \"%s\" %s", as_of, error.text);
}

bool table_input_begin(struct table_input *input, struct cli *cli, const char *path)
{
    struct import *import = &input->import;
    struct error error;
    input->path = path;
    input->form.offered = &input->offered;
    input->form.headings = &input->headings;
    input->locations.cli = cli;
    import->cli = cli;
    import->name = strcmp(path, "-") == 0 ? "standard input" : path;
    import->form = &input->form;
    import->locations = &input->locations;
    import->blocked_lots = &input->blocked_lots;
    cell_time_set_date_order((enum date_order)input->date_order);
    if (input->zone != NULL && !cell_time_set_zone(input->zone, &error)) {
        return cli_fail(cli, EXIT_CODE_USAGE, "--zone: %s", error.text);
    }
    if (!locations_check_options(&input->locations, &error)) {
        return cli_fail(cli, EXIT_CODE_USAGE, "%s", error.text);
    }
    bool good = take_as_of(import, input->as_of) &&
                net_figure_parse(cli, &input->net_options, &import->net);
    import->now_ms = clock_wall_ms();
    return good;
}

struct table_file *table_input_open_path(const struct import *import, const char *path,
                                         const struct table_layout *const *layouts,
                                         struct line_errors *line_errors)
{
    struct error error;
    struct table_file *file = table_file_open_as(path, import->name, layouts, import->form, &error);
    if (!shopify_orders_check_use(file, import->name, import->form, import->confirm, &error)) {
        table_file_close(file);
        file = NULL;
    }
    if (file == NULL) {
        line_errors_add_with(line_errors, 0, error.text, import->form->offered);
    }
    return file;
}

struct table_file *table_input_open(struct table_input *input,
                                    const struct table_layout *const *layouts,
                                    struct line_errors *line_errors)
{
    return table_input_open_path(&input->import, input->path, layouts, line_errors);
}

struct table_file *table_input_open_or_fail(struct table_input *input,
                                            const struct table_layout *const *layouts)
{
    struct line_errors errors = {0};
    struct table_file *file = table_input_open(input, layouts, &errors);
    if (file == NULL) {
        cli_fail(input->import.cli, EXIT_CODE_USAGE, "%s", errors.first[0].text);
    }
    line_errors_free(&errors);
    return file;
}

void table_input_end(struct table_input *input)
{
    blocked_lots_free(&input->blocked_lots);
    locations_free(&input->locations);
    id_table_free(&input->headings);
    remedies_free(&input->offered);
}
