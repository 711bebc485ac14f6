/*
 * context.c - builds an OpenSSL context from files, and rebuilds it when they change.
 *
 * A reload replaces the OpenSSL context completely or not at all. Existing connections keep a
 * reference to the old one.
 */
#include "context.h"

#include <assert.h>
#include <errno.h>
#include <openssl/err.h>
#include <openssl/x509v3.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>

#include "authorities.h"
#include "base/bytes.h"
#include "base/read_permission.h"
#include "base/shown_path.h"
#include "verify.h"

#define POLL_INTERVAL_MS 1000
/* Lifetime of a session ticket. After that, a client must present its certificate again. */
#define TICKET_S 3600

/* ---- files ---- */

static bool stat_file(const char *path, struct file_stamp *stamp, struct error *error)
{
    struct stat status;
    *stamp = (struct file_stamp){0};
    if (path == NULL) {
        return true;
    }
    if (stat(path, &status) != 0) {
        return error_set(error, "%s: %s", shown_path(path), strerror(errno));
    }
    if (!S_ISREG(status.st_mode)) {
        return error_set(error, "%s: not a regular file", path);
    }
    /* An unreadable file gets no stamp, so it is loaded as soon as its permissions are fixed. */
    if (!check_read_permission(path, error)) {
        return false;
    }
    *stamp = (struct file_stamp){
        .device = status.st_dev,
        .inode = status.st_ino,
        .bytes = status.st_size,
        .modified_s = status.st_mtim.tv_sec,
        .modified_ns = status.st_mtim.tv_nsec,
    };
    return true;
}

static bool stat_files(const struct tls_context *context, struct file_stamps *stamps,
                       struct error *error)
{
    return stat_file(context->certificate, &stamps->certificate, error) &&
           stat_file(context->key, &stamps->key, error) &&
           stat_file(context->authorities, &stamps->authorities, error) &&
           stat_file(context->other_authorities, &stamps->other_authorities, error);
}

static bool stamp_equals(const struct file_stamp *a, const struct file_stamp *b)
{
    return a->device == b->device && a->inode == b->inode && a->bytes == b->bytes &&
           a->modified_s == b->modified_s && a->modified_ns == b->modified_ns;
}

static bool stamps_equal(const struct file_stamps *a, const struct file_stamps *b)
{
    return stamp_equals(&a->certificate, &b->certificate) && stamp_equals(&a->key, &b->key) &&
           stamp_equals(&a->authorities, &b->authorities) &&
           stamp_equals(&a->other_authorities, &b->other_authorities);
}

/* ---- OpenSSL's context ---- */

/* Sets the error to `what` plus OpenSSL's reason, if there is one. Clears OpenSSL's error queue and
 * returns false. */
static bool fail(struct error *error, const char *what)
{
    const char *reason = ERR_reason_error_string(ERR_peek_error());
    error_set(error, "%s%s%s", what, reason != NULL ? ": " : "", reason != NULL ? reason : "");
    ERR_clear_error();
    return false;
}

/* Rejects an encrypted key. By default, OpenSSL would prompt for the passphrase on the terminal.
 * `context` points to a bool, which is set to record that the key is encrypted. */
static int refuse_passphrase(char *, int, int, void *context)
{
    *(bool *)context = true;
    return -1;
}

static bool load_key(SSL_CTX *ssl, const char *path, struct error *error)
{
    bool is_encrypted = false;
    SSL_CTX_set_default_passwd_cb(ssl, refuse_passphrase);
    SSL_CTX_set_default_passwd_cb_userdata(ssl, &is_encrypted);
    int used = SSL_CTX_use_PrivateKey_file(ssl, path, SSL_FILETYPE_PEM);
    SSL_CTX_set_default_passwd_cb_userdata(ssl, NULL);
    if (used == 1) {
        return true;
    }
    if (is_encrypted) {
        ERR_clear_error();
        return error_set(error,
                         "%s: keys with a passphrase are not supported; remove it (openssl pkey) "
                         "and make the file readable only by this user",
                         path);
    }
    if (ERR_GET_REASON(ERR_peek_last_error()) == X509_R_KEY_VALUES_MISMATCH) {
        ERR_clear_error();
        return error_set(error, "%s: the key does not match the certificate", path);
    }
    char message[300];
    snprintf(message, sizeof message, "%.200s: no private key in PEM format", path);
    return fail(error, message);
}

