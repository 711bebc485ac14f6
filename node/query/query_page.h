/*
 * query_page.h - builds one page of a list response. Rows are encoded as the ledger visits them. If
 * the ledger visits another row after the page is full, there is a next page. Private to query/.
 */
#ifndef NODE_QUERY_PAGE_H
#define NODE_QUERY_PAGE_H

#include "base/limits.h"
#include "page_token.h"
#include "query_parts.h"
#include "requests/reply.h"
#include "requests/reply_parts.h"
#include "sealed_token.h"

struct page {
    struct query_run *run;
    /* The maximum number of rows. */
    uint32_t size;
    uint32_t rows;
    uint32_t records; /* records examined, including those that were filtered out */
    bool low_only;    /* this and the next three members are filters of stock levels */
    bool retired_too;
    uint32_t warehouse; /* 0 means all warehouses */
    bool overcommitted_only;
    /* The cursor after the last row of the page, or after the last record examined. It is returned
     * only if `has_more` is set. */
    char *next_token;
    bool has_more;
};

static inline struct page page_of(struct query_run *run, int32_t page_size)
{
    return (struct page){.run = run,
                         .size = page_size != 0 ? (uint32_t)page_size : DEFAULT_PAGE_ROWS};
}

/* Converts the `keys` of a list's request. */
static inline struct ledger_level_set
page_level_set(const struct query_run *run, Holdfast__V1__StockKey *const *given, size_t count)
{
    struct stock_key *keys = must_alloc(run->arena, count * sizeof *keys);
    for (size_t i = 0; i < count; i++) {
        keys[i] = (struct stock_key){bytes_of_string(given[i]->sku),
                                     ledger_warehouse(given[i]->warehouse)};
    }
    return ledger_level_set_of(keys, count);
}

/* Counts a row and returns true if it fits in the page. The cursor of the row that fills the page
 * becomes next_token. Returns false if the page is already full, and records that there is a next
 * page. */
static inline bool page_add_row(struct page *page, struct bytes cursor)
{
    if (page->rows == page->size) {
        page->has_more = true;
        return false;
    }
    page->rows++;
    if (page->rows == page->size) {
        page->next_token = page_token_encode(page->run->arena, cursor);
    }
    return true;
}

/* Moves past a record without adding a row. Returns false and ends the page if LIMIT_PAGE_RECORDS
 * records have been examined. */
static inline bool page_skip_record(struct page *page, struct bytes cursor)
{
    page->has_more = page->records >= LIMIT_PAGE_RECORDS;
    if (page->has_more) {
        page->next_token = page_token_encode(page->run->arena, cursor);
    }
    return !page->has_more;
}

static inline bool page_pack_row(struct page *page, const ProtobufCMessage *row,
                                 struct bytes cursor)
{
    if (!page_add_row(page, cursor)) {
        return false;
    }
    reply_pack_field(page->run->response, ROWS_FIELD, row);
    return true;
}

/*
 * Encodes the response's fields other than its rows.
 *
 * If the ledger ended the list early to limit its work, `resume_cursor` holds the cursor at which
 * to continue. Otherwise that buffer is empty. The macro frees the buffer. Pass NULL for lists that
 * the ledger never ends early.
 */
#define PAGE_ANSWER(page, resume_cursor, response)                                                 \
    page_answer((page), (resume_cursor), &(response)->base, &(response)->log_index,                \
                &(response)->age, &(response)->next_page_token)
static inline void page_answer(const struct page *page, struct buffer *resume_cursor,
                               const ProtobufCMessage *response, uint64_t *log_index,
                               Google__Protobuf__Duration **age, char **next_page_token)
{
    struct query_run *run = page->run;
    *log_index = run->applied_index;
    *age = run->age;
    if (resume_cursor != NULL && resume_cursor->len > 0) {
        *next_page_token = page_token_encode(run->arena, buffer_bytes(resume_cursor));
    } else if (page->has_more) {
        *next_page_token = page->next_token;
    }
    if (run->scoped_caller != NULL && run->page_keys != NULL && (*next_page_token)[0] != '\0') {
        *next_page_token = sealed_token_make(run->arena, run->page_keys, *next_page_token);
    }
    if (resume_cursor != NULL) {
        buffer_free(resume_cursor);
    }
    reply_pack(run->response, response);
}

#endif
