/*
 * rocketmq_markers.c - writes the consumer group's marker (rocketmq_start.c) to brokers that were
 * added after the first start. Without it, a restart of the older brokers looks like a first start.
 *
 * Each broker gets a connection of its own, so that one that fails does not stop the intake.
 */
#include <stdio.h>
#include <stdlib.h>
#include <sys/param.h>

#include "base/hash.h"
#include "rocketmq_parts.h"

/* The pause after a failure doubles, because an unreachable broker delays the intake each time. */
#define RETRY_MIN_S 5
#define RETRY_MAX_S 3600

static struct marked_broker *find_broker(struct rocketmq *mq, const char *server)
{
    const uint64_t hash = hash128_of(bytes_of_string(server)).low;
    for (size_t i = 0; i < mq->marked_count; i++) {
        if (mq->marked[i].server_hash == hash) {
            return &mq->marked[i];
        }
    }
    if (mq->marked_count == ROCKETMQ_SERVERS) {
        return NULL;
    }
    mq->marked[mq->marked_count] = (struct marked_broker){.server_hash = hash};
    return &mq->marked[mq->marked_count++];
}

/* The intake joins its group on every broker with the topic, and would fail on one that does not
 * create groups by itself. */
static bool check_group_exists(struct rocketmq *view, struct rocketmq_route_entry broker,
                               struct error *error)
{
    struct rocketmq_frame response;
    const struct rocketmq_route no_queues = {.items = &broker, .count = 1};
    if (!rocketmq_apply_route(view, view->group_topic, &no_queues, false, error) ||
        !rocketmq_send_heartbeats(view, error) ||
        !rocketmq_link_call(view->servers[0].control_link, ROCKETMQ_GET_MEMBERS,
                            json_pack("{s:s}", "consumerGroup", view->group), (struct bytes){0}, 0,
                            &response, error)) {
        return error_wrap(error, "cannot join group %s", view->group);
    }
    rocketmq_frame_free(&response);
    return true;
}

/* `topic` is the route of the group's topic. */
static bool mark_broker(const struct rocketmq *mq, struct rocketmq_route_entry broker,
                        const struct rocketmq_route *topic, struct error *error)
{
    struct rocketmq *view = memory_zalloc(sizeof *view);
    view->address = mq->address;
    snprintf(view->client, sizeof view->client, "marker"); /* sorts last, so it is never active */
    rocketmq_add_group(view, mq->events);
    bool has_topic = false;
    for (size_t i = 0; i < topic->count; i++) {
        if (strcmp(topic->items[i].broker, broker.broker) == 0) {
            has_topic = true;
            broker = topic->items[i];
        }
    }
    int64_t markers = 0;
    const struct rocketmq_route route = {.items = &broker, .count = 1};
    bool ok = (has_topic || (check_group_exists(view, broker, error) &&
                             rocketmq_topic_add(mq->address, view->group, &broker, error))) &&
              (broker.write_queues > 0 ||
               error_set(error, "topic %s has no writable queue", view->group)) &&
              rocketmq_apply_route(view, view->group_topic, &route, true, error) &&
              rocketmq_count_messages(view, view->group_topic, &markers, error) &&
              (markers > 0 || rocketmq_publish_marker(view, error));
    rocketmq_protocol.close(&view->broker);
    return ok;
}

static void report_failure(const struct rocketmq *mq, const char *broker, const struct error *why)
{
    struct error advice;
    error_set(
        &advice,
        "cannot write the marker to broker %s, so events may be skipped if the other brokers "
        "restart. Create topic and group %s there, and let the gateway write to it. Cause: %s",
        broker, mq->group, why->text);
    mq->on_unmarked(mq->context, advice.text);
}

bool rocketmq_mark_brokers(struct rocketmq *mq, struct error *error)
{
    struct rocketmq_route brokers = {0};
    struct rocketmq_route topic = {0};
    if (mq->on_unmarked == NULL) {
        return true;
    }
    bool ok = rocketmq_brokers_find(mq->name_server, &brokers, error) &&
              rocketmq_route_find(mq->name_server, mq->group, &topic, error);
    for (size_t i = 0; ok && i < brokers.count; i++) {
        struct marked_broker *broker = find_broker(mq, brokers.items[i].server);
        if (broker == NULL || broker->is_marked || rocketmq_now_s() < broker->retry_at) {
            continue;
        }
        struct error why;
        broker->is_marked = mark_broker(mq, brokers.items[i], &topic, &why);
        if (!broker->is_marked) {
            report_failure(mq, brokers.items[i].broker, &why);
            broker->pause_s = MIN(MAX(2 * broker->pause_s, RETRY_MIN_S), RETRY_MAX_S);
            broker->retry_at = rocketmq_now_s() + broker->pause_s;
        }
    }
    rocketmq_route_free(&brokers);
    rocketmq_route_free(&topic);
    return ok;
}
