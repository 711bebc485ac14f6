/*
 * amqp_declare.c - declares queues and exchanges on RabbitMQ.
 *
 * The broker refuses a declaration by closing the channel. Declarations therefore use a separate
 * channel, which is reopened after each refusal.
 */
#include "amqp_declare.h"

#include <stdint.h>
#include <string.h>

#include "amqp_reply.h"

#define CHANNEL         2
#define SINGLE_CONSUMER "x-single-active-consumer"

/* The result of a declaration is one of these, or an AMQP reply code such as AMQP_NOT_FOUND. */
enum { DECLARED = 0, CONNECTION_LOST = -1 };

bool amqp_declare_begin(amqp_connection_state_t connection, struct error *error)
{
    amqp_channel_open(connection, CHANNEL);
    return amqp_check_reply(error, "cannot open a channel", amqp_get_rpc_reply(connection));
}

/* Returns the result of the last declaration, and reopens the channel if the broker closed it. Sets
 * `error` unless the result is DECLARED. */
static int result_of_last(amqp_connection_state_t connection, const char *kind, const char *name,
                          struct error *error)
{
    if (amqp_check_last(connection, kind, name, error)) {
        return DECLARED;
    }
    const amqp_rpc_reply_t reply = amqp_get_rpc_reply(connection);
    if (reply.reply_type != AMQP_RESPONSE_SERVER_EXCEPTION ||
        reply.reply.id != AMQP_CHANNEL_CLOSE_METHOD) {
        return CONNECTION_LOST;
    }
    const int code = ((const amqp_channel_close_t *)reply.reply.decoded)->reply_code;
    amqp_channel_close_ok_t closed = {0};
    int status = amqp_send_method(connection, CHANNEL, AMQP_CHANNEL_CLOSE_OK_METHOD, &closed);
    bool is_open = status == AMQP_STATUS_OK ? amqp_declare_begin(connection, error)
                                            : amqp_fail(error, "connection lost", status);
    /* A reply code of 0 would be mistaken for DECLARED, so it counts as a lost connection. */
    return is_open && code != DECLARED ? code : CONNECTION_LOST;
}

/* ---- queues ---- */

static amqp_table_entry_t argument(const char *name, amqp_field_value_t value)
{
    return (amqp_table_entry_t){.key = amqp_cstring_bytes(name), .value = value};
}

static amqp_table_entry_t single_consumer_argument(void)
{
    return argument(SINGLE_CONSUMER,
                    (amqp_field_value_t){.kind = AMQP_FIELD_KIND_BOOLEAN, .value.boolean = true});
}

static int declare_queue(amqp_connection_state_t connection, const char *name, bool is_passive,
                         amqp_table_t arguments, bool *is_idle, struct error *error)
{
    /* A passive declaration only checks that the queue exists. The three flags after is_passive are
     * durable, exclusive and auto_delete. */
    const amqp_queue_declare_ok_t *queue = amqp_queue_declare(
        connection, CHANNEL, amqp_cstring_bytes(name), is_passive, true, false, false, arguments);
    *is_idle = queue != NULL && queue->message_count == 0 && queue->consumer_count == 0;
    return result_of_last(connection, "queue", name, error);
}

/* Creates a quorum queue with no practical delivery limit. By default, RabbitMQ 4 drops a message
 * after 20 redeliveries. The limit is set to INT32_MAX rather than -1, because RabbitMQ 3 does not
 * treat -1 as "no limit". */
static bool create_queue(amqp_connection_state_t connection, const char *name, bool single_consumer,
                         bool *is_idle, struct error *error)
{
    amqp_table_entry_t entries[] = {
        argument("x-queue-type", (amqp_field_value_t){.kind = AMQP_FIELD_KIND_UTF8,
                                                      .value.bytes = amqp_cstring_bytes("quorum")}),
        argument("x-delivery-limit",
                 (amqp_field_value_t){.kind = AMQP_FIELD_KIND_I32, .value.i32 = INT32_MAX}),
        single_consumer_argument(),
    };
    /* The last entry, x-single-active-consumer, is included only if single_consumer is set. */
    const amqp_table_t arguments = {single_consumer ? 3 : 2, entries};
    return declare_queue(connection, name, false, arguments, is_idle, error) == DECLARED;
}

/* Checks that an existing queue has x-single-active-consumer. AMQP cannot read a queue's arguments,
 * so this redeclares the queue: the broker's refusal names the first argument that differs. A
 * refusal for any other reason is inconclusive, and the queue is accepted. */
static bool check_single_consumer(amqp_connection_state_t connection, const char *name,
                                  struct error *error)
{
    amqp_table_entry_t entry = single_consumer_argument();
    bool is_idle;
    int result = declare_queue(connection, name, false, (amqp_table_t){1, &entry}, &is_idle, error);
    if (result == AMQP_PRECONDITION_FAILED && strstr(error->text, SINGLE_CONSUMER) != NULL) {
        return error_set(error,
                         "queue %s was declared without " SINGLE_CONSUMER ", so several gateways "
                         "would consume it out of order. Declare it with that argument, or delete "
                         "it and let the gateway create it",
                         name);
    }
    return result != CONNECTION_LOST;
}

bool amqp_ensure_queue(amqp_connection_state_t connection, const char *name, bool single_consumer,
                       bool *is_idle, struct error *error)
{
    int result = declare_queue(connection, name, true, amqp_empty_table, is_idle, error);
    if (result == AMQP_NOT_FOUND) {
        return create_queue(connection, name, single_consumer, is_idle, error);
    }
    return result == DECLARED &&
           (!single_consumer || check_single_consumer(connection, name, error));
}

/* ---- exchanges ---- */

static int declare_exchange(amqp_connection_state_t connection, const char *name, bool is_passive,
                            struct error *error)
{
    /* The flags after is_passive are durable, auto_delete and internal. */
    amqp_exchange_declare(connection, CHANNEL, amqp_cstring_bytes(name),
                          amqp_cstring_bytes("topic"), is_passive, true, false, false,
                          amqp_empty_table);
    return result_of_last(connection, "exchange", name, error);
}

bool amqp_find_exchange(amqp_connection_state_t connection, const char *name, bool *exists,
                        struct error *error)
{
    int result = declare_exchange(connection, name, true, error);
    *exists = result == DECLARED;
    return result == DECLARED || result == AMQP_NOT_FOUND;
}

bool amqp_ensure_exchange(amqp_connection_state_t connection, const char *name, struct error *error)
{
    int result = declare_exchange(connection, name, true, error);
    if (result == AMQP_NOT_FOUND) {
        result = declare_exchange(connection, name, false, error);
    }
    if (result == AMQP_ACCESS_REFUSED) {
        error->kind = ERROR_PRECONDITION;
    }
    return result == DECLARED;
}
