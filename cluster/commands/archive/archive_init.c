/*
 * archive_init.c - `holdfast archive init DEST`: creates an empty archive. The archiver does not do
 * that in a directory, which could be the mount point of a missing volume.
 */
#include "archive/maintain.h"
#include "cli/subcommand.h"
#include "open_archive.h"
#include "output/table.h"

static void put_result(struct json *json, const char *destination)
{
    json_object_begin(json);
    json_field_text(json, "destination", destination);
    json_object_end(json);
}

static void run_init(struct cli *cli)
{
    struct error error;
    struct archive_catalog catalog = {0};
    struct archive_store *store = archive_store_open(cli->arguments.operands[0], &error);
    /* Loading the catalog refuses an archive of a newer format. */
    if (store == NULL || !archive_create(store, &error) ||
        !archive_catalog_load(store, &catalog, &error)) {
        fail_with_archive_error(cli, &error);
    } else if (cli->output == OUTPUT_JSON) {
        PRINT_JSON(put_result, archive_store_name(store));
    } else {
        printf("The archive %s is ready for the archiver.\n", archive_store_name(store));
    }
    archive_catalog_free(&catalog);
    archive_store_close(store);
}

const struct subcommand archive_init_subcommand = {
    .name = "archive init",
    .title = "Create an empty archive in a directory",
    .operands = "DEST",
    .summary = "Create an empty archive. Run it once for a directory, as the archiver's user and "
               "with its volume mounted. A bucket does not need it.",
    .details = "DEST must be empty or not exist, and its parent must exist. An existing archive is "
               "left unchanged.",
    .examples = "holdfast archive init /mnt/backup/holdfast\n",
    .run = run_init,
};
