/*
 * token.c - generates and hashes tokens. The process aborts if OpenSSL cannot get memory or random
 * bytes, because it could not recover from either.
 */
#include "tls/token.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <openssl/crypto.h>
#include <openssl/evp.h>
#include <openssl/rand.h>

#define PREFIX        "hf_"
#define RANDOM_BYTES  32
#define ENCODED_CHARS 43 /* base64 length of 32 bytes, without the padding '=' */
static_assert(TOKEN_TEXT_BYTES == sizeof PREFIX + ENCODED_CHARS,
              "the prefix, the letters and a NUL");

void token_make(char token[TOKEN_TEXT_BYTES])
{
    uint8_t random[RANDOM_BYTES];
    char encoded[ENCODED_CHARS + 2]; /* with the padding '=' and a NUL */
    if (RAND_priv_bytes(random, sizeof random) != 1) {
        abort();
    }
    int length = EVP_EncodeBlock((unsigned char *)encoded, random, sizeof random);
    assert(length == ENCODED_CHARS + 1);
    /* Convert to base64url: drop the padding, and replace the two characters that URLs reserve. */
    encoded[length - 1] = '\0';
    for (char *at = encoded; *at != '\0'; at++) {
        if (*at == '+') {
            *at = '-';
        } else if (*at == '/') {
            *at = '_';
        }
    }
    memcpy(token, PREFIX, sizeof PREFIX - 1);
    memcpy(token + sizeof PREFIX - 1, encoded, ENCODED_CHARS + 1);
    OPENSSL_cleanse(random, sizeof random);
    OPENSSL_cleanse(encoded, sizeof encoded);
}

void token_hash(struct bytes token, char hash[TOKEN_HASH_TEXT_BYTES])
{
    uint8_t digest[EVP_MAX_MD_SIZE];
    unsigned length = 0;
    if (EVP_Digest(token.data, token.len, digest, &length, EVP_sha256(), NULL) != 1) {
        abort();
    }
    assert(length == (TOKEN_HASH_TEXT_BYTES - 1) / 2);
    for (unsigned i = 0; i < length; i++) {
        snprintf(hash + (size_t)2 * i, 3, "%02x", digest[i]);
    }
}

bool token_is_well_formed(const char *token)
{
    const char *dot = strchr(token, '.');
    if (dot != NULL) { /* a JWT, which has exactly two dots */
        return strrchr(token, '.') != dot && strchr(dot + 1, '.') == strrchr(token, '.');
    }
    return strlen(token) == TOKEN_TEXT_BYTES - 1 && strncmp(token, PREFIX, sizeof PREFIX - 1) == 0;
}
