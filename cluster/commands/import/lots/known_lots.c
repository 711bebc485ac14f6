/* known_lots.c - see known_lots.h. */
#include "known_lots.h"

#include <assert.h>
#include <stdio.h>

#include "cli/pages.h"
#include "lot_reads.h"

/* A page costs less than this many lookups. The ledger may have far more lots than the file, so the
 * prefetch stops before it costs more than it can save. */
#define LOOKUPS_PER_PAGE 50

static void remember(const struct lot_rows *rows, const hf_v1_lot *record)
{
    struct file_lot *lot = lot_rows_find(rows, record->sku, record->lot);
    if (lot != NULL) {
        lot->known = (struct known_lot){.is_read = true,
                                        .exists = true,
                                        .is_recalled = record->recalled,
                                        .expires_at_ms = record->expires_at_ms};
        snprintf(lot->known.expires, sizeof lot->known.expires, "%s", record->expires);
    }
}

bool known_lots_prefetch(struct cli *cli, const struct lot_rows *rows, uint32_t lookups)
{
    uint32_t pages_left = lookups / LOOKUPS_PER_PAGE;
    if (pages_left == 0) {
        return true;
    }
    bool is_read = true;
    bool is_complete = false;
    struct pages pages = pages_of(NULL, NULL);
    while (pages_next(&pages)) {
        const hf_v1_list_lots_request list = {
            .size = sizeof list, .page_size = LIMIT_PAGE_ROWS, .page_token = pages.token};
        hf_v1_list_lots_response *page;
        hf_verdict verdict = CLI_CALL(cli, hf_v1_list_lots(cli->client, &list, NULL, &page));
        is_read = pages_accept(&pages, verdict, page);
        if (!is_read) {
            cli_fail_call(cli, verdict, page->message, NULL);
        }
        for (size_t i = 0; is_read && i < page->count; i++) {
            remember(rows, page->items[i]);
        }
        is_complete = is_read && !pages.more;
        pages.more = pages.more && --pages_left > 0;
    }
    /* Only a complete list shows that the other lots do not exist. */
    for (uint32_t i = 0; is_complete && i < lot_rows_count(rows); i++) {
        lot_rows_lot(rows, i)->known.is_read = true;
    }
    return is_read;
}

const struct known_lot *known_lot_read(struct cli *cli, const struct lot_rows *rows,
                                       const hf_named_lot *name)
{
    struct file_lot *lot = lot_rows_find(rows, name->sku, name->lot);
    assert(lot != NULL);
    if (!lot->known.is_read) {
        hf_v1_list_lots_response *page = read_lot_record(cli, name->sku, name->lot);
        if (page == NULL) {
            return NULL;
        }
        if (page->count > 0) {
            remember(rows, page->items[0]);
        }
        lot->known.is_read = true;
        hf_free(page);
    }
    return &lot->known;
}
