/*
 * srv.c - SRV lookups. libresolv sends the query and parses the response, which is untrusted.
 */
#include "base/srv.h"

#include <arpa/inet.h>
#include <netdb.h>
#include <resolv.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/address.h"

#define PREFIX     "srv:"
#define PREFIX_LEN (sizeof PREFIX - 1)
/* Number of attempts, and the timeout of each, when an explicit server is queried. */
#define SERVER_TRIES     2
#define SERVER_TIMEOUT_S 2

/* ---- the response ---- */

struct node {
    unsigned priority;
    struct address address;
};

struct nodes {
    struct node items[LIMIT_CLIENT_GIVEN_ENDPOINTS]; /* sorted by priority */
    size_t count;
};

/* Parses an SRV record. Returns false for other records, for an unusable address, and for the
 * target ".", which means that the service is unavailable. */
static bool read_node(const ns_msg *message, const ns_rr *record, struct node *node)
{
    const int numbers_len = 3 * NS_INT16SZ; /* priority, weight, port */
    const uint8_t *data = ns_rr_rdata(*record);
    int host_len = ns_rr_rdlen(*record) - numbers_len;
    char host[NS_MAXDNAME];
    char text[NS_MAXDNAME + sizeof ":65535"];
    struct error ignored;
    /* The record's data is the three numbers and then a host name, which must fill the rest
     * exactly. */
    if (ns_rr_type(*record) != ns_t_srv || host_len <= 0 ||
        dn_expand(ns_msg_base(*message), ns_msg_end(*message), data + numbers_len, host,
                  sizeof host) != host_len) {
        return false;
    }
    node->priority = ns_get16(data);
    unsigned port = ns_get16(data + numbers_len - NS_INT16SZ);
    snprintf(text, sizeof text, "%s:%u", host, port);
    return address_parse(text, ADDRESS_TO_CONNECT, &node->address, &ignored);
}

/* Inserts the node in order of priority. A full list drops the node that would come last. */
static void add_node(struct nodes *nodes, const struct node *node)
{
    size_t place = nodes->count;
    while (place > 0 && nodes->items[place - 1].priority > node->priority) {
        place--;
    }
    if (place == LIMIT_CLIENT_GIVEN_ENDPOINTS) {
        return;
    }
    if (nodes->count < LIMIT_CLIENT_GIVEN_ENDPOINTS) {
        nodes->count++;
    }
    memmove(&nodes->items[place + 1], &nodes->items[place],
            (nodes->count - 1 - place) * sizeof *node);
    nodes->items[place] = *node;
}

/* Replaces the host name by its address from the additional section, if that has one. */
static void substitute_ip_address(ns_msg *message, struct address *address)
{
    ns_rr record;
    for (int i = 0; ns_parserr(message, ns_s_ar, i, &record) == 0; i++) {
        bool is_ipv4 = ns_rr_type(record) == ns_t_a && ns_rr_rdlen(record) == NS_INADDRSZ;
        bool is_ipv6 = ns_rr_type(record) == ns_t_aaaa && ns_rr_rdlen(record) == NS_IN6ADDRSZ;
        if ((is_ipv4 || is_ipv6) && strcasecmp(ns_rr_name(record), address->host) == 0) {
            address->kind = is_ipv4 ? ADDRESS_IPV4 : ADDRESS_IPV6;
            (void)inet_ntop(is_ipv4 ? AF_INET : AF_INET6, ns_rr_rdata(record), address->host,
                            sizeof address->host); /* large enough for any address */
            return;
        }
    }
}

bool srv_read_answer(struct bytes answer, bool use_ip_addresses, struct srv_endpoints *found,
                     struct error *error)
{
    struct nodes nodes = {.count = 0};
    ns_msg message;
    bool is_valid =
        answer.len <= NS_MAXMSG && ns_initparse(answer.data, (int)answer.len, &message) == 0;
    for (int i = 0; is_valid && i < ns_msg_count(message, ns_s_an); i++) {
        ns_rr record;
        struct node node;
        is_valid = ns_parserr(&message, ns_s_an, i, &record) == 0;
        if (is_valid && read_node(&message, &record, &node)) {
            add_node(&nodes, &node);
        }
    }
    if (!is_valid || nodes.count == 0) {
        return error_set(error,
                         is_valid ? "the DNS response lists no nodes" : "invalid DNS response");
    }
    char *end = found->text;
    for (size_t i = 0; i < nodes.count; i++) {
        if (i > 0) {
            *end++ = ',';
        }
        if (use_ip_addresses) {
            substitute_ip_address(&message, &nodes.items[i].address);
        }
        address_format(&nodes.items[i].address, end);
        end += strlen(end);
    }
    return true;
}