static bool load_own_certificate(SSL_CTX *ssl, const struct tls_context *context,
                                 struct error *error)
{
    char message[300];
    if (context->certificate == NULL) {
        return true;
    }
    if (SSL_CTX_use_certificate_chain_file(ssl, context->certificate) != 1) {
        snprintf(message, sizeof message, "%.200s: no certificate in PEM format",
                 context->certificate);
        return fail(error, message);
    }
    if (!load_key(ssl, context->key, error)) {
        return false;
    }
    if (SSL_CTX_check_private_key(ssl) != 1) {
        return fail(error, "the key does not match the certificate");
    }
    return !context->is_between_nodes || certificate_is_of_node(SSL_CTX_get0_certificate(ssl)) ||
           error_set(
               error,
               "%s: not a node certificate, so other nodes would reject it. It needs a host and "
               "the extended key usages serverAuth and clientAuth; create one with `holdfast cert "
               "node HOST`. Use --server-cert for a certificate that is only for the client port",
               context->certificate);
}

static bool load_authorities(SSL_CTX *ssl, const struct tls_context *context, struct trust *trust,
                             struct error *error)
{
    if (context->authorities == NULL) {
        return context->is_server || SSL_CTX_set_default_verify_paths(ssl) == 1 ||
               fail(error, "cannot load the system's trusted CAs");
    }
    trust->authorities = authorities_load(ssl, context->is_server, context->authorities, error);
    if (trust->authorities == NULL || context->other_authorities == NULL) {
        return trust->authorities != NULL;
    }
    trust->other_authorities =
        authorities_load(ssl, context->is_server, context->other_authorities, error);
    return trust->other_authorities != NULL;
}

static void trust_free(struct trust *trust)
{
    authorities_free(trust->authorities);
    authorities_free(trust->other_authorities);
}

/* Returns the ALPN protocol list, most preferred first (RFC 7301, section 3.1). Each name follows a
 * byte with its length. A client offers only the first protocol. */
static struct bytes protocols(const struct tls_context *context)
{
    return context->is_between_nodes ? BYTES_LITERAL("\x0dholdfast-peer")
                                     : BYTES_LITERAL("\x02h2\x08http/1.1");
}

/* Selects a protocol in the server's order of preference. If there is none in common, the handshake
 * fails with an alert. */
static int choose_protocol(SSL *, const unsigned char **chosen, unsigned char *chosen_len,
                           const unsigned char *offered, unsigned offered_len, void *context)
{
    unsigned char *found;
    struct bytes ours = protocols(context);
    if (SSL_select_next_proto(&found, chosen_len, ours.data, (unsigned)ours.len, offered,
                              offered_len) != OPENSSL_NPN_NEGOTIATED) {
        return SSL_TLSEXT_ERR_ALERT_FATAL;
    }
    *chosen = found;
    return SSL_TLSEXT_ERR_OK;
}

/* Ignores a session ticket if the client's certificate has expired. A client that resumes a session
 * presents no certificate, and gets a new ticket. Without this check, a client that always
 * reconnects within TICKET_S seconds would never be verified again. */
static SSL_TICKET_RETURN validate_ticket(SSL *, SSL_SESSION *ticket, const unsigned char *, size_t,
                                         SSL_TICKET_STATUS status, void *)
{
    bool is_decrypted = status == SSL_TICKET_SUCCESS || status == SSL_TICKET_SUCCESS_RENEW;
    if (!is_decrypted || certificate_has_expired(SSL_SESSION_get0_peer(ticket))) {
        return SSL_TICKET_RETURN_IGNORE_RENEW;
    }
    return status == SSL_TICKET_SUCCESS ? SSL_TICKET_RETURN_USE : SSL_TICKET_RETURN_USE_RENEW;
}

/* TLS 1.2 cipher suites with forward secrecy and authenticated encryption. HTTP/2 requires both
 * (RFC 9113, section 9.2.2), and TLS 1.3 always provides them. */
#define CIPHERS "ECDHE+AESGCM:ECDHE+CHACHA20"

