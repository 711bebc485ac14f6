/*
 * text_reader.h - reads a text file and converts it to UTF-8.
 *
 * UTF-8, UTF-16 and UTF-32 are detected by their byte order mark, which is removed. UTF-16 without
 * a mark is detected if it begins with an ASCII character. Any other file is decoded with the
 * encoding that the caller specifies. If the caller specifies none, the bytes pass through
 * unchanged. The caller then reports invalid UTF-8 itself, because it knows the line and column.
 *
 * Ownership: the caller owns the source, which must outlive the reader.
 *
 * Errors: the message names the encoding and the position of the invalid byte.
 */
#ifndef BASE_TEXT_READER_H
#define BASE_TEXT_READER_H

#include <stddef.h>
#include <stdint.h>

#include "base/error.h"

/* Reads up to `size` bytes. Returns their number, 0 at the end, or -1 with an error. */
typedef long (*text_source)(void *user, void *into, size_t size, struct error *error);

struct text_reader;

/* `encoding` is an iconv name such as "cp1252", or NULL. Returns NULL with an error if iconv does
 * not know the encoding. */
struct text_reader *text_reader_open(text_source source, void *user, const char *encoding,
                                     struct error *error);
/* Reads converted text. This function is itself a text_source, with the reader as its `user`. */
long text_reader_read(void *reader, void *into, size_t size, struct error *error);
void text_reader_close(struct text_reader *reader); /* NULL is allowed */

#endif
