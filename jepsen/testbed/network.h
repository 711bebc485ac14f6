/*
 * network.h - the network of a run: hosts in separate network namespaces, connected by a userspace
 * switch.
 *
 * Each host has a TUN device. The switch is a thread that forwards packets between the devices. For
 * each ordered pair of hosts, it can drop, delay, reorder, duplicate or rate-limit packets. This
 * keeps all network faults in one place, including one-way faults, and derives them from the run's
 * seed. It also avoids netem, a kernel module that is not available everywhere.
 *
 * Hosts are numbered from 1. The nodes' hosts come first, numbered by node id, then the clients'
 * hosts, and last the operator's host (nodes.h). Host H has the address 10.77.0.H. No packet is
 * routed to any other network. Packets are IPv4 and have at most NETWORK_MTU bytes.
 *
 * All functions are thread-safe. Only network_open and network_enter can fail. A packet that cannot
 * be delivered is dropped, as in a real network. network_close stops the switch and frees the
 * network. Each namespace lives until its last process exits.
 */
#ifndef JEPSEN_NETWORK_H
#define JEPSEN_NETWORK_H

#include <stdint.h>

#include "base/error.h"

#define NETWORK_HOSTS 96
#define NETWORK_MTU   9000 /* maximum packet size in bytes; faults affect whole packets */

struct network;

/* The faults of the link from one host to another. A zeroed struct means no faults. */
struct network_fault {
    bool cut; /* drops all packets, including those already in flight */
    uint32_t delay_ms;
    uint32_t jitter_ms; /* maximum random extra delay, which reorders packets */
    uint32_t loss_permille;
    uint32_t duplicate_permille;
    /* Rate limit, or 0 for none. A packet is dropped if it would be queued for over a second. */
    uint64_t bytes_per_second;
};

/* Packet counters since the network was opened. */
struct network_counts {
    uint64_t delivered; /* includes duplicates */
    uint64_t cut;
    uint64_t blocked;    /* dropped by network_block_port */
    uint64_t disallowed; /* dropped by network_allow_only_port */
    uint64_t muted;      /* dropped by network_mute_port */
    uint64_t lost;       /* dropped at random (loss_permille) */
    uint64_t overflowed; /* dropped because a queue in the switch or the kernel was full */
    uint64_t duplicated;
    uint64_t delayed;
};

/* Creates a network of 1 to NETWORK_HOSTS hosts. Returns NULL on error. */
struct network *network_open(uint32_t host_count, uint64_t seed, struct error *error);
/* Stops the switch and frees the network. Processes that remain on a host lose their connectivity.
 * Accepts NULL. */
void network_close(struct network *network);
uint32_t network_host_count(const struct network *network);
/* Returns the host's address, such as "10.77.0.3". The string lives as long as the network. */
const char *network_address(const struct network *network, uint32_t host);
/* Moves the calling thread into the host's namespace. Threads and processes that it creates
 * afterwards inherit the namespace. Safe to call between fork and exec. */
[[nodiscard]] bool network_enter(struct network *network, uint32_t host, struct error *error);
/* Replaces the faults of the link from `from` to `to`. The opposite direction is unaffected. The
 * old settings no longer apply once this returns. */
void network_set_fault(struct network *network, uint32_t from, uint32_t to,
                       struct network_fault fault);
struct network_fault network_fault_of(struct network *network, uint32_t from, uint32_t to);
/* Limits each link from or to the host, whenever no fault sets a rate. 0 removes the limit. */
void network_set_bandwidth(struct network *network, uint32_t host, uint64_t bytes_per_second);
/* Drops all packets to this TCP port of the host, as a firewall would. Port 0 ends that. */
void network_block_port(struct network *network, uint32_t host, uint16_t port);
/* Drops all packets to the host except those to this TCP port. Port 0 ends that. */
void network_allow_only_port(struct network *network, uint32_t host, uint16_t port);
/* Drops the packets that `from` sends to `to` from this TCP port, so that requests to that port
 * arrive but their replies do not. Port 0 ends that. */
void network_mute_port(struct network *network, uint32_t from, uint32_t to, uint16_t port);
/* Clears the faults of all links. Packets that are already delayed arrive at their scheduled
 * time. */
void network_heal(struct network *network);
struct network_counts network_count(struct network *network);

#endif