static void set_up_server(SSL_CTX *ssl, struct tls_context *context)
{
    static const unsigned char name[] = "holdfast";
    SSL_CTX_set_alpn_select_cb(ssl, choose_protocol, context);
    /* Clients store their own tickets, so the server needs no session cache. */
    SSL_CTX_set_session_cache_mode(ssl, SSL_SESS_CACHE_OFF);
    /* Issue one ticket per handshake, but none between nodes. */
    SSL_CTX_set_num_tickets(ssl, context->is_between_nodes ? 0 : 1);
    SSL_CTX_set_session_id_context(ssl, name, sizeof name - 1);
    SSL_CTX_set_timeout(ssl, TICKET_S);
    SSL_CTX_set_session_ticket_cb(ssl, NULL, validate_ticket, NULL);
    if (context->authorities != NULL) {
        int mode = SSL_VERIFY_PEER;
        if (!context->is_client_cert_optional) {
            mode |= SSL_VERIFY_FAIL_IF_NO_PEER_CERT;
        }
        SSL_CTX_set_verify(ssl, mode, verify_certificate);
    }
}

static void set_up_client(SSL_CTX *ssl, const struct tls_context *context)
{
    struct bytes list = protocols(context);
    unsigned first_len = 1u + list.data[0]; /* the length byte and the first name */
    int result = SSL_CTX_set_alpn_protos(ssl, list.data, first_len);
    assert(result == 0);
    SSL_CTX_set_session_cache_mode(ssl, SSL_SESS_CACHE_CLIENT | SSL_SESS_CACHE_NO_INTERNAL);
    SSL_CTX_sess_set_new_cb(ssl, keep_ticket);
    SSL_CTX_set_verify(ssl, SSL_VERIFY_PEER, verify_certificate);
}

static int64_t seconds_of(const ASN1_TIME *time)
{
    struct tm parts = {0};
    (void)ASN1_TIME_to_tm(time, &parts); /* an unreadable time counts as long past */
    return timegm(&parts);
}

/* A member of the own certificate file that peers reject because of its dates. */
struct date_fault {
    const X509 *certificate; /* NULL if all members are valid */
    int position;            /* in the file; the own certificate is 1, and its chain follows */
    bool has_expired;
    int64_t limit_s; /* when it expired, or when it becomes valid */
};

/* Finds the first member that has expired, or else the one that is the last to become valid. */
static struct date_fault find_date_fault(SSL_CTX *ssl, int64_t now_s)
{
    struct date_fault fault = {.limit_s = now_s};
    STACK_OF(X509) *chain = NULL;
    SSL_CTX_get0_chain_certs(ssl, &chain);
    const X509 *member = SSL_CTX_get0_certificate(ssl);
    for (int position = 1; member != NULL; position++) {
        int64_t start_s = seconds_of(X509_get0_notBefore(member));
        int64_t expiry_s = seconds_of(X509_get0_notAfter(member));
        if (expiry_s <= now_s) {
            return (struct date_fault){member, position, true, expiry_s};
        }
        if (start_s > fault.limit_s) {
            fault = (struct date_fault){member, position, false, start_s};
        }
        member = position <= sk_X509_num(chain) ? sk_X509_value(chain, position - 1) : NULL;
    }
    return fault;
}

static bool refuse_dates(const struct tls_context *context, const struct date_fault *fault,
                         struct error *error)
{
    char name[160] = "the certificate";
    const char *remedy = "; replace the file";
    if (fault->position > 1) {
        char *subject = format_subject(fault->certificate);
        snprintf(name, sizeof name, "certificate %d in this file (%.100s)", fault->position,
                 subject != NULL ? subject : "unreadable subject");
        free(subject);
        remedy = "; remove it from the chain, or replace it";
    }
    time_t limit = (time_t)fault->limit_s;
    struct tm parts;
    char date[32];
    (void)strftime(date, sizeof date, "%Y-%m-%dT%H:%M:%SZ", gmtime_r(&limit, &parts));
    return error_set(error, "%s: %s %s %s%s%s", context->certificate, name,
                     fault->has_expired ? "expired at" : "is not valid until", date,
                     fault->has_expired ? remedy : ", and will be loaded then",
                     context->authorities != NULL
                         ? ". Until then, changes to the CA files are ignored, so a removed CA "
                           "stays trusted"
                         : "");
}

