/*
 * pages.c - see pages.h. What can fail: no answer.
 */
#include "pages.h"

struct pages pages_of(struct verb *verb, struct reading *reading, FILE *out)
{
    return (struct pages){.verb = verb, .reading = reading, .out = out, .token = "", .more = true};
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
    buffer_free(&pages->line);
    return false;
}

bool pages_take(struct pages *pages, hf_verdict verdict, void *page, struct page_facts facts)
{
    forget_last(pages);
    pages->last = page;
    pages->token = facts.next_page_token;
    pages->more = verdict == HF_OK && *facts.next_page_token != '\0';
    if (verdict == HF_OK && pages->reading != NULL) {
        reading_note(pages->reading, facts.log_index, facts.age_ms);
    } else if (verdict < 0 && pages->verb != NULL) {
        verb_fail_unanswered(pages->verb, verdict, facts.message, NULL);
    }
    return verdict == HF_OK;
}
