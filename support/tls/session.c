/*
 * session.c - runs an OpenSSL connection over memory buffers.
 *
 * The custom BIO has no buffer of its own. Each tls_session_* call lends it the caller's input and
 * output buffers for the duration of that call. OpenSSL buffers any incomplete record itself.
 *
 * Errors come from the peer, during the handshake or later. Running out of memory aborts the
 * process.
 */
#include "session.h"

#include <arpa/inet.h>
#include <assert.h>
#include <openssl/err.h>
#include <openssl/x509v3.h>
#include <pthread.h>
#include <stdlib.h>

#include "authorities.h"
#include "context.h"
#include "verify.h"

/* Maximum protocol responses, such as key updates, that a peer may trigger without sending data.
 * This bounds the work that a peer can cause. */
#define LIMIT_CONTROL_WRITES 16

/* The content types in a record's first byte (RFC 8446, section 5.1). */
#define TLS_ALERT     0x15
#define TLS_HANDSHAKE 0x16

struct tls_target {
    struct tls_context *context;
    char *host;
    SSL_SESSION *ticket; /* NULL until the server has sent one */
    uint32_t generation; /* `generation` of the session that received the ticket */
};

struct tls_session {
    SSL *ssl;
    struct tls_context *context;
    struct tls_target *target; /* NULL on a server */
    struct bytes input;        /* `input` and `out` belong to the call in progress */
    struct buffer *out;
    unsigned control_writes; /* protocol responses sent since data was last received */
    bool is_reading;         /* true during SSL_read_ex */
    bool has_received;       /* at least one byte has been received */
    bool is_open;            /* the handshake has completed */
    bool has_failed;
    uint32_t generation; /* how often the context had been reloaded when the session began */
    char *subject;       /* from the peer's certificate; NULL unless it may identify a client */
    bool is_node;        /* the peer has a node certificate */
    struct buffer matched_host; /* caches the last host that matched the peer's certificate */
    struct error refusal;       /* why the peer was rejected; empty otherwise */
};

/* ---- the BIO ---- */

static int bio_read(BIO *bio, char *out, size_t size, size_t *read)
{
    struct tls_session *session = BIO_get_data(bio);
    BIO_clear_retry_flags(bio);
    *read = size < session->input.len ? size : session->input.len;
    if (*read == 0) {
        BIO_set_retry_read(bio);
        return 0;
    }
    memcpy(out, session->input.data, *read);
    session->input.data += *read;
    session->input.len -= *read;
    return 1;
}

static int bio_write(BIO *bio, const char *data, size_t len, size_t *written)
{
    struct tls_session *session = BIO_get_data(bio);
    BIO_clear_retry_flags(bio);
    if (session->is_reading) { /* a write during a read is a protocol response */
        session->control_writes++;
        if (session->control_writes > LIMIT_CONTROL_WRITES) {
            error_set(&session->refusal, "the peer sent too many TLS key updates without data");
            return 0;
        }
    }
    buffer_append(session->out, data, len);
    *written = len;
    return 1;
}

static long bio_control(BIO *, int command, long, void *)
{
    return command == BIO_CTRL_FLUSH ? 1 : 0;
}

static BIO_METHOD *bio_method; /* never freed */

static void make_bio_method(void)
{
    bio_method = BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "two buffers");
    bool made = bio_method != NULL && BIO_meth_set_read_ex(bio_method, bio_read) == 1 &&
                BIO_meth_set_write_ex(bio_method, bio_write) == 1 &&
                BIO_meth_set_ctrl(bio_method, bio_control) == 1;
    assert(made); /* fails only if memory is exhausted */
}

/* ---- targets ---- */

struct tls_target *tls_target_new(struct tls_context *context, const char *host)
{
    assert(!context->is_server);
    struct tls_target *target = memory_zalloc(sizeof *target);
    target->context = context;
    target->host = memory_strdup(host);
    return target;
}

void tls_target_free(struct tls_target *target)
{
    if (target != NULL) {
        SSL_SESSION_free(target->ticket);
        free(target->host);
        free(target);
    }
}

int keep_ticket(SSL *ssl, SSL_SESSION *ticket)
{
    const struct tls_session *session = SSL_get_app_data(ssl);
    SSL_SESSION_free(session->target->ticket);
    session->target->ticket = ticket;
    session->target->generation = session->generation;
    return 1; /* tells OpenSSL that we have taken ownership */
}

/* Requires the server's certificate to match the name or IP address. A name is also sent as SNI. */
static void expect_host(SSL *ssl, const char *host)
{
    uint8_t address[sizeof(struct in6_addr)];
    bool expected;
    if (inet_pton(AF_INET, host, address) == 1 || inet_pton(AF_INET6, host, address) == 1) {
        expected = X509_VERIFY_PARAM_set1_ip_asc(SSL_get0_param(ssl), host) == 1;
    } else {
        SSL_set_hostflags(ssl, X509_CHECK_FLAG_NEVER_CHECK_SUBJECT);
        expected = SSL_set1_host(ssl, host) == 1 && SSL_set_tlsext_host_name(ssl, host) == 1;
    }
    assert(expected); /* fails only if memory is exhausted */
}

