/*
 * rocketmq_group.c - pulls messages from RocketMQ, maintains membership in the consumer group, and
 * determines which gateway is the active consumer.
 *
 * A "source" is one queue of a topic on one broker. The "position queue" stores, as a message, how
 * far the gateway has published the ledger's change feed.
 */
#include <stdlib.h>

#include "rocketmq_parts.h"

/* Long-poll timeout: how long a broker holds a pull request while the queue has no new messages. */
#define LONG_POLL_MS    "10000"
#define PULL_COUNT      "256"
#define PULL_BYTES      (4u << 20) /* decompressed bytes per pull; any excess is pulled again */
#define BACKLOG_WAIT_MS 20         /* minimum wait for a pull from a queue with a backlog */
#define MEMBER_CHECK_S  1          /* interval between checks of the group's members */
#define ROUTE_REFRESH_S 10         /* interval between checks for new topics and queues */
/* Interval between group heartbeats. A broker removes a member after 120 seconds without one.
 * Heartbeats are kept rare because a broker may process one after its connection has closed, and
 * the dead member then stays in the group for those 120 seconds. */
#define HEARTBEAT_S   40
#define LOST_POSITION "lost" /* a deliberately invalid feed position; see begin_position_queue */

static const struct bytes empty_body;

/* ---- receiving ---- */

void rocketmq_free_message(struct broker_message *message)
{
    struct rocketmq_message *rocketmq_message = (struct rocketmq_message *)message;
    broker_message_free_fields(message);
    buffer_free(&rocketmq_message->properties);
    free(rocketmq_message);
}

static char *copy_text(struct bytes text)
{
    char *copy = memory_alloc(text.len + 1);
    if (text.len > 0) {
        memcpy(copy, text.data, text.len);
    }
    copy[text.len] = '\0';
    return copy;
}

/* Commits the offset after an initialization marker, which is not delivered. If the queue has
 * unacknowledged messages, acknowledging them commits it instead. */
static bool skip_marker(struct rocketmq *mq, size_t source, int64_t next, struct error *error)
{
    const struct pending_offset *pending =
        (const struct pending_offset *)(const void *)mq->pending_offsets.data;
    for (size_t i = 0; i < mq->pending_offsets.len / sizeof *pending; i++) {
        if (pending[i].source == source) {
            const struct pending_offset after_marker = {mq->pulled_count, source, next};
            buffer_append(&mq->pending_offsets, &after_marker, sizeof after_marker);
            return true;
        }
    }
    return rocketmq_set_offset(mq, &mq->sources[source], next, error);
}

/* Queues a pulled message for rocketmq_receive, and takes ownership of its body. */
static bool enqueue_message(struct rocketmq *mq, size_t source, struct rocketmq_stored *stored,
                            struct error *error)
{
    const struct source *from = &mq->sources[source];
    struct bytes tag = rocketmq_property(stored->properties, "TAGS");
    struct bytes id = rocketmq_property(stored->properties, "id");
    if (bytes_equal(tag, BYTES_LITERAL(ROCKETMQ_INIT_MARKER))) {
        buffer_free(&stored->body);
        return skip_marker(mq, source, stored->offset + 1, error);
    }
    struct pending_offset pending_offset = {++mq->pulled_count, source, stored->offset + 1};
    buffer_append(&mq->pending_offsets, &pending_offset, sizeof pending_offset);
    struct rocketmq_message *rocketmq_message = memory_zalloc(sizeof *rocketmq_message);
    struct broker_message *message = &rocketmq_message->message;
    message->free = rocketmq_free_message;
    message->number = mq->pulled_count;
    message->body = stored->body;
    message->key = memory_strdup(mq->topics[from->topic].key);
    message->type = copy_text(tag);
    message->id = copy_text(id.len > 0 ? id : rocketmq_property(stored->properties, "UNIQ_KEY"));
    buffer_append_bytes(&rocketmq_message->properties, stored->properties);
    buffer_printf(&message->position, "%s/%s/%d/%lld", mq->servers[from->server].name,
                  mq->topics[from->topic].name, from->queue, (long long)stored->offset);
    if (mq->first == NULL) {
        mq->first = message;
    } else {
        mq->last->next = message;
    }
    mq->last = message;
    return true;
}

