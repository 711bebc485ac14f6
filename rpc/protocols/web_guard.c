/*
 * web_guard.c - protects the server from malicious web pages. A page can make a browser send
 * requests to the user's machine or private network, which the page's author cannot reach directly.
 * The server therefore refuses a request in these cases:
 * - Its host name is not known to belong to this server. An attacker could point their own name at
 *   this server, and browsers would then treat the server as part of the attacker's origin (DNS
 *   rebinding). Names that cannot be registered in public DNS are allowed, because only someone
 *   inside the network can control them.
 * - It comes from a page of another origin.
 * - It makes a change, comes from a browser on another machine, and the server has no
 *   authentication. If rpc_server_config.admit is set, that hook decides instead.
 *
 * Any page may send a form to any server, so web_request.c refuses form content types. Requests
 * from programs pass these checks: they have neither Origin nor Sec-Fetch-Site, and their Host is
 * an address or a known name.
 *
 * Sources: fetch.spec.whatwg.org, "Origin header"; the W3C's "Fetch Metadata Request Headers".
 */
#include <arpa/inet.h>
#include <strings.h>

#include "base/host_name.h"
#include "web_request.h"

static const char *header_of(const struct rpc_call *call, const char *name)
{
    return header_list_find(&call->headers.list, name);
}

/* Returns :authority or Host. Returns "" if both are absent, which HTTP/1.0 allows. */
static const char *authority_of(const struct rpc_call *call)
{
    const char *authority = header_of(call, ":authority");
    if (authority == NULL) {
        authority = header_of(call, "host");
    }
    return authority != NULL ? authority : "";
}

/* ---- host names ---- */

/* Returns the host without its port, IPv6 brackets or trailing dot. */
static struct bytes host_of(const char *authority)
{
    const char *end = authority[0] == '[' ? strchr(authority, ']') : strchr(authority, ':');
    size_t len = end != NULL ? (size_t)(end - authority) : strlen(authority);
    if (authority[0] == '[') {
        return bytes_of(authority + 1, len > 0 ? len - 1 : 0);
    }
    return bytes_of(authority, len > 0 && authority[len - 1] == '.' ? len - 1 : len);
}

static bool is_address(struct bytes host)
{
    char text[INET6_ADDRSTRLEN];
    uint8_t address[sizeof(struct in6_addr)];
    if (host.len >= sizeof text) {
        return false;
    }
    memcpy(text, host.data, host.len);
    text[host.len] = '\0';
    return inet_pton(AF_INET, text, address) == 1 || inet_pton(AF_INET6, text, address) == 1;
}

static bool name_equals(struct bytes host, const char *name, size_t len)
{
    return host.len == len && strncasecmp((const char *)host.data, name, len) == 0;
}

/* Returns whether the name is localhost or one of its subdomains (RFC 6761, section 6.3). */
static bool is_localhost(struct bytes host)
{
    return name_equals(host, "localhost", strlen("localhost")) ||
           host_name_is_under(host, "localhost");
}

/* Returns whether the host is a loopback name or address. A remote browser cannot reach this server
 * under such a host. */
static bool is_loopback(struct bytes host)
{
    return is_localhost(host) ||
           (is_address(host) &&
            (name_equals(host, "::1", 3) || (host.len > 4 && memcmp(host.data, "127.", 4) == 0)));
}

/* Returns whether the host is in the comma-separated list `names`. */
static bool is_listed(struct bytes host, const char *names)
{
    for (const char *at = names; at != NULL && *at != '\0';) {
        size_t len = strcspn(at, ",");
        if (name_equals(host, at, len)) {
            return true;
        }
        at += len;
        if (*at == ',') {
            at++;
        }
    }
    return false;
}

static bool check_host(const struct rpc_call *call, struct call_refusal *why)
{
    const struct call_registry *registry = call->registry;
    const char *authority = authority_of(call);
    struct bytes host = host_of(authority);
    /* Allow a missing host, an IP address, a private name or a configured name. A host in
     * brackets is meant to be an IPv6 address, so it never counts as a private name. */
    if (host.len == 0 || is_address(host) || (authority[0] != '[' && host_name_is_private(host)) ||
        is_listed(host, registry->host_names)) {
        return true;
    }
    const char *option = registry->host_names_option;
    return call_refuse(
        why, RPC_PERMISSION_DENIED,
        "the host name '%.*s' is not allowed (DNS rebinding protection); use the "
        "server's IP address%s%s%s",
        bytes_shown_len(host, 100), (const char *)host.data,
        option != NULL ? ", or turn on --access, restart, and add the name to " : "",
        option != NULL ? option : "",
        option != NULL ? ". Without access control, anyone who reaches that name has full access"
                       : "");
}

/* ---- origins ---- */

static bool is_own_origin(const struct rpc_call *call, const char *origin)
{
    const char *authority = strstr(origin, "://");
    return authority != NULL && strcasecmp(authority + 3, authority_of(call)) == 0;
}

static bool calls_method(const struct rpc_call *call)
{
    return call->target != NULL && call->target->method.handler != NULL;
}

/*
 * Returns whether a page of another origin made the request. Following a link to one of our pages
 * is allowed, because that is the user's action. Following a link to an RPC method is not allowed:
 * the reply is of no use to a person, and the method may be expensive.
 */
static bool is_foreign_fetch(const struct rpc_call *call, const char *site)
{
    const char *mode = header_of(call, "sec-fetch-mode");
    bool is_navigation = call->headers.is_get && !calls_method(call) && mode != NULL &&
                         strcmp(mode, "navigate") == 0;
    /* "same-site" is foreign too: it means another origin on the same site, such as another
     * port. Our own pages send "same-origin". */
    return !is_navigation && (strcmp(site, "cross-site") == 0 || strcmp(site, "same-site") == 0);
}

static bool check_origin(const struct rpc_call *call, struct call_refusal *why)
{
    const char *origin = header_of(call, "origin");
    const char *site = header_of(call, "sec-fetch-site");
    if ((origin != NULL && !is_own_origin(call, origin)) ||
        (site != NULL && is_foreign_fetch(call, site))) {
        return call_refuse(why, RPC_PERMISSION_DENIED,
                           "cross-origin requests are not allowed (origin: %.100s); call this "
                           "server from your backend",
                           origin != NULL ? origin : site);
    }
    return true;
}

/* Returns whether the browser runs on this machine. All three of these must hold:
 * - The connection comes from a loopback address.
 * - The request has no forwarding headers. A local proxy with a remote client also connects from
 *   a loopback address.
 * - The Host is a loopback name, which a remote browser would not send. This catches a proxy
 *   that omits the forwarding headers. */
static bool is_local(const struct rpc_call *call)
{
    return call->session->is_local && is_loopback(host_of(authority_of(call))) &&
           header_of(call, "forwarded") == NULL && header_of(call, "x-forwarded-for") == NULL;
}

static bool check_browser_write(const struct rpc_call *call, struct call_refusal *why)
{
    bool is_write = calls_method(call) && !call->target->method.reads;
    bool is_browser =
        header_of(call, "origin") != NULL || header_of(call, "sec-fetch-site") != NULL;
    if (!is_write || !is_browser || is_local(call) || call->registry->admit != NULL) {
        return true;
    }
    return call_refuse(
        why, RPC_PERMISSION_DENIED,
        "without authentication, a browser can make changes only from the server's own machine; "
        "open the page there (for example through ssh -L), or use a client program");
}

bool web_guard(const struct rpc_call *call, struct call_refusal *why)
{
    return check_host(call, why) && check_origin(call, why) && check_browser_write(call, why);
}
