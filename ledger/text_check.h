/*
 * text_check.h - the rules for the ids and texts in commands, records and read requests. They are
 * inline because every field of every command is checked.
 */
#ifndef LEDGER_TEXT_CHECK_H
#define LEDGER_TEXT_CHECK_H

#include "base/bytes.h"
#include "base/limits.h"

/* Returns why the text is invalid, or NULL if it is valid. */
static inline const char *text_fault(struct bytes text)
{
    if (text.len > LIMIT_TEXT_BYTES) {
        return "is longer than 255 bytes";
    }
    if (bytes_is_text(text)) {
        return NULL;
    }
    return memchr(text.data, 0, text.len) != NULL ? "contains a NUL" : "is not UTF-8";
}

static_assert(LIMIT_ID_BYTES == 255 && LIMIT_TEXT_BYTES == 255,
              "ids and texts must have the same limit, because one function checks both");

static inline const char *id_fault(struct bytes id)
{
    return id.len == 0 ? "is empty" : text_fault(id);
}

#endif
