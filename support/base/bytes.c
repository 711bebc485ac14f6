/* bytes.c - memory allocation, comparison, UTF-8 validation and buffer growth (bytes.h). */
#include "base/bytes.h"

#include <assert.h>
#include <ctype.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>

void *memory_require(void *memory, size_t size)
{
    if (memory == NULL) {
        fprintf(stderr, "out of memory: %zu bytes could not be allocated\n", size);
        abort();
    }
    return memory;
}

void *memory_alloc(size_t size)
{
    return memory_require(malloc(size != 0 ? size : 1), size);
}

void *memory_zalloc(size_t size)
{
    return memory_require(calloc(1, size != 0 ? size : 1), size);
}

void *memory_realloc(void *memory, size_t size)
{
    return memory_require(realloc(memory, size != 0 ? size : 1), size);
}

char *memory_strdup(const char *text)
{
    return memory_copy(text, strlen(text) + 1);
}

void *memory_copy(const void *data, size_t len)
{
    void *copy = memory_alloc(len);
    if (len != 0) {
        memcpy(copy, data, len);
    }
    return copy;
}

int bytes_compare(struct bytes a, struct bytes b)
{
    size_t common = a.len < b.len ? a.len : b.len;
    int order = common != 0 ? memcmp(a.data, b.data, common) : 0;
    if (order != 0) {
        return order;
    }
    return (a.len > b.len) - (a.len < b.len);
}

size_t bytes_character_len(struct bytes text)
{
    if (text.len == 0) {
        return 0;
    }
    if (text.data[0] < 0x80) {
        return 1;
    }
    uint8_t lead = text.data[0];
    size_t tail;        /* number of continuation bytes */
    uint8_t low = 0x80; /* the range of the first continuation byte */
    uint8_t high = 0xbf;
    /* RFC 3629, section 4: four lead bytes restrict the range of the first continuation byte. */
    if (lead >= 0xc2 && lead <= 0xdf) {
        tail = 1;
    } else if (lead >= 0xe0 && lead <= 0xef) {
        tail = 2;
        low = lead == 0xe0 ? 0xa0 : 0x80;  /* excludes overlong forms */
        high = lead == 0xed ? 0x9f : 0xbf; /* excludes surrogates */
    } else if (lead >= 0xf0 && lead <= 0xf4) {
        tail = 3;
        low = lead == 0xf0 ? 0x90 : 0x80;  /* excludes overlong forms */
        high = lead == 0xf4 ? 0x8f : 0xbf; /* excludes code points above U+10FFFF */
    } else {
        return 0;
    }
    if (text.len <= tail || text.data[1] < low || text.data[1] > high) {
        return 0;
    }
    for (size_t k = 2; k <= tail; k++) {
        if ((text.data[k] & 0xc0) != 0x80) {
            return 0;
        }
    }
    return tail + 1;
}

uint32_t bytes_character(struct bytes text, size_t *len)
{
    size_t valid_len = bytes_character_len(text);
    *len = valid_len > 0 ? valid_len : 1;
    if (valid_len <= 1) {
        return valid_len == 1 ? text.data[0] : 0xfffd;
    }
    /* The lead byte of an n-byte character starts with n + 1 marker bits. Each continuation byte
     * adds six bits. */
    uint32_t character = text.data[0] & (0xffu >> (valid_len + 1));
    for (size_t i = 1; i < valid_len; i++) {
        character = character << 6 | (text.data[i] & 0x3fu);
    }
    return character;
}

/* The ranges cover control characters, the soft hyphen, zero-width spaces, directional marks,
 * line and paragraph separators, other invisible format characters and the byte order mark. */
bool character_is_hidden(uint32_t character)
{
    static const struct {
        uint16_t first;
        uint16_t last;
    } ranges[] = {
        {0x00, 0x1f},     {0x7f, 0x9f},     {0xad, 0xad},     {0x61c, 0x61c},
        {0x180e, 0x180e}, {0x200b, 0x200b}, {0x200e, 0x200f}, {0x2028, 0x202e},
        {0x2060, 0x206f}, {0xfeff, 0xfeff}, {0xfff9, 0xfffb},
    };
    for (size_t i = 0; i < sizeof ranges / sizeof *ranges; i++) {
        if (character >= ranges[i].first && character <= ranges[i].last) {
            return true;
        }
    }
    return false;
}

/* Returns true if the text is ASCII without NUL, which is the common case. A non-ASCII byte has
 * its top bit set. A NUL gets its top bit set when 1 is subtracted. So for each byte b, this
 * function ORs both b and b - 1 into `seen`, and then tests the top bits. It handles eight bytes
 * at a time, and the last group may overlap the previous one. */
