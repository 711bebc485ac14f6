/*
 * rocketmq_link.c - RocketMQ's remoting protocol over a blocking socket. A frame has this layout,
 * with sizes in bytes:
 *
 *     length (4) | header format (1) | header length (3) | JSON header | body
 *
 * If the URL has credentials, each request is signed with HMAC-SHA1 and the secret key. The
 * signature covers the field values, sorted by field name, followed by the body.
 */
#include "rocketmq_link.h"

#include <errno.h>
#include <netdb.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <openssl/evp.h>
#include <openssl/hmac.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/address.h"
#include "base/limits.h"

#define MAX_FRAME_BYTES (20u << 20) /* maximum size of an incoming frame */
#define READ_BYTES      65536
/* The client version that requests report. 395 stands for RocketMQ 4.9.3. Brokers check the version
 * only to detect consumers older than 3.x. */
#define VERSION 395

#define FORMAT_JSON        0
#define HEADER_LENGTH_MASK 0xffffff /* the 3 bytes after the header format */
#define FLAG_RESPONSE      1        /* a bit in the header's "flag" */

struct rocketmq_link {
    int fd;
    int32_t last_number; /* the number of the last request, sent in the header field "opaque" */
    char *server;
    const struct broker_address *address;
    struct buffer in;
};

/* ---- big-endian integers ---- */

static void put_u32(struct buffer *buffer, uint32_t value)
{
    const uint8_t bytes[] = {(uint8_t)(value >> 24), (uint8_t)(value >> 16), (uint8_t)(value >> 8),
                             (uint8_t)value};
    buffer_append(buffer, bytes, sizeof bytes);
}

static uint32_t get_u32(const uint8_t *bytes)
{
    return (uint32_t)bytes[0] << 24 | (uint32_t)bytes[1] << 16 | (uint32_t)bytes[2] << 8 | bytes[3];
}

/* ---- open and close ---- */

static bool fail(const struct rocketmq_link *link, const char *what, struct error *error)
{
    return error_set(error, "%s: %s: %s", link->server, what,
                     errno != 0 ? strerror(errno) : "connection closed by the server");
}

static int connect_to(const struct addrinfo *candidate)
{
    const struct timeval timeout = {BROKER_TIMEOUT_MS / 1000, 0};
    const int on = 1;
    int fd =
        socket(candidate->ai_family, candidate->ai_socktype | SOCK_CLOEXEC, candidate->ai_protocol);
    if (fd >= 0) {
        /* The send timeout also applies to connect(). */
        setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout);
        setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
        if (connect(fd, candidate->ai_addr, candidate->ai_addrlen) != 0) {
            int saved_errno = errno;
            close(fd);
            errno = saved_errno;
            return -1;
        }
    }
    return fd;
}

static bool open_socket(struct rocketmq_link *link, struct error *error)
{
    const struct addrinfo hints = {.ai_socktype = SOCK_STREAM};
    struct address parts;
    struct addrinfo *candidates;
    char port[8];
    if (!address_parse(link->server, ADDRESS_TO_CONNECT, &parts, error)) {
        return false;
    }
    snprintf(port, sizeof port, "%u", parts.port);
    int status = getaddrinfo(parts.host, port, &hints, &candidates);
    if (status != 0) {
        return error_set(error, "%s: %s", link->server, gai_strerror(status));
    }
    for (const struct addrinfo *candidate = candidates; candidate != NULL && link->fd < 0;
         candidate = candidate->ai_next) {
        link->fd = connect_to(candidate);
    }
    freeaddrinfo(candidates);
    return link->fd >= 0 || fail(link, "cannot connect", error);
}

struct rocketmq_link *rocketmq_link_open(const char *server, const struct broker_address *address,
                                         struct error *error)
{
    struct rocketmq_link *link = memory_zalloc(sizeof *link);
    link->fd = -1;
    link->server = memory_strdup(server);
    link->address = address;
    if (!open_socket(link, error)) {
        rocketmq_link_close(link);
        return NULL;
    }
    return link;
}

void rocketmq_link_close(struct rocketmq_link *link)
{
    if (link != NULL) {
        if (link->fd >= 0) {
            close(link->fd);
        }
        free(link->server);
        buffer_free(&link->in);
        free(link);
    }
}