/* Reports that the messages from `expected` up to source->next were deleted unread. Commits the new
 * offset, so that the next consumer does not report them again. */
static bool report_deleted(struct rocketmq *mq, const struct source *source, int64_t expected,
                           struct error *error)
{
    if (mq->on_deleted == NULL || source->topic == mq->group_topic || expected < 0 ||
        expected >= source->next) {
        return true;
    }
    mq->on_deleted(mq->context, mq->topics[source->topic].name,
                   (uint64_t)(source->next - expected));
    /* Acknowledging an earlier message of this queue must not move the offset back. */
    const struct pending_offset skipped = {mq->pulled_count, (size_t)(source - mq->sources),
                                           source->next};
    buffer_append(&mq->pending_offsets, &skipped, sizeof skipped);
    return rocketmq_set_offset(mq, source, source->next, error);
}

/* Handles a queue that ends before the group's offset. Either `cleanExpiredCQ` has reset it, and
 * all its messages are new, or the broker has lost its tail in a crash. A queue that begins at 0
 * can be either, so its recent messages are read again. */
static bool rewind_source(struct rocketmq *mq, struct source *source, struct error *error)
{
    int64_t begin;
    int64_t end; /* brokers before 4.9.4 suggest 0 instead of the end */
    if (!rocketmq_fetch_offset(mq, ROCKETMQ_GET_BEGIN, source->server, source->topic, source->queue,
                               &begin, error) ||
        !rocketmq_fetch_offset(mq, ROCKETMQ_GET_END, source->server, source->topic, source->queue,
                               &end, error)) {
        return false;
    }
    if (end > 0 && mq->on_shortened != NULL) {
        mq->on_shortened(mq->context, mq->topics[source->topic].name);
    }
    if (begin != 0 || end <= 0) {
        return rocketmq_set_offset(mq, source, source->next, error);
    }
    /* Committing 0 would make the next consumer execute the old messages too. */
    source->reread_until = end;
    source->next = 0;
    return true;
}

static bool is_too_old_to_reread(const struct source *source, const struct rocketmq_stored *stored)
{
    return stored->offset < source->reread_until &&
           (stored->stored_at_ms + BROKER_REREAD_MS) / 1000 < (uint64_t)time(NULL);
}

bool rocketmq_handle_pull_response(struct rocketmq *mq, size_t source,
                                   const struct rocketmq_frame *frame, struct error *error)
{
    struct source *from = &mq->sources[source];
    struct bytes rest = buffer_bytes(&frame->body);
    from->pull = 0;
    if (frame->code != ROCKETMQ_DONE && frame->code != ROCKETMQ_NO_MESSAGE &&
        frame->code != ROCKETMQ_AGAIN && frame->code != ROCKETMQ_OFFSET_MOVED) {
        return error_set(error, "cannot read topic %s: %s", mq->topics[from->topic].name,
                         frame->remark);
    }
    int64_t next = rocketmq_frame_int_field(frame, "nextBeginOffset");
    for (size_t bytes = 0; frame->code == ROCKETMQ_DONE && rest.len > 0 && bytes < PULL_BYTES;) {
        struct rocketmq_stored stored;
        if (!rocketmq_message_decode(&rest, &stored, error)) {
            return false;
        }
        bytes += stored.body.len;
        /* If the size limit cuts the response short, the next pull resumes after this message. */
        if (bytes >= PULL_BYTES && rest.len > 0) {
            next = stored.offset + 1;
        }
        if (is_too_old_to_reread(from, &stored)) {
            buffer_free(&stored.body);
        } else if (!enqueue_message(mq, source, &stored, error)) {
            return false;
        }
    }
    const int64_t expected = from->next;
    if (next >= 0) {
        from->next = next;
    }
    from->has_backlog =
        frame->code == ROCKETMQ_DONE && from->next < rocketmq_frame_int_field(frame, "maxOffset");
    if (frame->code != ROCKETMQ_OFFSET_MOVED) {
        return true;
    }
    if (from->next < expected && from->topic != mq->group_topic) {
        return rewind_source(mq, from, error);
    }
    return report_deleted(mq, from, expected, error);
}

