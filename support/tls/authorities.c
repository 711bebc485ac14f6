/* authorities.c - loads CA certificates from PEM files. */
#include "authorities.h"

#include <openssl/err.h>
#include <openssl/pem.h>

/* Returns NULL if the file has no certificate. */
static STACK_OF(X509) * read_certificates(const char *path)
{
    BIO *file = BIO_new_file(path, "r");
    STACK_OF(X509) *certificates = sk_X509_new_null();
    X509 *next;
    /* The empty passphrase keeps OpenSSL from prompting for one. */
    while (file != NULL && certificates != NULL &&
           (next = PEM_read_bio_X509_AUX(file, NULL, NULL, "")) != NULL) {
        if (sk_X509_push(certificates, next) <= 0) {
            X509_free(next);
        }
    }
    BIO_free(file);
    if (sk_X509_num(certificates) <= 0) {
        sk_X509_free(certificates);
        return NULL;
    }
    ERR_clear_error(); /* OpenSSL reports the end of the file as an error */
    return certificates;
}

STACK_OF(X509) *
    authorities_load(SSL_CTX *ssl, bool is_server, const char *path, struct error *error)
{
    STACK_OF(X509) *authorities = read_certificates(path);
    bool ok = authorities != NULL && SSL_CTX_load_verify_file(ssl, path) == 1;
    for (int i = 0; ok && is_server && i < sk_X509_num(authorities); i++) {
        ok = SSL_CTX_add_client_CA(ssl, sk_X509_value(authorities, i)) == 1;
    }
    if (!ok) {
        const char *reason = ERR_reason_error_string(ERR_peek_error());
        error_set(error, "%.200s: no CA certificate in PEM format%s%s", path,
                  reason != NULL ? ": " : "", reason != NULL ? reason : "");
        ERR_clear_error();
        authorities_free(authorities);
        return NULL;
    }
    /* Without this flag OpenSSL trusts self-signed CAs only. */
    X509_STORE_set_flags(SSL_CTX_get_cert_store(ssl), X509_V_FLAG_PARTIAL_CHAIN);
    return authorities;
}

void authorities_free(STACK_OF(X509) * authorities)
{
    sk_X509_pop_free(authorities, X509_free);
}

bool authorities_contain(const STACK_OF(X509) * authorities, const X509 *certificate)
{
    for (int i = 0; i < sk_X509_num(authorities); i++) {
        if (X509_cmp(sk_X509_value(authorities, i), certificate) == 0) {
            return true;
        }
    }
    return false;
}
