/*
 * connection_tls.c - provides the buffers and the scheduling for a connection's TLS session.
 * tls/session.h implements the protocol.
 *
 * On an accepted connection, connection_tls_receive queues the input of each handshake step, and
 * connection_tls_run_handshakes processes it later. A dialed connection processes its handshake
 * immediately. After the handshake, connection_tls_receive decrypts each read and
 * connection_tls_encrypt encrypts each write.
 *
 * Invariants: reading is paused exactly while a connection is in transport->handshakes, so at most
 * one read is buffered for it. A handshake may exceed LIMIT_PEER_HANDSHAKE_BYTES by at most one
 * read.
 *
 * If TLS fails, the other end is sent an alert and the connection's owner gets an error message.
 */
#include "connection_tls.h"

#include <assert.h>
#include <stdlib.h>

#include "base/first_bytes.h"
#include "tls/session.h"
#include "transport_private.h"

/* Small parts of a write are copied into one buffer of up to this size, and encrypted together.
 * The copy costs less than a separate TLS record for each part. */
#define GATHER_BYTES (16u << 10)

struct connection_tls {
    struct tls_session *session;
    struct tls_target *target;  /* NULL on an accepted connection */
    struct buffer queued_input; /* handshake input that is queued for processing */
    size_t handshake_bytes;     /* bytes received during the handshake */
    struct buffer out;          /* ciphertext for the next write */
    struct buffer in_flight;    /* ciphertext of the write in progress */
    bool has_received;
};

void connection_tls_free(struct connection *connection)
{
    struct connection_tls *tls = connection->tls;
    if (tls != NULL) {
        tls_session_free(tls->session);
        tls_target_free(tls->target);
        buffer_free(&tls->queued_input);
        buffer_free(&tls->out);
        buffer_free(&tls->in_flight);
        free(tls);
    }
}

bool connection_tls_is_open(const struct connection *connection)
{
    return tls_session_is_open(connection->tls->session) && !connection->discards_input;
}

struct tls_session *connection_tls_session(const struct connection *connection)
{
    return connection->tls->session;
}

bool connection_tls_is_unanswered(const struct connection *connection)
{
    return connection->tls != NULL && connection->tls->target != NULL &&
           !connection->tls->has_received;
}

/* ---- input ---- */

uv_buf_t connection_tls_read_buffer(struct connection *connection)
{
    struct transport *transport = connection->transport;
    return uv_buf_init((char *)transport->ciphertext, sizeof transport->ciphertext);
}

/* Sends the pending TLS alert if the socket accepts it immediately. Then ends the connection,
 * unless its owner chooses to keep it open. */
static void fail(struct connection *connection, const char *reason)
{
    const struct connection_handler *handler = connection->handler;
    struct buffer *out = &connection->tls->out;
    if (out->len > 0 && !connection->writing) {
        uv_buf_t alert = uv_buf_init((char *)out->data, (unsigned)out->len);
        (void)uv_try_write((uv_stream_t *)&connection->tcp, &alert, 1);
    }
    connection->discards_input = true;
    buffer_clear(out);
    buffer_clear(&connection->received);
    if (handler->on_tls_failure == NULL || !handler->on_tls_failure(connection, reason)) {
        connection_fail(connection, CONNECTION_PROTOCOL_ERROR, reason);
    }
}

/* Decrypts `input` and delivers the complete frames in it. */
static void decrypt_and_deliver(struct connection *connection, struct bytes input)
{
    struct connection_tls *tls = connection->tls;
    struct error error;
    size_t before = connection->received.len;
    if (!tls_session_receive(tls->session, input, &connection->received, &tls->out, &error)) {
        fail(connection, error.text);
        return;
    }
    if (!tls_session_is_open(tls->session)) {
        tls->handshake_bytes += input.len;
    }
    if (tls->handshake_bytes > LIMIT_PEER_HANDSHAKE_BYTES) {
        fail(connection, "the TLS handshake is too large");
        return;
    }
    if (connection_tls_has_output(connection)) {
        connection_schedule_flush(connection);
    }
    if (connection->received.len > before) {
        connection_deliver_frames(connection);
    }
}

void connection_tls_receive(struct connection *connection, struct bytes input)
{
    struct connection_tls *tls = connection->tls;
    struct transport *transport = connection->transport;
    tls->has_received = true;
    bool is_dialed = tls->target != NULL;
    if (is_dialed || tls_session_is_open(tls->session)) {
        decrypt_and_deliver(connection, input);
        return;
    }
    /* This is a handshake step on an accepted connection. Queue it for
     * connection_tls_run_handshakes, and pause reading until then. */
    buffer_append_bytes(&tls->queued_input, input);
    uv_read_stop((uv_stream_t *)&connection->tcp);
    TAILQ_INSERT_TAIL(&transport->handshakes, connection, next_handshake);
    connection->handshake_queued = true;
    transport_arm_timer(transport);
}

