/* Tokens of others: which keys are taken, and which tokens, with each algorithm. */
#include "cmocka_test.h"

#include <stdio.h>

#include "jwk_set.h"
#include "jwt.h"
#include "jwt_maker.h"

#define NOW_S INT64_C(2000000000)

static const enum jwt_maker_kind kinds[] = {MAKER_HS256, MAKER_RS256, MAKER_ES256};
static struct jwt_maker makers[3];
static struct jwk_set *keys; /* of all of them */

static struct jwk_set *read_set(const char *text, struct error *error)
{
    return jwk_set_read(bytes_of_string(text), error);
}

static int open_keys(void **state)
{
    (void)state;
    struct buffer text = {0};
    struct error error;
    buffer_printf(&text, "{\"keys\":[");
    for (size_t i = 0; i < 3; i++) {
        static const char *const ids[] = {"h", "r", "e"};
        makers[i] = jwt_maker_of(kinds[i], ids[i]);
        buffer_printf(&text, i > 0 ? "," : "");
        jwt_maker_append_key(&makers[i], &text);
    }
    buffer_printf(&text, ",{\"kty\":\"oct\",\"use\":\"enc\",\"k\":\"AA\"}]}");
    keys = jwk_set_read(buffer_bytes(&text), &error);
    buffer_free(&text);
    assert_non_null(keys);
    assert_int_equal(jwk_set_count(keys), 3);
    return 0;
}

static int close_keys(void **state)
{
    (void)state;
    for (size_t i = 0; i < 3; i++) {
        jwt_maker_free(&makers[i]);
    }
    jwk_set_free(keys);
    return 0;
}

struct outcome {
    enum jwt_outcome outcome;
    struct jwt_claims claims;
    struct error error;
};

static struct outcome read_token(const struct jwt_rules *rules, const struct buffer *token)
{
    static const struct jwt_rules none;
    struct outcome out;
    out.outcome = jwt_read(keys, rules != NULL ? rules : &none, buffer_bytes(token), NOW_S,
                           &out.claims, &out.error);
    return out;
}

static struct outcome judge(size_t maker, const struct jwt_rules *rules, const char *header,
                            const char *payload)
{
    struct buffer token = {0};
    jwt_maker_append_token(&makers[maker], header, payload, &token);
    assert_true(jwt_has_format(buffer_bytes(&token)));
    struct outcome out = read_token(rules, &token);
    buffer_free(&token);
    return out;
}

#define GOOD "{\"sub\":\"bob\",\"exp\":2000000100"

static void each_algorithm_is_taken(void **state)
{
    (void)state;
    for (size_t i = 0; i < 3; i++) {
        struct outcome out = judge(i, NULL, NULL, GOOD ",\"roles\":[\"tills\",\"north\"]}");
        assert_int_equal(out.outcome, JWT_VALID);
        assert_string_equal(out.claims.subject, "bob");
        assert_int_equal(out.claims.role_count, 2);
        assert_string_equal(jwt_role(&out.claims, 1), "north");
        assert_int_equal(out.claims.expires_s, 2000000100 + JWT_MARGIN_S);
    }
}

/* Each letter of it counts. */
static void a_token_that_was_changed_is_strange(void **state)
{
    (void)state;
    for (size_t i = 0; i < 3; i++) {
        struct buffer token = {0};
        jwt_maker_append_token(&makers[i], NULL, GOOD "}", &token);
        for (size_t at = 0; at < token.len; at += 7) {
            uint8_t was = token.data[at];
            token.data[at] = was == 'A' ? 'Q' : 'A';
            assert_int_equal(read_token(NULL, &token).outcome, JWT_UNVERIFIED);
            token.data[at] = was;
        }
        for (size_t len = token.len; len > 0; len -= len > 40 ? 40 : len) {
            struct buffer part = {.data = token.data, .len = len - 1};
            assert_int_equal(read_token(NULL, &part).outcome, JWT_UNVERIFIED);
        }
        buffer_free(&token);
    }
}

/* The key says which one, never the token (RFC 8725, section 3.1). */
static void a_token_can_not_choose_its_algorithm(void **state)
{
    (void)state;
    static const char *const headers[] = {
        "{\"alg\":\"none\",\"kid\":\"h\"}",
        "{\"alg\":\"HS256\",\"kid\":\"r\"}", /* signed with a public key as its secret */
        "{\"alg\":\"HS256\",\"kid\":\"e\"}",
        "{\"alg\":\"HS256\",\"kid\":\"x\"}",
        "{\"alg\":\"HS256\"}", /* there are several keys */
        "{\"kid\":\"h\"}",
        "{\"alg\":\"HS256\",\"kid\":\"h\",\"crit\":[\"exp\"]}",
        "[]",
        "",
    };
    for (size_t i = 0; i < sizeof headers / sizeof headers[0]; i++) {
        assert_int_equal(judge(0, NULL, headers[i], GOOD "}").outcome, JWT_UNVERIFIED);
    }
    struct buffer unsigned_token = {0};
    buffer_printf(&unsigned_token, "eyJhbGciOiJub25lIiwia2lkIjoiaCJ9.eyJzdWIiOiJib2IifQ.");
    assert_int_equal(read_token(NULL, &unsigned_token).outcome, JWT_UNVERIFIED);
    buffer_free(&unsigned_token);
}