/* ---- lifecycle ---- */

static struct tls_session *session_new(struct tls_context *context)
{
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    int result = pthread_once(&once, make_bio_method);
    assert(result == 0);
    struct tls_session *session = memory_zalloc(sizeof *session);
    session->context = context;
    session->generation = context->generation;
    session->ssl = SSL_new(context->ssl);
    BIO *bio = BIO_new(bio_method);
    assert(session->ssl != NULL && bio != NULL); /* fails only if memory is exhausted */
    BIO_set_data(bio, session);
    BIO_set_init(bio, 1);
    SSL_set_bio(session->ssl, bio, bio); /* takes ownership of the BIO */
    SSL_set_app_data(session->ssl, session);
    return session;
}

struct tls_session *tls_session_accept(struct tls_context *context)
{
    assert(context->is_server);
    struct tls_session *session = session_new(context);
    SSL_set_accept_state(session->ssl);
    return session;
}

struct tls_session *tls_session_connect(struct tls_target *target, struct buffer *out)
{
    struct tls_session *session = session_new(target->context);
    session->target = target;
    SSL_set_connect_state(session->ssl);
    expect_host(session->ssl, target->host);
    /* Resume the previous session only if the context has not been reloaded since, and the
     * server's certificate has not expired. Resuming skips the verification of that certificate. */
    if (target->ticket != NULL && target->generation == session->generation &&
        !certificate_has_expired(SSL_SESSION_get0_peer(target->ticket))) {
        SSL_set_session(session->ssl, target->ticket); /* a stale ticket causes a full handshake */
    }
    session->out = out;
    ERR_clear_error();
    int result = SSL_do_handshake(session->ssl);
    assert(result < 0 && SSL_get_error(session->ssl, result) == SSL_ERROR_WANT_READ);
    session->out = NULL;
    return session;
}

void tls_session_free(struct tls_session *session)
{
    if (session != NULL) {
        if (session->is_open) {
            /* Mark the shutdown as clean, or OpenSSL would invalidate the session's ticket. */
            SSL_set_shutdown(session->ssl, SSL_SENT_SHUTDOWN | SSL_RECEIVED_SHUTDOWN);
        }
        SSL_free(session->ssl);
        free(session->subject);
        buffer_free(&session->matched_host);
        free(session);
    }
}

/* ---- sending and receiving ---- */

static bool fail(struct tls_session *session, struct error *error)
{
    session->has_failed = true;
    if (session->refusal.text[0] != '\0') {
        ERR_clear_error();
        return error_set(error, "%s", session->refusal.text);
    }
    describe_failure(error);
    return false;
}

/* The permitted uses of a certificate. They are stored in the session's ticket, because a resumed
 * session has no certificate chain to inspect. */
enum { MAY_IDENTIFY_CLIENT = 1, MAY_BE_NODE = 2 };

static bool has_separate_client_ca(const struct tls_session *session)
{
    return session->context->is_server && session->context->other_authorities != NULL;
}

/* Stores the certificate's permitted uses in the session's ticket, and returns false if it has
 * none. `authority` is the CA that the certificate chains to. With a single CA file, the issuer
 * does not restrict the uses, so nothing is stored. */
bool session_record_certificate_uses(struct tls_session *session, X509 *certificate,
                                     const X509 *authority)
{
    const struct trust *trust = &session->context->trust;
    if (!has_separate_client_ca(session)) {
        return true;
    }
    /* With separate CAs, a certificate from other_authorities identifies a client. A certificate
     * from `authorities` counts only as a node certificate. Connections between nodes accept
     * only node certificates. */
    uint8_t uses =
        authorities_contain(trust->other_authorities, authority) ? MAY_IDENTIFY_CLIENT : 0;
    if (authorities_contain(trust->authorities, authority) && certificate_is_of_node(certificate)) {
        uses |= MAY_BE_NODE;
    }
    if (session->context->is_between_nodes) {
        uses &= MAY_BE_NODE;
    }
    return uses != 0 &&
           SSL_SESSION_set1_ticket_appdata(SSL_get_session(session->ssl), &uses, sizeof uses) == 1;
}

static unsigned certificate_uses(const struct tls_session *session)
{
    void *uses = NULL;
    size_t len = 0;
    if (!has_separate_client_ca(session)) {
        return MAY_IDENTIFY_CLIENT | MAY_BE_NODE;
    }
    (void)SSL_SESSION_get0_ticket_appdata(SSL_get_session(session->ssl), &uses, &len);
    return len == 1 ? *(const uint8_t *)uses : 0;
}

