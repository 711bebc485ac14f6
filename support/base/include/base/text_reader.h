/*
 * text_reader.h - the text of a file as people and their programs save it, handed out as UTF-8.
 *
 * Recognised by what the file says itself: a byte order mark of UTF-8, UTF-16 or UTF-32, which is
 * taken away, and UTF-16 without one that begins with an ASCII character. Everything else is in the
 * encoding that the caller names. Where it names none, bytes pass through as they are: the caller,
 * who knows lines and columns, tells what is not UTF-8.
 *
 * Ownership: the source is the caller's, and must outlive the reader.
 * Errors: one line that names the encoding and the byte.
 */
#ifndef BASE_TEXT_READER_H
#define BASE_TEXT_READER_H

#include <stddef.h>
#include <stdint.h>

#include "base/error.h"

/* Up to `size` bytes: how many came, 0 at the end, -1 and `error` on failure. */
typedef long (*text_source)(void *user, void *into, size_t size, struct error *error);

struct text_reader;

/* `encoding` is a name that iconv knows, such as "cp1252"; NULL: none. NULL and `error` where iconv
 * does not know it. */
struct text_reader *text_reader_open(text_source source, void *user, const char *encoding,
                                     struct error *error);
/* A text_source whose `user` is the reader. */
long text_reader_read(void *reader, void *into, size_t size, struct error *error);
void text_reader_close(struct text_reader *reader); /* NULL is fine */

#endif