void connection_tls_leave_queue(struct connection *connection)
{
    if (connection->handshake_queued) {
        TAILQ_REMOVE(&connection->transport->handshakes, connection, next_handshake);
        connection->handshake_queued = false;
    }
}

uint64_t connection_tls_deadline(const struct transport *transport)
{
    /* Wait 1 ms, so that the loop handles I/O between batches of handshakes. With no delay, libuv
     * would run the timer again without first polling for I/O. */
    return TAILQ_EMPTY(&transport->handshakes) ? NO_DEADLINE : uv_now(transport->loop) + 1;
}

void connection_tls_run_handshakes(struct transport *transport)
{
    uint64_t end_ns = uv_hrtime() + LOOP_HANDSHAKE_BUDGET_MS * UINT64_C(1000000);
    while (!transport->closing && !TAILQ_EMPTY(&transport->handshakes) && uv_hrtime() < end_ns) {
        struct connection *connection = TAILQ_FIRST(&transport->handshakes);
        struct buffer queued_input = connection->tls->queued_input;
        connection->tls->queued_input = (struct buffer){0};
        connection_tls_leave_queue(connection);
        int status = connection_read(connection);
        assert(status == 0); /* cannot fail, because reading was started before */
        decrypt_and_deliver(connection, buffer_bytes(&queued_input));
        buffer_free(&queued_input);
    }
}

/* ---- output ---- */

bool connection_tls_has_output(const struct connection *connection)
{
    return connection->tls->out.len > 0 ||
           (connection->queued_frames > 0 && connection_tls_is_open(connection));
}

static void encrypt_part(struct connection_tls *tls, struct bytes plain)
{
    struct error error;
    bool is_encrypted = plain.len == 0 || tls_session_send(tls->session, plain, &tls->out, &error);
    assert(is_encrypted); /* cannot fail on an open session */
}

uv_buf_t connection_tls_encrypt(struct connection *connection, const uv_buf_t *parts, size_t count)
{
    struct connection_tls *tls = connection->tls;
    struct buffer *coalesced = &connection->transport->plaintext;
    for (size_t i = 0; i < count; i++) {
        struct bytes part = bytes_of(parts[i].base, parts[i].len);
        /* Collect small parts, and encrypt them together when the next part would not fit. A large
         * part is encrypted directly, without a copy. */
        if (coalesced->len + part.len > GATHER_BYTES) {
            encrypt_part(tls, buffer_bytes(coalesced));
            buffer_clear(coalesced);
        }
        if (part.len > GATHER_BYTES) {
            encrypt_part(tls, part);
        } else {
            buffer_append_bytes(coalesced, part);
        }
    }
    encrypt_part(tls, buffer_bytes(coalesced));
    buffer_clear(coalesced);
    /* Swap `out` and `in_flight`. The previous write has completed, so its buffer can be reused. */
    struct buffer written = tls->in_flight;
    tls->in_flight = tls->out;
    tls->out = written;
    buffer_clear(&tls->out);
    if (tls->out.capacity > LIMIT_PEER_RECEIVE_KEPT_BYTES) {
        buffer_free(&tls->out);
    }
    return uv_buf_init((char *)tls->in_flight.data, (unsigned)tls->in_flight.len);
}

/* ---- opening ---- */

static struct connection_tls *tls_new(struct connection *connection)
{
    assert(connection->tls == NULL);
    connection->tls = memory_zalloc(sizeof *connection->tls);
    return connection->tls;
}

bool connection_tls_accept(struct connection *connection)
{
    struct transport *transport = connection->transport;
    struct buffer first = connection->received;
    if (transport->tls.accept == NULL ||
        first_bytes_classify(buffer_bytes(&first)) != FIRST_BYTES_TLS) {
        return false;
    }
    connection->received = (struct buffer){0};
    tls_new(connection)->session = tls_session_accept(transport->tls.accept);
    connection_tls_receive(connection, buffer_bytes(&first));
    buffer_free(&first);
    return true;
}

void connection_tls_dial(struct connection *connection, const char *host)
{
    struct tls_context *context = connection->transport->tls.dial;
    struct connection_tls *tls = tls_new(connection);
    struct error ignored; /* the node reloads the same files and reports any error */
    (void)tls_context_poll(context, uv_now(connection->transport->loop), &ignored);
    tls->target = tls_target_new(context, host);
    tls->session = tls_session_connect(tls->target, &tls->out);
    connection_schedule_flush(connection);
}