/* Advances the handshake. Returns true if it has completed or needs more input. */
static bool continue_handshake(struct tls_session *session, struct error *error)
{
    int result = SSL_do_handshake(session->ssl);
    if (result != 1) {
        return SSL_get_error(session->ssl, result) == SSL_ERROR_WANT_READ || fail(session, error);
    }
    session->is_open = true;
    X509 *certificate = SSL_get0_peer_certificate(session->ssl);
    if (certificate != NULL) {
        unsigned uses = certificate_uses(session);
        session->subject = (uses & MAY_IDENTIFY_CLIENT) != 0 ? format_subject(certificate) : NULL;
        session->is_node = (uses & MAY_BE_NODE) != 0 && certificate_is_of_node(certificate);
    }
    return true;
}

/* Decrypts records until the input is consumed. The loop stops as soon as no input remains. It
 * does not wait for a read to return nothing, because that empty read would cost as much as
 * reading a record. */
static bool read_all(struct tls_session *session, struct buffer *plain, struct error *error)
{
    do {
        size_t len = 0;
        uint8_t *destination = buffer_reserve(plain, SSL3_RT_MAX_PLAIN_LENGTH);
        session->is_reading = true;
        int result = SSL_read_ex(session->ssl, destination, SSL3_RT_MAX_PLAIN_LENGTH, &len);
        session->is_reading = false;
        if (len > 0) {
            session->control_writes = 0;
        }
        plain->len += len;
        if (result != 1) {
            int why = SSL_get_error(session->ssl, result);
            return why == SSL_ERROR_WANT_READ || why == SSL_ERROR_ZERO_RETURN ||
                   fail(session, error);
        }
    } while (session->input.len > 0 || SSL_has_pending(session->ssl) == 1);
    return true;
}

bool tls_session_receive(struct tls_session *session, struct bytes input, struct buffer *plain,
                         struct buffer *out, struct error *error)
{
    if (!session->has_received && input.len > 0) {
        session->has_received = true;
        if (input.data[0] != TLS_HANDSHAKE && input.data[0] != TLS_ALERT) {
            return error_set(error, "the peer is not using TLS");
        }
    }
    session->input = input;
    session->out = out;
    ERR_clear_error();
    bool ok = session->is_open || continue_handshake(session, error);
    if (ok && session->is_open) { /* the handshake may have just completed */
        ok = read_all(session, plain, error);
    }
    session->out = NULL;
    return ok;
}

bool tls_session_send(struct tls_session *session, struct bytes plain, struct buffer *out,
                      struct error *error)
{
    assert(session->is_open);
    size_t written = 0;
    if (plain.len == 0) {
        return true;
    }
    session->out = out;
    ERR_clear_error();
    bool ok = SSL_write_ex(session->ssl, plain.data, plain.len, &written) == 1;
    session->out = NULL;
    assert(!ok || written == plain.len); /* the output buffer accepts any length */
    return ok || fail(session, error);
}

void tls_session_end(struct tls_session *session, struct buffer *out)
{
    session->out = out;
    if (session->is_open && !session->has_failed) {
        (void)SSL_shutdown(session->ssl); /* do not wait for the peer's close_notify */
    }
    ERR_clear_error();
    session->out = NULL;
}

/* ---- accessors ---- */

bool tls_session_is_open(const struct tls_session *session)
{
    return session->is_open;
}

const char *tls_session_subject(const struct tls_session *session)
{
    return session->subject;
}

bool tls_session_is_node(const struct tls_session *session)
{
    return session->is_node;
}

bool tls_session_is_dedicated_node(const struct tls_session *session)
{
    return session->is_node && certificate_is_dedicated(session_certificate(session));
}

void tls_session_describe_hosts(const struct tls_session *session, struct buffer *out)
{
    append_certificate_hosts(out, session_certificate(session));
}

X509 *session_certificate(const struct tls_session *session)
{
    return SSL_get0_peer_certificate(session->ssl);
}

struct buffer *session_matched_host(struct tls_session *session)
{
    return &session->matched_host;
}

bool tls_session_is_resumed(const struct tls_session *session)
{
    return SSL_session_reused(session->ssl) == 1;
}

struct error *session_refusal(struct tls_session *session)
{
    return &session->refusal;
}

const char *session_host(const struct tls_session *session)
{
    return session->target != NULL ? session->target->host : "";
}

bool session_needs_node(const struct tls_session *session)
{
    return session->context->is_between_nodes;
}

const char *session_other_authorities(const struct tls_session *session)
{
    return session->context->other_authorities;
}

const char *session_authorities(const struct tls_session *session)
{
    const char *file = session->context->authorities;
    return file != NULL ? file : "the system trust store";
}
