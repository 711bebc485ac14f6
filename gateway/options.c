/* options.c - defines the gateway's options, and validates them individually and in combination. */
#include "options.h"

#include <stdio.h>
#include <stdlib.h>
#include <strings.h>

#include "base/address.h"
#include "base/bytes.h"
#include "base/limits.h"
#include "base/manual_page.h"
#include "base/shown_path.h"
#include "daemon/host_names.h"
#include "daemon/log_options.h"
#include "daemon/trace_options.h"
#include "expiry/order_service.h"

#define SECOND_MS UINT64_C(1000)
#define MINUTE_MS (60 * SECOND_MS)
/* The maximum total time by which the gateway automatically extends an order's hold. It must not
 * exceed the lowest allowed value of the setting request_retention, which determines how long the
 * ledger remembers a request id.
 *
 * The reason is that the gateway counts an order's extensions by their request ids
 * (expiry/check.c). When the last extension is made, the ledger must still remember the id of the
 * first. */
#define MAX_AUTOMATIC_EXTENSION_MS (120 * MINUTE_MS)

enum option_name {
    OPTION_ADDRESS,
    OPTION_TLS,
    OPTION_SERVER_CERT,
    OPTION_SERVER_KEY,
    OPTION_CLIENT_CA,
    OPTION_CLIENT_CERTS,
    OPTION_ACCESS,
    OPTION_CLIENT_TOKENS,
    OPTION_AUDIT_LOG,
    OPTION_ENDPOINTS,
    OPTION_LEADER_HINTS,
    OPTION_FAIL_FAST_AFTER,
    OPTION_READ_MAX_AGE,
    OPTION_READ_FALLBACK_AGE,
    OPTION_TLS_CA,
    OPTION_TLS_CERT,
    OPTION_TLS_KEY,
    OPTION_TOKEN_FILE,
    OPTION_HOST_NAMES,
    OPTION_API_DEFAULTS,
    OPTION_SELL_HOLDS,
    OPTION_BROKER_URL,
    OPTION_BROKER_CA,
    OPTION_BROKER_CERT,
    OPTION_BROKER_KEY,
    OPTION_EVENTS,
    OPTION_EVENTS_FROM,
    OPTION_EVENTS_WAIT,
    OPTION_PUBLISH_TO,
    OPTION_PUBLISH_FORMAT,
    OPTION_EXPIRY_URL,
    OPTION_EXPIRY_CA,
    OPTION_EXPIRY_TOKEN_FILE,
    OPTION_EXPIRY_PREFIX,
    OPTION_EXPIRY_AHEAD,
    OPTION_EXPIRY_TIMEOUT,
    OPTION_EXPIRY_EXTENSION,
    OPTION_EXPIRY_EXTENSIONS,
    OPTION_EXPIRY_WINDOW,
    OPTION_EXPIRY_CONCURRENCY,
    OPTION_LOG_LEVEL,
    OPTION_LOG_FILE,
    OPTION_LOG_OPERATIONS,
    OPTION_TRACE_TO,
    OPTION_TRACE_SAMPLE,
    OPTION_CONFIG,
    OPTION_COUNT
};

