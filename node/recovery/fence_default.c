/* fence_default.c - see fence_default.h. */
#include "fence_default.h"

#include <errno.h>
#include <inttypes.h>
#include <netdb.h>
#include <poll.h>
#include <stdio.h>
#include <sys/socket.h>
#include <unistd.h>
#include <uv.h>

#include "base/address.h"
#include "base/first_bytes.h"
#include "base/listening.h"
#include "config/option_table.h"
#include "fence.h"
#include "restore_progress.h"

/* Long enough for one lost SYN. */
#define CONNECT_SECONDS 2
/* A running node dials each absent member at least once per PEER_BACKOFF_LAST_MS. */
#define LISTEN_MS (PEER_BACKOFF_LAST_MS * 5 / 2)
/* A node sends its handshake as soon as it has connected. */
#define FIRST_BYTES_MS 500

#define EXPLICIT_CHOICE                                                                            \
    "add --fence-predecessor on to fence all earlier clusters of this ledger, or off to leave "    \
    "them running, as in a drill"
#define REPLACE_ADVICE                                                                             \
    "If a majority of the voters works, use `holdfast cluster replace` instead. Otherwise stop "   \
    "the old nodes, or " EXPLICIT_CHOICE
#define LOOK_ADVICE                                                                                \
    "To look at old data, restore with --read-only on, and use other client and peer addresses "   \
    "than production's"

static bool is_decided(const struct node_options *options)
{
    return options->raw_options.value[OPTION_FENCE_PREDECESSOR] != NULL || options->is_rehearsal ||
           options->is_read_only;
}

static bool will_fence(const struct node_options *options)
{
    return !is_decided(options) || options->fence_predecessor;
}

/* ---- the old members ---- */

/* Returns 0 if the address accepts a connection, and otherwise errno. */
static int try_connect(const struct addrinfo *to)
{
    const struct timeval limit = {.tv_sec = CONNECT_SECONDS};
    int fd = socket(to->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
    if (fd < 0) {
        return errno;
    }
    /* The send timeout also applies to connect(). */
    bool is_connected = setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &limit, sizeof limit) == 0 &&
                        connect(fd, to->ai_addr, to->ai_addrlen) == 0;
    int cause = is_connected ? 0 : errno;
    close(fd);
    return cause;
}

/* Returns true for the errors that a stopped node or machine causes. EINPROGRESS is the timeout. */
static bool suggests_down(int cause)
{
    return cause == ECONNREFUSED || cause == EHOSTUNREACH || cause == EHOSTDOWN ||
           cause == ETIMEDOUT || cause == EINPROGRESS;
}

static bool refuse_unchecked(const struct listed_member *member, const char *action,
                             const char *cause, struct error *error)
{
    return error_set(error,
                     "no cluster was created, because node %" PRIu64 " of the old cluster may "
                     "still be running: cannot %s %s: %s. Run this in the nodes' network, "
                     "or " EXPLICIT_CHOICE,
                     member->id, action, member->address, cause);
}

/* A name that does not resolve proves nothing, and neither does a local error such as a missing
 * route. One address of a name is enough, because a machine may lack IPv4 or IPv6. */
static bool check_down(const struct listed_member *member, struct error *error)
{
    const struct addrinfo hints = {.ai_socktype = SOCK_STREAM, .ai_flags = AI_NUMERICSERV};
    struct address address;
    struct addrinfo *found;
    struct error ignored;
    char port[8];
    int code = EAI_NONAME;
    if (address_parse(member->address, ADDRESS_TO_CONNECT, &address, &ignored)) {
        snprintf(port, sizeof port, "%u", address.port);
        code = getaddrinfo(address.host, port, &hints, &found);
    }
    if (code != 0) {
        return refuse_unchecked(member, "resolve", gai_strerror(code), error);
    }
    int cause = EADDRNOTAVAIL;
    bool is_down = false;
    for (const struct addrinfo *each = found; each != NULL && cause != 0; each = each->ai_next) {
        cause = try_connect(each);
        is_down |= suggests_down(cause);
    }
    freeaddrinfo(found);
    if (cause == 0) {
        return error_set(error,
                         "no cluster was created: node %" PRIu64 " of the old cluster still "
                         "accepts connections at %s. " REPLACE_ADVICE,
                         member->id, member->address);
    }
    return is_down || refuse_unchecked(member, "connect to", strerror(cause), error);
}

/* ---- the new peer address ---- */

/* Accepts one connection. Returns true if it may be a node's, and then sets `host`. Health checks
 * send either nothing or HTTP. */
static bool accept_node(int listener, char host[NI_MAXHOST])
{
    struct sockaddr_storage from;
    socklen_t from_len = sizeof from;
    uint8_t first[32];
    struct pollfd caller = {
        .fd = accept4(listener, (struct sockaddr *)&from, &from_len, SOCK_CLOEXEC),
        .events = POLLIN,
    };
    if (caller.fd < 0) {
        return false;
    }
    ssize_t len = poll(&caller, 1, FIRST_BYTES_MS) > 0 ? read(caller.fd, first, sizeof first) : 0;
    close(caller.fd);
    if (len <= 0) {
        return false;
    }
    if (getnameinfo((struct sockaddr *)&from, from_len, host, NI_MAXHOST, NULL, 0,
                    NI_NUMERICHOST) != 0) {
        snprintf(host, NI_MAXHOST, "an unknown address");
    }
    enum first_bytes protocol = first_bytes_classify(bytes_of(first, (size_t)len));
    return protocol != FIRST_BYTES_HTTP1 && protocol != FIRST_BYTES_HTTP2;
}

static uint64_t now_ms(void)
{
    return uv_hrtime() / 1000000;
}

