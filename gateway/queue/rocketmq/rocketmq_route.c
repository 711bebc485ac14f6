/*
 * rocketmq_route.c - looks up and creates RocketMQ topics.
 *
 * Name servers respond with a dialect of JSON in which numeric keys are not quoted.
 */
#include "rocketmq_route.h"

#include <ctype.h>
#include <stdlib.h>

#define QUEUES_PER_BROKER 8
#define MAX_QUEUES        1024 /* per topic and broker */
#define MAY_WRITE         2    /* bits in a topic's permissions */
#define MAY_READ          4
#define MASTER            "0" /* the master's id among a broker's replicas */

static const struct bytes empty_body;

char *rocketmq_name(const char *name)
{
    char *sanitized = memory_strdup(name);
    for (char *at = sanitized; *at != '\0'; at++) {
        if (!isalnum((unsigned char)*at) && strchr("_%|", *at) == NULL) {
            *at = '-';
        }
    }
    return sanitized;
}

void rocketmq_route_free(struct rocketmq_route *route)
{
    for (size_t i = 0; i < route->count; i++) {
        free(route->items[i].server);
        free(route->items[i].broker);
    }
    free(route->items);
    *route = (struct rocketmq_route){0};
}

/* Inserts a broker into the route, sorted by name. Name servers list brokers in any order, but all
 * gateways must choose the same queue for a given key. */
static void add_route_entry(struct rocketmq_route *route, const char *broker, const char *server,
                            int read_queues, int write_queues)
{
    route->items = memory_realloc(route->items, (route->count + 1) * sizeof *route->items);
    size_t at = route->count++;
    for (; at > 0 && strcmp(route->items[at - 1].broker, broker) > 0; at--) {
        route->items[at] = route->items[at - 1];
    }
    route->items[at] = (struct rocketmq_route_entry){memory_strdup(server), memory_strdup(broker),
                                                     read_queues, write_queues};
}

/* Parses a name server's JSON after quoting its numeric keys, so that {0:"a"} becomes {"0":"a"}. */
static json_t *read_json(struct bytes text)
{
    struct buffer json = {0};
    bool is_in_string = false;
    bool is_escaped = false;
    for (size_t i = 0; i < text.len; i++) {
        uint8_t current = text.data[i];
        uint8_t previous = i > 0 ? text.data[i - 1] : 0;
        bool may_be_key = !is_in_string && isdigit(current) && (previous == '{' || previous == ',');
        size_t end = i;
        while (may_be_key && end < text.len && isdigit(text.data[end])) {
            end++;
        }
        if (may_be_key && end < text.len && text.data[end] == ':') {
            buffer_printf(&json, "\"%.*s\"", (int)(end - i), (const char *)text.data + i);
            i = end - 1;
            continue;
        }
        if (current == '"' && !is_escaped) {
            is_in_string = !is_in_string;
        }
        is_escaped = current == '\\' && !is_escaped;
        buffer_append(&json, &current, 1);
    }
    json_t *parsed_json = json_loadb((const char *)json.data, json.len, 0, NULL);
    buffer_free(&json);
    return parsed_json;
}

static const char *master_of(const json_t *broker)
{
    return json_string_value(json_object_get(json_object_get(broker, "brokerAddrs"), MASTER));
}

static const char *server_of(const json_t *brokers, const char *name)
{
    size_t i;
    json_t *broker;
    json_array_foreach(brokers, i, broker)
    {
        const char *found = json_string_value(json_object_get(broker, "brokerName"));
        if (found != NULL && name != NULL && strcmp(found, name) == 0) {
            return master_of(broker);
        }
    }
    return NULL;
}

/* Returns the queue count in the field `name`, 0 if the topic lacks `permission`, or -1 if the
 * count is out of range. */
static int count_queues(const json_t *queues, const char *name, int permission)
{
    json_int_t count = json_integer_value(json_object_get(queues, name));
    bool is_allowed = (json_integer_value(json_object_get(queues, "perm")) & permission) != 0;
    if (count < 0 || count > MAX_QUEUES) {
        return -1;
    }
    return is_allowed ? (int)count : 0;
}

bool rocketmq_route_read(struct bytes response, struct rocketmq_route *route)
{
    json_t *parsed = read_json(response);
    const json_t *all = json_object_get(parsed, "queueDatas");
    bool ok = json_is_array(all) && json_array_size(all) <= ROCKETMQ_SERVERS;
    *route = (struct rocketmq_route){0};
    for (size_t i = 0; i < json_array_size(all) && ok; i++) {
        const json_t *queues = json_array_get(all, i);
        const char *broker = json_string_value(json_object_get(queues, "brokerName"));
        const char *server = server_of(json_object_get(parsed, "brokerDatas"), broker);
        int read_queues = count_queues(queues, "readQueueNums", MAY_READ);
        int write_queues = count_queues(queues, "writeQueueNums", MAY_WRITE);
        ok = read_queues >= 0 && write_queues >= 0;
        if (ok && server != NULL) {
            add_route_entry(route, broker, server, read_queues, write_queues);
        }
    }
    json_decref(parsed);
    if (!ok) {
        rocketmq_route_free(route);
    }
    return ok;
}