static const struct option_row rows[OPTION_COUNT] = {
    [OPTION_ADDRESS] = {.name = "address",
                        .value = "HOST:PORT",
                        .default_text = DEFAULT_GATEWAY_ADDRESS,
                        .help = "address on which to serve gRPC and HTTP"},
    [OPTION_TLS] = {.name = "tls",
                    .value = "MODE",
                    .default_text = "off on loopback",
                    .help =
                        "TLS for incoming connections: off, accept (TLS or plaintext) or require"},
    [OPTION_SERVER_CERT] =
        {.name = "server-cert",
         .value = "FILE",
         .kind = OPTION_PATH,
         .help = "certificate presented to clients. Create one with `holdfast cert gateway`"},
    [OPTION_SERVER_KEY] = {.name = "server-key",
                           .value = "FILE",
                           .kind = OPTION_PATH,
                           .help = "private key for --server-cert"},
    [OPTION_CLIENT_CA] = {.name = "client-ca",
                          .value = "FILE",
                          .kind = OPTION_PATH,
                          .default_text = "none",
                          .help = "require TLS clients to present a certificate signed by this CA"},
    [OPTION_CLIENT_CERTS] = {.name = "client-certs",
                             .value = "none|require",
                             .default_text = "require",
                             .help = "with --client-ca: whether a client certificate is mandatory "
                                     "(require) or optional (none)"},
    [OPTION_ACCESS] =
        {.name = "access",
         .value = "off|on",
         .default_text = "off on loopback",
         .help = "authenticate callers and apply their roles in the cluster (see `holdfast user`)"},
    [OPTION_CLIENT_TOKENS] =
        {.name = "client-tokens",
         .value = "DIR",
         .kind = OPTION_PATH,
         .default_text = "none",
         .help = "directory of tokens for callers that authenticate by certificate. Each file is "
                 "named after a certificate's common name. Requires --access on"},
    [OPTION_AUDIT_LOG] = {.name = "audit-log",
                          .value = "FILE",
                          .kind = OPTION_PATH,
                          .default_text = "the log",
                          .help = "file in which to record denied calls. Requires --access on"},
    [OPTION_ENDPOINTS] =
        {.name = "endpoints",
         .value = "HOST:PORT,...",
         .default_text = DEFAULT_CLIENT_ADDRESS,
         .help = "client addresses of the cluster's nodes. Any one is enough to find the leader"},
    [OPTION_LEADER_HINTS] =
        {.name = "leader-hints",
         .value = "on|off",
         .default_text = "on",
         .help =
             "follow a node's hint to the leader's address. With off, connect only to --endpoints"},
    [OPTION_FAIL_FAST_AFTER] =
        {.name = "fail-fast-after",
         .value = "TIME",
         .kind = OPTION_MS,
         .or_zero = true,
         .low = 2 * SECOND_MS,
         .high = 60 * MINUTE_MS,
         .initial = 15 * SECOND_MS,
         .default_text = "15s",
         .help = "refuse calls immediately once the cluster has been unreachable for this long. "
                 "Keep it above five election timeouts. With 0, calls always wait"},
    [OPTION_READ_MAX_AGE] =
        {.name = "read-max-age",
         .value = "TIME",
         .kind = OPTION_MS,
         .or_zero = true,
         .low = 1,
         .high = MINUTE_MS * 60 * 24,
         .default_text = "0",
         .help = "let any node answer stock reads and checks from a state that is at most this "
                 "old, even without a quorum. With 0, they are linearizable"},
    [OPTION_READ_FALLBACK_AGE] =
        {.name = "read-fallback-age",
         .value = "TIME",
         .kind = OPTION_MS,
         .or_zero = true,
         .low = 1,
         .high = MINUTE_MS * 60 * 24,
         .default_text = "0",
         .help = "like --read-max-age, but only while the cluster has no leader. At other times, "
                 "stock reads and checks are linearizable"},
    [OPTION_TLS_CA] = {.name = "tls-ca",
                       .value = "FILE",
                       .kind = OPTION_PATH,
                       .default_text = "none",
                       .help =
                           "connect to the cluster over TLS, and verify the nodes against this CA"},
    [OPTION_TLS_CERT] = {.name = "tls-cert",
                         .value = "FILE",
                         .kind = OPTION_PATH,
                         .help = "client certificate to present to the nodes"},
    [OPTION_TLS_KEY] = {.name = "tls-key",
                        .value = "FILE",
                        .kind = OPTION_PATH,
                        .help = "private key for --tls-cert"},
    [OPTION_TOKEN_FILE] =
        {.name = "token-file",
         .value = "FILE",
         .kind = OPTION_PATH,
         .help = "file with the gateway's access token for the cluster. Reloaded when it changes"},
    [OPTION_HOST_NAMES] =
        {.name = "host-names",
         .value = "NAME,...",
         .default_text = "the host of --address",
         .help = "host names to accept in HTTP requests, in addition to localhost and IP addresses",
         .reloads = true},
    [OPTION_API_DEFAULTS] = {.name = "api-defaults",
                             .value = "MODE",
                             .default_text = "gateway",
                             .help = "gateway, or original for the defaults of the services that "
                                     "it replaces: batch reads omit unknown products, new products "
                                     "have a low-stock threshold of 10, and end_time is inclusive"},
    [OPTION_SELL_HOLDS] = {.name = "sell-holds",
                           .value = "off|on",
                           .default_text = "off",
                           .help = "make Inventory/Sell hold the goods until they are paid. "
                                   "Requires --expiry-check-url, or a deduct or confirm event"},
    [OPTION_BROKER_URL] =
        {.name = "broker-url",
         .value = "URL",
         .default_text = "none",
         .help = "message broker: amqp://user:password@host:5672/vhost (RabbitMQ), "
                 "kafka://user:password@host:9092,host:9092 or rocketmq://host:9876. For TLS, use "
                 "amqps:// or kafkas://. Set this in the environment or the configuration file, "
                 "because other users can read the command line",
         .secret = true},
    [OPTION_BROKER_CA] =
        {.name = "broker-ca",
         .value = "FILE",
         .kind = OPTION_PATH,
         .default_text = "the system trust store",
         .help = "CA for verifying the broker's certificate, with amqps:// or kafkas://"},
    [OPTION_BROKER_CERT] = {.name = "broker-cert",
                            .value = "FILE",
                            .kind = OPTION_PATH,
                            .help = "client certificate to present to the broker"},
    [OPTION_BROKER_KEY] = {.name = "broker-key",
                           .value = "FILE",
                           .kind = OPTION_PATH,
                           .help = "private key for --broker-cert"},
    [OPTION_EVENTS] =
        {.name = "events",
         .value = "FILE",
         .kind = OPTION_PATH,
         .help = "file that maps the shop's events to actions, one `event = action` per line"},
    [OPTION_EVENTS_FROM] = {.name = "events-from",
                            .value = "NAME",
                            .default_text = "amq.topic; on Kafka, one topic per event",
                            .help = "exchange or topic to which the shop publishes its events"},
    [OPTION_EVENTS_WAIT] =
        {.name = "events-wait",
         .value = "TIME",
         .kind = OPTION_MS,
         .or_zero = true,
         .low = SECOND_MS,
         .high = 10 * MINUTE_MS,
         .initial = MINUTE_MS,
         .default_text = "1m",
         .help = "how long a payment, release or return waits for an order, or a line of it, that "
                 "the ledger does not know yet"},
    [OPTION_PUBLISH_TO] = {.name = "publish-to",
                           .value = "NAME",
                           .default_text = DEFAULT_EXCHANGE,
                           .help = "exchange, or topic prefix on Kafka, to which the gateway "
                                   "publishes event results and stock changes"},
    [OPTION_PUBLISH_FORMAT] = {.name = "publish-format",
                               .value = "FORMAT",
                               .default_text = "json",
                               .help = "format of published messages: json or cloudevents"},
    [OPTION_EXPIRY_URL] = {.name = "expiry-check-url",
                           .value = "URL",
                           .default_text = "none",
                           .help = "before a hold expires, ask the order service at this URL "
                                   "whether to confirm, deduct, extend or release it"},
    [OPTION_EXPIRY_CA] = {.name = "expiry-check-ca",
                          .value = "FILE",
                          .kind = OPTION_PATH,
                          .default_text = "the system trust store",
                          .help =
                              "CA for verifying the order service's certificate, with https://"},
    [OPTION_EXPIRY_TOKEN_FILE] =
        {.name = "expiry-check-token-file",
         .value = "FILE",
         .kind = OPTION_PATH,
         .help = "file with a bearer token for the order service. Reloaded when it changes"},
    [OPTION_EXPIRY_PREFIX] = {.name = "expiry-check-prefix",
                              .value = "TEXT",
                              .default_text = "all orders",
                              .help = "check only the orders whose id begins with this text"},
    [OPTION_EXPIRY_AHEAD] = {.name = "expiry-check-ahead",
                             .value = "TIME",
                             .kind = OPTION_MS,
                             .low = 10 * SECOND_MS,
                             .high = 30 * MINUTE_MS,
                             .initial = MINUTE_MS,
                             .default_text = "1m",
                             .help = "ask up to this long before a hold expires"},
    [OPTION_EXPIRY_TIMEOUT] = {.name = "expiry-check-timeout",
                               .value = "TIME",
                               .kind = OPTION_MS,
                               .low = 100,
                               .high = MINUTE_MS,
                               .initial = 5 * SECOND_MS,
                               .default_text = "5s",
                               .help = "maximum wait for the order service's answer"},
    [OPTION_EXPIRY_EXTENSION] = {.name = "expiry-check-extend-by",
                                 .value = "TIME",
                                 .kind = OPTION_MS,
                                 .low = 20 * SECOND_MS,
                                 .high = MAX_AUTOMATIC_EXTENSION_MS,
                                 .initial = 5 * MINUTE_MS,
                                 .default_text = "5m",
                                 .help = "TTL of an extension, unless the answer has one"},
    [OPTION_EXPIRY_EXTENSIONS] =
        {.name = "expiry-check-extensions",
         .value = "N",
         .kind = OPTION_NUMBER,
         .or_zero = true,
         .low = 1,
         .high = 10,
         .initial = 3,
         .help = "how many times one order is extended for lack of a valid answer"},
    [OPTION_EXPIRY_WINDOW] =
        {.name = "expiry-check-window",
         .value = "TIME",
         .kind = OPTION_MS,
         .or_zero = true,
         .low = SECOND_MS,
         .high =
             MINUTE_MS * 60 * 24 * 7,
         .initial = 60 * MINUTE_MS,
         .default_text = "1h",
         .help = "also ask about holds that expired unchecked up to this long ago, and reacquire "
                 "the units of those that were paid. With 0, never ask about an expired hold"},
    [OPTION_EXPIRY_CONCURRENCY] = {.name = "expiry-check-concurrency",
                                   .value = "N",
                                   .kind = OPTION_NUMBER,
                                   .low = 1,
                                   .high = 256,
                                   .initial = 16,
                                   .help = "maximum number of questions in flight; payment calls "
                                           "can ask as many again, up to 32"},
    [OPTION_LOG_LEVEL] = LOG_LEVEL_OPTION_ROW,
    [OPTION_LOG_FILE] = LOG_FILE_OPTION_ROW,
    [OPTION_LOG_OPERATIONS] = {.name = "log-operations",
                               .value = "off|on",
                               .default_text = "off",
                               .help = "log each call and event that can change stock, with its "
                                       "parameters and its result"},
    [OPTION_TRACE_TO] = TRACE_TO_OPTION_ROW,
    [OPTION_TRACE_SAMPLE] = TRACE_SAMPLE_OPTION_ROW,
    [OPTION_CONFIG] = CONFIG_OPTION_ROW,
};

