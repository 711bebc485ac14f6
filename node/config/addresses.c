/*
 * addresses.c - binds to both addresses as the servers will, and lets go again. Nothing listens
 * meanwhile: no client takes it for a node. That is why the system does not mind one address held
 * twice, and the two are compared.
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
