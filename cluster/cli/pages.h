/*
 * pages.h - replies to reads, and lists that come page by page. A list that is only printed is
 * declared as a struct listing. Other code iterates:
 *
 *     struct pages pages = pages_of(verb, stdout);
 *     hf_order_list *page;
 *     while (pages_next(&pages)) {
 *         hf_verdict verdict = VERB_CALL(verb, hf_list_orders(..., pages.token, ..., &page));
 *         if (pages_take(&pages, verdict, page)) { ... }
 *     }
 *
 * Every reply to a read begins like hf_warehouse_list up to age_ms, and every page up to
 * next_page_token. A page is freed when the next one arrives, or at the end.
 */
#ifndef CLUSTER_PAGES_H
#define CLUSTER_PAGES_H

#include <stdio.h>

#include "output/table.h"
#include "verb.h"

/* Takes the reply to a single read, and sets the exit code. Returns false after reporting an error;
 * a refusal is a reply. JSON includes the reply's age, so it is noted only for a table. */
bool reply_take(struct verb *verb, hf_verdict verdict, const void *reply);

struct pages {
    struct verb *verb; /* reports errors and notes each page; NULL: the caller does */
    FILE *out;         /* the list ends when writing to this fails; may be NULL */
    const char *token; /* of the next page */
    bool more;         /* the caller may change this */
    bool are_kept;     /* the caller frees all pages, after the end */
    void *last;        /* private */
};

struct pages pages_of(struct verb *verb, FILE *out);
/* Is there another page to fetch? */
bool pages_next(struct pages *pages);
/* Returns true for HF_OK. Any other verdict ends the list; the caller reports a refusal. */
bool pages_take(struct pages *pages, hf_verdict verdict, void *page);

struct listing {
    /* Calls the library with verb->reading.options. `page` is the call's `out` argument. */
    hf_verdict (*fetch)(struct verb *verb, const char *token, void *page);
    const char *const *headings;
    /* Adds one item of the page to the table, or prints it as JSON if `table` is NULL. */
    void (*print)(struct table *table, const void *page, size_t at);
    /* Reports a refusal. NULL: the call has none. */
    void (*refuse)(struct verb *verb, hf_verdict verdict);
};

/* Prints all pages. The subcommand is connected. */
void listing_print(struct verb *verb, const struct listing *listing);

#endif
