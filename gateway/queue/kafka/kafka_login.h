/*
 * kafka_login.h - explains why Kafka refused a login.
 *
 * librdkafka before 2.6.1 sends an incorrect SCRAM nonce, which Kafka 4 rejects with the same reply
 * as a wrong password. To distinguish the two cases, the gateway attempts one login with its own
 * SCRAM implementation.
 */
#ifndef GATEWAY_QUEUE_KAFKA_LOGIN_H
#define GATEWAY_QUEUE_KAFKA_LOGIN_H

#include <librdkafka/rdkafka.h>

#include "base/error.h"

/* Sets `error` to the explanation. `conf` is the configuration of the refused connection, and
 * `reason` is librdkafka's message. May block for several times BROKER_TIMEOUT_MS. */
void kafka_login_explain(const rd_kafka_conf_t *conf, const char *reason, struct error *error);

#endif