static const struct option_list list = {
    .program = "holdfast-gateway",
    .environment = "HOLDFAST_GATEWAY_",
    .rows = rows,
    .count = OPTION_COUNT,
    .config = OPTION_CONFIG,
};

static bool parse_address(struct gateway_options *options, struct raw_options *raw_options,
                          struct error *error)
{
    struct address address;
    raw_options_set_default(raw_options, OPTION_ADDRESS, DEFAULT_GATEWAY_ADDRESS, "default");
    options->address = memory_strdup(raw_options->value[OPTION_ADDRESS]);
    if (!address_parse(options->address, ADDRESS_TO_LISTEN, &address, error)) {
        return error_wrap(error, "%s", raw_options->where[OPTION_ADDRESS]);
    }
    options->host_names = host_names_of(raw_options->value[OPTION_HOST_NAMES], options->address,
                                        options->address, error);
    return options->host_names != NULL ||
           error_wrap(error, "%s", raw_options->where[OPTION_HOST_NAMES]);
}

/* Parses an option that has two possible values, and sets *is_first if the value is `first`. Leaves
 * *is_first unchanged if the option is not set. */
static bool parse_choice(const struct raw_options *raw_options, int option, const char *first,
                         const char *second, bool *is_first, struct error *error)
{
    const char *text = raw_options->value[option];
    if (text == NULL) {
        return true;
    }
    *is_first = strcmp(text, first) == 0;
    return *is_first || strcmp(text, second) == 0 ||
           error_set(error, "%s: invalid value '%s'. Use %s or %s", raw_options->where[option],
                     text, first, second);
}