/* Fails, and sets context->is_postponed, if `renewed` would replace a valid certificate with one
 * that peers may reject because of its dates. */
static bool check_replacement(SSL_CTX *renewed, struct tls_context *context, struct error *error)
{
    if (context->ssl == NULL || context->certificate == NULL) {
        return true;
    }
    int64_t now_s = time(NULL);
    struct date_fault fault = find_date_fault(renewed, now_s);
    if (fault.certificate == NULL || find_date_fault(context->ssl, now_s).certificate != NULL) {
        return true;
    }
    context->is_postponed = true;
    return refuse_dates(context, &fault, error);
}

/* Builds an OpenSSL context from the files, or returns NULL. On success, it also replaces
 * context->trust, so the caller must install the result as context->ssl. */
static SSL_CTX *build_ssl_context(struct tls_context *context, struct error *error)
{
    struct trust trust = {0};
    ERR_clear_error();
    SSL_CTX *ssl = SSL_CTX_new(context->is_server ? TLS_server_method() : TLS_client_method());
    if (ssl == NULL) {
        fail(error, "cannot initialize OpenSSL");
        return NULL;
    }
    SSL_CTX_set_min_proto_version(ssl, TLS1_2_VERSION);
    SSL_CTX_set_max_proto_version(ssl, TLS1_3_VERSION);
    int chosen = SSL_CTX_set_cipher_list(ssl, CIPHERS);
    assert(chosen == 1);
    SSL_CTX_set_options(ssl, SSL_OP_NO_RENEGOTIATION | SSL_OP_NO_COMPRESSION);
    SSL_CTX_set_mode(ssl, SSL_MODE_RELEASE_BUFFERS); /* most connections are idle */
    if (context->is_server) {
        set_up_server(ssl, context);
    } else {
        set_up_client(ssl, context);
    }
    if (!load_own_certificate(ssl, context, error) || !check_replacement(ssl, context, error) ||
        !load_authorities(ssl, context, &trust, error)) {
        trust_free(&trust);
        SSL_CTX_free(ssl);
        return NULL;
    }
    trust_free(&context->trust);
    context->trust = trust;
    return ssl;
}

/* ---- public ---- */

static char *copy_of(const char *text)
{
    return text != NULL ? memory_strdup(text) : NULL;
}

struct tls_context *tls_context_open(const struct tls_config *config, struct error *error)
{
    assert((config->certificate == NULL) == (config->key == NULL));
    assert(!config->is_server || config->certificate != NULL);
    assert(!config->is_between_nodes ||
           (config->certificate != NULL && config->authorities != NULL));
    assert(config->other_authorities == NULL || config->authorities != NULL);
    struct tls_context *context = memory_zalloc(sizeof *context);
    context->is_server = config->is_server;
    context->is_between_nodes = config->is_between_nodes;
    context->certificate = copy_of(config->certificate);
    context->key = copy_of(config->key);
    context->authorities = copy_of(config->authorities);
    context->other_authorities = copy_of(config->other_authorities);
    context->is_client_cert_optional = config->is_client_cert_optional;
    if (stat_files(context, &context->used, error)) {
        context->ssl = build_ssl_context(context, error);
    }
    if (context->ssl == NULL) {
        tls_context_free(context);
        return NULL;
    }
    context->seen = context->used;
    return context;
}

enum tls_reload_result tls_context_poll(struct tls_context *context, uint64_t now_ms,
                                        struct error *why)
{
    struct file_stamps now;
    if (now_ms - context->checked_ms < POLL_INTERVAL_MS) {
        return TLS_UNCHANGED;
    }
    context->checked_ms = now_ms;
    bool found = stat_files(context, &now, why);
    if (!found) {
        /* Treat missing files like any other change, so that the problem is reported once. */
        now = (struct file_stamps){0};
    }
    /* A server reloads only after two consecutive polls have seen the same files. A certificate and
     * its key are replaced one after the other, so a single poll could see a mismatched pair. */
    bool is_stable = !context->is_server || stamps_equal(&now, &context->seen);
    context->seen = now;
    bool is_new = !stamps_equal(&now, &context->used);
    if (!is_stable || !(is_new || context->is_postponed)) {
        return TLS_UNCHANGED;
    }
    /* Record these files even if they are invalid, so that a failure is reported only once. */
    context->used = now;
    context->is_postponed = false;
    SSL_CTX *renewed = found ? build_ssl_context(context, why) : NULL;
    if (renewed == NULL) {
        return !is_new && context->is_postponed ? TLS_UNCHANGED : TLS_REFUSED;
    }
    SSL_CTX_free(context->ssl);
    context->ssl = renewed;
    context->generation++;
    return TLS_RELOADED;
}

