/*
 * network_host.h - one host of a test run's network: a network namespace and its TUN device. The
 * test's software switch forwards packets between hosts through the devices' file descriptors. Only
 * network.c uses this header.
 *
 * Each read or write on the descriptor transfers one packet: a struct virtio_net_hdr followed by
 * the IP packet. The virtio header describes work left for a network card, such as filling in the
 * checksum. The switch passes the virtio header on unchanged, so the checksum never has to be
 * computed.
 */
#ifndef JEPSEN_NETWORK_HOST_H
#define JEPSEN_NETWORK_HOST_H

#include <stdint.h>

#include "base/error.h"

struct network_host {
    int namespace_fd;
    int device_fd; /* non-blocking */
    char address[16];
};

/* Creates a host. Leaves the calling thread in the new host's namespace. */
[[nodiscard]] bool network_host_open(struct network_host *host, uint32_t number, uint32_t mtu,
                                     struct error *error);
void network_host_close(struct network_host *host);

#endif
