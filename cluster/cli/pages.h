/*
 * pages.h - handles the replies to reads, including paginated lists.
 *
 * A subcommand that only prints a list declares a struct listing. Other code iterates over the
 * pages:
 *
 *     struct pages pages = pages_of(cli, stdout);
 *     hf_order_list *page;
 *     while (pages_next(&pages)) {
 *         hf_verdict verdict = CLI_CALL(cli, hf_list_orders(..., pages.token, ..., &page));
 *         if (pages_accept(&pages, verdict, page)) { ... }
 *     }
 *
 * A page is freed when the next page arrives or the iteration ends.
 *
 * These functions accept any type of reply, because all replies to reads begin with the same
 * members: verdict, message, attempts, log_index and age_ms. In a page, the next members are count,
 * items and next_page_token. hf_warehouse_list is an example.
 */
#ifndef CLUSTER_PAGES_H
#define CLUSTER_PAGES_H

#include <stdio.h>

#include "cli.h"
#include "output/table.h"

/* Handles the reply to a single read, and sets the exit code. If the call failed, reports the error
 * and returns false. A refusal by the ledger is not a failure. The reply's age_ms (how stale its
 * data may be) is saved in `cli` only for table output, because JSON output already includes that
 * field. */
bool reply_accept(struct cli *cli, hf_verdict verdict, const void *reply);

struct pages {
    /* Used to report errors and to save each page's age_ms. If NULL, the caller does both. */
    struct cli *cli;
    FILE *out;               /* the iteration stops if writing to this stream fails; may be NULL */
    const char *token;       /* the token of the next page */
    bool more;               /* true if another page follows; the caller may override this */
    bool caller_frees_pages; /* if true, the caller frees all pages after the iteration */
    void *last;              /* private */
};

struct pages pages_of(struct cli *cli, FILE *out);
/* Returns true if there is another page to fetch. */
bool pages_next(struct pages *pages);
/* Takes ownership of a fetched page. Returns true if the verdict is HF_OK. Any other verdict ends
 * the iteration. The caller must report a refusal. */
bool pages_accept(struct pages *pages, hf_verdict verdict, void *page);

struct listing {
    /* Fetches one page, using `cli->reading.options`. `page` is the `out` argument of the library
     * call. */
    hf_verdict (*fetch)(struct cli *cli, const char *token, void *page);
    const char *const *headings;
    /* Adds one item of the page to the table, or prints it as JSON if `table` is NULL. */
    void (*print)(struct table *table, const void *page, size_t at);
    /* Reports a refusal. NULL if the ledger never refuses this call. */
    void (*refuse)(struct cli *cli, hf_verdict verdict);
};

/* Fetches and prints all pages. The subcommand must already be connected. */
void listing_print(struct cli *cli, const struct listing *listing);

#endif