/* Waits for a node to dial `address`. Sets `host` to that node's host, or to "" if none does. */
static bool await_node(const struct listening *listening, const char *address,
                       char host[NI_MAXHOST], struct error *error)
{
    struct pollfd sockets[LIMIT_LISTEN_ADDRESSES];
    for (size_t i = 0; i < listening->count; i++) {
        sockets[i] = (struct pollfd){.fd = listening->sockets[i], .events = POLLIN};
    }
    for (uint64_t now = now_ms(), end = now + LISTEN_MS; now < end; now = now_ms()) {
        int ready = poll(sockets, listening->count, (int)(end - now));
        if (ready < 0 && errno != EINTR) {
            return error_set(error, "cannot wait for connections to %s: %s", address,
                             strerror(errno));
        }
        if (!restore_may_continue(error)) {
            return false;
        }
        for (size_t i = 0; ready > 0 && i < listening->count; i++) {
            if (sockets[i].revents != 0 && accept_node(sockets[i].fd, host)) {
                return true;
            }
        }
    }
    host[0] = '\0';
    return true;
}

/* Debian resolves a machine's own name to 127.0.1.1, which is not where other machines dial it. For
 * such a name, this listens on all addresses, as the node will. */
static bool listen_as_for_peers(struct listening *listening, const char *text, struct error *error)
{
    struct address address;
    bool is_loopback = false;
    char everywhere[sizeof "0.0.0.0:65535"];
    if (!address_parse(text, ADDRESS_TO_CONNECT, &address, error) ||
        !listening_is_loopback(text, &is_loopback, error)) {
        return false;
    }
    snprintf(everywhere, sizeof everywhere, "0.0.0.0:%u", address.port);
    bool is_own_name =
        is_loopback && address.kind == ADDRESS_NAME && strcmp(address.host, "localhost") != 0;
    return listening_open(listening, is_own_name ? everywhere : text, error);
}

/* Checks that no running cluster, whatever its ancestry, has a member at this address. An error
 * begins with `outcome`. */
static bool check_unlisted(const char *address, const char *outcome, struct error *error)
{
    struct listening listening;
    struct error cause;
    char host[NI_MAXHOST];
    if (!listen_as_for_peers(&listening, address, &cause)) {
        return error_set(
            error,
            "%s, because the old cluster may still be running: %s. Run this where other nodes "
            "reach this address, or " EXPLICIT_CHOICE,
            outcome, cause.text);
    }
    bool has_waited = await_node(&listening, address, host, error);
    listening_close(&listening);
    if (!has_waited || host[0] == '\0') {
        return has_waited;
    }
    return error_set(
        error,
        "%s: a node at %s is still running, and has %s in its member list. " REPLACE_ADVICE
        ". " LOOK_ADVICE,
        outcome, address_plain(host), address);
}

/* ---- the decision ---- */

bool fence_default_is_missing(const struct node_options *options, const struct member_list *members)
{
    const struct listed_member *self = member_list_find(members, options->id);
    return !is_decided(options) && (self == NULL || !self->is_voter);
}

bool fence_default_for_directory(const struct node_options *options,
                                 const struct member_list *members, const char *address,
                                 bool *fences, struct error *error)
{
    *fences = will_fence(options);
    if (fence_default_is_missing(options, members)) {
        return error_set(error,
                         "no cluster was created: node %" PRIu64 " is not listed as a voter in its "
                         "directory, so this may be a drill; " EXPLICIT_CHOICE,
                         options->id);
    }
    for (size_t i = 0; !is_decided(options) && i < members->count; i++) {
        const struct listed_member *member = &members->items[i];
        if (member->id != options->id && !check_down(member, error)) {
            return false;
        }
    }
    return is_decided(options) || check_unlisted(address, "no cluster was created", error);
}

bool fence_default_for_restore(const struct node_options *options, bool *fences,
                               struct error *error)
{
    *fences = will_fence(options);
    return is_decided(options) ||
           check_unlisted(options->advertise_peer, "nothing was restored", error);
}

bool fence_default_store(const struct node_options *options, const struct data_directory *directory,
                         struct error *error)
{
    return (!will_fence(options) || fence_declare_replacement(directory, error)) &&
           (!options->fence_predecessor ||
            data_directory_store_note(directory, FENCE_CONFIRMED_NOTE, bytes_of_string(""), error));
}

bool fence_default_for_start(const struct node_options *options,
                             const struct data_directory *directory, const char *listed_address,
                             bool is_rehearsal, struct error *error)
{
    struct buffer empty = {0};
    struct listening listening;
    char host[NI_MAXHOST] = "";
    bool is_confirmed;
    if (options->advertise_peer == NULL ||
        (!is_rehearsal && strcmp(options->advertise_peer, listed_address) == 0)) {
        return true;
    }
    bool is_loaded =
        data_directory_load_note(directory, FENCE_CONFIRMED_NOTE, &empty, &is_confirmed, error);
    buffer_free(&empty);
    if (!is_loaded || is_confirmed) {
        return is_loaded;
    }
    if (!listening_open(&listening, options->peer_address, error)) {
        return error_wrap(error, "peer address");
    }
    bool has_waited = await_node(&listening, options->peer_address, host, error);
    listening_close(&listening);
    if (!has_waited || host[0] == '\0') {
        return has_waited;
    }
    return error_set(error,
                     "this recovered copy cannot start at %s, because a running node at %s has "
                     "that address in its member list. " LOOK_ADVICE ". To replace the running "
                     "cluster, stop its nodes, or repeat the recovery with --fence-predecessor on",
                     options->advertise_peer, address_plain(host));
}
