/* sealed_token.c - see sealed_token.h. */
#include "sealed_token.h"

#include <assert.h>
#include <string.h>

#include "page_token.h"
#include "tls/seal.h"

#define PREFIX 's'
/* A cursor is padded to a multiple of this size, to hide the length of its key. */
#define PADDING_BYTES 64
/* The padding is this byte and then zeros, as in ISO/IEC 7816-4. */
#define PADDING_MARK 0x80
/* Room for the longest token, with its padding, nonce and tag. */
#define MAX_DIGITS (LIMIT_PAGE_TOKEN_BYTES + 4 * PADDING_BYTES)

static_assert(sizeof((struct peer_page_key *)NULL)->bytes == SEAL_KEY_BYTES, "a page key seals");

bool sealed_token_has_format(const char *token)
{
    if (token[0] != PREFIX) {
        return false;
    }
    size_t digits = strspn(token + 1, "0123456789abcdef");
    return token[1 + digits] == '\0' && digits % 2 == 0 && digits <= MAX_DIGITS;
}

char *sealed_token_make(struct arena *arena, const struct page_keys *keys, const char *token)
{
    static const uint8_t padding[PADDING_BYTES] = {PADDING_MARK};
    struct buffer plain = {0};
    struct buffer sealed = {0};
    buffer_append_bytes(&plain, page_token_decode(arena, token));
    buffer_append(&plain, padding, PADDING_BYTES - plain.len % PADDING_BYTES);
    seal(keys->own.bytes, buffer_bytes(&plain), &sealed);
    char *text = arena_alloc(arena, sealed.len * 2 + 2);
    assert(text != NULL);
    text[0] = PREFIX;
    memcpy(text + 1, page_token_encode(arena, buffer_bytes(&sealed)), sealed.len * 2 + 1);
    buffer_free(&plain);
    buffer_free(&sealed);
    return text;
}

static bool open_with_any_key(const struct page_keys *keys, struct bytes sealed, struct buffer *out)
{
    bool is_open = seal_open(keys->own.bytes, sealed, out);
    for (size_t i = 0; !is_open && i < LIMIT_PEERS_KNOWN; i++) {
        const struct page_keys_peer *peer = &keys->peers[i];
        is_open = peer->id != 0 && seal_open(peer->key.bytes, sealed, out);
    }
    return is_open;
}

char *sealed_token_open(struct arena *arena, const struct page_keys *keys, const char *sealed,
                        struct error *error)
{
    struct buffer plain = {0};
    char *token = NULL;
    if (keys != NULL && open_with_any_key(keys, page_token_decode(arena, sealed + 1), &plain)) {
        size_t len = plain.len - 1;
        while (len > 0 && plain.data[len] != PADDING_MARK) {
            len--;
        }
        token = page_token_encode(arena, bytes_of(plain.data, len));
    } else {
        error_refuse(error, ERROR_ARGUMENT,
                     "page_token is invalid, or comes from a node that this node has never "
                     "reached. Start the list again");
    }
    buffer_free(&plain);
    return token;
}
