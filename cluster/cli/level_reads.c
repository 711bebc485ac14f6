/* level_reads.c - see level_reads.h. */
#include "level_reads.h"

#include <stdlib.h>
#include <sys/param.h>

#include "base/limits.h"
#include "pages.h"
#include "previous_release.h"

/* Reads all pages for up to LIMIT_PAGE_ROWS keys. */
typedef hf_verdict (*keys_reader)(struct level_read *read, const hf_stock_key *keys, size_t count,
                                  void *context);

static int compare_keys(const void *a, const void *b)
{
    return stock_keys_compare(*(const hf_stock_key *)a, *(const hf_stock_key *)b);
}

static hf_verdict read_in_batches(struct level_read *read, keys_reader read_keys, void *context)
{
    size_t count = read->levels.count;
    if (count == 0) {
        return HF_OK;
    }
    hf_stock_key *keys = memory_alloc(count * sizeof *keys);
    for (uint32_t i = 0; i < count; i++) {
        keys[i] = stock_keys_at(&read->levels, i);
    }
    qsort(keys, count, sizeof *keys, compare_keys);
    size_t batch = keys_per_read(read->cli, count);
    hf_verdict verdict = HF_OK;
    for (size_t first = 0; verdict == HF_OK && first < count; first += batch) {
        verdict = read_keys(read, keys + first, MIN(batch, count - first), context);
    }
    free(keys);
    return verdict;
}

/* ---- history ---- */

struct history_reader {
    hf_v1_list_history_request query;
    history_visit visit;
    void *user;
};

static hf_verdict read_history(struct level_read *read, const hf_stock_key *keys, size_t count,
                               void *context)
{
    struct cli *cli = read->cli;
    const struct history_reader *reader = context;
    hf_v1_list_history_request query = reader->query;
    hf_verdict verdict = HF_OK;
    if (count == 1) {
        query.sku = keys->sku;
        query.warehouse = keys->warehouse;
    } else {
        query.all_skus = query.by_stock_level = true;
        query.keys = keys;
        query.keys_count = count;
    }
    for (struct pages pages = pages_of(nullptr, nullptr); pages_next(&pages);) {
        hf_v1_list_history_response *page;
        query.page_token = pages.token;
        verdict = CLI_CALL(cli, hf_v1_list_history(cli->client, &query, read->options, &page));
        if (!pages_accept(&pages, verdict, page)) {
            error_set(&read->failure, "%s", page->message);
            continue;
        }
        read->incomplete_until_ms = MAX(read->incomplete_until_ms, page->incomplete_until_ms);
        for (size_t i = 0; i < page->count; i++) {
            const hf_v1_history_row *row = page->items[i];
            uint32_t level;
            if (stock_keys_find(&read->levels, row->sku, row->warehouse, &level)) {
                reader->visit(reader->user, level, row);
            }
        }
    }
    return verdict == HF_SKU_NOT_FOUND ? HF_OK : verdict;
}

hf_verdict level_read_history(struct level_read *read, int64_t since_ms, int64_t until_ms,
                              history_visit visit, void *user)
{
    struct history_reader reader = {.query = {.size = sizeof reader.query,
                                              .page_size = LIMIT_PAGE_ROWS,
                                              .since_ms = since_ms,
                                              .until_ms = until_ms},
                                    .visit = visit,
                                    .user = user};
    return read_in_batches(read, read_history, &reader);
}

unsigned history_age_group(int64_t now_ms, int64_t since_ms)
{
    unsigned group = 0;
    for (int64_t hours = (now_ms - since_ms) / 3600000; hours > 0; hours /= 2) {
        group++;
    }
    return group;
}

/* ---- lots ---- */

static struct level_lot_rows *lots_at(const struct level_read *read, uint32_t level)
{
    return (struct level_lot_rows *)(void *)read->lots.data + level;
}

static bool is_same_level(const hf_v1_lot_stock *a, const hf_v1_lot_stock *b)
{
    return a->warehouse == b->warehouse && strcmp(a->sku, b->sku) == 0;
}

/* The node never splits a stock level between pages. */
static void index_lots(const struct level_read *read, const hf_v1_list_lot_stock_response *page)
{
    for (size_t first = 0, end = 0; first < page->count; first = end) {
        const hf_v1_lot_stock *row = page->items[first];
        uint32_t level;
        while (end < page->count && is_same_level(page->items[end], row)) {
            end++;
        }
        if (stock_keys_find(&read->levels, row->sku, row->warehouse, &level)) {
            *lots_at(read, level) =
                (struct level_lot_rows){page->items + first, end - first, page->log_index};
        }
    }
}

static hf_verdict read_lots(struct level_read *read, const hf_stock_key *keys, size_t count, void *)
{
    struct cli *cli = read->cli;
    hf_v1_list_lot_stock_request query = {.size = sizeof query, .page_size = LIMIT_PAGE_ROWS};
    hf_verdict verdict = HF_OK;
    if (count == 1) {
        query.sku = keys->sku;
        query.warehouse = keys->warehouse;
    } else {
        query.keys = keys;
        query.keys_count = count;
    }
    struct pages pages = pages_of(nullptr, nullptr);
    pages.caller_frees_pages = true;
    while (pages_next(&pages)) {
        hf_v1_list_lot_stock_response *page;
        query.page_token = pages.token;
        verdict = CLI_CALL(cli, hf_v1_list_lot_stock(cli->client, &query, read->options, &page));
        void *owner = page;
        buffer_append(&read->pages, (const void *)&owner, sizeof owner);
        if (pages_accept(&pages, verdict, page)) {
            index_lots(read, page);
        } else {
            error_set(&read->failure, "%s", page->message);
        }
    }
    return verdict;
}

hf_verdict level_read_lots(struct level_read *read)
{
    for (uint32_t i = 0; i < read->levels.count; i++) {
        buffer_append(&read->lots, &(struct level_lot_rows){}, sizeof(struct level_lot_rows));
    }
    return read_in_batches(read, read_lots, nullptr);
}

struct level_lot_rows level_read_lots_of(const struct level_read *read, const hf_v1_stock *stock)
{
    uint32_t level;
    return stock_keys_find(&read->levels, stock->sku, stock->warehouse, &level)
               ? *lots_at(read, level)
               : (struct level_lot_rows){};
}

/* ---- the end of a read ---- */

bool level_read_accept(const struct level_read *read, hf_verdict verdict)
{
    if (verdict != HF_OK) {
        cli_fail_call(read->cli, verdict, read->failure.text, nullptr);
    }
    return verdict == HF_OK;
}

void level_read_free(struct level_read *read)
{
    void **pages = (void **)(void *)read->pages.data;
    for (size_t i = 0; i < read->pages.len / sizeof(void *); i++) {
        hf_free(pages[i]);
    }
    buffer_free(&read->pages);
    buffer_free(&read->lots);
    id_table_free(&read->levels);
}
