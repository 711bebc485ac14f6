/* secret.c - wrappers around OpenSSL's constant-time comparison and memory wiping. */
#include "tls/secret.h"

#include <openssl/crypto.h>

bool secret_equal(struct bytes a, struct bytes b)
{
    return a.len == b.len && CRYPTO_memcmp(a.data, b.data, a.len) == 0;
}

void secret_free(struct buffer *secret)
{
    OPENSSL_cleanse(secret->data, secret->capacity);
    buffer_free(secret);
}
