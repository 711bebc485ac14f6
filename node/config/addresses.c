/*
 * addresses.c - checks that the client address and the peer address are free, by binding a socket
 * to each and closing it again.
 *
 * The sockets never listen, so no client can mistake the check for a running node. However, the
 * kernel lets two sockets bind the same address if neither listens. Binding therefore misses a
 * conflict between the two addresses, so they are also compared directly.
 */
#include "addresses.h"

#include "base/listening.h"

bool addresses_are_free(const struct node_options *options, struct error *error)
{
    struct listening client = {0};
    struct listening peer = {0};
    bool are_free =
        listening_bind(&client, options->client_address, error) &&
        (options->peer_address == NULL || listening_bind(&peer, options->peer_address, error));
    if (are_free && listening_overlap(&client, &peer)) {
        are_free = error_set(error,
                             "cannot listen on %s for both clients and peers: use different ports "
                             "for --client-address and --peer-address",
                             options->client_address);
    }
    listening_close(&client);
    listening_close(&peer);
    return are_free;
}