/* Parses a numeric option. Uses its default if it is not set. */
static bool parse_number(struct raw_options *raw_options, int option, uint64_t *number,
                         struct error *error)
{
    char initial[32];
    option_print_number(&rows[option], rows[option].initial, initial, sizeof initial);
    raw_options_set_default(raw_options, option, initial, "default");
    return option_number(&rows[option], raw_options->value[option], number, error) ||
           error_wrap(error, "%s", raw_options->where[option]);
}

static bool parse_access(struct gateway_options *options, const struct raw_options *raw_options,
                         struct error *error)
{
    static const enum option_name dependent_options[] = {OPTION_CLIENT_TOKENS, OPTION_AUDIT_LOG};
    if (!parse_choice(raw_options, OPTION_ACCESS, "on", "off", &options->access, error)) {
        return false;
    }
    for (size_t i = 0; i < sizeof dependent_options / sizeof *dependent_options; i++) {
        if (!options->access && raw_options->value[dependent_options[i]] != NULL) {
            return error_set(error, "%s requires --access on",
                             raw_options->where[dependent_options[i]]);
        }
    }
    options->client_tokens = raw_options_copy(raw_options, OPTION_CLIENT_TOKENS);
    options->audit_log = raw_options_copy(raw_options, OPTION_AUDIT_LOG);
    return options->client_tokens == NULL || options->client_ca != NULL ||
           error_set(error, "%s requires --client-ca", raw_options->where[OPTION_CLIENT_TOKENS]);
}

