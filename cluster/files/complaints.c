/* complaints.c - see complaints.h. */
#include "complaints.h"

#include <stdlib.h>

#include "output/readable.h"

void complaints_add(struct complaints *complaints, uint64_t line, const char *text)
{
    size_t kept = complaints->count < COMPLAINTS_SHOWN ? complaints->count : COMPLAINTS_SHOWN;
    size_t at = kept;
    if (complaints->printer != NULL && complaints->count < COMPLAINTS_SHOWN) {
        verb_note(complaints->printer, "%s", text);
    }
    complaints->count++;
    while (at > 0 && complaints->first[at - 1].line > line) {
        at--;
    }
    if (at == COMPLAINTS_SHOWN) {
        return;
    }
    if (kept == COMPLAINTS_SHOWN) {
        free(complaints->first[--kept].text);
    }
    memmove(&complaints->first[at + 1], &complaints->first[at],
            (kept - at) * sizeof complaints->first[0]);
    complaints->first[at] = (struct complaint){line, memory_strdup(text)};
}

void complaints_print(const struct verb *verb, const struct complaints *complaints)
{
    char more[READABLE_BYTES];
    for (size_t i = 0; i < complaints->count && i < COMPLAINTS_SHOWN; i++) {
        if (complaints->printer == NULL) {
            verb_note(verb, "%s", complaints->first[i].text);
        }
    }
    if (complaints->count > COMPLAINTS_SHOWN) {
        size_t left = complaints->count - COMPLAINTS_SHOWN;
        verb_note(verb, "and %s more %s", readable_number((int64_t)left, more),
                  readable_words(left, "line", "lines"));
    }
}

void complaints_free(struct complaints *complaints)
{
    for (size_t i = 0; i < complaints->count && i < COMPLAINTS_SHOWN; i++) {
        free(complaints->first[i].text);
    }
    *complaints = (struct complaints){0};
}