int rocketmq_link_fd(const struct rocketmq_link *link)
{
    return link->fd;
}

const char *rocketmq_link_server(const struct rocketmq_link *link)
{
    return link->server;
}

/* ---- sending ---- */

static void sign(const struct rocketmq_link *link, json_t *fields, struct bytes body)
{
    unsigned char digest[EVP_MAX_MD_SIZE];
    unsigned char text[2 * EVP_MAX_MD_SIZE];
    unsigned len = 0;
    struct buffer signed_text = {0};
    const char *secret = link->address->password;
    json_object_set_new(fields, "AccessKey", json_string(link->address->user));
    /* The signature covers the values in the order of their keys. Jansson iterates in insertion
     * order and sorts only when it writes JSON, so write the fields and parse them again. */
    char *sorted = json_dumps(fields, JSON_SORT_KEYS);
    json_t *in_order = json_loads(sorted, 0, NULL);
    const char *name;
    json_t *value;
    json_object_foreach(in_order, name, value)
    {
        buffer_append_bytes(&signed_text, bytes_of_string(json_string_value(value)));
    }
    buffer_append_bytes(&signed_text, body);
    HMAC(EVP_sha1(), secret, (int)strlen(secret), signed_text.data, signed_text.len, digest, &len);
    EVP_EncodeBlock(text, digest, (int)len);
    json_object_set_new(fields, "Signature", json_string((const char *)text));
    json_decref(in_order);
    free(sorted);
    buffer_free(&signed_text);
}

static bool write_all(const struct rocketmq_link *link, struct bytes bytes, struct error *error)
{
    while (bytes.len > 0) {
        ssize_t sent = send(link->fd, bytes.data, bytes.len, MSG_NOSIGNAL);
        if (sent < 0 && errno != EINTR) {
            return fail(link, "cannot send", error);
        }
        size_t written = sent > 0 ? (size_t)sent : 0;
        bytes = bytes_of(bytes.data + written, bytes.len - written);
    }
    return true;
}

bool rocketmq_link_send(struct rocketmq_link *link, enum rocketmq_code code, json_t *fields,
                        struct bytes body, int32_t *number, struct error *error)
{
    /* Request numbers run from 1 to INT32_MAX and then wrap around. 0 is never used. */
    link->last_number = link->last_number % INT32_MAX + 1;
    *number = link->last_number;
    if (*link->address->user != '\0') {
        sign(link, fields, body);
    }
    json_t *header = json_pack("{s:i, s:s, s:i, s:i, s:i, s:s, s:o}", "code", code, "language",
                               "CPP", "version", VERSION, "opaque", *number, "flag", 0,
                               "serializeTypeCurrentRPC", "JSON", "extFields", fields);
    char *text = json_dumps(header, JSON_COMPACT);
    size_t len = strlen(text);
    struct buffer frame = {0};
    put_u32(&frame, (uint32_t)(4 + len + body.len));
    put_u32(&frame, (uint32_t)len); /* the top byte is 0, which selects the JSON format */
    buffer_append(&frame, text, len);
    buffer_append_bytes(&frame, body);
    bool is_sent = write_all(link, buffer_bytes(&frame), error);
    buffer_free(&frame);
    free(text);
    json_decref(header);
    return is_sent;
}

/* ---- receiving ---- */

void rocketmq_frame_free(struct rocketmq_frame *frame)
{
    json_decref(frame->fields);
    buffer_free(&frame->body);
    *frame = (struct rocketmq_frame){0};
}

int64_t rocketmq_frame_int_field(const struct rocketmq_frame *frame, const char *name)
{
    const char *text = json_string_value(json_object_get(frame->fields, name));
    return text != NULL ? strtoll(text, NULL, 10) : -1;
}

