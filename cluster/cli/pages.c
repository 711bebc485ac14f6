/*
 * pages.c - see pages.h.
 */
#include "pages.h"

/* Returns a copy of the leading members that all replies share, or that all pages share if
 * `is_page` is true. */
static hf_warehouse_list head_of(const void *reply, bool is_page)
{
    hf_warehouse_list head = {0};
    memcpy(&head, reply,
           is_page ? offsetof(hf_warehouse_list, next_page_token) + sizeof head.next_page_token
                   : offsetof(hf_warehouse_list, count));
    return head;
}

bool reply_take(struct verb *verb, hf_verdict verdict, const void *reply)
{
    hf_warehouse_list head = head_of(reply, false);
    if (verdict < 0) {
        verb_fail_unanswered(verb, verdict, head.message, NULL);
        return false;
    }
    verb->exit_code = exit_code_of(verdict);
    if (verb->output == OUTPUT_TABLE) {
        verb_note_reply(verb, head.log_index, head.age_ms);
    }
    return true;
}

struct pages pages_of(struct verb *verb, FILE *out)
{
    return (struct pages){.verb = verb, .out = out, .token = "", .more = true};
}

static void forget_last(struct pages *pages)
{
    if (!pages->are_kept) {
        hf_free(pages->last);
    }
    pages->last = NULL;
}

bool pages_next(struct pages *pages)
{
    if (pages->more && (pages->out == NULL || !ferror(pages->out))) {
        return true;
    }
    forget_last(pages);
    return false;
}

bool pages_take(struct pages *pages, hf_verdict verdict, void *page)
{
    hf_warehouse_list head = head_of(page, true);
    forget_last(pages);
    pages->last = page;
    pages->token = head.next_page_token;
    pages->more = verdict == HF_OK && *head.next_page_token != '\0';
    if (verdict == HF_OK && pages->verb != NULL) {
        verb_note_reply(pages->verb, head.log_index, head.age_ms);
    } else if (verdict < 0 && pages->verb != NULL) {
        verb_fail_unanswered(pages->verb, verdict, head.message, NULL);
    }
    return verdict == HF_OK;
}

void listing_print(struct verb *verb, const struct listing *listing)
{
    struct pages pages = pages_of(verb, stdout);
    struct table table;
    bool as_table = verb->output == OUTPUT_TABLE;
    table_begin(&table, stdout, listing->headings);
    while (pages_next(&pages)) {
        void *page;
        hf_verdict verdict = VERB_CALL(verb, listing->fetch(verb, pages.token, &page));
        if (pages_take(&pages, verdict, page)) {
            for (size_t i = 0, count = head_of(page, true).count; i < count; i++) {
                listing->print(as_table ? &table : NULL, page, i);
            }
            if (as_table && (table.cell_count > 0 || !pages.more)) {
                table_flush(&table);
            }
        } else if (verdict > 0 && listing->refuse != NULL) {
            listing->refuse(verb, verdict);
        }
    }
    table_free(&table);
}
