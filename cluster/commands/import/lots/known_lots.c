/* known_lots.c - see known_lots.h. */
#include "known_lots.h"

#include <stdio.h>
#include <sys/param.h>

#include "cli/pages.h"
#include "cli/previous_release.h"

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

static bool read_keys(struct cli *cli, const struct lot_rows *rows, const hf_lot_key *keys,
                      size_t count)
{
    hf_v1_list_lots_request list = {.size = sizeof list};
    bool is_read = true;
    if (count == 1) {
        list.sku = keys->sku;
        list.lot = keys->lot;
    } else {
        list.keys = keys;
        list.keys_count = count;
    }
    for (struct pages pages = pages_of(nullptr, nullptr); pages_next(&pages);) {
        hf_v1_list_lots_response *page;
        list.page_token = pages.token;
        hf_verdict verdict = CLI_CALL(cli, hf_v1_list_lots(cli->client, &list, nullptr, &page));
        is_read = pages_accept(&pages, verdict, page);
        if (!is_read) {
            cli_fail_call(cli, verdict, page->message, nullptr);
        }
        for (size_t i = 0; is_read && i < page->count; i++) {
            remember(rows, page->items[i]);
        }
        pages.more = pages.more && page->count < count;
    }
    return is_read;
}

bool known_lots_read(struct cli *cli, const struct lot_rows *rows, const struct buffer *numbers)
{
    const uint32_t *wanted = (const void *)numbers->data;
    struct buffer unread = {};
    for (size_t i = 0; i < numbers->len / sizeof *wanted; i++) {
        struct known_lot *known = &lot_rows_lot(rows, wanted[i])->known;
        if (!known->is_read) {
            const hf_named_lot name = lot_rows_name(rows, wanted[i]);
            const hf_lot_key key = {.sku = name.sku, .lot = name.lot};
            buffer_append(&unread, &key, sizeof key);
            known->is_read = true;
        }
    }
    const hf_lot_key *keys = (const void *)unread.data;
    size_t count = unread.len / sizeof *keys;
    size_t batch = keys_per_read(cli, count);
    bool is_read = true;
    for (size_t first = 0; is_read && first < count; first += batch) {
        is_read = read_keys(cli, rows, keys + first, MIN(batch, count - first));
    }
    buffer_free(&unread);
    return is_read;
}
