/* recent_counts.c - see recent_counts.h. */
#include "recent_counts.h"

#include <holdfast/messages.h>

#include "cli/pages.h"
#include "files/stock_keys.h"

static struct counted_level *level_at(const struct recent_counts *counts, uint32_t number)
{
    return (struct counted_level *)(void *)counts->levels.data + number;
}

static void add_line(struct recent_counts *counts, const hf_v1_count *count,
                     const hf_v1_count_line_status *line)
{
    uint32_t next_number = counts->keys.count;
    uint32_t number = stock_keys_add(&counts->keys, bytes_of_string(line->sku), count->warehouse);
    if (number == next_number) { /* the stock level is new, and got the next number */
        buffer_append(&counts->levels, &(struct counted_level){0}, sizeof(struct counted_level));
    }
    struct counted_level *level = level_at(counts, number);
    if (line->posted && line->counted_at_ms > level->counted_at_ms) {
        level->counted_at_ms = line->counted_at_ms;
    }
    if (!line->posted && count->state == HF_COUNT_OPEN) {
        level->is_in_open_count = true;
    }
}

/* Adds the counted or the uncounted lines of a stock count, depending on `which`. If the count was
 * purged after it was listed, the ledger refuses the query. */
static void add_lines(struct recent_counts *counts, struct cli *cli, const hf_v1_count *count,
                      hf_count_lines which)
{
    struct pages pages = pages_of(cli, NULL);
    while (pages_next(&pages)) {
        hf_counted_list *page;
        hf_verdict verdict =
            CLI_CALL(cli, hf_list_count_lines(cli->client, count->count_id, which, LIMIT_PAGE_ROWS,
                                              pages.token, &cli->reading.options, &page));
        bool is_read = pages_accept(&pages, verdict, page);
        for (size_t i = 0; is_read && i < page->count; i++) {
            const hf_counted_line *line = &page->items[i];
            const hf_v1_count_line_status status = {
                .sku = line->sku, .counted_at_ms = line->counted_at_ms, .posted = line->posted};
            add_line(counts, count, &status);
        }
    }
}

static void add_count(struct recent_counts *counts, struct cli *cli, const hf_v1_count *count)
{
    bool is_open = count->state == HF_COUNT_OPEN;
    bool has_all_lines = count->lines_count > 0 && !(is_open && count->whole);
    id_table_add(&counts->ids, bytes_of_string(count->count_id));
    if (has_all_lines) {
        for (size_t i = 0; i < count->lines_count; i++) {
            add_line(counts, count, count->lines[i]);
        }
        return;
    }
    /* Read the uncounted lines first, so that a line that is counted meanwhile is not missed. */
    if (is_open) {
        add_lines(counts, cli, count, HF_LINES_TO_COUNT);
    }
    /* Only posted lines matter in a closed count. */
    if ((is_open || count->totals->posted > 0) && cli->exit_code == EXIT_CODE_DONE) {
        add_lines(counts, cli, count, HF_LINES_COUNTED);
    }
}

bool recent_counts_read(struct recent_counts *counts, struct cli *cli, uint32_t warehouse)
{
    struct pages pages = pages_of(cli, NULL);
    while (pages_next(&pages)) {
        const hf_v1_list_counts_request query = {.size = sizeof query,
                                                 .page_size = LIMIT_PAGE_ROWS,
                                                 .page_token = pages.token,
                                                 .with_lines = true};
        hf_v1_list_counts_response *page;
        hf_verdict verdict =
            CLI_CALL(cli, hf_v1_list_counts(cli->client, &query, &cli->reading.options, &page));
        bool is_read = pages_accept(&pages, verdict, page);
        for (size_t i = 0; is_read && i < page->count && cli->exit_code == EXIT_CODE_DONE; i++) {
            if (warehouse == 0 || page->items[i]->warehouse == warehouse) {
                add_count(counts, cli, page->items[i]);
            }
        }
        pages.more = pages.more && cli->exit_code == EXIT_CODE_DONE;
    }
    return cli->exit_code == EXIT_CODE_DONE;
}

struct counted_level recent_counts_of(const struct recent_counts *counts, const char *sku,
                                      uint32_t warehouse)
{
    uint32_t number;
    if (!stock_keys_find(&counts->keys, sku, warehouse, &number)) {
        return (struct counted_level){0};
    }
    return *level_at(counts, number);
}

bool recent_counts_have_id(const struct recent_counts *counts, const char *count_id)
{
    uint32_t number;
    return id_table_find(&counts->ids, bytes_of_string(count_id), &number);
}

void recent_counts_free(struct recent_counts *counts)
{
    id_table_free(&counts->ids);
    id_table_free(&counts->keys);
    buffer_free(&counts->levels);
}
