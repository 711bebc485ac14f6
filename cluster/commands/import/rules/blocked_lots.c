/* blocked_lots.c - see blocked_lots.h. */
#include "blocked_lots.h"

#include <holdfast/messages.h>

#include "base/lot_names.h"
#include "cli/pages.h"

static struct buffer key_of(struct bytes sku, struct bytes lot)
{
    struct buffer key = {};
    buffer_append_bytes(&key, sku);
    buffer_append(&key, "", 1);
    buffer_append_bytes(&key, lot);
    return key;
}

void blocked_lots_add(struct blocked_lots *lots, struct bytes sku, struct bytes lot)
{
    struct buffer key = key_of(sku, lot);
    id_table_add(&lots->keys, buffer_bytes(&key));
    buffer_free(&key);
}

bool blocked_lots_has(const struct blocked_lots *lots, struct bytes sku, struct bytes lot)
{
    uint32_t number;
    struct buffer key = key_of(sku, lot);
    bool is_found = id_table_find(&lots->keys, buffer_bytes(&key), &number);
    buffer_free(&key);
    return is_found;
}

static struct buffer stem_key_of(struct bytes sku, struct bytes lot)
{
    struct lot_name plain;
    return key_of(sku, lot_name_stem(lot_name_plain(lot, &plain)));
}

static void add_recalled(struct blocked_lots *lots, const hf_v1_lot *lot)
{
    struct buffer key = stem_key_of(bytes_of_string(lot->sku), bytes_of_string(lot->lot));
    uint32_t previous_count = lots->recalled_stems.count;
    if (id_table_add(&lots->recalled_stems, buffer_bytes(&key)) == previous_count) {
        struct lot_name name = {.len = strnlen(lot->lot, sizeof name.text)};
        memcpy(name.text, lot->lot, name.len);
        buffer_append(&lots->recalled_names, &name, sizeof name);
    }
    buffer_free(&key);
}

struct bytes blocked_lots_find_recalled(const struct blocked_lots *lots, struct bytes sku,
                                        struct bytes lot)
{
    const struct lot_name *names = (const void *)lots->recalled_names.data;
    struct buffer key = stem_key_of(sku, lot);
    uint32_t number;
    bool is_found = id_table_find(&lots->recalled_stems, buffer_bytes(&key), &number);
    buffer_free(&key);
    return is_found ? bytes_of(names[number].text, names[number].len) : bytes_of(nullptr, 0);
}

bool blocked_lots_read(struct blocked_lots *lots, struct cli *cli, int64_t now_ms)
{
    if (lots->is_complete) {
        return true;
    }
    for (struct pages pages = pages_of(nullptr, nullptr); pages_next(&pages);) {
        const hf_v1_list_lots_request list = {
            .size = sizeof list, .page_size = LIMIT_PAGE_ROWS, .page_token = pages.token};
        hf_v1_list_lots_response *page;
        hf_verdict verdict = CLI_CALL(cli, hf_v1_list_lots(cli->client, &list, nullptr, &page));
        lots->is_complete = pages_accept(&pages, verdict, page);
        if (!lots->is_complete) {
            cli_fail_call(cli, verdict, page->message, nullptr);
        }
        for (size_t i = 0; lots->is_complete && i < page->count; i++) {
            const hf_v1_lot *lot = page->items[i];
            if (lot->recalled) {
                add_recalled(lots, lot);
            }
            if (lot->recalled || (lot->expires_at_ms != 0 && lot->expires_at_ms <= now_ms)) {
                blocked_lots_add(lots, bytes_of_string(lot->sku), bytes_of_string(lot->lot));
            }
        }
    }
    return lots->is_complete;
}

void blocked_lots_free(struct blocked_lots *lots)
{
    id_table_free(&lots->recalled_stems);
    buffer_free(&lots->recalled_names);
    id_table_free(&lots->keys);
}
