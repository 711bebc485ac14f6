/*
 * rocketmq_topics.c - tracks the brokers, topics and queues that a RocketMQ connection uses, and
 * fetches and commits offsets.
 *
 * In the code, a "server" is a broker, and a "source" is a queue that is consumed. A topic's route
 * lists its brokers and the number of its queues on each.
 */
#include <stdio.h>
#include <stdlib.h>

#include "rocketmq_parts.h"

static const struct bytes empty_body;

time_t rocketmq_now_s(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return now.tv_sec;
}

char *rocketmq_format_number(int64_t number)
{
    static thread_local char texts[4][24];
    static thread_local unsigned next_slot;
    char *text = texts[next_slot++ % 4];
    snprintf(text, sizeof texts[0], "%lld", (long long)number);
    return text;
}

/* ---- servers ---- */

/* Returns a broker's index in mq->servers, and connects to the broker if it is new. Returns
 * SIZE_MAX on failure. */
static size_t find_server(struct rocketmq *mq, const char *name, struct error *error)
{
    for (size_t i = 0; i < mq->server_count; i++) {
        if (strcmp(mq->servers[i].name, name) == 0) {
            return i;
        }
    }
    if (mq->server_count == ROCKETMQ_SERVERS) {
        error_set(error, "the topics are on more than %d brokers", ROCKETMQ_SERVERS);
        return SIZE_MAX;
    }
    struct server server = {.name = memory_strdup(name), .pinged_at = rocketmq_now_s()};
    server.control_link = rocketmq_link_open(name, mq->address, error);
    server.data_link =
        server.control_link != NULL ? rocketmq_link_open(name, mq->address, error) : NULL;
    /* The server is stored even if connecting failed, so that closing `mq` frees it. */
    mq->servers = memory_realloc(mq->servers, (mq->server_count + 1) * sizeof server);
    mq->servers[mq->server_count++] = server;
    return server.data_link != NULL ? mq->server_count - 1 : SIZE_MAX;
}

/* ---- topics ---- */

size_t rocketmq_add_topic(struct rocketmq *mq, const char *key, bool is_consumed)
{
    char *name = rocketmq_name(key);
    for (size_t i = 0; i < mq->topic_count; i++) {
        if (strcmp(mq->topics[i].name, name) == 0) {
            mq->topics[i].is_consumed |= is_consumed;
            free(name);
            return i;
        }
    }
    mq->topics = memory_realloc(mq->topics, (mq->topic_count + 1) * sizeof *mq->topics);
    mq->topics[mq->topic_count++] =
        (struct topic){.name = name, .key = memory_strdup(key), .is_consumed = is_consumed};
    return mq->topic_count - 1;
}

void rocketmq_add_group(struct rocketmq *mq, const struct broker_topology *topology)
{
    mq->group = rocketmq_name(topology->queue);
    mq->group_topic = rocketmq_add_topic(mq, topology->queue, true);
    mq->topics[mq->group_topic].is_readable = true;
    for (size_t i = 0; i < topology->binding_count; i++) {
        const struct broker_binding *binding = &topology->bindings[i];
        rocketmq_add_topic(mq, binding->exchange != NULL ? binding->exchange : binding->key, true);
    }
    for (size_t i = 0; i < topology->queue_count; i++) {
        rocketmq_add_topic(mq, topology->queues[i], true);
    }
}

bool rocketmq_fetch_offset(struct rocketmq *mq, enum rocketmq_code code, size_t server,
                           size_t topic, int queue, int64_t *offset, struct error *error)
{
    struct rocketmq_frame response;
    json_t *fields = json_pack("{s:s, s:s}", "topic", mq->topics[topic].name, "queueId",
                               rocketmq_format_number(queue));
    if (mq->group != NULL) {
        json_object_set_new(fields, "consumerGroup", json_string(mq->group));
    }
    if (!rocketmq_link_call(mq->servers[server].control_link, code, fields, empty_body,
                            ROCKETMQ_NO_OFFSET, &response, error)) {
        return false;
    }
    *offset = response.code == ROCKETMQ_DONE ? rocketmq_frame_int_field(&response, "offset") : -1;
    rocketmq_frame_free(&response);
    return true;
}

bool rocketmq_set_offset(struct rocketmq *mq, const struct source *source, int64_t offset,
                         struct error *error)
{
    struct rocketmq_frame response;
    json_t *fields =
        json_pack("{s:s, s:s, s:s, s:s}", "consumerGroup", mq->group, "topic",
                  mq->topics[source->topic].name, "queueId", rocketmq_format_number(source->queue),
                  "commitOffset", rocketmq_format_number(offset));
    if (!rocketmq_link_call(mq->servers[source->server].control_link, ROCKETMQ_SET_OFFSET, fields,
                            empty_body, 0, &response, error)) {
        return false;
    }
    rocketmq_frame_free(&response);
    return true;
}

bool rocketmq_count_messages(struct rocketmq *mq, size_t topic, int64_t *count, struct error *error)
{
    *count = 0;
    for (size_t i = 0; i < mq->send_queue_count; i++) {
        const struct send_queue *send_queue = &mq->send_queues[i];
        int64_t end = 0;
        if (send_queue->topic == topic &&
            !rocketmq_fetch_offset(mq, ROCKETMQ_GET_END, send_queue->server, topic,
                                   send_queue->queue, &end, error)) {
            return false;
        }
        if (end < 0 || end > INT64_MAX - *count) {
            return error_set(error, "%s did not return the last offset of topic %s",
                             mq->servers[send_queue->server].name, mq->topics[topic].name);
        }
        *count += end;
    }
    return true;
}

