/*
 * rocketmq.c - implements broker.h for RocketMQ, using its remoting protocol.
 *
 * This file uses RocketMQ's terms. A queue is a partition of a topic, and a broker is one of the
 * servers that store the queues. What broker.h calls a queue is implemented as a consumer group.
 *
 * The oldest member of the group consumes all messages. A broker removes a member as soon as its
 * connection ends, and the next member resumes from the committed offsets.
 *
 * A broker may store separate requests in any order, even if they arrive on one connection. To
 * preserve order, each of a topic's queues has at most one batch in flight, and messages with the
 * same subject go to the same queue.
 *
 * There are two connections to each broker. `control_link` carries synchronous requests, and
 * `data_link` carries pulls and published batches. The gateway sends pings on `data_link` and
 * requires a response, for two reasons. A broker closes a connection that is idle for two minutes.
 * And without pings, a crash of the broker's machine would go unnoticed.
 */
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/limits.h"
#include "queue/broker_url.h"
#include "rocketmq_parts.h"

#define DEFAULT_PORT ":9876" /* the default port of a name server */
#define PING_S       (BROKER_TIMEOUT_MS / 1000)

static bool dispatch_frame(struct rocketmq *mq, size_t server, const struct rocketmq_frame *frame,
                           struct error *error)
{
    /* Ignore requests from the broker. Also ignore a response with the number 0: no request has
     * that number, and it would match a `ping` or `pull` field that is unset. */
    if (!frame->is_response || frame->number == 0) {
        return true;
    }
    if (frame->number == mq->servers[server].ping) {
        mq->servers[server].ping = 0;
        return true;
    }
    for (size_t i = 0; i < mq->source_count; i++) {
        if (mq->sources[i].server == server && mq->sources[i].pull == frame->number) {
            return rocketmq_handle_pull_response(mq, i, frame, error);
        }
    }
    return rocketmq_handle_send_response(mq, server, frame, error);
}

/* Sends a ping if one is due, and fails if the previous ping was not answered. `now` must be
 * sampled before the pending frames are read, so that a pause of this process is not mistaken for
 * an unresponsive broker. */
static bool ping(struct server *server, time_t now, struct error *error)
{
    if (now - server->pinged_at < PING_S) {
        return true;
    }
    if (server->ping != 0) {
        return error_set(error, "no response from %s", server->name);
    }
    const struct bytes heartbeat = BYTES_LITERAL(
        "{\"clientID\":\"holdfast\",\"producerDataSet\":[{\"groupName\":\"holdfast\"}]}");
    bool is_sent = rocketmq_link_send(server->data_link, ROCKETMQ_HEARTBEAT, json_object(),
                                      heartbeat, &server->ping, error);
    server->pinged_at = rocketmq_now_s();
    return is_sent;
}

bool rocketmq_poll(struct rocketmq *mq, int timeout_ms, struct error *error)
{
    struct pollfd fds[ROCKETMQ_SERVERS];
    const size_t count = mq->server_count;
    const time_t now = rocketmq_now_s();
    for (size_t i = 0; i < count; i++) {
        fds[i] = (struct pollfd){rocketmq_link_fd(mq->servers[i].data_link), POLLIN, 0};
    }
    poll(fds, count, timeout_ms);
    bool ok = true;
    for (size_t i = 0; i < count && ok; i++) {
        enum broker_outcome outcome = BROKER_DONE;
        while (ok && outcome == BROKER_DONE) {
            struct rocketmq_frame frame;
            outcome = rocketmq_link_receive(mq->servers[i].data_link, 0, &frame, error);
            ok = outcome != BROKER_LOST;
            if (outcome == BROKER_DONE) {
                ok = dispatch_frame(mq, i, &frame, error);
                rocketmq_frame_free(&frame);
            }
        }
        ok = ok && ping(&mq->servers[i], now, error);
    }
    return ok;
}

static bool keep_alive(struct broker *broker, struct error *error)
{
    struct rocketmq *mq = (struct rocketmq *)broker;
    return (mq->group == NULL || rocketmq_stay_in_group(mq, error)) && rocketmq_poll(mq, 0, error);
}

/* ---- open and close ---- */

static void close_rocketmq(struct broker *broker)
{
    struct rocketmq *mq = (struct rocketmq *)broker;
    rocketmq_link_close(mq->name_server);
    for (size_t i = 0; i < mq->server_count; i++) {
        rocketmq_link_close(mq->servers[i].control_link);
        rocketmq_link_close(mq->servers[i].data_link);
        free(mq->servers[i].name);
    }
    for (size_t i = 0; i < mq->topic_count; i++) {
        free(mq->topics[i].name);
        free(mq->topics[i].key);
    }
    for (size_t i = 0; i < mq->send_queue_count; i++) {
        buffer_free(&mq->send_queues[i].batch);
    }
    while (mq->first != NULL) {
        struct broker_message *message = mq->first;
        mq->first = message->next;
        rocketmq_free_message(message);
    }
    free(mq->servers);
    free(mq->topics);
    free(mq->send_queues);
    free(mq->sources);
    free(mq->group);
    buffer_free(&mq->pending_offsets);
    free(mq);
}