/* ---- the consumer group ---- */

/* Returns the body of a heartbeat, which the caller frees. It lists only the group's own topic,
 * because with ACLs a broker rejects the whole heartbeat if one topic is denied. Every pull carries
 * its own subscription anyway. */
static char *build_heartbeat(const struct rocketmq *mq)
{
    json_t *subscriptions =
        json_pack("[{s:s, s:s, s:[], s:[], s:i, s:s}]", "topic", mq->topics[mq->group_topic].name,
                  "subString", "*", "tagsSet", "codeSet", "subVersion", 1, "expressionType", "TAG");
    json_t *heartbeat = json_pack(
        "{s:s, s:[{s:s}], s:[{s:s, s:s, s:s, s:s, s:o, s:b}]}", "clientID", mq->client,
        "producerDataSet", "groupName", "holdfast", "consumerDataSet", "groupName", mq->group,
        "consumeType", "CONSUME_PASSIVELY", "messageModel", "CLUSTERING", "consumeFromWhere",
        "CONSUME_FROM_LAST_OFFSET", "subscriptionDataSet", subscriptions, "unitMode", 0);
    char *text = json_dumps(heartbeat, JSON_COMPACT);
    json_decref(heartbeat);
    return text;
}

bool rocketmq_send_heartbeats(struct rocketmq *mq, struct error *error)
{
    char *text = build_heartbeat(mq);
    bool ok = true;
    mq->heartbeat_at = rocketmq_now_s();
    for (size_t i = 0; i < mq->server_count && ok; i++) {
        struct rocketmq_frame response;
        ok = rocketmq_link_call(mq->servers[i].control_link, ROCKETMQ_HEARTBEAT, json_object(),
                                bytes_of_string(text), 0, &response, error);
        if (ok) {
            rocketmq_frame_free(&response);
        }
    }
    free(text);
    return ok;
}

/* Discards any responses to earlier heartbeats, and sends a new heartbeat without waiting. */
static bool send_heartbeat(struct rocketmq_link *control_link, const char *text,
                           struct error *error)
{
    struct rocketmq_frame frame;
    enum broker_outcome outcome;
    int32_t number;
    while ((outcome = rocketmq_link_receive(control_link, 0, &frame, error)) == BROKER_DONE) {
        rocketmq_frame_free(&frame);
    }
    return outcome == BROKER_TIMED_OUT &&
           rocketmq_link_send(control_link, ROCKETMQ_HEARTBEAT, json_object(),
                              bytes_of_string(text), &number, error);
}

bool rocketmq_stay_in_group(struct rocketmq *mq, struct error *error)
{
    time_t now = rocketmq_now_s();
    if (now - mq->heartbeat_at < HEARTBEAT_S) {
        return true;
    }
    mq->heartbeat_at = now;
    char *text = build_heartbeat(mq);
    bool ok = true;
    for (size_t i = 0; i < mq->server_count && ok; i++) {
        ok = send_heartbeat(mq->servers[i].control_link, text, error);
    }
    free(text);
    return ok;
}

/* Sets the offset at which to resume a queue. That is the committed offset or the oldest retained
 * message, whichever is later. A queue that appeared after the group was initialized is therefore
 * read from its beginning. */
