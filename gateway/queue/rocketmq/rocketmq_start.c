/*
 * rocketmq_start.c - creates the gateway's topics and initializes its consumer group.
 *
 * A name server omits the topics of a broker that is down, so a missing broker looks like a first
 * start. Mistaking it for one would skip the waiting events, and hide the feed's position behind a
 * second topic. The consumer group of the shop's events tells them apart:
 * - With a marker on a running broker, a gateway has run before. The group's offset on the marker's
 *   topic counts as a marker too, because it outlives the queue that `cleanExpiredCQ` removes.
 * - With no marker and no offset above 0, this is the first start. An offset of 0 proves nothing,
 *   because brokers also return it for a queue without a committed offset.
 * - Otherwise a broker is missing, or a first start was interrupted before its marker.
 */
#include <pthread.h>
#include <stdlib.h>

#include "base/manual_page.h"
#include "rocketmq_parts.h"

/* Keeps this process's other connections from seeing a half-initialized group. */
static pthread_mutex_t start_lock = PTHREAD_MUTEX_INITIALIZER;
/* This process has begun to set the offsets, and has seen no marker since. It may begin again. */
static _Atomic bool is_marker_due;
/* This process has initialized the group, and its feed has yet to create the position topic. */
static _Atomic bool is_position_due;

/* ---- the consumer group ---- */

/* Looks for an offset above 0, either on the group's own topic or on the shop's topics. */
static bool find_offset(struct rocketmq *mq, bool on_group_topic, bool *found, struct error *error)
{
    int64_t offset = 0;
    for (size_t i = 0; i < mq->source_count && offset <= 0; i++) {
        const struct source *source = &mq->sources[i];
        if ((source->topic == mq->group_topic) == on_group_topic &&
            !rocketmq_fetch_offset(mq, ROCKETMQ_GET_OFFSET, source->server, source->topic,
                                   source->queue, &offset, error)) {
            return false;
        }
    }
    *found = offset > 0;
    return true;
}

/* Fails if the group has offsets but no marker. The marker is read last, because another gateway's
 * first start writes it last. */
static bool check_group(struct rocketmq *mq, bool *is_new, struct error *error)
{
    bool has_offset = false;
    bool has_read_marker = false;
    int64_t markers = 0;
    if (!find_offset(mq, false, &has_offset, error) ||
        !find_offset(mq, true, &has_read_marker, error) ||
        !rocketmq_count_messages(mq, mq->group_topic, &markers, error)) {
        return false;
    }
    *is_new = markers == 0 && !has_read_marker;
    return !*is_new || !has_offset || is_marker_due ||
           error_refuse(error, ERROR_PRECONDITION,
                        "group %s has offsets, but no running broker has its marker. Start the "
                        "missing broker. If it is permanently lost, create a topic with the "
                        "group's name, and send it a message with the tag " ROCKETMQ_INIT_MARKER
                        ". If the very first start was interrupted, delete the group with its "
                        "offsets instead (%s, \"Missing RocketMQ brokers\")",
                        mq->group, manual_page("docs/reference/brokers.md").text);
}

/* Runs check_group for a connection that need not be a member of the group. */
static bool inspect_group(const struct rocketmq *mq, bool *is_new, struct error *error)
{
    struct rocketmq *view = memory_zalloc(sizeof *view);
    view->address = mq->address;
    view->name_server = mq->name_server;
    rocketmq_add_group(view, mq->events);
    struct rocketmq_route route = {0};
    bool ok = true;
    for (size_t i = 0; i < view->topic_count && ok; i++) {
        ok = rocketmq_refresh_route(view, i, error);
    }
    ok = ok && rocketmq_route_find(view->name_server, view->group, &route, error) &&
         rocketmq_apply_route(view, view->group_topic, &route, true, error) &&
         check_group(view, is_new, error);
    rocketmq_route_free(&route);
    view->name_server = NULL;
    rocketmq_protocol.close(&view->broker);
    return ok;
}

static bool find_position_topic(const struct rocketmq *mq, bool *exists, struct error *error)
{
    struct rocketmq_route route;
    char *name = rocketmq_name(mq->position_queue);
    bool ok = rocketmq_route_find(mq->name_server, name, &route, error);
    *exists = route.count > 0;
    rocketmq_route_free(&route);
    free(name);
    return ok;
}

/* Records that the group is initialized, by publishing a message tagged ROCKETMQ_INIT_MARKER to
 * every queue of the topic that is named after the group. Every queue needs one, because any of the
 * topic's brokers may later be the only one running. */
bool rocketmq_publish_marker(struct rocketmq *mq, struct error *error)
{
    struct buffer properties = {0};
    bool ok = true;
    rocketmq_property_add(&properties, "TAGS", BYTES_LITERAL(ROCKETMQ_INIT_MARKER));
    for (size_t i = 0; i < mq->send_queue_count && ok; i++) {
        if (mq->send_queues[i].topic == mq->group_topic) {
            ok = rocketmq_add_to_batch(mq, &mq->send_queues[i], BYTES_LITERAL("{}"),
                                       buffer_bytes(&properties), error);
        }
    }
    buffer_free(&properties);
    return ok && rocketmq_confirm_all(&mq->broker, error);
}

