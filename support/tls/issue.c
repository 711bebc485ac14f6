/*
 * issue.c - generates a key and an X.509 certificate (RFC 5280) with OpenSSL, and encodes both as
 * PEM.
 */
#include "tls/issue.h"

#include <arpa/inet.h>
#include <openssl/err.h>
#include <openssl/pem.h>
#include <openssl/rand.h>
#include <openssl/x509v3.h>
#include <time.h>

#define DAY_S (24L * 60 * 60)
/* Certificates are backdated by a day to tolerate wrong clocks, including those set to the wrong
 * time zone. */
#define BACKDATE_S DAY_S

void tls_pair_free(struct tls_pair *pair)
{
    if (pair->key.data != NULL) {
        OPENSSL_cleanse(pair->key.data, pair->key.capacity);
    }
    buffer_free(&pair->certificate);
    buffer_free(&pair->key);
}

static bool fail(struct error *error, const char *what)
{
    const char *reason = ERR_reason_error_string(ERR_peek_error());
    error_set(error, "%s%s%s", what, reason != NULL ? ": " : "", reason != NULL ? reason : "");
    ERR_clear_error();
    return false;
}

/* ---- certificate contents ---- */

static bool add_extension(X509 *certificate, X509 *issuer, int kind, const char *value)
{
    X509V3_CTX context;
    X509V3_set_ctx(&context, issuer, certificate, NULL, NULL, 0);
    X509_EXTENSION *extension = X509V3_EXT_conf_nid(NULL, &context, kind, value);
    bool added = extension != NULL && X509_add_ext(certificate, extension, -1) == 1;
    X509_EXTENSION_free(extension);
    return added;
}

static GENERAL_NAME *host_name(const char *host)
{
    uint8_t address[sizeof(struct in6_addr)];
    bool is_v4 = inet_pton(AF_INET, host, address) == 1;
    bool is_address = is_v4 || inet_pton(AF_INET6, host, address) == 1;
    GENERAL_NAME *name = GENERAL_NAME_new();
    ASN1_STRING *value =
        is_address ? (ASN1_STRING *)ASN1_OCTET_STRING_new() : (ASN1_STRING *)ASN1_IA5STRING_new();
    const void *data = is_address ? (const void *)address : host;
    size_t address_len = is_v4 ? sizeof(struct in_addr) : sizeof(struct in6_addr);
    int len = (int)(is_address ? address_len : strlen(host));
    if (name == NULL || value == NULL || ASN1_STRING_set(value, data, len) != 1) {
        GENERAL_NAME_free(name);
        ASN1_STRING_free(value);
        return NULL;
    }
    GENERAL_NAME_set0_value(name, is_address ? GEN_IPADD : GEN_DNS, value);
    return name;
}

static bool add_hosts(X509 *certificate, const struct tls_certificate_spec *spec)
{
    GENERAL_NAMES *names = GENERAL_NAMES_new();
    bool added = names != NULL;
    for (size_t i = 0; added && i < spec->host_count; i++) {
        GENERAL_NAME *name = host_name(spec->hosts[i]);
        added = name != NULL && sk_GENERAL_NAME_push(names, name) > 0;
        if (!added) {
            GENERAL_NAME_free(name);
        }
    }
    added = added && X509_add1_ext_i2d(certificate, NID_subject_alt_name, names, 0, 0) == 1;
    GENERAL_NAMES_free(names);
    return added;
}

static bool add_extensions(X509 *certificate, X509 *issuer, const struct tls_certificate_spec *spec)
{
    static const char *const uses[] = {
        [TLS_NODE] = "serverAuth,clientAuth",
        [TLS_SERVER] = "serverAuth",
        [TLS_CLIENT] = "clientAuth",
    };
    bool is_authority = spec->holder == TLS_AUTHORITY;
    return add_extension(certificate, issuer, NID_basic_constraints,
                         is_authority ? "critical,CA:TRUE" : "critical,CA:FALSE") &&
           add_extension(certificate, issuer, NID_key_usage,
                         is_authority ? "critical,keyCertSign,cRLSign"
                                      : "critical,digitalSignature") &&
           add_extension(certificate, issuer, NID_subject_key_identifier, "hash") &&
           add_extension(certificate, issuer, NID_authority_key_identifier, "keyid") &&
           (is_authority ||
            add_extension(certificate, issuer, NID_ext_key_usage, uses[spec->holder])) &&
           (spec->host_count == 0 || add_hosts(certificate, spec));
}

/* Sets a random serial number. With 126 random bits, collisions are so unlikely that no record of
 * earlier serial numbers is needed. */
static bool set_serial(X509 *certificate)
{
    uint8_t random[16];
    if (RAND_bytes(random, sizeof random) != 1) {
        return false;
    }
    /* Clear the top bit and set the next one, so that the number is positive and always 16 bytes
     * long. */
    random[0] = (uint8_t)((random[0] & 0x7f) | 0x40);
    BIGNUM *number = BN_bin2bn(random, sizeof random, NULL);
    bool set =
        number != NULL && BN_to_ASN1_INTEGER(number, X509_get_serialNumber(certificate)) != NULL;
    BN_free(number);
    return set;
}