bool tls_context_is_for(const struct tls_context *context, const char *host)
{
    X509 *certificate = SSL_CTX_get0_certificate(context->ssl);
    assert(certificate != NULL);
    return X509_check_ip_asc(certificate, host, 0) == 1 ||
           X509_check_host(certificate, host, 0, X509_CHECK_FLAG_NEVER_CHECK_SUBJECT, NULL) == 1;
}

/* Returns whether the context's own certificate chains to a CA in the store. */
static bool is_issued_by(const struct tls_context *context, X509_STORE *store, unsigned long flags)
{
    X509 *certificate = SSL_CTX_get0_certificate(context->ssl);
    STACK_OF(X509) *intermediates = NULL;
    X509_STORE_CTX *check = X509_STORE_CTX_new();
    assert(certificate != NULL);
    SSL_CTX_get0_chain_certs(context->ssl, &intermediates);
    bool is_issued =
        check != NULL && X509_STORE_CTX_init(check, store, certificate, intermediates) == 1;
    if (is_issued) {
        X509_STORE_CTX_set_flags(check, X509_V_FLAG_PARTIAL_CHAIN | flags);
        is_issued = X509_verify_cert(check) == 1;
    }
    X509_STORE_CTX_free(check);
    ERR_clear_error();
    return is_issued;
}

bool tls_context_passes_for_node(const struct tls_context *context, const char *authorities)
{
    X509_STORE *store = X509_STORE_new();
    bool passes = certificate_is_of_node(SSL_CTX_get0_certificate(context->ssl)) && store != NULL &&
                  X509_STORE_load_file(store, authorities) == 1 && is_issued_by(context, store, 0);
    X509_STORE_free(store);
    ERR_clear_error();
    return passes;
}

bool tls_context_trusts(const struct tls_context *client, const struct tls_context *server)
{
    return is_issued_by(server, SSL_CTX_get_cert_store(client->ssl), X509_V_FLAG_NO_CHECK_TIME);
}

bool tls_context_is_dedicated_node(const struct tls_context *context)
{
    return certificate_is_dedicated(SSL_CTX_get0_certificate(context->ssl));
}

static void keep_earliest_expiry(const X509 *certificate, struct tls_validity *validity)
{
    int64_t expiry_s = seconds_of(X509_get0_notAfter(certificate));
    if (expiry_s < validity->expiry_s) {
        *validity = (struct tls_validity){seconds_of(X509_get0_notBefore(certificate)), expiry_s};
    }
}

bool tls_context_validity(const struct tls_context *context, enum tls_file file,
                          struct tls_validity *validity)
{
    STACK_OF(X509) *certificates = NULL;
    *validity = (struct tls_validity){.expiry_s = INT64_MAX};
    if (file == TLS_FILE_AUTHORITIES) {
        certificates = context->trust.authorities;
    } else if (file == TLS_FILE_OTHER_AUTHORITIES) {
        certificates = context->trust.other_authorities;
    } else if (context->certificate != NULL) {
        keep_earliest_expiry(SSL_CTX_get0_certificate(context->ssl), validity);
        SSL_CTX_get0_chain_certs(context->ssl, &certificates);
    }
    for (int i = 0; i < sk_X509_num(certificates); i++) {
        keep_earliest_expiry(sk_X509_value(certificates, i), validity);
    }
    return validity->expiry_s != INT64_MAX;
}

void tls_context_free(struct tls_context *context)
{
    if (context != NULL) {
        SSL_CTX_free(context->ssl);
        free(context->certificate);
        free(context->key);
        free(context->authorities);
        free(context->other_authorities);
        trust_free(&context->trust);
        free(context);
    }
}
