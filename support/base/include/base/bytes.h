/*
 * bytes.h - a view of bytes that somebody else owns, and a growing buffer that owns its own.
 *
 * Ownership: struct bytes never owns. struct buffer owns data until buffer_free.
 * Threads: no shared state; one user at a time per object.
 * Errors: memory that can't be had aborts the process (there is nothing useful left to do, and
 * half-built state is worse); every size is bounded by its caller first, against base/limits.h.
 */
#ifndef BASE_BYTES_H
#define BASE_BYTES_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

struct bytes {
    const uint8_t *data;
    size_t len;
};

#define BYTES_LITERAL(text) ((struct bytes){(const uint8_t *)(text), sizeof(text) - 1})

static inline struct bytes bytes_of(const void *data, size_t len)
{
    return (struct bytes){(const uint8_t *)data, len};
}

static inline struct bytes bytes_of_string(const char *text)
{
    return bytes_of(text, text != NULL ? strlen(text) : 0);
}

static inline bool bytes_equal(struct bytes a, struct bytes b)
{
    return a.len == b.len && (a.len == 0 || memcmp(a.data, b.data, a.len) == 0);
}

static inline bool bytes_begin_with(struct bytes text, struct bytes prefix)
{
    return text.len >= prefix.len && bytes_equal(bytes_of(text.data, prefix.len), prefix);
}

/* Byte for byte; a prefix sorts before what it begins. <0, 0, >0. */
int bytes_compare(struct bytes a, struct bytes b);

/* The length of the character that the text begins with, if that is well-formed UTF-8; else 0. */
size_t bytes_character_len(struct bytes text);

/* That character, and its length. A byte that is no UTF-8 is U+FFFD by itself. */
uint32_t bytes_character(struct bytes text, size_t *len);

/* Does it take no room, and change what stands around it, or nothing: the terminal's controls, ends
 * of lines, marks of direction, blanks without a width? Joiners, which words of some languages
 * need, do not count. All are below U+10000. */
bool character_is_hidden(uint32_t character);

/* Is it well-formed UTF-8 (RFC 3629: no surrogates, no overlong forms, nothing above U+10FFFF)? NUL
 * counts as well-formed. */
bool bytes_is_utf8(struct bytes text);
/* The same without a NUL. */
bool bytes_is_text(struct bytes text);

/* The text without the blanks around it, those of Unicode included. */
struct bytes bytes_trim(struct bytes text);

/* What to show of a long text, for "%.*s": at most so many bytes, and no half character. */
int bytes_shown_len(struct bytes text, size_t most);

struct buffer {
    uint8_t *data;
    size_t len;
    size_t capacity;
};

/* What buffer_reserve does where it can't tell at a glance that there is room. */
uint8_t *buffer_grow(struct buffer *buffer, size_t more);

/* Grows so that `more` bytes can be appended, and returns where they go; len stays. */
static inline uint8_t *buffer_reserve(struct buffer *buffer, size_t more)
{
    return more < buffer->capacity - buffer->len ? buffer->data + buffer->len
                                                 : buffer_grow(buffer, more);
}

static inline void buffer_append(struct buffer *buffer, const void *data, size_t len)
{
    if (len != 0) {
        memcpy(buffer_reserve(buffer, len), data, len);
        buffer->len += len;
    }
}

static inline void buffer_append_bytes(struct buffer *buffer, struct bytes bytes)
{
    buffer_append(buffer, bytes.data, bytes.len);
}

/* printf into the buffer, without the closing NUL. */
void buffer_printf(struct buffer *buffer, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
void buffer_free(struct buffer *buffer); /* and zeroed, so that it can be used again */

/* The memory is kept. */
static inline void buffer_clear(struct buffer *buffer)
{
    buffer->len = 0;
}

static inline struct bytes buffer_bytes(const struct buffer *buffer)
{
    return bytes_of(buffer->data, buffer->len);
}

/* malloc, calloc, realloc, strdup that abort with a message instead of returning NULL. */
void *memory_alloc(size_t size);
void *memory_zalloc(size_t size);
void *memory_realloc(void *memory, size_t size);
char *memory_strdup(const char *text);
void *memory_copy(const void *data, size_t len); /* len may be 0 */
/* The same for memory from elsewhere: returns it, unless it is NULL. */
void *memory_require(void *memory, size_t size);

#endif