static bool begin_at(struct rocketmq *mq, const int64_t *offsets, struct error *error)
{
    bool has_position = false;
    bool ok = find_position_topic(mq, &has_position, error);
    is_position_due = ok && !has_position;
    is_marker_due = true;
    for (size_t i = 0; i < mq->source_count && ok; i++) {
        ok = rocketmq_set_offset(mq, &mq->sources[i], offsets[i], error);
    }
    return ok && rocketmq_publish_marker(mq, error);
}

/* Another gateway may initialize the group meanwhile, and start accepting events. The end offsets
 * could then lie beyond unprocessed events, so they are fetched before the group is checked. */
static bool init_if_new(struct rocketmq *mq, struct error *error)
{
    int64_t *ends = memory_zalloc((mq->source_count + 1) * sizeof *ends);
    bool is_new = false;
    bool ok = true;
    pthread_mutex_lock(&start_lock);
    for (size_t i = 0; i < mq->source_count && ok; i++) {
        const struct source *source = &mq->sources[i];
        ok = rocketmq_fetch_offset(mq, ROCKETMQ_GET_END, source->server, source->topic,
                                   source->queue, &ends[i], error);
    }
    ok = ok && check_group(mq, &is_new, error) && (!is_new || begin_at(mq, ends, error));
    pthread_mutex_unlock(&start_lock);
    free(ends);
    return ok;
}

bool rocketmq_init_group(struct rocketmq *mq, bool has_marker, struct error *error)
{
    if (!has_marker && !init_if_new(mq, error)) {
        return false;
    }
    is_marker_due = false;
    return true;
}

/* ---- topics ---- */

static bool is_feed(const struct rocketmq *mq)
{
    return mq->topics[0].is_changes_topic;
}

/* After the first start, the feed creates no topic while its position topic is missing. */
static bool check_feed(struct rocketmq *mq, bool is_first_start, struct error *error)
{
    bool has_position = false;
    bool has_published = false;
    if (!find_position_topic(mq, &has_position, error) ||
        !rocketmq_has_published(mq, &has_published, error)) {
        return false;
    }
    if (has_position || (is_first_start && !has_published)) {
        return true;
    }
    char *name = rocketmq_name(mq->position_queue);
    error_refuse(
        error, ERROR_PRECONDITION,
        "no running broker has topic %s, although a gateway has run before. Start its broker. If "
        "that broker is permanently lost, or the topic never existed, create the topic with one "
        "queue on one broker. Changes may then be missing from the feed",
        name);
    free(name);
    return false;
}

static bool create_topic(struct rocketmq *mq, const char *name, bool has_one_queue,
                         struct rocketmq_route *route, struct error *error)
{
    bool is_new = false;
    pthread_mutex_lock(&start_lock);
    /* The route is fetched again, because the checks also pass if its broker has just returned. */
    bool ok = inspect_group(mq, &is_new, error) &&
              (!is_feed(mq) || check_feed(mq, is_new || is_position_due, error)) &&
              rocketmq_route_find(mq->name_server, name, route, error) &&
              (route->count > 0 || rocketmq_topic_create(mq->name_server, mq->address, name,
                                                         has_one_queue, route, error));
    pthread_mutex_unlock(&start_lock);
    return ok;
}

static bool check_one_queue(const char *name, const struct rocketmq_route *route,
                            struct error *error)
{
    const struct rocketmq_route_entry *found = NULL;
    for (size_t i = 0; i < route->count; i++) {
        const struct rocketmq_route_entry *entry = &route->items[i];
        if (entry->read_queues + entry->write_queues == 0) {
            continue;
        }
        if (found != NULL) {
            return error_refuse(
                error, ERROR_PRECONDITION,
                "topic %s must have one queue on one broker, but is on both %s (%s) and %s (%s). "
                "Give the newer topic, usually on the broker that was added later, zero queues: "
                "mqadmin updateTopic -n NAME_SERVER -b ADDRESS -t %s -r 0 -w 0. Some changes are "
                "then published again",
                name, found->broker, found->server, entry->broker, entry->server, name);
        }
        found = entry;
    }
    return (found != NULL && found->read_queues == 1 && found->write_queues == 1) ||
           error_set(error,
                     "topic %s must have one queue on one broker, readable and writable. Check its "
                     "settings, and that its broker is running",
                     name);
}

bool rocketmq_ensure_topic(struct rocketmq *mq, size_t topic, struct error *error)
{
    struct rocketmq_route route;
    const char *name = mq->topics[topic].name;
    const bool has_one_queue = mq->is_exclusive && mq->topics[topic].is_consumed;
    const size_t queues_before = mq->send_queue_count;
    bool ok = rocketmq_route_find(mq->name_server, name, &route, error) &&
              (route.count > 0 || create_topic(mq, name, has_one_queue, &route, error)) &&
              (!has_one_queue || check_one_queue(name, &route, error)) &&
              rocketmq_apply_route(mq, topic, &route, true, error);
    rocketmq_route_free(&route);
    if (ok && has_one_queue) {
        is_position_due = false;
    }
    return ok && (mq->send_queue_count > queues_before ||
                  error_set(error, "topic %s has no writable queue. Check its perm setting", name));
}