static bool parse_server_tls(struct gateway_options *options, struct raw_options *raw_options,
                             struct error *error)
{
    static const char *const modes[] = {"off", "accept", "require"};
    const char *mode =
        raw_options->value[OPTION_TLS] != NULL ? raw_options->value[OPTION_TLS] : modes[0];
    /* `modes` is indexed by enum gateway_tls. The search starts at GATEWAY_TLS_OFF, which is 0. */
    while (options->tls <= GATEWAY_TLS_REQUIRE && strcasecmp(mode, modes[options->tls]) != 0) {
        options->tls++;
    }
    if (options->tls > GATEWAY_TLS_REQUIRE) {
        return error_set(error, "%s: invalid value '%s'. Use off, accept or require",
                         raw_options->where[OPTION_TLS], mode);
    }
    options->client_ca = raw_options_copy(raw_options, OPTION_CLIENT_CA);
    if (!parse_choice(raw_options, OPTION_CLIENT_CERTS, "none", "require",
                      &options->is_client_cert_optional, error)) {
        return false;
    }
    if (options->client_ca == NULL && raw_options->value[OPTION_CLIENT_CERTS] != NULL) {
        return error_set(error, "%s requires --client-ca", raw_options->where[OPTION_CLIENT_CERTS]);
    }
    if (options->tls == GATEWAY_TLS_OFF) {
        return options->client_ca == NULL ||
               error_set(error, "%s requires --tls accept or --tls require",
                         raw_options->where[OPTION_CLIENT_CA]);
    }
    options->server_cert = raw_options_copy(raw_options, OPTION_SERVER_CERT);
    options->server_key = raw_options_copy(raw_options, OPTION_SERVER_KEY);
    return (options->server_cert != NULL && options->server_key != NULL) ||
           error_set(error,
                     "%s %s requires --server-cert and --server-key. Create them with: holdfast "
                     "cert gateway HOST",
                     raw_options->where[OPTION_TLS], mode);
}

static bool parse_cluster_credentials(struct gateway_options *options,
                                      const struct raw_options *raw_options, struct error *error)
{
    options->tls_ca = raw_options_copy(raw_options, OPTION_TLS_CA);
    options->tls_cert = raw_options_copy(raw_options, OPTION_TLS_CERT);
    options->tls_key = raw_options_copy(raw_options, OPTION_TLS_KEY);
    options->token_file = raw_options_copy(raw_options, OPTION_TOKEN_FILE);
    if (options->tls_ca != NULL || (options->tls_cert == NULL && options->tls_key == NULL)) {
        return true;
    }
    enum option_name given = options->tls_cert != NULL ? OPTION_TLS_CERT : OPTION_TLS_KEY;
    return error_set(error, "%s requires --tls-ca", raw_options->where[given]);
}

static bool check_exchange(const struct raw_options *raw_options, int option, struct error *error)
{
    const char *name = raw_options->value[option];
    if (name == NULL) {
        return true;
    }
    size_t len = strlen(name);
    return (len >= 1 && len <= LIMIT_ID_BYTES) ||
           error_set(error, "%s: the name must be 1 to %d bytes long", raw_options->where[option],
                     LIMIT_ID_BYTES);
}

static bool parse_publish_format(struct queue_options *queues, struct raw_options *raw_options,
                                 struct error *error)
{
    const char *format = raw_options->value[OPTION_PUBLISH_FORMAT];
    queues->cloud_events = format != NULL && strcasecmp(format, "cloudevents") == 0;
    if (format != NULL && !queues->cloud_events && strcasecmp(format, "json") != 0) {
        return error_set(error, "%s: invalid value '%s'. Use json or cloudevents",
                         raw_options->where[OPTION_PUBLISH_FORMAT], format);
    }
    raw_options_set_default(raw_options, OPTION_PUBLISH_FORMAT, "json", "default");
    return true;
}

