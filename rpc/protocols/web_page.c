/*
 * web_page.c - serves static files and generated pages. A browser must revalidate its copy of a
 * file on every use (ETag), so a new release takes effect at once. Generated pages are never
 * cached.
 */
#include "web_request.h"

/* Pages may load from and connect to this server only, and cannot be framed. */
#define PAGE_POLICY                                                                                \
    "default-src 'self'; object-src 'none'; base-uri 'none'; form-action 'self'; "                 \
    "frame-ancestors 'none'"

/* Returns whether the client's cached copy is current. If-None-Match holds "*" or a list of ETags,
 * which a proxy may have marked as weak. */
static bool has_current_copy(const struct rpc_call *call, const struct call_target *page)
{
    const char *etags = header_list_find(&call->headers.list, "if-none-match");
    return etags != NULL && (strcmp(etags, "*") == 0 || strstr(etags, page->etag) != NULL);
}

static void add_policies(struct answer_fields *head)
{
    ANSWER_ADD_LITERAL(head, "content-security-policy", PAGE_POLICY);
    ANSWER_ADD_LITERAL(head, "x-frame-options", "DENY");
    ANSWER_ADD_LITERAL(head, "referrer-policy", "no-referrer");
}

/* Adds the caching headers. An error page replaces the requested resource, so it must not be
 * cached. */
static void add_cache_headers(struct answer_fields *head, const struct call_target *target,
                              int http_status)
{
    if (http_status == 200 || http_status == 304) {
        ANSWER_ADD(head, "etag", bytes_of_string(target->etag));
        ANSWER_ADD_LITERAL(head, "cache-control", "no-cache"); /* cache, but revalidate */
    } else {
        ANSWER_ADD_LITERAL(head, "cache-control", "no-store");
        web_add_challenge(head);
    }
}

static void send_file(const struct call_target *target, struct rpc_call *answer, int http_status,
                      const struct header_list *metadata)
{
    bool is_not_modified = http_status == 304;
    struct bytes body = is_not_modified ? bytes_of(NULL, 0) : target->page->body;
    struct answer_fields head;
    answer_begin(&head, http_status, metadata);
    add_cache_headers(&head, target, http_status);
    add_policies(&head);
    web_add_standard_headers(&head, answer->registry);
    if (!is_not_modified) {
        ANSWER_ADD(&head, "content-type", bytes_of_string(target->page->content_type));
        web_add_length(&head, body.len);
    }
    call_send(answer, &head, body);
}

static void send_generated(const struct call_target *target, struct rpc_call *answer,
                           const struct header_list *metadata)
{
    struct answer_fields head;
    buffer_clear(&answer->reply);
    target->page->make(target->context, &answer->reply);
    answer_begin(&head, 200, metadata);
    ANSWER_ADD_LITERAL(&head, "cache-control", "no-store");
    add_policies(&head);
    web_add_standard_headers(&head, answer->registry);
    ANSWER_ADD(&head, "content-type", bytes_of_string(target->page->content_type));
    web_add_length(&head, answer->reply.len);
    call_send(answer, &head, buffer_bytes(&answer->reply));
}

void web_send_page(struct rpc_call *call, const struct call_target *page, int http_status)
{
    bool is_not_modified = http_status == 200 && has_current_copy(call, page);
    /* A page has no handler to send it. call_take_over creates a second call object, which takes
     * over the HTTP stream and sends the response. The original call is then abandoned. */
    struct rpc_call *answer = call_take_over(call);
    if (page->page->make != NULL) {
        send_generated(page, answer, &call->reply_headers);
    } else {
        send_file(page, answer, is_not_modified ? 304 : http_status, &call->reply_headers);
    }
    call_abandon(call);
}
