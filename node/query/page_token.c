/* page_token.c - encodes a cursor as two lower-case hexadecimal digits per byte. */
#include "page_token.h"

#include <assert.h>
#include <string.h>

#include "base/hex.h"
#include "base/limits.h"

bool page_token_check(const char *token, struct error *error)
{
    size_t len = strlen(token);
    bool is_valid =
        len <= LIMIT_PAGE_TOKEN_BYTES && len % 2 == 0 && strspn(token, "0123456789abcdef") == len;
    return is_valid ||
           error_set(error,
                     "page_token is invalid. Use the next_page_token of the previous response");
}

struct bytes page_token_decode(struct arena *arena, const char *token)
{
    size_t len = strlen(token) / 2;
    uint8_t *bytes = arena_alloc(arena, len);
    assert(bytes != NULL || len == 0);
    for (size_t i = 0; i < len; i++) {
        bytes[i] =
            (uint8_t)(hex_digit_value(token[2 * i]) * 16 + hex_digit_value(token[2 * i + 1]));
    }
    return bytes_of(bytes, len);
}

char *page_token_encode(struct arena *arena, struct bytes cursor)
{
    static const char digits[] = "0123456789abcdef";
    char *token = arena_alloc(arena, cursor.len * 2 + 1);
    assert(token != NULL);
    for (size_t i = 0; i < cursor.len; i++) {
        token[2 * i] = digits[cursor.data[i] >> 4];
        token[2 * i + 1] = digits[cursor.data[i] & 15];
    }
    token[cursor.len * 2] = '\0';
    return token;
}