static bool parse_broker_tls(struct broker_address *broker, const struct raw_options *raw_options,
                             struct error *error)
{
    static const enum option_name files[] = {OPTION_BROKER_CA, OPTION_BROKER_CERT,
                                             OPTION_BROKER_KEY};
    for (size_t i = 0; i < sizeof files / sizeof *files; i++) {
        if (raw_options->value[files[i]] != NULL && (broker == NULL || !broker->has_tls)) {
            return error_set(error, "%s requires --broker-url amqps://... or kafkas://...",
                             raw_options->where[files[i]]);
        }
        /* Reject a value that may be a secret rather than a path, because the broker libraries
         * would log it. */
        const char *path = raw_options->value[files[i]];
        if (path != NULL && !path_may_be_shown(path)) {
            return error_set(error, "%s: %s: no such file", raw_options->where[files[i]],
                             shown_path(path));
        }
    }
    if (broker == NULL) {
        return true;
    }
    broker->tls = (struct broker_tls){
        .authorities = raw_options_copy(raw_options, OPTION_BROKER_CA),
        .certificate = raw_options_copy(raw_options, OPTION_BROKER_CERT),
        .key = raw_options_copy(raw_options, OPTION_BROKER_KEY),
    };
    return (broker->tls.certificate == NULL) == (broker->tls.key == NULL) ||
           error_set(error, "--broker-cert and --broker-key must be used together");
}

static char *make_queue_name(const char *exchange, const char *suffix)
{
    struct buffer name = {0};
    buffer_printf(&name, "%s.%s", exchange, suffix);
    buffer_append(&name, "", 1);
    return (char *)name.data;
}

static bool parse_queue_options(struct queue_options *queues, struct raw_options *raw_options,
                                struct error *error)
{
    const char *url = raw_options->value[OPTION_BROKER_URL];
    raw_options_set_default(raw_options, OPTION_PUBLISH_TO, DEFAULT_EXCHANGE, "default");
    queues->events_exchange = raw_options_copy(raw_options, OPTION_EVENTS_FROM);
    queues->exchange = memory_strdup(raw_options->value[OPTION_PUBLISH_TO]);
    queues->events_queue = make_queue_name(queues->exchange, "events");
    queues->dead_letter_queue = make_queue_name(queues->exchange, "unreadable");
    queues->position_queue = make_queue_name(queues->exchange, "position");
    if (url != NULL) {
        queues->broker = broker_address_parse(url, error);
        if (queues->broker == NULL) {
            return error_wrap(error, "%s", raw_options->where[OPTION_BROKER_URL]);
        }
    }
    return parse_broker_tls(queues->broker, raw_options, error) &&
           check_exchange(raw_options, OPTION_EVENTS_FROM, error) &&
           check_exchange(raw_options, OPTION_PUBLISH_TO, error) &&
           parse_publish_format(queues, raw_options, error) &&
           parse_number(raw_options, OPTION_EVENTS_WAIT, &queues->wait_ms, error) &&
           event_rows_read(&queues->events, raw_options->value[OPTION_EVENTS], error);
}

static bool check_expiry_url(const struct expiry_options *expiry,
                             const struct raw_options *raw_options, struct error *error)
{
    if (!order_service_check_url(expiry->url, error)) {
        return error_wrap(error, "%s", raw_options->where[OPTION_EXPIRY_URL]);
    }
    return expiry->ca == NULL || order_service_url_has_tls(expiry->url) ||
           error_set(error, "%s requires --expiry-check-url https://...",
                     raw_options->where[OPTION_EXPIRY_CA]);
}

static bool check_extensions(const struct expiry_options *expiry, struct error *error)
{
    if (expiry->extension_ms < 2 * expiry->ahead_ms) {
        return error_set(error, "an extended hold would be due again too soon. Set "
                                "--expiry-check-extend-by to at least twice --expiry-check-ahead");
    }
    return expiry->extensions * expiry->extension_ms <= MAX_AUTOMATIC_EXTENSION_MS ||
           error_set(error, "the automatic extensions add up to more than 2 hours. Lower "
                            "--expiry-check-extensions or --expiry-check-extend-by");
}

