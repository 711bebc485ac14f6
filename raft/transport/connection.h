/*
 * connection.h - a TCP connection between two nodes that carries frames in both directions. It uses
 * TLS if the dialing side starts a TLS handshake (connection_tls.h).
 *
 * Lifecycle: call connection_new, then connection_connect or connection_accept, and then
 * connection_start once TCP is established. A connection ends in exactly one of two ways. If the
 * owner calls connection_close, no callback is invoked. If the connection fails, on_end is invoked
 * once. After that no callback is invoked, and the owner must not use the pointer. The memory is
 * freed when libuv has closed the handle.
 *
 * Threads: everything runs on the loop's thread.
 */
#ifndef RAFT_TRANSPORT_CONNECTION_H
#define RAFT_TRANSPORT_CONNECTION_H

#include <netinet/in.h>
#include <sys/queue.h>
#include <uv.h>

#include "frame.h"

struct connection;
struct connection_tls;
struct transport;

enum connection_end {
    CONNECTION_LOST = 1,           /* a network failure: closed, reset or timed out */
    CONNECTION_PROTOCOL_ERROR = 2, /* the other end violated the protocol */
};

/* The callbacks of a connection's owner. They may close any connection, or the whole transport. */
struct connection_handler {
    void (*on_connect)(struct connection *connection); /* connection_connect succeeded */
    /* Handles a complete frame, and takes ownership of a message's contents. Returns false and sets
     * `error` if the frame is unexpected, which ends the connection. */
    bool (*on_frame)(struct connection *connection, struct frame_content *content,
                     struct error *error);
    void (*on_end)(struct connection *connection, enum connection_end how, const char *reason);
    /* Called when a connection without TLS receives input that is not a valid frame. Returns
     * true to keep the connection open until the owner ends it (see connection_send_final), or
     * false to end it now. May be NULL. */
    bool (*on_other_protocol)(struct connection *connection, struct bytes input);
    /* Called when TLS has failed, after the TLS alert has been sent. The result has the same
     * meaning as for on_other_protocol. May be NULL. */
    bool (*on_tls_failure)(struct connection *connection, const char *reason);
};

STAILQ_HEAD(frame_queue, frame);

struct connection {
    uv_tcp_t tcp;
    uv_connect_t connect;
    uv_write_t write;
    struct transport *transport;
    char remote_host[INET6_ADDRSTRLEN]; /* IP address of an accepted connection */

    /* Fields that the owner manages. */
    const struct connection_handler *handler;
    void *owner;
    uint64_t deadline_ms;            /* deadline for the hello on an accepted connection */
    bool refused;                    /* the accepted connection has been refused */
    TAILQ_ENTRY(connection) sibling; /* link in the list of connections awaiting a hello */

    struct connection_tls *tls; /* NULL for plaintext */

    /* Input. `received` holds the bytes that do not form a complete frame yet. */
    struct buffer received;
    size_t limit_bytes;  /* maximum size of an incoming frame */
    bool fresh;          /* accepted, and no data received yet */
    bool discards_input; /* all further input is discarded */

    /* Output. The first writing_count frames of the queue are being written. With TLS, a write can
     * also consist of handshake data alone. */
    struct frame_queue queue;
    size_t queued_frames;
    size_t queued_bytes;
    size_t writing_count;
    bool writing;
    /* The connection is in transport->dirty, the list of connections to flush. */
    bool dirty;
    TAILQ_ENTRY(connection) next_dirty;
    bool handshake_queued; /* the connection is in transport->handshakes */
    TAILQ_ENTRY(connection) next_handshake;

    bool ended;
};

struct connection *connection_new(struct transport *transport,
                                  const struct connection_handler *handler, void *owner);
/* Both functions return a libuv error code on immediate failure. The owner must then close the
 * connection. */
int connection_connect(struct connection *connection, const struct sockaddr *address);
int connection_accept(struct connection *connection, uv_stream_t *listener);
/* Sets the socket options and starts reading. Returns false on failure, and the owner must then
 * close the connection. */
[[nodiscard]] bool connection_start(struct connection *connection, struct error *error);

/* Starts reading from the socket. Returns 0 or a libuv error code. */
int connection_read(struct connection *connection);
/* Passes each complete frame in `received` to on_frame. Call it after adding input. */
void connection_deliver_frames(struct connection *connection);

/* Raises the size limit for incoming frames, after a successful handshake. */
void connection_allow_full_frames(struct connection *connection);

/* Takes ownership of the frame and queues it, to be written at the end of this event-loop
 * iteration. If the queue is full, frees the frame and returns false. */
bool connection_send(struct connection *connection, struct frame *frame);
/* Schedules connection_flush for the end of this event-loop iteration. */
void connection_schedule_flush(struct connection *connection);
/* Writes a final response to a client that uses another protocol. Any part that the socket does
 * not accept immediately is dropped. All further input is discarded. */
void connection_send_final(struct connection *connection, struct bytes response);
/* Writes the queued frames. The transport calls it at the end of the event-loop iteration. */
void connection_flush(struct connection *connection);

void connection_close(struct connection *connection);
/* Closes the connection and invokes on_end. */
void connection_fail(struct connection *connection, enum connection_end how, const char *reason);

#endif