bool rocketmq_route_find(struct rocketmq_link *name_server, const char *topic,
                         struct rocketmq_route *route, struct error *error)
{
    struct rocketmq_frame response;
    json_t *fields = json_pack("{s:s, s:s}", "topic", topic, "acceptStandardJsonOnly", "true");
    *route = (struct rocketmq_route){0};
    if (!rocketmq_link_call(name_server, ROCKETMQ_GET_ROUTE, fields, empty_body, ROCKETMQ_NO_TOPIC,
                            &response, error)) {
        return error_wrap(error, "cannot fetch the route of topic %s from the name server", topic);
    }
    bool ok = response.code == ROCKETMQ_NO_TOPIC ||
              rocketmq_route_read(buffer_bytes(&response.body), route);
    rocketmq_frame_free(&response);
    return ok || error_set(error,
                           "%s returned a route for topic %s that is invalid or too large "
                           "(limits: %d brokers, %d queues per broker)",
                           rocketmq_link_server(name_server), topic, ROCKETMQ_SERVERS, MAX_QUEUES);
}

/* ---- creating the gateway's topics ---- */

static bool create_on_broker(const struct broker_address *address, const char *server,
                             const char *topic, int count, struct error *error)
{
    char queues[12];
    snprintf(queues, sizeof queues, "%d", count);
    struct rocketmq_frame response;
    struct rocketmq_link *link = rocketmq_link_open(server, address, error);
    /* TBW102 is RocketMQ's template topic, and "perm" 6 is MAY_READ | MAY_WRITE. */
    json_t *fields =
        json_pack("{s:s, s:s, s:s, s:s, s:s, s:s, s:s, s:s}", "topic", topic, "defaultTopic",
                  "TBW102", "readQueueNums", queues, "writeQueueNums", queues, "perm", "6",
                  "topicFilterType", "SINGLE_TAG", "topicSysFlag", "0", "order", "false");
    bool is_created = false;
    if (link == NULL) {
        json_decref(fields);
    } else if (rocketmq_link_call(link, ROCKETMQ_CREATE_TOPIC, fields, empty_body, 0, &response,
                                  error)) {
        rocketmq_frame_free(&response);
        is_created = true;
    }
    rocketmq_link_close(link);
    return is_created || error_wrap(error, "topic %s does not exist and cannot be created", topic);
}

bool rocketmq_topic_add(const struct broker_address *address, const char *topic,
                        struct rocketmq_route_entry *broker, struct error *error)
{
    broker->read_queues = QUEUES_PER_BROKER;
    broker->write_queues = QUEUES_PER_BROKER;
    return create_on_broker(address, broker->server, topic, QUEUES_PER_BROKER, error);
}

bool rocketmq_brokers_find(struct rocketmq_link *name_server, struct rocketmq_route *brokers,
                           struct error *error)
{
    struct rocketmq_frame response;
    *brokers = (struct rocketmq_route){0};
    if (!rocketmq_link_call(name_server, ROCKETMQ_GET_CLUSTER, json_object(), empty_body, 0,
                            &response, error)) {
        return false;
    }
    json_t *parsed = read_json(buffer_bytes(&response.body));
    const char *name;
    json_t *broker;
    json_object_foreach(json_object_get(parsed, "brokerAddrTable"), name, broker)
    {
        if (master_of(broker) != NULL) {
            add_route_entry(brokers, name, master_of(broker), 0, 0);
        }
    }
    json_decref(parsed);
    rocketmq_frame_free(&response);
    return true;
}

bool rocketmq_topic_create(struct rocketmq_link *name_server, const struct broker_address *address,
                           const char *topic, bool has_one_queue, struct rocketmq_route *route,
                           struct error *error)
{
    struct rocketmq_route brokers;
    const int queues = has_one_queue ? 1 : QUEUES_PER_BROKER;
    bool ok = rocketmq_brokers_find(name_server, &brokers, error);
    for (size_t i = 0; ok && i < brokers.count && (i == 0 || !has_one_queue); i++) {
        const struct rocketmq_route_entry *broker = &brokers.items[i];
        ok = create_on_broker(address, broker->server, topic, queues, error);
        add_route_entry(route, broker->broker, broker->server, queues, queues);
    }
    rocketmq_route_free(&brokers);
    return ok && (route->count > 0 || error_set(error, "no RocketMQ broker is available"));
}
