/*
 * verify.c - translates OpenSSL's verification results into messages that explain the fix, and adds
 * the checks for node certificates.
 */
#include "verify.h"

#include <arpa/inet.h>
#include <openssl/err.h>
#include <openssl/x509v3.h>
#include <stdlib.h>
#include <time.h>

#include "base/bytes.h"
#include "session.h"

#define NAMES_SHOWN_BYTES 200

/* ---- certificates ---- */

static void append_name(struct buffer *out, const GENERAL_NAME *name)
{
    char text[INET6_ADDRSTRLEN];
    const char *separator = out->len > 0 ? ", " : "";
    if (name->type == GEN_DNS) {
        buffer_printf(out, "%s%.*s", separator, ASN1_STRING_length(name->d.dNSName),
                      (const char *)ASN1_STRING_get0_data(name->d.dNSName));
    } else if (name->type == GEN_IPADD) {
        int len = ASN1_STRING_length(name->d.iPAddress);
        if (len != sizeof(struct in_addr) && len != sizeof(struct in6_addr)) {
            return;
        }
        int family = len == sizeof(struct in_addr) ? AF_INET : AF_INET6;
        if (inet_ntop(family, ASN1_STRING_get0_data(name->d.iPAddress), text, sizeof text) !=
            NULL) {
            buffer_printf(out, "%s%s", separator, text);
        }
    }
}

void append_certificate_hosts(struct buffer *out, const X509 *certificate)
{
    GENERAL_NAMES *names = X509_get_ext_d2i(certificate, NID_subject_alt_name, NULL, NULL);
    for (int i = 0; i < sk_GENERAL_NAME_num(names) && out->len < NAMES_SHOWN_BYTES; i++) {
        append_name(out, sk_GENERAL_NAME_value(names, i));
    }
    GENERAL_NAMES_free(names);
    if (out->len == 0) {
        buffer_printf(out, "no name or address");
    }
}

static void format_day(const ASN1_TIME *time, char *text, size_t size)
{
    struct tm day;
    if (ASN1_TIME_to_tm(time, &day) != 1 || strftime(text, size, "%Y-%m-%d", &day) == 0) {
        snprintf(text, size, "an invalid date");
    }
}

static void describe_unknown_issuer(struct error *why, const X509 *certificate,
                                    const struct tls_session *session)
{
    char issuer[NAMES_SHOWN_BYTES];
    const char *other = session_other_authorities(session);
    if (X509_NAME_oneline(X509_get_issuer_name(certificate), issuer, sizeof issuer) == NULL) {
        snprintf(issuer, sizeof issuer, "unreadable");
    }
    error_set(
        why,
        "the peer's certificate is not signed by a CA in %s%s%s (its chain ends at the issuer %s)",
        session_authorities(session), other != NULL ? " or " : "", other != NULL ? other : "",
        issuer);
}

/* Names the certificate that failed verification: the peer's own, or that of a CA above it. */
static void name_refused_certificate(const X509_STORE_CTX *store, const struct tls_session *session,
                                     struct error *name)
{
    int depth = X509_STORE_CTX_get_error_depth(store);
    if (depth == 0) {
        error_set(name, "the peer's certificate");
        return;
    }
    char *subject = format_subject(X509_STORE_CTX_get_current_cert(store));
    bool is_from_peer = depth < X509_STORE_CTX_get_num_untrusted(store);
    const char *other = is_from_peer ? NULL : session_other_authorities(session);
    error_set(name, "the CA certificate '%.100s' in %s%s%s", subject != NULL ? subject : "",
              is_from_peer ? "the peer's chain" : session_authorities(session),
              other != NULL ? " or " : "", other != NULL ? other : "");
    free(subject);
}

static void describe_refusal(struct error *why, const X509_STORE_CTX *store,
                             const struct tls_session *session)
{
    int verify_error = X509_STORE_CTX_get_error(store);
    const X509 *certificate = X509_STORE_CTX_get_current_cert(store);
    char day[64];
    struct error refused;
    struct buffer names = {0};
    name_refused_certificate(store, session, &refused);
    switch (verify_error) {
    case X509_V_ERR_CERT_HAS_EXPIRED:
        format_day(X509_get0_notAfter(certificate), day, sizeof day);
        error_set(why, "%s expired on %s and must be replaced", refused.text, day);
        return;
    case X509_V_ERR_CERT_NOT_YET_VALID:
        format_day(X509_get0_notBefore(certificate), day, sizeof day);
        error_set(why, "%s is not valid before %s; check the clocks", refused.text, day);
        return;
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT:
    case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
    case X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE:
    case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
    case X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN:
    case X509_V_ERR_CERT_SIGNATURE_FAILURE:
        describe_unknown_issuer(why, certificate, session);
        return;
    case X509_V_ERR_HOSTNAME_MISMATCH:
    case X509_V_ERR_IP_ADDRESS_MISMATCH:
        append_certificate_hosts(&names, certificate);
        error_set(why, "the peer's certificate is valid for %.*s, not for %s",
                  bytes_shown_len(buffer_bytes(&names), NAMES_SHOWN_BYTES), (char *)names.data,
                  session_host(session));
        buffer_free(&names);
        return;
    case X509_V_ERR_INVALID_PURPOSE:
        error_set(why, "the peer's certificate has the wrong key usage; nodes need a node "
                       "certificate and clients a client certificate");
        return;
    default:
        error_set(why, "%s was rejected (%s)", refused.text,
                  X509_verify_cert_error_string(verify_error));
    }
}

bool certificate_has_expired(const X509 *certificate)
{
    return certificate != NULL && X509_cmp_current_time(X509_get0_notAfter(certificate)) <= 0;
}

