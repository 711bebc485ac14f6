/*
 * Contexts from files: what is no good is refused with its name, and files that change while a
 * server runs are taken when they are whole.
 */
#include <openssl/pem.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <unistd.h>

#include <cmocka.h>

#include "tls/context.h"
#include "tls_fixture.h"

static struct tls_fixture files;

static void files_that_are_no_good_are_named(void **state)
{
    (void)state;
    static const struct {
        const char *certificate;
        const char *key;
        const char *authorities;
        const char *words;
    } cases[] = {
        {"none.crt", "node.key", NULL, "none.crt: No such file or directory"},
        {"node.crt", "none.key", NULL, "none.key: No such file or directory"},
        {"node.crt", "other.key", NULL, "other.key: the key does not match the certificate"},
        {"text", "node.key", NULL, "text: no certificate in PEM"},
        {"node.crt", "text", NULL, "text: no private key in PEM"},
        {"node.crt", "locked.key", NULL, "locked.key: keys with a passphrase"},
        {"node.crt", "node.key", "text", "text: no CA certificate in PEM"},
        {"node.crt", "node.key", "", "not a regular file"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        struct error error;
        const char *authorities = cases[i].authorities;
        const struct tls_config config = {
            .is_server = true,
            .certificate = tls_fixture_path(&files, cases[i].certificate),
            .key = tls_fixture_path(&files, cases[i].key),
            .authorities = authorities != NULL ? tls_fixture_path(&files, authorities) : NULL,
        };
        assert_null(tls_context_open(&config, &error));
        if (strstr(error.text, cases[i].words) == NULL) {
            fail_msg("case %zu: %s", i, error.text);
        }
    }
}

static void files_that_change_are_taken_when_they_are_whole(void **state)
{
    (void)state;
    struct error error;
    const struct tls_config config = {
        .is_server = true,
        .certificate = tls_fixture_path(&files, "node.crt"),
        .key = tls_fixture_path(&files, "node.key"),
    };
    struct tls_context *context = tls_context_open(&config, &error);
    assert_non_null(context);
    uint64_t now_ms = 5000;
    assert_int_equal(tls_context_poll(context, now_ms += 1000, &error), TLS_UNCHANGED);

    /* One is new, and the other not yet: the first look only notes it. */
    tls_fixture_write(&files, "node.crt", BYTES_LITERAL("-----BEGIN CERTIF"));
    assert_int_equal(tls_context_poll(context, now_ms += 1000, &error), TLS_UNCHANGED);
    assert_int_equal(tls_context_poll(context, now_ms + 10, &error), TLS_UNCHANGED); /* too soon */
    assert_int_equal(tls_context_poll(context, now_ms += 1000, &error), TLS_REFUSED);
    assert_non_null(strstr(error.text, "node.crt: no certificate in PEM"));
    assert_int_equal(tls_context_poll(context, now_ms += 1000, &error), TLS_UNCHANGED); /* once */

    tls_fixture_add(&files, "node", TLS_NODE, 1);
    assert_int_equal(tls_context_poll(context, now_ms += 1000, &error), TLS_UNCHANGED);
    assert_int_equal(tls_context_poll(context, now_ms += 1000, &error), TLS_RELOADED);
    assert_int_equal(tls_context_poll(context, now_ms += 1000, &error), TLS_UNCHANGED);

    assert_int_equal(unlink(tls_fixture_path(&files, "node.key")), 0);
    assert_int_equal(tls_context_poll(context, now_ms += 1000, &error), TLS_UNCHANGED);
    assert_int_equal(tls_context_poll(context, now_ms += 1000, &error), TLS_REFUSED);
    assert_non_null(strstr(error.text, "node.key: No such file"));
    assert_int_equal(tls_context_poll(context, now_ms += 1000, &error), TLS_UNCHANGED);
    tls_fixture_add(&files, "node", TLS_NODE, 1);
    tls_context_poll(context, now_ms += 1000, &error);
    assert_int_equal(tls_context_poll(context, now_ms += 1000, &error), TLS_RELOADED);
    tls_context_free(context);
}

/* other.key, behind a passphrase. */
static void lock_key(void)
{
    BIO *in = BIO_new_file(tls_fixture_path(&files, "other.key"), "r");
    BIO *out = BIO_new_file(tls_fixture_path(&files, "locked.key"), "w");
    EVP_PKEY *key = PEM_read_bio_PrivateKey(in, NULL, NULL, NULL);
    assert_int_equal(
        PEM_write_bio_PKCS8PrivateKey(out, key, EVP_aes_128_cbc(), "open", 4, NULL, NULL), 1);
    EVP_PKEY_free(key);
    BIO_free(in);
    BIO_free(out);
}

static int set_up(void **state)
{
    (void)state;
    tls_fixture_open(&files);
    tls_fixture_add(&files, "node", TLS_NODE, 1);
    tls_fixture_add(&files, "other", TLS_NODE, 1);
    tls_fixture_write(&files, "text", BYTES_LITERAL("a shopping list\n"));
    lock_key();
    return 0;
}

static int tear_down(void **state)
{
    (void)state;
    tls_fixture_close(&files);
    return 0;
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(files_that_are_no_good_are_named),
        cmocka_unit_test(files_that_change_are_taken_when_they_are_whole),
    };
    return cmocka_run_group_tests(tests, set_up, tear_down);
}
