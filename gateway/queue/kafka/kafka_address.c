/*
 * kafka_address.c - converts a Kafka URL to a librdkafka configuration. Error messages never quote
 * the URL, because it may contain a password.
 */
#include "kafka_address.h"

#include <stdlib.h>

#include "queue/broker_url.h"

#define DEFAULT_KAFKA_PORT ":9092"

bool kafka_address_parse(struct broker_address *address, const char *url, struct error *error)
{
    /* The configuration is built only to validate the URL's properties. */
    rd_kafka_conf_t *trial_conf = broker_url_parse(address, url, DEFAULT_KAFKA_PORT, error)
                                      ? kafka_conf(address, error)
                                      : NULL;
    if (trial_conf != NULL) {
        rd_kafka_conf_destroy(trial_conf);
    }
    return trial_conf != NULL;
}

/* ---- librdkafka's properties ---- */

bool kafka_conf_set(rd_kafka_conf_t *conf, const char *name, const char *value, struct error *error)
{
    char why[256];
    return rd_kafka_conf_set(conf, name, value, why, sizeof why) == RD_KAFKA_CONF_OK ||
           error_set(error, "invalid Kafka property %s: %s", name, why);
}

static bool set_if_given(rd_kafka_conf_t *conf, const char *name, const char *value,
                         struct error *error)
{
    return value == NULL || kafka_conf_set(conf, name, value, error);
}

static bool set_login(rd_kafka_conf_t *conf, const struct broker_address *address,
                      struct error *error)
{
    bool has_user = *address->user != '\0';
    const char *protocol;
    if (address->has_tls) {
        protocol = has_user ? "sasl_ssl" : "ssl";
    } else {
        protocol = has_user ? "sasl_plaintext" : "plaintext";
    }
    return kafka_conf_set(conf, "security.protocol", protocol, error) &&
           set_if_given(conf, "ssl.ca.location", address->tls.authorities, error) &&
           set_if_given(conf, "ssl.certificate.location", address->tls.certificate, error) &&
           set_if_given(conf, "ssl.key.location", address->tls.key, error) &&
           (!has_user || (kafka_conf_set(conf, "sasl.mechanism", "PLAIN", error) &&
                          kafka_conf_set(conf, "sasl.username", address->user, error) &&
                          kafka_conf_set(conf, "sasl.password", address->password, error)));
}

/* Applies the properties from a query string, "name=value&name=value". */
static bool set_query_properties(rd_kafka_conf_t *conf, const char *settings, struct error *error)
{
    struct bytes rest = bytes_of_string(settings);
    bool ok = true;
    while (ok && rest.len > 0) {
        struct bytes value;
        struct bytes property = broker_url_split(rest, '&', &rest);
        struct bytes name = broker_url_split(property, '=', &value);
        char *decoded_name = broker_url_decode(name);
        char *decoded = broker_url_decode(value);
        ok = decoded_name != NULL && decoded != NULL
                 ? kafka_conf_set(conf, decoded_name, decoded, error)
                 : broker_url_refuse("kafka", DEFAULT_KAFKA_PORT, error);
        free(decoded_name);
        free(decoded);
    }
    return ok;
}

rd_kafka_conf_t *kafka_conf(const struct broker_address *address, struct error *error)
{
    rd_kafka_conf_t *conf = rd_kafka_conf_new();
    if (kafka_conf_set(conf, "bootstrap.servers", address->host, error) &&
        kafka_conf_set(conf, "client.id", "holdfast-gateway", error) &&
        set_login(conf, address, error) && set_query_properties(conf, address->settings, error)) {
        return conf;
    }
    rd_kafka_conf_destroy(conf);
    return NULL;
}
