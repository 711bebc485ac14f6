/*
 * jwt_fuzz.c - whatever is said to be keys, a token, or what a token says: it is taken or refused
 * with a reason, and without the key nobody makes a token that is taken.
 */
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <stdlib.h>

#include "base64.h"
#include "jwk_set.h"
#include "jwt.h"

#define NOW_S INT64_C(2000000000)

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

/* 32 times 'h'. */
static const char set_text[] = "{\"keys\":[{\"kty\":\"oct\",\"alg\":\"HS256\",\"kid\":\"h\","
                               "\"k\":\"aGhoaGhoaGhoaGhoaGhoaGhoaGhoaGhoaGhoaGhoaGg\"}]}";
static const char secret[] = "hhhhhhhhhhhhhhhhhhhhhhhhhhhhhhhh";

static void demand(bool holds)
{
    if (!holds) {
        abort();
    }
}

static void read_keys(struct bytes text)
{
    struct error error = {0};
    struct jwk_set *set = jwk_set_read(text, &error);
    demand((set == NULL) == (error.text[0] != '\0'));
    jwk_set_free(set);
}

static enum jwt_outcome read_token(const struct jwk_set *set, struct bytes token)
{
    static const struct jwt_rules rules = {.issuer = "login", .audience = "stock"};
    struct jwt_claims claims;
    struct error error = {0};
    enum jwt_outcome outcome = jwt_read(set, &rules, token, NOW_S, &claims, &error);
    demand((outcome == JWT_VALID) == (error.text[0] == '\0'));
    demand(outcome != JWT_VALID || (claims.subject[0] != '\0' && claims.expires_s > NOW_S &&
                                    claims.role_count <= LIMIT_JWT_ROLES));
    return outcome;
}

/* The same bytes as what somebody says who has the key. */
static void read_signed(const struct jwk_set *set, struct bytes payload)
{
    struct buffer token = {0};
    uint8_t signature[EVP_MAX_MD_SIZE];
    unsigned len;
    base64_append(&token, BYTES_LITERAL("{\"alg\":\"HS256\",\"kid\":\"h\"}"));
    buffer_append(&token, ".", 1);
    base64_append(&token, payload);
    HMAC(EVP_sha256(), secret, sizeof secret - 1, token.data, token.len, signature, &len);
    buffer_append(&token, ".", 1);
    base64_append(&token, bytes_of(signature, len));
    demand(token.len > LIMIT_TOKEN_BYTES ||
           read_token(set, buffer_bytes(&token)) != JWT_UNVERIFIED);
    buffer_free(&token);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static struct jwk_set *set;
    struct error error;
    if (set == NULL) {
        set = jwk_set_read(bytes_of_string(set_text), &error);
        demand(set != NULL);
    }
    struct bytes input = bytes_of(data, size);
    read_keys(input);
    demand(read_token(set, input) == JWT_UNVERIFIED);
    read_signed(set, input);
    return 0;
}