static bool parse_expiry_options(struct expiry_options *expiry, struct raw_options *raw_options,
                                 struct error *error)
{
    expiry->url = raw_options_copy(raw_options, OPTION_EXPIRY_URL);
    if (expiry->url == NULL) {
        /* This range of enum option_name covers all other --expiry-check-* options. */
        for (int option = OPTION_EXPIRY_CA; option <= OPTION_EXPIRY_CONCURRENCY; option++) {
            if (raw_options->value[option] != NULL) {
                return error_set(error, "%s requires --expiry-check-url",
                                 raw_options->where[option]);
            }
        }
        return true;
    }
    expiry->ca = raw_options_copy(raw_options, OPTION_EXPIRY_CA);
    expiry->token_file = raw_options_copy(raw_options, OPTION_EXPIRY_TOKEN_FILE);
    expiry->prefix = raw_options_copy(raw_options, OPTION_EXPIRY_PREFIX);
    return check_expiry_url(expiry, raw_options, error) &&
           parse_number(raw_options, OPTION_EXPIRY_AHEAD, &expiry->ahead_ms, error) &&
           parse_number(raw_options, OPTION_EXPIRY_TIMEOUT, &expiry->timeout_ms, error) &&
           parse_number(raw_options, OPTION_EXPIRY_EXTENSION, &expiry->extension_ms, error) &&
           parse_number(raw_options, OPTION_EXPIRY_EXTENSIONS, &expiry->extensions, error) &&
           parse_number(raw_options, OPTION_EXPIRY_WINDOW, &expiry->window_ms, error) &&
           parse_number(raw_options, OPTION_EXPIRY_CONCURRENCY, &expiry->concurrency, error) &&
           check_extensions(expiry, error);
}

static bool learns_of_payments(const struct gateway_options *options)
{
    const struct queue_options *queues = &options->queues;
    for (size_t i = 0; queues->broker != NULL && i < queues->events.count; i++) {
        hf_command_kind kind = queues->events.items[i].action->kind;
        if (kind == HF_DEDUCT || kind == HF_CONFIRM) {
            return true;
        }
    }
    return options->expiry.url != NULL;
}

static bool parse_read_age(struct service_options *services, struct raw_options *raw_options,
                           struct error *error)
{
    uint64_t fallback_ms;
    if (!parse_number(raw_options, OPTION_READ_MAX_AGE, &services->read_max_age_ms, error) ||
        !parse_number(raw_options, OPTION_READ_FALLBACK_AGE, &fallback_ms, error)) {
        return false;
    }
    if (fallback_ms == 0) {
        return true;
    }
    if (services->read_max_age_ms != 0) {
        return error_set(error,
                         "%s cannot be combined with --read-max-age. For current reads while the "
                         "cluster has a leader, remove --read-max-age",
                         raw_options->where[OPTION_READ_FALLBACK_AGE]);
    }
    services->read_max_age_ms = fallback_ms;
    services->is_max_age_fallback = true;
    return true;
}

static bool parse_service_options(struct gateway_options *options, struct raw_options *raw_options,
                                  struct error *error)
{
    struct service_options *services = &options->services;
    if (!parse_read_age(services, raw_options, error) ||
        !parse_choice(raw_options, OPTION_LOG_OPERATIONS, "on", "off", &services->log_operations,
                      error) ||
        !parse_choice(raw_options, OPTION_API_DEFAULTS, "original", "gateway",
                      &services->original_defaults, error) ||
        !parse_choice(raw_options, OPTION_SELL_HOLDS, "on", "off", &services->sell_holds, error)) {
        return false;
    }
    options->queues.log_operations = services->log_operations;
    return !services->sell_holds || learns_of_payments(options) ||
           error_set(error,
                     "%s: the holds of paid orders would expire, because Inventory has no payment "
                     "call. Set --expiry-check-url, or set --broker-url and map an event to deduct "
                     "or confirm in --events",
                     raw_options->where[OPTION_SELL_HOLDS]);
}

static bool parse_all(struct gateway_options *options, struct raw_options *raw_options,
                      struct error *error)
{
    raw_options_set_default(raw_options, OPTION_ENDPOINTS, DEFAULT_CLIENT_ADDRESS, "default");
    options->endpoints =
        memory_strdup(raw_options->value[OPTION_ENDPOINTS]); /* libholdfast checks it */
    options->leader_hints = true;
    return log_options_parse(raw_options, OPTION_LOG_LEVEL, OPTION_LOG_FILE, &options->log_level,
                             &options->log_file, error) &&
           trace_options_parse(raw_options, OPTION_TRACE_TO, OPTION_TRACE_SAMPLE,
                               &options->trace_to, &options->trace_sample, error) &&
           parse_address(options, raw_options, error) &&
           parse_server_tls(options, raw_options, error) &&
           parse_access(options, raw_options, error) &&
           parse_cluster_credentials(options, raw_options, error) &&
           parse_choice(raw_options, OPTION_LEADER_HINTS, "on", "off", &options->leader_hints,
                        error) &&
           parse_number(raw_options, OPTION_FAIL_FAST_AFTER, &options->fail_fast_after_ms, error) &&
           parse_expiry_options(&options->expiry, raw_options, error) &&
           parse_queue_options(&options->queues, raw_options, error) &&
           parse_service_options(options, raw_options, error);
}