static bool has_host(const X509 *certificate)
{
    GENERAL_NAMES *names = X509_get_ext_d2i(certificate, NID_subject_alt_name, NULL, NULL);
    bool found = false;
    for (int i = 0; i < sk_GENERAL_NAME_num(names) && !found; i++) {
        int type = sk_GENERAL_NAME_value(names, i)->type;
        found = type == GEN_DNS || type == GEN_IPADD;
    }
    GENERAL_NAMES_free(names);
    return found;
}

bool certificate_is_of_node(X509 *certificate)
{
    const uint32_t both = XKU_SSL_SERVER | XKU_SSL_CLIENT;
    uint32_t uses = X509_get_extended_key_usage(certificate);
    return uses != UINT32_MAX /* no such extension */ && (uses & both) == both &&
           has_host(certificate);
}

bool certificate_is_dedicated(const X509 *certificate)
{
    char *subject = format_subject(certificate);
    bool is_dedicated = subject != NULL && strcmp(subject, "CN=node,O=Holdfast") == 0;
    free(subject);
    return is_dedicated;
}

int verify_certificate(int preverify_ok, X509_STORE_CTX *store)
{
    SSL *ssl = X509_STORE_CTX_get_ex_data(store, SSL_get_ex_data_X509_STORE_CTX_idx());
    struct tls_session *session = SSL_get_app_data(ssl);
    X509 *certificate = X509_STORE_CTX_get_current_cert(store);
    if (preverify_ok == 0) {
        describe_refusal(session_refusal(session), store, session);
        return 0;
    }
    bool is_leaf = X509_STORE_CTX_get_error_depth(store) == 0; /* the leaf rather than a CA */
    if (is_leaf && session_needs_node(session) && !certificate_is_of_node(certificate)) {
        error_set(session_refusal(session), "the peer's certificate is not a node certificate; "
                                            "create one with `holdfast cert node HOST`");
        X509_STORE_CTX_set_error(store, X509_V_ERR_INVALID_PURPOSE);
        return 0;
    }
    /* The last certificate of the chain is the trusted CA. It determines whether the peer may
     * act as a client, as a node, or not at all. */
    STACK_OF(X509) *chain = X509_STORE_CTX_get0_chain(store);
    if (is_leaf && !session_record_certificate_uses(session, certificate,
                                                    sk_X509_value(chain, sk_X509_num(chain) - 1))) {
        error_set(session_refusal(session),
                  session_needs_node(session) ? "the peer's certificate is signed by the client CA "
                                                "in %s; a node needs one signed by the node CA"
                                              : "the peer's certificate is signed by the node CA; "
                                                "clients need one signed by a CA in %s",
                  session_other_authorities(session));
        X509_STORE_CTX_set_error(store, X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY);
        return 0;
    }
    return 1;
}

char *format_subject(const X509 *certificate)
{
    BIO *text = BIO_new(BIO_s_mem());
    char *data = NULL;
    /* Print the subject with non-ASCII characters unescaped, then append a NUL. */
    if (text == NULL ||
        X509_NAME_print_ex(text, X509_get_subject_name(certificate), 0,
                           XN_FLAG_RFC2253 & ~(unsigned long)ASN1_STRFLGS_ESC_MSB) < 0 ||
        BIO_write(text, "", 1) != 1 || BIO_get_mem_data(text, &data) <= 0) {
        BIO_free(text);
        return NULL;
    }
    char *subject = memory_strdup(data);
    BIO_free(text);
    return subject;
}

/* ---- protocol errors and alerts ---- */

static const char *message_of(int reason)
{
    switch (reason) {
    case SSL_R_PEER_DID_NOT_RETURN_A_CERTIFICATE:
        return "the peer sent no certificate, but one is required";
    case SSL_R_TLSV13_ALERT_CERTIFICATE_REQUIRED:
    case SSL_R_SSLV3_ALERT_HANDSHAKE_FAILURE: /* the equivalent alert in TLS 1.2 */
        return "the peer requires a valid client certificate";
    case SSL_R_TLSV1_ALERT_UNKNOWN_CA:
        return "the peer does not trust the CA of our certificate";
    case SSL_R_SSLV3_ALERT_CERTIFICATE_EXPIRED:
        return "the peer reports that our certificate has expired, or that its CA has";
    case SSL_R_SSLV3_ALERT_BAD_CERTIFICATE:
    case SSL_R_SSLV3_ALERT_CERTIFICATE_UNKNOWN:
    case SSL_R_SSLV3_ALERT_UNSUPPORTED_CERTIFICATE:
        return "the peer rejected our certificate";
    case SSL_R_TLSV1_ALERT_PROTOCOL_VERSION:
    case SSL_R_UNSUPPORTED_PROTOCOL:
    case SSL_R_UNKNOWN_PROTOCOL:
        return "the peer supports neither TLS 1.2 nor TLS 1.3";
    case SSL_R_NO_APPLICATION_PROTOCOL:
    case SSL_R_TLSV1_ALERT_NO_APPLICATION_PROTOCOL:
        return "the peer uses another application protocol over TLS; check the port";
    default:
        return NULL;
    }
}

void describe_failure(struct error *error)
{
    unsigned long code = ERR_peek_error();
    const char *message =
        ERR_GET_LIB(code) == ERR_LIB_SSL ? message_of(ERR_GET_REASON(code)) : NULL;
    const char *reason = ERR_reason_error_string(code);
    if (message != NULL) {
        error_set(error, "%s", message);
    } else {
        error_set(error, "TLS protocol error (%s)", reason != NULL ? reason : "unknown reason");
    }
    ERR_clear_error();
}
