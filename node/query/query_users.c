/*
 * query_users.c - ListUsers, which returns the users and their roles. The response never contains
 * the full hash of a token.
 */
#include "query_page.h"
#include "requests/reply.h"

static bool visit_user(void *context, const struct user_record *user, struct bytes cursor)
{
    struct page *page = context;
    struct query_run *run = page->run;
    if (!page_add_row(page, cursor)) {
        return false;
    }
    reply_pack_field(run->response, ROWS_FIELD, &reply_user(run->arena, user)->base);
    if (run->response->len < LIMIT_USERS_PAGE_BYTES) {
        return true;
    }
    /* The response has reached its size limit, so end the page after this user. */
    page->has_more = true;
    page->next_token = page_token_encode(run->arena, cursor);
    return false;
}

bool query_run_list_users(struct query_run *run, const void *decoded)
{
    const Holdfast__V1__ListUsersRequest *request = decoded;
    struct page page = page_of(run, request->page_size);
    struct bytes cursor = page_token_decode(run->arena, request->page_token);
    if (!ledger_list_users(run->ledger, cursor, visit_user, &page, run->error)) {
        return false;
    }
    Holdfast__V1__ListUsersResponse response = HOLDFAST__V1__LIST_USERS_RESPONSE__INIT;
    PAGE_ANSWER(&page, NULL, &response);
    return true;
}