/* ---- queues ---- */

static void add_send_queues(struct rocketmq *mq, size_t topic, size_t server, int queues)
{
    for (int i = 0; i < queues; i++) {
        mq->send_queues =
            memory_realloc(mq->send_queues, (mq->send_queue_count + 1) * sizeof *mq->send_queues);
        mq->send_queues[mq->send_queue_count++] =
            (struct send_queue){.server = server, .topic = topic, .queue = i};
    }
}

/* Adds a source for each of the topic's queues on this broker that does not have one yet. */
static void add_sources(struct rocketmq *mq, size_t topic, size_t server, int queues)
{
    int existing = 0;
    for (size_t i = 0; i < mq->source_count; i++) {
        if (mq->sources[i].topic == topic && mq->sources[i].server == server) {
            existing++;
        }
    }
    for (int i = existing; i < queues; i++) {
        mq->sources = memory_realloc(mq->sources, (mq->source_count + 1) * sizeof *mq->sources);
        mq->sources[mq->source_count++] =
            (struct source){.server = server, .topic = topic, .queue = i, .next = -1};
    }
}

bool rocketmq_apply_route(struct rocketmq *mq, size_t topic, const struct rocketmq_route *route,
                          bool is_published_to, struct error *error)
{
    for (size_t i = 0; i < route->count; i++) {
        const struct rocketmq_route_entry *entry = &route->items[i];
        size_t server = find_server(mq, entry->server, error);
        if (server == SIZE_MAX) {
            return false;
        }
        add_send_queues(mq, topic, server, is_published_to ? entry->write_queues : 0);
        add_sources(mq, topic, server, mq->topics[topic].is_consumed ? entry->read_queues : 0);
    }
    return true;
}

bool rocketmq_has_published(struct rocketmq *mq, bool *has_published, struct error *error)
{
    int64_t published = 0;
    for (size_t i = 0; i < mq->topic_count && published == 0; i++) {
        if (mq->topics[i].is_changes_topic && !rocketmq_count_messages(mq, i, &published, error)) {
            return false;
        }
    }
    *has_published = published > 0;
    return true;
}

/* Asks a broker whether the user may read the topic. Name servers cannot tell, because they list
 * every topic. RocketMQ 4 reports a denial as a generic error whose text contains
 * "AclException". */
static bool check_access(struct rocketmq *mq, struct topic *topic, const char *server_name,
                         struct error *error)
{
    struct rocketmq_frame response;
    const size_t server = find_server(mq, server_name, error);
    if (server == SIZE_MAX ||
        !rocketmq_link_call(mq->servers[server].control_link, ROCKETMQ_GET_OFFSET,
                            json_pack("{s:s, s:s, s:s}", "topic", topic->name, "queueId", "0",
                                      "consumerGroup", mq->group),
                            empty_body, ROCKETMQ_ANY_RESPONSE, &response, error)) {
        return false;
    }
    topic->is_readable =
        response.code != ROCKETMQ_NO_PERMISSION && strstr(response.remark, "AclException") == NULL;
    rocketmq_frame_free(&response);
    if (!topic->is_readable && mq->on_denied != NULL) {
        mq->on_denied(mq->context, topic->name);
    }
    return true;
}

bool rocketmq_refresh_route(struct rocketmq *mq, size_t index, struct error *error)
{
    struct topic *topic = &mq->topics[index];
    struct rocketmq_route route;
    bool ok = rocketmq_route_find(mq->name_server, topic->name, &route, error);
    if (ok && route.count > 0 && !topic->is_readable) {
        ok = check_access(mq, topic, route.items[0].server, error);
    }
    if (ok && topic->is_readable) {
        ok = rocketmq_apply_route(mq, index, &route, false, error);
    }
    topic->is_denied = route.count > 0 && !topic->is_readable;
    rocketmq_route_free(&route);
    return ok;
}

/* Fetches the routes again, because a topic's route changes when the topic gets more queues or more
 * brokers, or when one of its brokers comes back. Fails if access to a topic is denied and none of
 * the shop's topics is usable. An exclusive group reads one fixed queue, so it has nothing to
 * refresh. */
bool rocketmq_refresh_routes(struct rocketmq *mq, struct error *error)
{
    bool ok = true;
    const char *denied = NULL;
    /* The number of the shop's topics that are readable or do not exist yet. */
    size_t usable_topics = 0;
    if (mq->is_exclusive) {
        return true;
    }
    for (size_t i = 0; i < mq->topic_count && ok; i++) {
        struct topic *topic = &mq->topics[i];
        if (!topic->is_consumed) {
            continue;
        }
        ok = rocketmq_refresh_route(mq, i, error);
        if (topic->is_denied) {
            denied = topic->name;
        } else if (i != mq->group_topic) {
            usable_topics++;
        }
    }
    return ok &&
           (denied == NULL || usable_topics > 0 || error_set(error, ALL_TOPICS_DENIED, denied));
}
