/*
 * pages.h - a list that comes page by page.
 *
 *     struct pages pages = pages_of(verb, &reading, stdout);
 *     hf_order_list *page;
 *     while (pages_next(&pages)) {
 *         verb_wait(verb);
 *         hf_verdict verdict = verb_waited(
 *             verb, hf_list_orders(verb->client, ..., pages.token, &reading.options, &page));
 *         if (PAGES_TAKE(&pages, verdict, page)) {
 *             PAGES_PRINT(&pages, &table, page, tabulate_order, render_order); or what else there
 * is
 *         }
 *     }
 *
 * Ownership: a page is freed when the next one is there, or at the end; with `are_kept` the caller
 * frees them all, after the end.
 */
#ifndef CLUSTER_PAGES_H
#define CLUSTER_PAGES_H

#include <stdio.h>

#include "output/json.h"
#include "output/table.h"
#include "reading.h"

struct pages {
    struct verb *verb;       /* that fails where there is no answer; NULL: the caller sees to it */
    struct reading *reading; /* that notes each page; may be NULL */
    FILE *out;               /* whoever closes this pipe has seen enough; NULL: nobody can */
    const char *token;       /* of the next page: for the call */
    bool more;               /* to be asked for; the caller may say otherwise */
    bool are_kept;
    /* private: */
    void *last; /* has the token */
    struct buffer line;
};

struct pages pages_of(struct verb *verb, struct reading *reading, FILE *out);

/* Is there another page to be asked for? */
bool pages_next(struct pages *pages);

/* What every page tells of itself. */
struct page_facts {
    const char *message;
    const char *next_page_token;
    uint64_t log_index;
    int64_t age_ms;
};
/* The answer. True: it is HF_OK, and there are items to be looked at. A refusal is the caller's to
 * tell; whatever it is, the list ends with it. */
#define PAGES_TAKE(pages, verdict, page)                                                           \
    pages_take((pages), (verdict), (page),                                                         \
               (struct page_facts){(page)->message, (page)->next_page_token, (page)->log_index,    \
                                   (page)->age_ms})
bool pages_take(struct pages *pages, hf_verdict verdict, void *page, struct page_facts facts);

/* Each item of a page as a row of the table or as a line of JSON, whichever was asked for. The two
 * functions get the table or the JSON, and the item. */
#define PAGES_PRINT(pages, table, page, tabulate, render)                                          \
    do {                                                                                           \
        for (size_t item = 0; item < (page)->count; item++) {                                      \
            if ((pages)->verb->output == OUTPUT_TABLE) {                                           \
                tabulate((table), &(page)->items[item]);                                           \
            } else {                                                                               \
                struct json json = json_into(&(pages)->line);                                      \
                render(&json, &(page)->items[item]);                                               \
                verb_print_line(&(pages)->line);                                                   \
            }                                                                                      \
        }                                                                                          \
        if ((pages)->verb->output == OUTPUT_TABLE) {                                               \
            table_flush(table);                                                                    \
        }                                                                                          \
    } while (0)

#endif
