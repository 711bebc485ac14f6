/*
 * hosts.c - matches certificates against lists of hosts, by the same rules that a client applies to
 * a server's certificate.
 */
#include "tls/hosts.h"

#include <openssl/x509v3.h>
#include <stdio.h>

#include "base/address.h"
#include "session.h"
#include "verify.h"

/* Takes the next host off the list. Returns false at the end of the list. */
static bool next_host(const char **list, struct bytes *host)
{
    if (**list == '\0') {
        return false;
    }
    size_t len = strcspn(*list, ",");
    *host = bytes_trim(bytes_of(*list, len));
    *list += len;
    if (**list == ',') {
        (*list)++;
    }
    return true;
}

static bool is_pattern(struct bytes host)
{
    return bytes_begin_with(host, BYTES_LITERAL("*."));
}

/* Validates a host by parsing it with a dummy port. In a pattern, "*." must be followed by a name.
 */
static bool is_valid(struct bytes host)
{
    char text[LIMIT_ADDRESS_BYTES + 1];
    struct address address;
    struct error ignored;
    if (host.len == 0 || host.len > LIMIT_HOST_BYTES) {
        return false;
    }
    size_t skip = is_pattern(host) ? 2 : 0;
    bool is_ipv6 = memchr(host.data, ':', host.len) != NULL;
    snprintf(text, sizeof text, is_ipv6 ? "[%.*s]:1" : "%.*s:1", (int)(host.len - skip),
             (const char *)host.data + skip);
    return address_parse(text, ADDRESS_TO_CONNECT, &address, &ignored) &&
           (skip == 0 || address.kind == ADDRESS_NAME);
}

bool tls_hosts_check(const char *list, struct error *error)
{
    struct bytes host;
    while (next_host(&list, &host)) {
        if (!is_valid(host)) {
            return error_set(error,
                             "'%.*s' is not a valid host; specify names, IP addresses or *.DOMAIN, "
                             "separated by commas and without ports",
                             bytes_shown_len(host, 100), (const char *)host.data);
        }
    }
    return true;
}

static bool is_valid_for(X509 *certificate, struct bytes host)
{
    const unsigned flags =
        X509_CHECK_FLAG_NEVER_CHECK_SUBJECT | X509_CHECK_FLAG_SINGLE_LABEL_SUBDOMAINS;
    char text[LIMIT_HOST_BYTES + 1];
    if (host.len == 0 || host.len > LIMIT_HOST_BYTES) {
        return false;
    }
    snprintf(text, sizeof text, "%.*s", (int)host.len, (const char *)host.data);
    int as_address = X509_check_ip_asc(certificate, text, 0);
    if (as_address != -2) { /* -2: the text is not an IP address */
        return as_address == 1;
    }
    /* To match any subdomain, OpenSSL expects ".DOMAIN", so skip the '*' of "*.DOMAIN". */
    return X509_check_host(certificate, is_pattern(host) ? text + 1 : text, 0, flags, NULL) == 1;
}

bool tls_session_is_node_at(struct tls_session *session, const char *list)
{
    struct buffer *matched = session_matched_host(session);
    struct bytes host;
    if (!tls_session_is_node(session)) {
        return false;
    }
    /* Skip the certificate check if the host that matched last time is still in the list. */
    for (const char *rest = list; matched->len > 0 && next_host(&rest, &host);) {
        if (bytes_equal(host, buffer_bytes(matched))) {
            return true;
        }
    }
    for (const char *rest = list; next_host(&rest, &host);) {
        if (is_valid_for(session_certificate(session), host)) {
            buffer_clear(matched);
            buffer_append_bytes(matched, host);
            return true;
        }
    }
    return false;
}