static bool connect_name_server(struct rocketmq *mq, struct error *error)
{
    char *hosts = memory_strdup(mq->address->host);
    char *rest = hosts;
    for (const char *host = strsep(&rest, ","); host != NULL && mq->name_server == NULL;
         host = strsep(&rest, ",")) {
        mq->name_server = rocketmq_link_open(host, mq->address, error);
    }
    free(hosts);
    return mq->name_server != NULL;
}

/* Looks up or creates a stream's topic. Does nothing if this connection does not publish to the
 * stream, so that two connections do not race to set up the same topic. A topic is created on one
 * broker at a time. A connection that looked the topic up during its creation would see only some
 * of its queues, until the next reconnect. */
static bool open_stream(struct rocketmq *mq, const struct broker_topology *topology,
                        const char *stream, struct error *error)
{
    if (topology->stream != NULL && strcmp(topology->stream, stream) != 0) {
        return true;
    }
    char *key = rocketmq_stream_key(topology->exchange, stream);
    size_t topic = rocketmq_add_topic(mq, key, false);
    free(key);
    mq->topics[topic].is_changes_topic = strcmp(stream, BROKER_CHANGES) == 0;
    return rocketmq_ensure_topic(mq, topic, error);
}

static bool open_producer(struct rocketmq *mq, const struct broker_topology *topology,
                          struct error *error)
{
    if (topology->exchange != NULL && (!open_stream(mq, topology, BROKER_ANSWERS, error) ||
                                       !open_stream(mq, topology, BROKER_CHANGES, error))) {
        return false;
    }
    if (topology->publish_queue == NULL) {
        return true;
    }
    size_t topic = rocketmq_add_topic(mq, topology->publish_queue, false);
    return rocketmq_ensure_topic(mq, topic, error);
}

static bool open_consumer(struct rocketmq *mq, const struct broker_topology *topology,
                          struct error *error)
{
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    /* The client id begins with the time in milliseconds, so the oldest member sorts first. The
     * second part distinguishes members that connect in the same millisecond. */
    snprintf(mq->client, sizeof mq->client, "%016llx-%08lx",
             (unsigned long long)now.tv_sec * 1000 + (unsigned long long)now.tv_nsec / 1000000,
             (unsigned long)now.tv_nsec ^ (unsigned long)(uintptr_t)mq);
    mq->is_exclusive = topology->binding_count == 0 && topology->queue_count == 0;
    rocketmq_add_group(mq, topology);
    int64_t count = 0;
    if (!rocketmq_ensure_topic(mq, mq->group_topic, error) ||
        !rocketmq_count_messages(mq, mq->group_topic, &count, error)) {
        return false;
    }
    mq->was_idle = count == 0;
    mq->routes_refreshed_at = rocketmq_now_s();
    /* An exclusive group needs no initialization, because it reads only the saved position of the
     * change feed. */
    return rocketmq_refresh_routes(mq, error) && rocketmq_send_heartbeats(mq, error) &&
           (mq->is_exclusive || rocketmq_init_group(mq, count > 0, error)) &&
           rocketmq_mark_brokers(mq, error);
}

static struct broker *open_rocketmq(const struct broker_address *address,
                                    const struct broker_topology *topology, struct error *error)
{
    struct rocketmq *mq = memory_zalloc(sizeof *mq);
    mq->broker.protocol = &rocketmq_protocol;
    mq->address = address;
    mq->events = topology->events;
    mq->position_queue = topology->position_queue;
    mq->on_denied = topology->on_denied;
    mq->on_deleted = topology->on_deleted;
    mq->on_shortened = topology->on_shortened;
    mq->on_unmarked = topology->on_unmarked;
    mq->context = topology->context;
    if (connect_name_server(mq, error) && open_producer(mq, topology, error) &&
        (topology->queue == NULL || open_consumer(mq, topology, error))) {
        return &mq->broker;
    }
    close_rocketmq(&mq->broker);
    return NULL;
}

static bool queue_was_idle(const struct broker *broker)
{
    return ((const struct rocketmq *)broker)->was_idle;
}

static bool has_published(struct broker *broker, const struct broker_topology *, bool *found,
                          struct error *error)
{
    return rocketmq_has_published((struct rocketmq *)broker, found, error);
}

/* Parses the URL, which lists the name servers. */
static bool parse(struct broker_address *address, const char *url, struct error *error)
{
    return broker_url_parse(address, url, DEFAULT_PORT, error) &&
           (!address->has_tls || error_set(error, "TLS is not supported for RocketMQ")) &&
           (address->settings == NULL || broker_url_refuse("rocketmq", DEFAULT_PORT, error));
}

const struct broker_protocol rocketmq_protocol = {
    .scheme = "rocketmq",
    .parse = parse,
    .open = open_rocketmq,
    .queue_was_idle = queue_was_idle,
    .has_published = has_published,
    .close = close_rocketmq,
    .receive = rocketmq_receive,
    .publish = rocketmq_publish,
    .dead_letter = rocketmq_dead_letter,
    .confirm = rocketmq_confirm,
    .acknowledge = rocketmq_acknowledge,
    .keep_alive = keep_alive,
};
