/*
 * rocketmq_fuzz.c - whatever RocketMQ's name servers and brokers answer, a connection works or is
 * lost with a reason, and what it sends is frames.
 *
 * The linker gives the system's calls for sockets to this file: nothing leaves the process.
 */
#include <netdb.h>
#include <poll.h>
#include <stdlib.h>

#include "rocketmq_fuzz.h"
#include "rocketmq_parts.h"

#define FIRST_FD    100000
#define CONNECTIONS 64
#define REQUESTS    300 /* then all servers end */
#define READ_BYTES  97  /* frames come in pieces */

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

static struct bytes parts[PARTS];
static struct connection {
    struct buffer in;
    size_t read;
} connections[CONNECTIONS];
static int opened;
static int requests;
static char client[64]; /* of the last heartbeat */

static void demand(bool holds)
{
    if (!holds) {
        abort();
    }
}

/* ---- the servers ---- */

static void put_u32(struct buffer *buffer, size_t value)
{
    const uint8_t bytes[] = {(uint8_t)(value >> 24), (uint8_t)(value >> 16), (uint8_t)(value >> 8),
                             (uint8_t)value};
    buffer_append(buffer, bytes, sizeof bytes);
}

static size_t get_u32(const uint8_t *bytes)
{
    return (size_t)bytes[0] << 24 | (size_t)bytes[1] << 16 | (size_t)bytes[2] << 8 | bytes[3];
}

static void answer(struct buffer *in, json_int_t number, struct bytes rest, struct bytes body)
{
    struct buffer header = {0};
    buffer_printf(&header, "{\"opaque\":%lld,\"flag\":1%s", number, rest.len > 0 ? "," : "");
    buffer_append_bytes(&header, rest);
    buffer_append(&header, "}", 1);
    put_u32(in, 4 + header.len + body.len);
    put_u32(in, header.len);
    buffer_append_bytes(in, buffer_bytes(&header));
    buffer_append_bytes(in, body);
    buffer_append_bytes(in, parts[PART_BETWEEN]);
    buffer_free(&header);
}

static void remember_client(struct bytes body)
{
    json_t *beat = json_loadb((const char *)body.data, body.len, 0, NULL);
    const char *id = json_string_value(json_object_get(beat, "clientID"));
    demand(id != NULL);
    snprintf(client, sizeof client, "%s", id);
    json_decref(beat);
}

static void serve(struct buffer *in, json_int_t code, json_int_t number, struct bytes body)
{
    static const struct bytes nothing;
    char alone[128];
    switch (code) {
    case ROCKETMQ_GET_ROUTE:
        answer(in, number, parts[PART_ROUTE].len > 0 ? nothing : BYTES_LITERAL("\"code\":17"),
               parts[PART_ROUTE]);
        break;
    case ROCKETMQ_GET_CLUSTER:
        answer(in, number, nothing, parts[PART_CLUSTER]);
        break;
    case ROCKETMQ_HEARTBEAT:
        remember_client(body);
        answer(in, number, nothing, nothing);
        break;
    case ROCKETMQ_GET_MEMBERS:
        snprintf(alone, sizeof alone, "{\"consumerIdList\":[\"%s\"]}", client);
        answer(in, number, nothing,
               parts[PART_MEMBERS].len > 0 ? parts[PART_MEMBERS] : bytes_of_string(alone));
        break;
    case ROCKETMQ_PULL:
        answer(in, number, parts[PART_PULLED], parts[PART_MESSAGES]);
        break;
    case ROCKETMQ_SEND_BATCH:
        answer(in, number, parts[PART_STORED], nothing);
        break;
    default:
        answer(in, number, parts[PART_OFFSET], nothing);
    }
}

/* ---- instead of the system ---- */

int __wrap_getaddrinfo(const char *host, const char *port, const struct addrinfo *hints,
                       struct addrinfo **places);
void __wrap_freeaddrinfo(struct addrinfo *places);
int __wrap_socket(int family, int type, int protocol);
int __wrap_connect(int fd, const struct sockaddr *address, socklen_t len);
ssize_t __wrap_send(int fd, const void *data, size_t len, int flags);
int __wrap_poll(struct pollfd *fds, nfds_t count, int timeout_ms);
ssize_t __wrap_read(int fd, void *data, size_t len);
ssize_t __real_read(int fd, void *data, size_t len);

int __wrap_getaddrinfo(const char *host, const char *port, const struct addrinfo *hints,
                       struct addrinfo **places)
{
    static struct addrinfo anywhere;
    *places = &anywhere;
    return 0;
}

void __wrap_freeaddrinfo(struct addrinfo *places)
{
}

int __wrap_socket(int family, int type, int protocol)
{
    return opened < CONNECTIONS ? FIRST_FD + opened++ : -1;
}

