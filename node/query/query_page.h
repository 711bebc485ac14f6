/*
 * query_page.h - a page of a list. It packs its rows as they are visited; one row more than the
 * page tells that there is a next page. Private to the files that answer lists.
 */
#ifndef NODE_QUERY_PAGE_H
#define NODE_QUERY_PAGE_H

#include "base/limits.h"
#include "page_token.h"
#include "query_parts.h"
#include "requests/reply.h"

struct page {
    struct query_run *run;
    uint32_t size;
    uint32_t rows;
    uint32_t records;   /* that were looked at */
    bool low_only;      /* of stocks */
    bool retired_too;   /* of stocks */
    uint32_t warehouse; /* of stocks; 0: any */
    bool overcommitted_only;
    char *next_token; /* cursor after the last row of the page, or the last record that was looked
                         at; used only if there may be more */
    bool more;
};

static inline struct page page_of(struct query_run *run, int32_t page_size)
{
    return (struct page){.run = run,
                         .size = page_size != 0 ? (uint32_t)page_size : DEFAULT_PAGE_ROWS};
}

/* True if the row belongs to the page, which then has one row more. */
static inline bool page_takes(struct page *page, struct bytes cursor)
{
    if (page->rows == page->size) {
        page->more = true;
        return false;
    }
    page->rows++;
    if (page->rows == page->size) {
        page->next_token = page_token_encode(page->run->arena, cursor);
    }
    return true;
}

/* Packs what a response tells beside its rows. `stopped`: where the ledger has ended the list for
 * its work, empty if it has not; freed. NULL: it always goes through the whole list. */
#define PAGE_ANSWER(page, stopped, response)                                                       \
    page_answer((page), (stopped), &(response)->base, &(response)->log_index, &(response)->age,    \
                &(response)->next_page_token)
static inline void page_answer(const struct page *page, struct buffer *stopped,
                               const ProtobufCMessage *response, uint64_t *log_index,
                               Google__Protobuf__Duration **age, char **next_page_token)
{
    struct query_run *run = page->run;
    *log_index = run->applied_index;
    *age = run->age;
    if (stopped != NULL && stopped->len > 0) {
        *next_page_token = page_token_encode(run->arena, buffer_bytes(stopped));
    } else if (page->more) {
        *next_page_token = page->next_token;
    }
    if (stopped != NULL) {
        buffer_free(stopped);
    }
    reply_pack(run->response, response);
}

#endif