static bool init_source_offset(struct rocketmq *mq, struct source *source, struct error *error)
{
    int64_t committed;
    int64_t begin;
    if (!rocketmq_fetch_offset(mq, ROCKETMQ_GET_OFFSET, source->server, source->topic,
                               source->queue, &committed, error) ||
        !rocketmq_fetch_offset(mq, ROCKETMQ_GET_BEGIN, source->server, source->topic, source->queue,
                               &begin, error)) {
        return false;
    }
    source->next = committed > begin ? committed : begin;
    return report_deleted(mq, source, committed, error);
}

/* Starts consuming the position queue. Once it has been written to, that queue should always hold
 * an unacknowledged position. But brokers delete old messages, so the position may be gone. In that
 * case this publishes the invalid position LOST_POSITION, which makes the feed report a gap. */
static bool begin_position_queue(struct rocketmq *mq, struct error *error)
{
    struct source *source = &mq->sources[0];
    const struct broker_outgoing_message lost = {.exchange = "",
                                                 .key = mq->topics[source->topic].key,
                                                 .type = "position",
                                                 .id = LOST_POSITION,
                                                 .body = BYTES_LITERAL(LOST_POSITION)};
    int64_t end;
    if (!init_source_offset(mq, source, error) ||
        !rocketmq_count_messages(mq, source->topic, &end, error)) {
        return false;
    }
    if (source->next > end) {
        source->next = end; /* the broker has removed the expired queue, and began it again */
    }
    if (end == 0 || source->next < end) {
        return true; /* the queue was never written, or it still holds a position */
    }
    return rocketmq_publish(&mq->broker, &lost, error) && rocketmq_confirm_all(&mq->broker, error);
}

/* Checks whether this gateway is the group's oldest member on `server`, and so the active consumer.
 * Client ids begin with the connection time, so the oldest sorts first. Offsets are fetched only
 * after becoming active, because other gateways may advance them until then. */
static bool check_active_member(struct rocketmq *mq, struct server *server, struct error *error)
{
    struct rocketmq_frame response;
    json_t *fields = json_pack("{s:s}", "consumerGroup", mq->group);
    if (!rocketmq_link_call(server->control_link, ROCKETMQ_GET_MEMBERS, fields, empty_body, 0,
                            &response, error)) {
        return false;
    }
    json_t *parsed = json_loadb((const char *)response.body.data, response.body.len, 0, NULL);
    bool is_first = true;
    bool is_member = false;
    size_t i;
    json_t *member;
    json_array_foreach(json_object_get(parsed, "consumerIdList"), i, member)
    {
        if (!json_is_string(member)) {
            continue;
        }
        int order = strcmp(json_string_value(member), mq->client);
        if (order < 0) {
            is_first = false;
        } else if (order == 0) {
            is_member = true;
        }
    }
    json_decref(parsed);
    rocketmq_frame_free(&response);
    bool was_active = server->is_active;
    server->is_active = is_first && is_member;
    if (was_active && !server->is_active) {
        return error_set(error, "queue lock lost; another gateway may be consuming now");
    }
    bool became_active = !was_active && server->is_active;
    /* An exclusive group reads only the position queue, which is sources[0]. */
    if (became_active && mq->is_exclusive && server == &mq->servers[mq->sources[0].server]) {
        return begin_position_queue(mq, error);
    }
    return true;
}

static bool pull(struct rocketmq *mq, struct source *source, struct error *error)
{
    if (source->next < 0 && !init_source_offset(mq, source, error)) {
        return false;
    }
    /* sysFlag 6 combines two bits: 2 allows long polling, and 4 means that the request carries its
     * own subscription. */
    json_t *fields = json_pack(
        "{s:s, s:s, s:s, s:s, s:s, s:s, s:s, s:s, s:s, s:s, s:s}", "consumerGroup", mq->group,
        "topic", mq->topics[source->topic].name, "queueId", rocketmq_format_number(source->queue),
        "queueOffset", rocketmq_format_number(source->next), "maxMsgNums", PULL_COUNT, "sysFlag",
        "6", "commitOffset", "0", "suspendTimeoutMillis", LONG_POLL_MS, "subscription", "*",
        "subVersion", "1", "expressionType", "TAG");
    return rocketmq_link_send(mq->servers[source->server].data_link, ROCKETMQ_PULL, fields,
                              empty_body, &source->pull, error);
}

