/*
 * kafka_login.h - explains why Kafka refused a login.
 *
 * librdkafka before 2.6.1 sends a wrong nonce in SCRAM, which Kafka 4 rejects with the same reply
 * as a wrong password. To tell the two apart, the gateway logs in once by itself.
 */
#ifndef GATEWAY_QUEUE_KAFKA_LOGIN_H
#define GATEWAY_QUEUE_KAFKA_LOGIN_H

#include <librdkafka/rdkafka.h>

#include "base/error.h"

/* `conf` is the configuration of the refused connection, and `reason` is librdkafka's message. May
 * block for some multiples of BROKER_PATIENCE_MS. */
void kafka_login_explain(const rd_kafka_conf_t *conf, const char *reason, struct error *error);

#endif