static void what_it_says_is_held_against_the_rules(void **state)
{
    (void)state;
    static const struct jwt_rules rules = {.issuer = "login", .audience = "stock"};
    static const struct {
        const char *payload;
        const char *words; /* NULL: it is taken */
    } cases[] = {
        {GOOD ",\"iss\":\"login\",\"aud\":\"stock\"}", NULL},
        {GOOD ",\"iss\":\"login\",\"aud\":[\"mail\",\"stock\"]}", NULL},
        {GOOD ",\"iss\":\"other\",\"aud\":\"stock\"}", "iss"},
        {GOOD ",\"aud\":\"stock\"}", "iss"},
        {GOOD ",\"iss\":\"login\",\"aud\":\"mail\"}", "aud"},
        {GOOD ",\"iss\":\"login\"}", "aud"},
        /* a minute's margin */
        {"{\"sub\":\"b\",\"exp\":1999999941,\"iss\":\"login\",\"aud\":\"stock\"}", NULL},
        {"{\"sub\":\"b\",\"exp\":1999999940,\"iss\":\"login\",\"aud\":\"stock\"}", "expired"},
        {GOOD ",\"nbf\":2000000060,\"iss\":\"login\",\"aud\":\"stock\"}", NULL},
        {GOOD ",\"nbf\":2000000061,\"iss\":\"login\",\"aud\":\"stock\"}", "nbf"},
        {GOOD ",\"nbf\":\"x\",\"iss\":\"login\",\"aud\":\"stock\"}", "nbf"},
        {"{\"sub\":\"b\",\"iss\":\"login\",\"aud\":\"stock\"}", "exp"},
        {"{\"sub\":\"b\",\"exp\":1e300,\"iss\":\"login\",\"aud\":\"stock\"}", "exp"},
        {"{\"exp\":2000000100,\"iss\":\"login\",\"aud\":\"stock\"}", "sub"},
        {"{\"sub\":\"\",\"exp\":2000000100,\"iss\":\"login\",\"aud\":\"stock\"}", "sub"},
        {GOOD ",\"roles\":\"tills\",\"iss\":\"login\",\"aud\":\"stock\"}", NULL},
        {GOOD ",\"roles\":[7],\"iss\":\"login\",\"aud\":\"stock\"}", "roles"},
        {GOOD ",\"roles\":[\"1\",\"2\",\"3\",\"4\",\"5\",\"6\",\"7\",\"8\",\"9\",\"10\",\"11\","
              "\"12\",\"13\",\"14\",\"15\",\"16\",\"17\"],\"iss\":\"login\",\"aud\":\"stock\"}",
         NULL},
        {"[]", "object"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct outcome out = judge(i % 3, &rules, NULL, cases[i].payload);
        if (cases[i].words == NULL) {
            assert_int_equal(out.outcome, JWT_VALID);
        } else {
            assert_int_equal(out.outcome, JWT_REFUSED);
            assert_non_null(strstr(out.error.text, cases[i].words));
        }
    }
}

static void an_audience_must_be_configured(void **state)
{
    (void)state;
    static const struct jwt_rules any = {.any_audience = true};
    static const char *const payloads[] = {GOOD ",\"aud\":\"mail\"}", GOOD ",\"aud\":[\"mail\"]}",
                                           GOOD ",\"aud\":[]}", GOOD ",\"aud\":7}"};
    for (size_t i = 0; i < sizeof payloads / sizeof payloads[0]; i++) {
        struct outcome out = judge(0, NULL, NULL, payloads[i]);
        assert_int_equal(out.outcome, JWT_REFUSED);
        assert_non_null(strstr(out.error.text, "--jwt-audience"));
        assert_int_equal(judge(0, &any, NULL, payloads[i]).outcome, JWT_VALID);
    }
}

static void an_issuer_must_be_configured(void **state)
{
    (void)state;
    static const char *const payloads[] = {GOOD ",\"iss\":\"other\"}", GOOD ",\"iss\":7}"};
    for (size_t i = 0; i < sizeof payloads / sizeof payloads[0]; i++) {
        struct outcome out = judge(0, NULL, NULL, payloads[i]);
        assert_int_equal(out.outcome, JWT_REFUSED);
        assert_non_null(strstr(out.error.text, "--jwt-issuer"));
    }
    assert_int_equal(judge(0, NULL, NULL, GOOD "}").outcome, JWT_VALID);
}

static void the_number_of_roles_is_limited(void **state)
{
    (void)state;
    for (size_t count = LIMIT_JWT_ROLES; count <= LIMIT_JWT_ROLES + 1; count++) {
        struct buffer payload = {0};
        buffer_printf(&payload, GOOD ",\"roles\":[");
        for (size_t i = 0; i < count; i++) {
            buffer_printf(&payload, "%s\"r\"", i > 0 ? "," : "");
        }
        buffer_append(&payload, "]}", 3);
        assert_int_equal(judge(0, NULL, NULL, (const char *)payload.data).outcome,
                         count == LIMIT_JWT_ROLES ? JWT_VALID : JWT_REFUSED);
        buffer_free(&payload);
    }
}

static void long_tokens_are_not_looked_at(void **state)
{
    (void)state;
    struct buffer payload = {0};
    buffer_printf(&payload, GOOD ",\"more\":\"%0*d\"}", LIMIT_TOKEN_BYTES, 0);
    buffer_append(&payload, "", 1);
    assert_int_equal(judge(0, NULL, NULL, (const char *)payload.data).outcome, JWT_UNVERIFIED);
    buffer_free(&payload);
}

#define SECRET "\"k\":\"aGhoaGhoaGhoaGhoaGhoaGhoaGhoaGhoaGhoaGhoaGg\""

static void a_single_key_needs_no_id(void **state)
{
    (void)state;
    struct error error;
    struct jwt_claims claims;
    struct buffer token = {0};
    struct jwk_set *one =
        read_set("{\"keys\":[{\"kty\":\"oct\",\"alg\":\"HS256\"," SECRET "}]}", &error);
    assert_non_null(one);
    jwt_maker_append_token(&makers[0], "{\"alg\":\"HS256\"}", GOOD "}", &token);
    assert_int_equal(
        jwt_read(one, &(struct jwt_rules){0}, buffer_bytes(&token), NOW_S, &claims, &error),
        JWT_VALID);
    buffer_free(&token);
    jwk_set_free(one);
}

static void keys_that_are_none_are_refused(void **state)
{
    (void)state;
    static const char *const cases[][2] = {
        {"", "line 1"},
        {"[]", "JWK set"},
        {"{\"keys\":[]}", "no usable signing key"},
        {"{\"keys\":[7]}", "keys[0]"},
        {"{\"keys\":[{\"kty\":\"oct\"," SECRET "}]}", "alg"},
        {"{\"keys\":[{\"kty\":\"oct\",\"alg\":\"none\"," SECRET "}]}", "alg"},
        {"{\"keys\":[{\"kty\":\"RSA\",\"alg\":\"HS256\"," SECRET "}]}", "kty"},
        {"{\"keys\":[{\"kty\":\"oct\",\"alg\":\"HS256\",\"k\":\"c2hvcnQ\"}]}", "32"},
        {"{\"keys\":[{\"kty\":\"oct\",\"alg\":\"HS256\",\"k\":\"*\"}]}", "base64url"},
        {"{\"keys\":[{\"kty\":\"RSA\",\"alg\":\"RS256\",\"n\":\"AQAB\",\"e\":\"AQAB\"}]}", "2048"},
        {"{\"keys\":[{\"kty\":\"EC\",\"alg\":\"ES256\",\"crv\":\"P-384\"}]}", "P-256"},
        {"{\"keys\":[{\"kty\":\"EC\",\"alg\":\"ES256\",\"crv\":\"P-256\",\"x\":\"AQ\",\"y\":\"AQ\"}"
         "]}",
         "point"},
        {"{\"keys\":[{\"kty\":\"oct\",\"alg\":\"HS256\",\"kid\":\"a\"," SECRET "},"
         "{\"kty\":\"oct\",\"alg\":\"HS256\",\"kid\":\"a\"," SECRET "}]}",
         "keys[1]"},
        {"{\"keys\":[{\"kty\":\"oct\",\"alg\":\"HS256\",\"kid\":\"a\"," SECRET "},"
         "{\"kty\":\"oct\",\"alg\":\"HS256\"," SECRET "}]}",
         "kid"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct error error = {0};
        assert_null(read_set(cases[i][0], &error));
        if (strstr(error.text, cases[i][1]) == NULL) {
            fail_msg("%s: %s", cases[i][0], error.text);
        }
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(each_algorithm_is_taken),
        cmocka_unit_test(a_token_that_was_changed_is_strange),
        cmocka_unit_test(a_token_can_not_choose_its_algorithm),
        cmocka_unit_test(what_it_says_is_held_against_the_rules),
        cmocka_unit_test(an_audience_must_be_configured),
        cmocka_unit_test(an_issuer_must_be_configured),
        cmocka_unit_test(the_number_of_roles_is_limited),
        cmocka_unit_test(long_tokens_are_not_looked_at),
        cmocka_unit_test(a_single_key_needs_no_id),
        cmocka_unit_test(keys_that_are_none_are_refused),
    };
    return cmocka_run_group_tests(tests, open_keys, close_keys);
}