/* Does the consumer's periodic work: discovers topics, sends heartbeats and checks which member is
 * active. Then sends pull requests to the brokers on which this gateway is active. */
static bool maintain_consumer(struct rocketmq *mq, struct error *error)
{
    time_t now = rocketmq_now_s();
    bool ok = true;
    const size_t servers_before = mq->server_count;
    if (now - mq->routes_refreshed_at >= ROUTE_REFRESH_S) {
        mq->routes_refreshed_at = now;
        ok = rocketmq_mark_brokers(mq, error) && rocketmq_refresh_routes(mq, error);
    }
    if (ok && (now - mq->heartbeat_at >= HEARTBEAT_S || mq->server_count > servers_before)) {
        ok = rocketmq_send_heartbeats(mq, error);
    }
    if (ok && now - mq->members_checked_at >= MEMBER_CHECK_S) {
        mq->members_checked_at = now;
        for (size_t i = 0; i < mq->server_count && ok; i++) {
            ok = check_active_member(mq, &mq->servers[i], error);
        }
    }
    for (size_t i = 0; i < mq->source_count && ok; i++) {
        struct source *source = &mq->sources[i];
        if (mq->servers[source->server].is_active && source->pull == 0) {
            ok = pull(mq, source, error);
        }
    }
    return ok;
}

/* Returns the receive timeout, raised to BACKLOG_WAIT_MS if a queue has a backlog. A broker returns
 * only 32 messages per pull, so without this wait the batches would be too small. */
static int time_to_wait(const struct rocketmq *mq, int timeout_ms)
{
    for (size_t i = 0; i < mq->source_count && timeout_ms < BACKLOG_WAIT_MS; i++) {
        if (mq->sources[i].has_backlog) {
            return BACKLOG_WAIT_MS;
        }
    }
    return timeout_ms;
}

enum broker_outcome rocketmq_receive(struct broker *broker, int timeout_ms,
                                     struct broker_message **out, struct error *error)
{
    struct rocketmq *mq = (struct rocketmq *)broker;
    if (mq->first == NULL && (!maintain_consumer(mq, error) ||
                              !rocketmq_poll(mq, time_to_wait(mq, timeout_ms), error))) {
        return BROKER_LOST;
    }
    if (mq->first == NULL) {
        return BROKER_TIMED_OUT;
    }
    *out = mq->first;
    mq->first = mq->first->next;
    (*out)->next = NULL;
    return BROKER_DONE;
}

bool rocketmq_acknowledge(struct broker *broker, uint64_t number, struct error *error)
{
    struct rocketmq *mq = (struct rocketmq *)broker;
    const struct pending_offset *pending_offsets =
        (const struct pending_offset *)(const void *)mq->pending_offsets.data;
    const size_t count = mq->pending_offsets.len / sizeof *pending_offsets;
    size_t done = 0;
    while (done < count && pending_offsets[done].number <= number) {
        done++;
    }
    bool ok = true;
    for (size_t source = 0; source < mq->source_count && ok; source++) {
        int64_t commit_offset = -1;
        for (size_t i = 0; i < done; i++) {
            if (pending_offsets[i].source == source) {
                commit_offset = pending_offsets[i].next;
            }
        }
        if (commit_offset >= 0) {
            ok = rocketmq_set_offset(mq, &mq->sources[source], commit_offset, error);
        }
    }
    mq->pending_offsets.len = (count - done) * sizeof *pending_offsets;
    memmove(mq->pending_offsets.data, &pending_offsets[done], mq->pending_offsets.len);
    return ok;
}
