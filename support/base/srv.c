/*
 * srv.c - SRV lookups. The libc resolver sends the query and decompresses names. This file parses
 * the records (RFC 1035, section 4.1), and treats the response as untrusted.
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

/* An iterator over the records of a DNS message. */
struct walk {
    struct bytes message;
    size_t at;
    unsigned left; /* number of records remaining */
    bool failed;
};

struct record {
    char name[NS_MAXDNAME];
    unsigned type;
    size_t at; /* offset of the record's data in the message */
    size_t len;
};

struct node {
    unsigned priority;
    struct address address;
};

struct nodes {
    struct node items[LIMIT_CLIENT_GIVEN_ENDPOINTS]; /* sorted by priority */
    size_t count;
};

static unsigned u16_at(struct bytes message, size_t at)
{
    return (unsigned)message.data[at] << 8 | message.data[at + 1];
}

/* Decompresses the name at offset `at`. Returns its encoded length, or 0 if it is invalid. */
static size_t name_at(struct bytes message, size_t at, char name[NS_MAXDNAME])
{
    int len =
        dn_expand(message.data, message.data + message.len, message.data + at, name, NS_MAXDNAME);
    return len > 0 ? (size_t)len : 0;
}

/* Reads a name, and skips the fixed_len bytes after it. */
static bool read_name_and_skip(struct walk *walk, char name[NS_MAXDNAME], size_t fixed_len)
{
    size_t len = name_at(walk->message, walk->at, name);
    walk->failed = len == 0 || walk->message.len - walk->at < len + fixed_len;
    walk->at += len + fixed_len;
    return !walk->failed;
}

/* Returns an iterator at the first record. It covers the answer, authority and additional
 * sections. */
static struct walk walk_begin(struct bytes message)
{
    char name[NS_MAXDNAME];
    struct walk walk = {.message = message, .at = NS_HFIXEDSZ, .failed = message.len < NS_HFIXEDSZ};
    if (walk.failed) {
        return walk;
    }
    /* The header has the number of questions at offset 4, and the numbers of answer, authority and
     * additional records at offsets 6, 8 and 10. */
    walk.left = u16_at(message, 6) + u16_at(message, 8) + u16_at(message, 10);
    for (unsigned questions = u16_at(message, 4); questions > 0 && !walk.failed; questions--) {
        (void)read_name_and_skip(&walk, name, NS_QFIXEDSZ);
    }
    return walk;
}

static bool walk_next(struct walk *walk, struct record *record)
{
    if (walk->failed || walk->left == 0 || !read_name_and_skip(walk, record->name, NS_RRFIXEDSZ)) {
        return false;
    }
    walk->left--;
    /* The fixed part that was just skipped starts with the type, and ends with the two-byte length
     * of the data. */
    record->type = u16_at(walk->message, walk->at - NS_RRFIXEDSZ);
    record->len = u16_at(walk->message, walk->at - 2);
    record->at = walk->at;
    walk->failed = walk->message.len - walk->at < record->len;
    walk->at += record->len;
    return !walk->failed;
}

/* Parses an SRV record. Returns false for other records, for an unusable address, and for the
 * target ".", which means that the service is unavailable. */
static bool read_node(struct bytes message, const struct record *record, struct node *node)
{
    const size_t numbers_len = 6; /* priority, weight, port */
    char host[NS_MAXDNAME];
    char text[NS_MAXDNAME + sizeof ":65535"];
    struct error ignored;
    /* The record's data is the three numbers and then a host name, which must fill the rest
     * exactly. */
    if (record->type != ns_t_srv || record->len <= numbers_len ||
        name_at(message, record->at + numbers_len, host) != record->len - numbers_len) {
        return false;
    }
    node->priority = u16_at(message, record->at);
    unsigned port = u16_at(message, record->at + 4);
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

static void substitute_ip_address(struct bytes message, struct address *address)
{
    struct walk walk = walk_begin(message);
    struct record record;
    while (walk_next(&walk, &record)) {
        bool is_ipv4 = record.type == ns_t_a && record.len == NS_INADDRSZ;
        bool is_ipv6 = record.type == ns_t_aaaa && record.len == NS_IN6ADDRSZ;
        if ((is_ipv4 || is_ipv6) && strcasecmp(record.name, address->host) == 0) {
            address->kind = is_ipv4 ? ADDRESS_IPV4 : ADDRESS_IPV6;
            (void)inet_ntop(is_ipv4 ? AF_INET : AF_INET6, message.data + record.at, address->host,
                            sizeof address->host); /* large enough for any address */
            return;
        }
    }
}

bool srv_read_answer(struct bytes answer, bool use_ip_addresses, struct srv_endpoints *found,
                     struct error *error)
{
    struct walk walk = walk_begin(answer);
    struct nodes nodes = {.count = 0};
    struct record record;
    struct node node;
    while (walk_next(&walk, &record)) {
        if (read_node(answer, &record, &node)) {
            add_node(&nodes, &node);
        }
    }
    if (walk.failed || nodes.count == 0) {
        return error_set(error,
                         walk.failed ? "invalid DNS response" : "the DNS response lists no nodes");
    }
    char *end = found->text;
    for (size_t i = 0; i < nodes.count; i++) {
        if (i > 0) {
            *end++ = ',';
        }
        if (use_ip_addresses) {
            substitute_ip_address(answer, &nodes.items[i].address);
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