static inline bool is_ascii_without_nul(struct bytes text)
{
    const uint64_t ones = 0x0101010101010101;
    uint64_t seen = 0;
    if (text.len >= sizeof seen) {
        size_t last = text.len - sizeof seen;
        for (size_t i = 0; i < text.len; i += sizeof seen) {
            uint64_t eight;
            memcpy(&eight, text.data + (i < last ? i : last), sizeof eight);
            seen |= eight | (eight - ones);
        }
    } else {
        for (size_t i = 0; i < text.len; i++) {
            seen |= text.data[i] | (text.data[i] - UINT64_C(1));
        }
    }
    return (seen & (0x80 * ones)) == 0;
}

bool bytes_is_utf8(struct bytes text)
{
    if (is_ascii_without_nul(text)) {
        return true;
    }
    size_t i = 0;
    while (i < text.len) {
        size_t len =
            text.data[i] < 0x80 ? 1 : bytes_character_len(bytes_of(text.data + i, text.len - i));
        if (len == 0) {
            return false;
        }
        i += len;
    }
    return true;
}

bool bytes_is_text(struct bytes text)
{
    return is_ascii_without_nul(text) ||
           (memchr(text.data, 0, text.len) == NULL && bytes_is_utf8(text));
}

/* Returns the length of the white-space character at the start of `text`, or 0 if there is none. */
static size_t leading_space_len(struct bytes text)
{
    /* No-break space, Ogham space, line separator, paragraph separator, narrow no-break space,
     * medium mathematical space, ideographic space and byte order mark. */
    static const char *const wide[] = {"\xc2\xa0",     "\xe1\x9a\x80", "\xe2\x80\xa8",
                                       "\xe2\x80\xa9", "\xe2\x80\xaf", "\xe2\x81\x9f",
                                       "\xe3\x80\x80", "\xef\xbb\xbf"};
    if (text.len == 0 || text.data[0] < 0x80) {
        return text.len > 0 && isspace(text.data[0]) ? 1 : 0;
    }
    if (text.len >= 3 && memcmp(text.data, "\xe2\x80", 2) == 0 && text.data[2] >= 0x80 &&
        text.data[2] <= 0x8b) {
        return 3; /* U+2000 to U+200B, the typographic spaces */
    }
    for (size_t i = 0; i < sizeof wide / sizeof *wide; i++) {
        size_t len = strlen(wide[i]);
        if (text.len >= len && memcmp(text.data, wide[i], len) == 0) {
            return len;
        }
    }
    return 0;
}

/* Returns the length of the white-space character at the end of `text`, or 0 if there is none. */
static size_t trailing_space_len(struct bytes text)
{
    size_t len = 1;
    while (len < 3 && len < text.len && (text.data[text.len - len] & 0xc0) == 0x80) {
        len++; /* step back to the first byte of the last character */
    }
    if (len > text.len) {
        return 0; /* the text is empty */
    }
    struct bytes last = bytes_of(text.data + text.len - len, len);
    return leading_space_len(last) == len ? len : 0;
}

static bool is_visible_ascii(uint8_t byte)
{
    return byte > ' ' && byte < 0x7f;
}

struct bytes bytes_trim(struct bytes text)
{
    if (text.len > 0 && is_visible_ascii(text.data[0]) &&
        is_visible_ascii(text.data[text.len - 1])) {
        return text;
    }
    for (size_t len = leading_space_len(text); len > 0; len = leading_space_len(text)) {
        text = bytes_of(text.data + len, text.len - len);
    }
    for (size_t len = trailing_space_len(text); len > 0; len = trailing_space_len(text)) {
        text.len -= len;
    }
    return text;
}

int bytes_shown_len(struct bytes text, size_t max_bytes)
{
    size_t len = text.len < max_bytes ? text.len : max_bytes;
    /* If the first byte that is cut off is a continuation byte (10xxxxxx), the cut splits a
     * character. Move the cut back to the start of that character. */
    while (len < text.len && len > 0 && (text.data[len] & 0xc0) == 0x80) {
        len--;
    }
    return (int)len;
}

uint8_t *buffer_grow(struct buffer *buffer, size_t more)
{
    assert(more <= SIZE_MAX / 2 - buffer->len);
    size_t need = buffer->len + more;
    if (need > buffer->capacity) {
        size_t capacity = buffer->capacity < 64 ? 64 : buffer->capacity;
        while (capacity < need) {
            capacity += capacity / 2;
        }
        buffer->data = memory_realloc(buffer->data, capacity);
        buffer->capacity = capacity;
    }
    return buffer->data != NULL ? buffer->data + buffer->len : NULL;
}

void buffer_printf(struct buffer *buffer, const char *format, ...)
{
    assert(format != NULL); /* avoids a gcc warning in builds with sanitizers */
    va_list arguments;
    va_start(arguments, format);
    int len = vsnprintf(NULL, 0, format, arguments);
    va_end(arguments);
    assert(len >= 0);
    char *at = (char *)buffer_reserve(buffer, (size_t)len + 1);
    va_start(arguments, format);
    vsnprintf(at, (size_t)len + 1, format, arguments);
    va_end(arguments);
    buffer->len += (size_t)len;
}

void buffer_free(struct buffer *buffer)
{
    free(buffer->data);
    *buffer = (struct buffer){0};
}
