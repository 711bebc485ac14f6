/* broker_url.c - parses the URLs of Kafka and RocketMQ brokers. */
#include "broker_url.h"

#include <stdlib.h>

#include "base/address.h"
#include "base/hex.h"
#include "broker_protocol.h"

/* ---- parts of a URL ---- */

char *broker_url_decode(struct bytes text)
{
    char *decoded = memory_alloc(text.len + 1);
    size_t len = 0;
    bool ok = true;
    for (size_t i = 0; i < text.len && ok; i++) {
        char character = (char)text.data[i];
        if (character == '%') {
            /* A % must be followed by two hexadecimal digits. `low` is -1 if either digit is
             * missing or invalid. */
            int high = i + 2 < text.len ? hex_digit_value(text.data[i + 1]) : -1;
            int low = high >= 0 ? hex_digit_value(text.data[i + 2]) : -1;
            bool is_nul = high == 0 && low == 0;
            ok = low >= 0 && !is_nul;
            character = (char)(high * 16 + low);
            i += 2;
        }
        decoded[len++] = character;
    }
    decoded[len] = '\0';
    if (!ok) {
        free(decoded);
        return NULL;
    }
    return decoded;
}

struct bytes broker_url_split(struct bytes text, char separator, struct bytes *rest)
{
    const uint8_t *found = text.len > 0 ? memchr(text.data, separator, text.len) : NULL;
    size_t len = found != NULL ? (size_t)(found - text.data) : text.len;
    size_t skip_len = found != NULL ? len + 1 : len;
    *rest = bytes_of(text.data + skip_len, text.len - skip_len);
    return bytes_of(text.data, len);
}

/* Validates a comma-separated list of hosts and stores it in address->host. Appends `port_suffix`,
 * such as ":9092", to each host that has no port. */
static bool parse_hosts(struct broker_address *address, struct bytes hosts, const char *port_suffix,
                        struct error *error)
{
    struct buffer host_list = {0};
    struct bytes rest = hosts;
    bool ok = hosts.len > 0;
    while (ok && rest.len > 0) {
        struct bytes host = broker_url_split(rest, ',', &rest);
        struct address parsed;
        struct buffer text = {0};
        /* A host that ends with ] is an IPv6 address without a port. */
        bool has_port = host.len > 0 && memchr(host.data, ':', host.len) != NULL &&
                        host.data[host.len - 1] != ']';
        buffer_append_bytes(&text, host);
        buffer_printf(&text, "%s", has_port ? "" : port_suffix);
        buffer_append(&text, "", 1);
        ok = address_parse((const char *)text.data, ADDRESS_TO_CONNECT, &parsed, error);
        buffer_printf(&host_list, "%s%s", host_list.len > 0 ? "," : "", (const char *)text.data);
        buffer_free(&text);
    }
    buffer_append(&host_list, "", 1);
    address->host = (char *)host_list.data;
    address->text = memory_strdup(address->host);
    return ok;
}

bool broker_url_parse(struct broker_address *address, const char *url, const char *port_suffix,
                      struct error *error)
{
    struct bytes after_scheme = bytes_of_string(strstr(url, "://") + strlen("://"));
    struct bytes settings;
    struct bytes path;
    struct bytes before_settings = broker_url_split(after_scheme, '?', &settings);
    struct bytes authority = broker_url_split(before_settings, '/', &path);
    /* Split at the last @. A host name cannot contain one, so an earlier @ is an unescaped part of
     * the password. */
    const uint8_t *end = authority.len > 0 ? memrchr(authority.data, '@', authority.len) : NULL;
    struct bytes login = bytes_of(authority.data, end != NULL ? (size_t)(end - authority.data) : 0);
    size_t skip_len = end != NULL ? login.len + 1 : 0;
    struct bytes hosts = bytes_of(authority.data + skip_len, authority.len - skip_len);
    struct bytes password;
    address->user = broker_url_decode(broker_url_split(login, ':', &password));
    address->password = broker_url_decode(password);
    address->settings = settings.len > 0 ? memory_strdup((const char *)settings.data) : NULL;
    /* Reject an @ after the ?, which suggests an unescaped ? in the password. In user:abc?def@host,
     * "abc" would be parsed as a port and "def@host" as a setting, and an error message could then
     * reveal these parts of the password. */
    bool has_stray_at_sign = address->settings != NULL && strchr(address->settings, '@') != NULL;
    if (path.len > 0 || address->user == NULL || address->password == NULL || hosts.len == 0 ||
        has_stray_at_sign) {
        return broker_url_refuse(address->protocol->scheme, port_suffix, error);
    }
    return parse_hosts(address, hosts, port_suffix, error);
}

bool broker_url_refuse(const char *scheme, const char *port_suffix, struct error *error)
{
    return error_set(
        error,
        "invalid URL. Use %s://user:password@host%s,host%s (user and password are optional). In a "
        "user name, password or property, write @ as %%40, / as %%2F and ? as %%3F",
        scheme, port_suffix, port_suffix);
}
