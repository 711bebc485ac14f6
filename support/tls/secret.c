/*
 * secret.c - OpenSSL's, in our words. Nothing here can fail.
 */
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
