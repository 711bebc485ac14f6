/*
 * Certificates that are made here, as OpenSSL reads them.
 */
#include <openssl/pem.h>
#include <openssl/x509v3.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>

#include <cmocka.h>

#include "tls/issue.h"

static X509 *read_certificate(const struct tls_pair *pair)
{
    BIO *text = BIO_new_mem_buf(pair->certificate.data, (int)pair->certificate.len);
    X509 *certificate = PEM_read_bio_X509(text, NULL, NULL, NULL);
    BIO_free(text);
    assert_non_null(certificate);
    return certificate;
}

static void a_ca_signs_for_nodes_and_clients(void **state)
{
    (void)state;
    static const char *const hosts[] = {"10.0.0.1", "node1.shop", "fd00::1"};
    struct error error;
    struct tls_pair authority = {0};
    struct tls_pair node = {0};
    struct tls_pair server = {0};
    struct tls_pair client = {0};
    assert_true(tls_issue(
        &(struct tls_certificate_spec){.holder = TLS_AUTHORITY, .name = "Lager", .days = 10}, NULL,
        &authority, &error));
    assert_true(tls_issue(
        &(struct tls_certificate_spec){
            .holder = TLS_NODE, .name = "node", .hosts = hosts, .host_count = 3, .days = 10},
        &authority, &node, &error));
    assert_true(tls_issue(
        &(struct tls_certificate_spec){
            .holder = TLS_SERVER, .name = "gateway", .hosts = hosts, .host_count = 3, .days = 10},
        &authority, &server, &error));
    assert_true(
        tls_issue(&(struct tls_certificate_spec){.holder = TLS_CLIENT, .name = "Zoë", .days = 10},
                  &authority, &client, &error));
    X509 *ca = read_certificate(&authority);
    X509 *of_node = read_certificate(&node);
    X509 *of_server = read_certificate(&server);
    X509 *of_client = read_certificate(&client);
    assert_int_equal(X509_check_issued(ca, of_node), X509_V_OK);
    assert_int_equal(X509_verify(of_client, X509_get0_pubkey(ca)), 1);
    assert_int_equal(X509_check_ca(ca), 1);
    assert_int_equal(X509_check_ca(of_node), 0);
    assert_int_equal(X509_check_host(of_node, "node1.shop", 0, 0, NULL), 1);
    assert_int_equal(X509_check_ip_asc(of_node, "10.0.0.1", 0), 1);
    assert_int_equal(X509_check_ip_asc(of_node, "fd00::1", 0), 1);
    assert_int_equal(X509_check_ip_asc(of_node, "10.0.0.2", 0), 0);
    assert_int_equal(X509_check_purpose(of_node, X509_PURPOSE_SSL_SERVER, 0), 1);
    assert_int_equal(X509_check_purpose(of_node, X509_PURPOSE_SSL_CLIENT, 0), 1);
    assert_int_equal(X509_check_purpose(of_server, X509_PURPOSE_SSL_SERVER, 0), 1);
    assert_int_equal(X509_check_purpose(of_server, X509_PURPOSE_SSL_CLIENT, 0), 0);
    assert_int_equal(X509_check_purpose(of_client, X509_PURPOSE_SSL_SERVER, 0), 0);
    char curve[32];
    assert_int_equal(EVP_PKEY_get_utf8_string_param(X509_get0_pubkey(of_node), "group", curve,
                                                    sizeof curve, NULL),
                     1);
    assert_string_equal(curve, "prime256v1");
    X509_free(ca);
    X509_free(of_node);
    X509_free(of_server);
    X509_free(of_client);
    tls_pair_free(&authority);
    tls_pair_free(&node);
    tls_pair_free(&server);
    tls_pair_free(&client);
}

static void what_is_no_ca_signs_nothing(void **state)
{
    (void)state;
    struct error error;
    struct tls_pair authority = {0};
    struct tls_pair client = {0};
    struct tls_pair made = {0};
    const struct tls_certificate_spec wish = {.holder = TLS_CLIENT, .name = "orders", .days = 1};
    assert_false(tls_issue(&wish, &authority, &made, &error));
    assert_non_null(strstr(error.text, "cannot read the CA certificate"));
    assert_true(
        tls_issue(&(struct tls_certificate_spec){.holder = TLS_AUTHORITY, .name = "CA", .days = 1},
                  NULL, &authority, &error));
    assert_true(tls_issue(&wish, &authority, &client, &error));
    assert_false(tls_issue(&wish, &client, &made, &error));
    assert_string_equal(error.text, "the certificate is not a CA certificate");
    const struct tls_pair mixed = {.certificate = authority.certificate, .key = client.key};
    assert_false(tls_issue(&wish, &mixed, &made, &error));
    assert_non_null(strstr(error.text, "the CA key does not match the CA certificate"));
    char long_name[LIMIT_COMMON_NAME + 2];
    memset(long_name, 'x', sizeof long_name - 1);
    long_name[sizeof long_name - 1] = '\0';
    assert_false(tls_issue(
        &(struct tls_certificate_spec){.holder = TLS_CLIENT, .name = long_name, .days = 1},
        &authority, &made, &error));
    tls_pair_free(&authority);
    tls_pair_free(&client);
    tls_pair_free(&made);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_ca_signs_for_nodes_and_clients),
        cmocka_unit_test(what_is_no_ca_signs_nothing),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
