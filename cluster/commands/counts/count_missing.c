/* count_missing.c - finds how many SKUs of a stocktake are still uncounted. The API calls a
 * stocktake a "count", so `count_id` identifies the stocktake. */
#include "count_missing.h"

#include <stdio.h>

#include "cli/pages.h"

/* The maximum number of pages to read. This usually keeps the scan under a second. */
#define PAGES_MAX 100

hf_verdict count_missing(struct cli *cli, const char *count_id, bool scan_until_found,
                         struct missing_skus *missing, struct error *message)
{
    struct pages pages = pages_of(NULL, NULL);
    hf_verdict verdict = HF_OK;
    *missing = (struct missing_skus){0};
    for (int page_number = 1; pages_next(&pages); page_number++) {
        hf_counted_list *page;
        verdict = CLI_CALL(cli, hf_list_count_lines(cli->client, count_id, HF_LINES_TO_COUNT,
                                                    LIMIT_PAGE_ROWS, pages.token, NULL, &page));
        pages_accept(&pages, verdict, page);
        missing->count += (int64_t)page->count;
        missing->more = pages.more;
        bool must_continue = scan_until_found && missing->count == 0;
        if (page_number >= PAGES_MAX && !must_continue) {
            pages.more = false;
        }
        error_set(message, "%s", page->message);
    }
    return verdict;
}

const char *count_missing_text(const struct missing_skus *missing, char out[READABLE_BYTES])
{
    char number[READABLE_BYTES];
    snprintf(out, READABLE_BYTES, "%.32s%s", readable_number(missing->count, number),
             missing->more ? " or more" : "");
    return out;
}
