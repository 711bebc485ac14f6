/* actor_scan.c - see actor_scan.h. */
#include "actor_scan.h"

#include <stdlib.h>

#include "base/limits.h"
#include "history_rows.h"

enum {
    /* They cost about four times as much as one page in log order. */
    PAGES_PER_TURN = 20,
    /* A row takes about 1 kB. */
    MAX_ROWS = 100000,
};

static int oldest_first(const void *a, const void *b)
{
    return history_row_compare(*(const hf_v1_history_row *const *)a,
                               *(const hf_v1_history_row *const *)b);
}

static int newest_first(const void *a, const void *b)
{
    return -oldest_first(a, b);
}

/* Takes ownership of the page. Rows from after the start of the scan are dropped, because the
 * levels that were read earlier lack theirs. */
static void keep_page(struct actor_scan *scan, hf_v1_list_history_response *page)
{
    if (scan->token == NULL) {
        scan->first_index = page->log_index;
    }
    free(scan->token);
    scan->token = memory_strdup(page->next_page_token);
    if (page->count == 0) {
        hf_free(page);
        return;
    }
    void *owner = page;
    buffer_append(&scan->pages, (const void *)&owner, sizeof owner);
    scan->rows = (const hf_v1_history_row **)memory_realloc(
        (void *)scan->rows, (scan->count + page->count) * sizeof(void *));
    for (size_t i = 0; i < page->count; i++) {
        if (page->items[i]->log_index <= scan->first_index) {
            scan->rows[scan->count++] = page->items[i];
        }
    }
}

/* A failure is not reported: the search in log order still gives the whole result, or reports its
 * own failure. */
static bool read_page(struct actor_scan *scan)
{
    struct cli *cli = scan->cli;
    const hf_v1_list_history_request request = {.size = sizeof request,
                                                .page_size = LIMIT_PAGE_ROWS,
                                                .page_token = scan->token,
                                                .all_skus = true,
                                                .by_stock_level = true,
                                                .warehouse = scan->filter->warehouse,
                                                .actor = scan->filter->actor,
                                                .since_ms = scan->filter->since_ms,
                                                .until_ms = scan->filter->until_ms};
    hf_v1_list_history_response *page;
    hf_verdict verdict =
        CLI_CALL(cli, hf_v1_list_history(cli->client, &request, &cli->reading.options, &page));
    if (verdict != HF_OK) {
        hf_free(page);
        return false;
    }
    cli_record_reply(cli, page->log_index, page->age_ms);
    keep_page(scan, page);
    return true;
}

bool actor_scan_advance(struct actor_scan *scan)
{
    if (scan->filter->sku != NULL || scan->filter->actor == NULL) {
        return false;
    }
    for (int i = 0; i < PAGES_PER_TURN && !scan->is_abandoned; i++) {
        if (!read_page(scan) || scan->count > MAX_ROWS) {
            actor_scan_free(scan);
            *scan = (struct actor_scan){.filter = scan->filter, .is_abandoned = true};
        } else if (scan->token[0] == '\0') {
            if (scan->count > 0) {
                qsort((void *)scan->rows, scan->count, sizeof(void *),
                      scan->filter->newest_first ? newest_first : oldest_first);
            }
            return true;
        }
    }
    return false;
}

void actor_scan_free(struct actor_scan *scan)
{
    void **pages = (void **)(void *)scan->pages.data;
    for (size_t i = 0; i < scan->pages.len / sizeof(void *); i++) {
        hf_free(pages[i]);
    }
    buffer_free(&scan->pages);
    free((void *)scan->rows);
    free(scan->token);
}
