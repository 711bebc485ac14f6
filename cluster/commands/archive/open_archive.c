/*
 * open_archive.c - opens an archive for a subcommand, and reports its errors. See open_archive.h.
 */
#include "open_archive.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

#include "archive/divergence.h"

const char *timeline_text(uint64_t id, char text[TIMELINE_TEXT_BYTES])
{
    text[0] = '\0';
    if (id != 0) {
        snprintf(text, TIMELINE_TEXT_BYTES, "%016" PRIx64, id);
    }
    return text;
}

bool parse_timeline(struct cli *cli, const char *text, uint64_t *id)
{
    size_t len = strlen(text);
    bool is_hex = len == TIMELINE_TEXT_BYTES - 1 && strspn(text, "0123456789abcdefABCDEF") == len;
    *id = is_hex ? strtoull(text, NULL, 16) : 0;
    return *id != 0 || cli_fail(cli, EXIT_CODE_USAGE,
                                "'%.40s' is not a timeline: use the 16 hexadecimal digits that "
                                "`holdfast archive list` shows",
                                text);
}

bool fail_with_archive_error(struct cli *cli, const struct error *error)
{
    /* Damage counts as a failed check. An unclassified error counts as an unreachable archive. All
     * other kinds count as wrong usage. */
    enum exit_code code = EXIT_CODE_USAGE;
    if (error->kind == ERROR_DAMAGED) {
        code = EXIT_CODE_REFUSED;
    } else if (error->kind == ERROR_OTHER) {
        code = EXIT_CODE_UNREACHED;
    }
    return cli_fail(cli, code, "%s", error->text);
}

static void report_retry(void *cli, const char *failure)
{
    cli_note(cli, "%s; retrying", failure);
}

void with_archive(struct cli *cli, void (*use)(struct cli *cli, struct archive_store *store,
                                               const struct archive_catalog *catalog))
{
    struct error error;
    struct archive_catalog catalog = {0};
    struct archive_store *store = archive_store_open(cli->arguments.operands[0], &error);
    if (store != NULL) {
        archive_store_retry_reads(store, report_retry, cli);
    }
    if (store != NULL && archive_catalog_load(store, &catalog, &error) &&
        archive_divergence_find(store, &catalog, &error)) {
        use(cli, store, &catalog);
    } else {
        fail_with_archive_error(cli, &error);
    }
    archive_catalog_free(&catalog);
    archive_store_close(store);
}