int __wrap_connect(int fd, const struct sockaddr *address, socklen_t len)
{
    return 0;
}

ssize_t __wrap_send(int fd, const void *data, size_t len, int flags)
{
    const uint8_t *frame = data;
    demand(len >= 8 && get_u32(frame) == len - 4 && get_u32(frame + 4) <= len - 8);
    const size_t head = get_u32(frame + 4);
    json_t *header = json_loadb((const char *)frame + 8, head, 0, NULL);
    demand(json_is_object(json_object_get(header, "extFields")));
    if (++requests < REQUESTS) {
        serve(&connections[fd - FIRST_FD].in, json_integer_value(json_object_get(header, "code")),
              json_integer_value(json_object_get(header, "opaque")),
              bytes_of(frame + 8 + head, len - 8 - head));
    }
    json_decref(header);
    return (ssize_t)len;
}

/* Who would wait in vain finds that the servers have ended. */
int __wrap_poll(struct pollfd *fds, nfds_t count, int timeout_ms)
{
    int ready = 0;
    for (nfds_t i = 0; i < count; i++) {
        const struct connection *connection = &connections[fds[i].fd - FIRST_FD];
        ready += connection->read < connection->in.len;
    }
    if (ready == 0 && timeout_ms > 0) {
        requests = REQUESTS;
    }
    return requests >= REQUESTS ? (int)count : ready;
}

ssize_t __wrap_read(int fd, void *data, size_t len)
{
    if (fd < FIRST_FD) {
        return __real_read(fd, data, len);
    }
    struct connection *connection = &connections[fd - FIRST_FD];
    size_t got = connection->in.len - connection->read;
    got = got < READ_BYTES ? got : READ_BYTES;
    demand(got <= len);
    if (got > 0) {
        memcpy(data, connection->in.data + connection->read, got);
    }
    connection->read += got;
    return (ssize_t)got;
}

/* ---- a gateway ---- */

/* Takes some messages, buries them, and acknowledges them. */
static bool work(struct broker *broker, struct error *error)
{
    const struct broker_protocol *protocol = broker->protocol;
    const struct broker_outgoing_message post = {
        .exchange = "e", .stream = BROKER_CHANGES, .subject = "MUG"};
    enum broker_outcome outcome = BROKER_DONE;
    uint64_t last = 0;
    for (int i = 0; i < 4 && outcome == BROKER_DONE; i++) {
        struct broker_message *message;
        outcome = protocol->receive(broker, 0, &message, error);
        if (outcome == BROKER_DONE) {
            demand(message->number == ++last);
            outcome =
                protocol->dead_letter(broker, message, "k", "why", error) ? outcome : BROKER_LOST;
            message->free(message);
        }
    }
    return outcome != BROKER_LOST && protocol->publish(broker, &post, error) &&
           rocketmq_confirm_all(broker, error) &&
           (last == 0 || protocol->acknowledge(broker, last, error)) &&
           protocol->keep_alive(broker, error);
}

static void try_use(const struct broker_topology *use, char *user)
{
    const struct broker_address address = {
        .host = (char[]){"names:9876"}, .user = user, .password = user};
    struct error error = {0};
    struct broker *broker = rocketmq_protocol.open(&address, use, &error);
    demand((broker != NULL && work(broker, &error)) || error.text[0] != '\0');
    if (broker != NULL) {
        rocketmq_protocol.close(broker);
    }
    while (opened > 0) {
        buffer_free(&connections[--opened].in);
        connections[opened].read = 0;
    }
    requests = 0;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const struct broker_binding orders = {NULL, "orders"};
    static const struct broker_topology events = {.exchange = "e",
                                                  .queue = "q",
                                                  .publish_queue = "k",
                                                  .bindings = &orders,
                                                  .binding_count = 1,
                                                  .events = &events,
                                                  .position_queue = "p"};
    static const struct broker_topology position = {.exchange = "e",
                                                    .queue = "p",
                                                    .publish_queue = "k",
                                                    .events = &events,
                                                    .position_queue = "p"};
    const struct bytes mark = BYTES_LITERAL(PART_MARK);
    struct bytes rest = bytes_of(data, size);
    for (int i = 0; i < PARTS; i++) {
        const uint8_t *end = rest.len > 0 ? memmem(rest.data, rest.len, mark.data, mark.len) : NULL;
        parts[i] = bytes_of(rest.data, end != NULL ? (size_t)(end - rest.data) : rest.len);
        size_t past = parts[i].len + (end != NULL ? mark.len : 0);
        rest = bytes_of(rest.data + past, rest.len - past);
    }
    try_use(&position, (char[]){"key"});
    try_use(&events, (char[]){""});
    return 0;
}