enum options_outcome gateway_options_read(struct gateway_options *options, int argc, char **argv,
                                          struct error *error)
{
    *options = (struct gateway_options){0};
    struct raw_options *raw_options = &options->raw_options;
    enum options_outcome outcome =
        raw_options_read(raw_options, &list, &options->warnings, argc, argv, error);
    if (outcome == OPTIONS_RUN && !parse_all(options, raw_options, error)) {
        outcome = OPTIONS_REFUSED;
    }
    return outcome;
}

static bool requires_client_certs(const struct gateway_options *options)
{
    return options->tls == GATEWAY_TLS_REQUIRE && options->client_ca != NULL &&
           !options->is_client_cert_optional;
}

static bool authenticates(const struct gateway_options *options)
{
    return options->access || requires_client_certs(options);
}

enum exposure_outcome gateway_options_check_exposure(const struct gateway_options *options,
                                                     struct error *error)
{
    const struct exposure_rule rules[] = {
        {requires_client_certs(options) ? NULL : options->address, OPTION_ACCESS,
         "act with this gateway's roles", "on"},
        {options->access ? options->address : NULL, OPTION_TLS, "intercept tokens", "require"},
    };
    const struct raw_options *raw_options = &options->raw_options;
    if (raw_options->value[OPTION_ACCESS] == NULL && !requires_client_certs(options) &&
        !host_names_check_start(raw_options->value[OPTION_HOST_NAMES], options->address,
                                options->address, error)) {
        return EXPOSURE_REFUSED;
    }
    return exposure_check(raw_options, rules, sizeof rules / sizeof *rules, error);
}

bool gateway_options_check_reload(const struct gateway_options *running,
                                  const struct gateway_options *fresh, struct error *error)
{
    const bool stays_open =
        running->raw_options.value[OPTION_ACCESS] != NULL && !authenticates(fresh);
    return authenticates(running) || stays_open ||
           host_names_check_reload(fresh->raw_options.value[OPTION_HOST_NAMES], running->host_names,
                                   error);
}

void gateway_options_warn_exposure(const struct gateway_options *options)
{
    if (!authenticates(options)) {
        struct error warning;
        error_set(&warning,
                  "access control is off: any client that can reach this gateway can change stock. "
                  "Use --access on (%s, \"Access control\")",
                  manual_page("docs/operating/gateways.md").text);
        exposure_warn(options->address, warning.text);
    } else if (options->tls != GATEWAY_TLS_REQUIRE) {
        exposure_warn(options->address, "tokens may be sent unencrypted. Use --tls require");
    }
}

void gateway_options_free(struct gateway_options *options)
{
    free(options->address);
    free(options->server_cert);
    free(options->server_key);
    free(options->client_ca);
    free(options->client_tokens);
    free(options->audit_log);
    free(options->endpoints);
    free(options->tls_ca);
    free(options->tls_cert);
    free(options->tls_key);
    free(options->token_file);
    free(options->host_names);
    free(options->log_file);
    free(options->trace_to);
    raw_options_free(&options->raw_options);
    broker_address_free(options->queues.broker);
    free(options->queues.events_exchange);
    free(options->queues.exchange);
    free(options->queues.events_queue);
    free(options->queues.dead_letter_queue);
    free(options->queues.position_queue);
    free(options->expiry.url);
    free(options->expiry.ca);
    free(options->expiry.token_file);
    free(options->expiry.prefix);
    event_rows_free(&options->queues.events);
    *options = (struct gateway_options){0};
}

void gateway_options_print_help(void)
{
    printf("holdfast-gateway - serve a shop's existing inventory APIs from a Holdfast "
           "cluster\n\nusage: holdfast-gateway --endpoints HOST:PORT,... [OPTION]...\n\n");
    option_list_print(&list);
    printf("Durations accept a unit: 500ms, 5m, 1h. A plain number means milliseconds.\n"
           "The log has one JSON object per line. On SIGTERM, the gateway finishes calls in "
           "progress and exits with status 0.\n");
}
