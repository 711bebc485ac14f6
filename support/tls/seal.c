/* seal.c - see seal.h. */
#include "tls/seal.h"

#include <openssl/evp.h>
#include <openssl/rand.h>
#include <stdlib.h>

#define NONCE_BYTES 12
#define TAG_BYTES   16

void seal(const uint8_t key[SEAL_KEY_BYTES], struct bytes plain, struct buffer *out)
{
    size_t total = NONCE_BYTES + plain.len + TAG_BYTES;
    uint8_t *nonce = buffer_reserve(out, total);
    uint8_t *text = nonce + NONCE_BYTES;
    uint8_t *tag = text + plain.len;
    int len;
    EVP_CIPHER_CTX *cipher = EVP_CIPHER_CTX_new();
    bool ok = cipher != NULL && RAND_bytes(nonce, NONCE_BYTES) == 1 &&
              EVP_EncryptInit_ex(cipher, EVP_aes_256_gcm(), NULL, key, nonce) == 1 &&
              EVP_EncryptUpdate(cipher, text, &len, plain.data, (int)plain.len) == 1 &&
              EVP_EncryptFinal_ex(cipher, tag, &len) == 1 &&
              EVP_CIPHER_CTX_ctrl(cipher, EVP_CTRL_GCM_GET_TAG, TAG_BYTES, tag) == 1;
    EVP_CIPHER_CTX_free(cipher);
    if (!ok) {
        abort();
    }
    out->len += total;
}

bool seal_open(const uint8_t key[SEAL_KEY_BYTES], struct bytes sealed, struct buffer *out)
{
    if (sealed.len <= NONCE_BYTES + TAG_BYTES) {
        return false;
    }
    size_t plain_len = sealed.len - NONCE_BYTES - TAG_BYTES;
    const uint8_t *text = sealed.data + NONCE_BYTES;
    uint8_t tag[TAG_BYTES];
    memcpy(tag, text + plain_len, sizeof tag);
    uint8_t *plain = buffer_reserve(out, plain_len);
    int len;
    EVP_CIPHER_CTX *cipher = EVP_CIPHER_CTX_new();
    bool ok = cipher != NULL &&
              EVP_DecryptInit_ex(cipher, EVP_aes_256_gcm(), NULL, key, sealed.data) == 1 &&
              EVP_DecryptUpdate(cipher, plain, &len, text, (int)plain_len) == 1 &&
              EVP_CIPHER_CTX_ctrl(cipher, EVP_CTRL_GCM_SET_TAG, TAG_BYTES, tag) == 1 &&
              EVP_DecryptFinal_ex(cipher, plain + plain_len, &len) == 1;
    EVP_CIPHER_CTX_free(cipher);
    out->len += ok ? plain_len : 0;
    return ok;
}