/* ---- the query ---- */

struct question {
    char name[LIMIT_HOST_BYTES + 1];
    bool has_server;
    struct sockaddr_in server;
};

bool srv_is_named(const char *endpoints)
{
    if (strncmp(endpoints, PREFIX, PREFIX_LEN) != 0) {
        return false;
    }
    const char *rest = endpoints + PREFIX_LEN;
    /* If the first list item has only digits after the prefix, it is a port of the host "srv". */
    return strspn(rest, "0123456789") != strcspn(rest, ",");
}

/* Parses a host, and a port if may_have_port is set. The port defaults to 53. */
static bool parse_address(const char *text, size_t len, bool may_have_port, struct address *address)
{
    char whole[LIMIT_ADDRESS_BYTES + sizeof ":53"];
    struct error ignored;
    if (len > LIMIT_ADDRESS_BYTES) {
        return false;
    }
    bool has_port = may_have_port && memchr(text, ':', len) != NULL;
    snprintf(whole, sizeof whole, "%.*s%s", (int)len, text, has_port ? "" : ":53");
    return address_parse(whole, ADDRESS_TO_CONNECT, address, &ignored);
}

static bool parse_question(const char *text, struct question *question, struct error *error)
{
    struct address address;
    size_t len = strcspn(text, "@");
    *question = (struct question){.has_server = text[len] == '@'};
    if (!parse_address(text, len, false, &address) || address.kind != ADDRESS_NAME) {
        return error_refuse(error, ERROR_ARGUMENT,
                            "expected srv:NAME or srv:NAME@SERVER, with one name and no port");
    }
    memcpy(question->name, address.host, sizeof question->name);
    if (!question->has_server) {
        return true;
    }
    const char *server = text + len + 1;
    if (!parse_address(server, strlen(server), true, &address) ||
        inet_pton(AF_INET, address.host, &question->server.sin_addr) != 1) {
        return error_refuse(
            error, ERROR_ARGUMENT,
            "the DNS server after @ must be an IPv4 address, such as 127.0.0.1:8600");
    }
    question->server.sin_family = AF_INET;
    question->server.sin_port = htons(address.port);
    return true;
}

/* Sends the query. `answer` must have NS_MAXMSG bytes. Returns the length of the response, or 0
 * with an error. */
static size_t send_query(const struct question *question, uint8_t *answer, struct error *error)
{
    struct __res_state resolver = {0};
    if (res_ninit(&resolver) != 0) {
        error_set(error, "cannot initialize the DNS resolver; check /etc/resolv.conf");
        return 0;
    }
    int system_server_count = resolver.nscount;
    int len;
    if (question->has_server) {
        resolver.nscount = 1;
        resolver.nsaddr_list[0] = question->server;
        resolver.retry = SERVER_TRIES;
        resolver.retrans = SERVER_TIMEOUT_S;
        len = res_nquery(&resolver, question->name, ns_c_in, ns_t_srv, answer, NS_MAXMSG);
    } else {
        len = res_nsearch(&resolver, question->name, ns_c_in, ns_t_srv, answer, NS_MAXMSG);
    }
    bool is_unknown = resolver.res_h_errno == HOST_NOT_FOUND || resolver.res_h_errno == NO_DATA;
    /* Restore the count, because res_nclose uses it to free the resolver's list of servers. */
    resolver.nscount = system_server_count;
    res_nclose(&resolver);
    if (len <= 0) {
        error_set(error,
                  is_unknown
                      ? "the DNS response lists no nodes; check the name and that a node is running"
                      : "the DNS server did not respond or refused the query");
        return 0;
    }
    return len < NS_MAXMSG ? (size_t)len : NS_MAXMSG;
}

bool srv_look_up(const char *endpoints, struct srv_endpoints *found, struct error *error)
{
    struct question question;
    uint8_t *answer = memory_zalloc(NS_MAXMSG);
    size_t len = 0;
    if (parse_question(endpoints + PREFIX_LEN, &question, error)) {
        len = send_query(&question, answer, error);
    }
    bool is_found =
        len > 0 && srv_read_answer(bytes_of(answer, len), question.has_server, found, error);
    free(answer);
    return is_found || error_wrap(error, "endpoints: %.300s", endpoints);
}
