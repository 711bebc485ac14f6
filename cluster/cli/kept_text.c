/* kept_text.c - copies of strings that stay valid until kept_texts_free frees them all. */
#include "kept_text.h"

#include <stdlib.h>

#include "base/bytes.h"

static struct kept {
    struct kept *older;
    char text[];
} *newest;

char *kept_text(const char *text)
{
    size_t size = strlen(text) + 1;
    struct kept *kept = memory_alloc(sizeof *kept + size);
    kept->older = newest;
    newest = kept;
    return memcpy(kept->text, text, size);
}

void kept_texts_free(void)
{
    while (newest != NULL) {
        struct kept *older = newest->older;
        free(newest);
        newest = older;
    }
}