static bool set_name(X509 *certificate, const char *name)
{
    X509_NAME *subject = X509_get_subject_name(certificate);
    /* The arguments -1, -1, 0 mean: the string is NUL-terminated, append it, and make it a
     * separate component of the name. */
    return X509_NAME_add_entry_by_NID(subject, NID_organizationName, MBSTRING_UTF8,
                                      (const unsigned char *)"Holdfast", -1, -1, 0) == 1 &&
           X509_NAME_add_entry_by_NID(subject, NID_commonName, MBSTRING_UTF8,
                                      (const unsigned char *)name, -1, -1, 0) == 1;
}

/* Builds and signs a certificate. It is self-signed if `issuer` is NULL. */
static X509 *build_certificate(const struct tls_certificate_spec *spec, EVP_PKEY *key, X509 *issuer,
                               EVP_PKEY *issuer_key)
{
    X509 *certificate = X509_new();
    X509 *signer = issuer != NULL ? issuer : certificate;
    bool made = certificate != NULL && X509_set_version(certificate, X509_VERSION_3) == 1 &&
                set_serial(certificate) && set_name(certificate, spec->name) &&
                X509_set_issuer_name(certificate, X509_get_subject_name(signer)) == 1 &&
                X509_gmtime_adj(X509_getm_notBefore(certificate), -BACKDATE_S) != NULL &&
                X509_gmtime_adj(X509_getm_notAfter(certificate), spec->days * DAY_S) != NULL &&
                X509_set_pubkey(certificate, key) == 1 &&
                add_extensions(certificate, signer, spec) &&
                X509_sign(certificate, issuer != NULL ? issuer_key : key, EVP_sha256()) > 0;
    if (!made) {
        X509_free(certificate);
        return NULL;
    }
    return certificate;
}

/* ---- PEM encoding ---- */

/* Rejects an encrypted key. By default, OpenSSL would prompt for the passphrase on the terminal. */
static int refuse_passphrase(char *, int, int, void *)
{
    return -1;
}

static bool read_authority(const struct tls_pair *authority, X509 **certificate, EVP_PKEY **key,
                           struct error *error)
{
    BIO *certificate_text =
        BIO_new_mem_buf(authority->certificate.data, (int)authority->certificate.len);
    BIO *key_text = BIO_new_mem_buf(authority->key.data, (int)authority->key.len);
    *certificate = PEM_read_bio_X509(certificate_text, NULL, refuse_passphrase, NULL);
    *key = PEM_read_bio_PrivateKey(key_text, NULL, refuse_passphrase, NULL);
    BIO_free(certificate_text);
    BIO_free(key_text);
    if (*certificate == NULL || *key == NULL) {
        return fail(error, *certificate == NULL ? "cannot read the CA certificate"
                                                : "cannot read the CA key");
    }
    if (X509_check_ca(*certificate) == 0) {
        return error_set(error, "the certificate is not a CA certificate");
    }
    const ASN1_TIME *expiry = X509_get0_notAfter(*certificate);
    struct tm date;
    if (X509_cmp_current_time(expiry) < 0 && ASN1_TIME_to_tm(expiry, &date) == 1) {
        char day[32];
        strftime(day, sizeof day, "%Y-%m-%d", &date);
        return error_set(error,
                         "the CA certificate expired on %s; create a new CA in another directory "
                         "with `holdfast cert ca --dir DIR`, and replace all certificates",
                         day);
    }
    return X509_check_private_key(*certificate, *key) == 1 ||
           fail(error, "the CA key does not match the CA certificate");
}

static void drain_and_free_bio(struct buffer *out, BIO *text)
{
    char *data = NULL;
    long len = BIO_get_mem_data(text, &data);
    buffer_append(out, data, len > 0 ? (size_t)len : 0);
    if (len > 0) {
        OPENSSL_cleanse(data, (size_t)len);
    }
    BIO_free(text);
}

static bool write_pair(const X509 *certificate, const EVP_PKEY *key, struct tls_pair *made)
{
    BIO *certificate_text = BIO_new(BIO_s_mem());
    BIO *key_text = BIO_new(BIO_s_mem());
    bool written = certificate_text != NULL && key_text != NULL &&
                   PEM_write_bio_X509(certificate_text, certificate) == 1 &&
                   PEM_write_bio_PKCS8PrivateKey(key_text, key, NULL, NULL, 0, NULL, NULL) == 1;
    drain_and_free_bio(&made->certificate, certificate_text);
    drain_and_free_bio(&made->key, key_text);
    return written;
}

bool tls_issue(const struct tls_certificate_spec *spec, const struct tls_pair *authority,
               struct tls_pair *made, struct error *error)
{
    X509 *issuer = NULL;
    EVP_PKEY *issuer_key = NULL;
    ERR_clear_error();
    bool ok = authority == NULL || read_authority(authority, &issuer, &issuer_key, error);
    if (ok) {
        EVP_PKEY *key = EVP_EC_gen("P-256");
        X509 *certificate = key != NULL ? build_certificate(spec, key, issuer, issuer_key) : NULL;
        ok = (certificate != NULL && write_pair(certificate, key, made)) ||
             fail(error, "cannot create the certificate");
        X509_free(certificate);
        EVP_PKEY_free(key);
    }
    X509_free(issuer);
    EVP_PKEY_free(issuer_key);
    return ok;
}
