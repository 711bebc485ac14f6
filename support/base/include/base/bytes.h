/*
 * bytes.h - byte views, growable buffers, UTF-8 helpers and memory allocation.
 *
 * Ownership: a struct bytes never owns its data. A struct buffer owns its data until buffer_free.
 *
 * Threads: there is no shared state. Each object is used by one thread at a time.
 *
 * Errors: a failed allocation aborts the process, which is safer than continuing with half-built
 * state. Callers must first check sizes against base/limits.h.
 */
#ifndef BASE_BYTES_H
#define BASE_BYTES_H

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

/* Compares like memcmp, and returns a negative number, 0 or a positive number. A prefix sorts
 * before any longer string that begins with it. */
int bytes_compare(struct bytes a, struct bytes b);

/* Returns the length of the first character, or 0 if the text does not begin with valid UTF-8. */
size_t bytes_character_len(struct bytes text);

/* Returns the first code point and stores its length in *len. An invalid byte gives U+FFFD with a
 * length of 1. */
uint32_t bytes_character(struct bytes text, size_t *len);

/* Returns true for invisible characters, which may alter how the surrounding text is displayed:
 * control characters, line separators, directional marks and zero-width spaces. All of these are
 * below U+10000. Joiners do not count as hidden, because some languages need them. */
bool character_is_hidden(uint32_t character);

/* Returns true if the text is well-formed UTF-8 (RFC 3629), without surrogates, overlong forms or
 * code points above U+10FFFF. NUL is allowed. */
bool bytes_is_utf8(struct bytes text);
/* Returns true if the text is well-formed UTF-8 and contains no NUL. */
bool bytes_is_text(struct bytes text);

/* Returns the text without leading and trailing white space, including Unicode spaces. */
struct bytes bytes_trim(struct bytes text);

/* Returns the length of the longest prefix that fits in `max_bytes` bytes and does not split a
 * character. Intended for "%.*s". */
int bytes_shown_len(struct bytes text, size_t max_bytes);

struct buffer {
    uint8_t *data;
    size_t len;
    size_t capacity;
};

/* The slow path of buffer_reserve, which reallocates the buffer if necessary. */
uint8_t *buffer_grow(struct buffer *buffer, size_t more);

/* Makes space for `more` bytes at the end, and returns a pointer to it. Does not change `len`. */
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

/* Appends formatted text. `len` does not include a terminating NUL. */
void buffer_printf(struct buffer *buffer, const char *format, ...)
    __attribute__((format(printf, 2, 3)));
void buffer_free(struct buffer *buffer); /* leaves an empty, reusable buffer */

/* Empties the buffer but keeps its memory. */
static inline void buffer_clear(struct buffer *buffer)
{
    buffer->len = 0;
}

static inline struct bytes buffer_bytes(const struct buffer *buffer)
{
    return bytes_of(buffer->data, buffer->len);
}

/* Variants of malloc, calloc, realloc and strdup that abort with a message instead of returning
 * NULL. */
void *memory_alloc(size_t size);
void *memory_zalloc(size_t size);
void *memory_realloc(void *memory, size_t size);
char *memory_strdup(const char *text);
void *memory_copy(const void *data, size_t len); /* len may be 0 */
/* Checks the result of another allocator. Aborts if `memory` is NULL, and returns it otherwise. */
void *memory_require(void *memory, size_t size);

#endif
