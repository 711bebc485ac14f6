/* cost_file.c - see cost_file.h. */
#include "cost_file.h"

#include <inttypes.h>

#include "output/readable.h"

bool cost_file_read(struct cost_file *source, struct cli *cli)
{
    if (source->path == NULL) {
        return true;
    }
    if (!table_input_begin(&source->input, cli, source->path)) {
        return false;
    }
    struct table_file *file = table_input_open_or_fail(&source->input, cost_layouts);
    if (file == NULL) {
        return false;
    }
    struct line_errors errors = {0};
    bool ok = unit_costs_read(&source->costs, &source->input.import, file, &errors);
    if (!ok) {
        import_refuse_file(&source->input.import, &errors);
    }
    line_errors_free(&errors);
    table_file_close(file);
    return ok;
}

void cost_file_note_missing(const struct cost_file *source, struct cli *cli, uint64_t levels)
{
    if (levels > 0) {
        stdout_flush();
        cli_note(cli, "%s has no cost for %" PRIu64 " stock %s; the total leaves out their units",
                 source->path, levels, readable_plural(levels, "level", "levels"));
    }
}

void cost_file_free(struct cost_file *source)
{
    if (source->path != NULL) {
        table_input_end(&source->input);
        unit_costs_free(&source->costs);
    }
}