/* Parses a frame. `encoded` begins after the length field, with the header format. */
static bool parse_frame(const struct rocketmq_link *link, struct bytes encoded,
                        struct rocketmq_frame *frame, struct error *error)
{
    size_t len = 0;
    json_t *header = NULL;
    if (encoded.len >= 4) {
        len = get_u32(encoded.data) & HEADER_LENGTH_MASK;
        if (encoded.data[0] == FORMAT_JSON && len <= encoded.len - 4) {
            header = json_loadb((const char *)encoded.data + 4, len, 0, NULL);
        }
    }
    if (!json_is_object(header)) {
        json_decref(header);
        return error_set(error, "%s does not use the RocketMQ protocol", link->server);
    }
    json_t *fields = json_object_get(header, "extFields");
    const char *remark = json_string_value(json_object_get(header, "remark"));
    *frame = (struct rocketmq_frame){
        .code = (int)json_integer_value(json_object_get(header, "code")),
        .number = (int32_t)json_integer_value(json_object_get(header, "opaque")),
        .is_response = (json_integer_value(json_object_get(header, "flag")) & FLAG_RESPONSE) != 0,
        .fields = json_is_object(fields) ? json_incref(fields) : json_object()};
    snprintf(frame->remark, sizeof frame->remark, "%s", remark != NULL ? remark : "");
    buffer_append(&frame->body, encoded.data + 4 + len, encoded.len - 4 - len);
    json_decref(header);
    return true;
}

/* Reads from the socket until `in` holds a complete frame, and then returns BROKER_DONE. */
static enum broker_outcome buffer_next_frame(struct rocketmq_link *link, int timeout_ms,
                                             struct error *error)
{
    for (;;) {
        uint32_t len = link->in.len >= 4 ? get_u32(link->in.data) : 0;
        if (len > MAX_FRAME_BYTES) {
            error_set(error, "%s does not use the RocketMQ protocol", link->server);
            return BROKER_LOST;
        }
        if (link->in.len >= 4 && link->in.len - 4 >= len) {
            return BROKER_DONE;
        }
        struct pollfd wait = {.fd = link->fd, .events = POLLIN};
        int ready = poll(&wait, 1, timeout_ms);
        if (ready == 0 || (ready < 0 && errno == EINTR)) {
            return BROKER_TIMED_OUT;
        }
        errno = 0;
        ssize_t got = read(link->fd, buffer_reserve(&link->in, READ_BYTES), READ_BYTES);
        if (got <= 0) {
            fail(link, "connection lost", error);
            return BROKER_LOST;
        }
        link->in.len += (size_t)got;
    }
}

enum broker_outcome rocketmq_link_receive(struct rocketmq_link *link, int timeout_ms,
                                          struct rocketmq_frame *frame, struct error *error)
{
    enum broker_outcome outcome = buffer_next_frame(link, timeout_ms, error);
    if (outcome == BROKER_DONE) {
        size_t len = 4 + (size_t)get_u32(link->in.data);
        outcome = parse_frame(link, bytes_of(link->in.data + 4, len - 4), frame, error)
                      ? BROKER_DONE
                      : BROKER_LOST;
        link->in.len -= len;
        memmove(link->in.data, link->in.data + len, link->in.len);
    }
    return outcome;
}

bool rocketmq_link_call(struct rocketmq_link *link, enum rocketmq_code code, json_t *fields,
                        struct bytes body, enum rocketmq_response_code expected,
                        struct rocketmq_frame *response, struct error *error)
{
    int32_t number;
    if (!rocketmq_link_send(link, code, fields, body, &number, error)) {
        return false;
    }
    enum broker_outcome outcome = rocketmq_link_receive(link, BROKER_TIMEOUT_MS, response, error);
    while (outcome == BROKER_DONE && (!response->is_response || response->number != number)) {
        rocketmq_frame_free(response);
        outcome = rocketmq_link_receive(link, BROKER_TIMEOUT_MS, response, error);
    }
    if (outcome == BROKER_TIMED_OUT) {
        return error_set(error, "no response from %s", link->server);
    }
    if (outcome == BROKER_DONE && expected != ROCKETMQ_ANY_RESPONSE &&
        response->code != ROCKETMQ_DONE && response->code != (int)expected) {
        error_set(error, "%s: %s (code %d)", link->server, response->remark, response->code);
        rocketmq_frame_free(response);
        return false;
    }
    return outcome == BROKER_DONE;
}
