/* socket_times.h - when the kernel last received and sent packets of a TCP connection. */
#ifndef RPC_SOCKET_TIMES_H
#define RPC_SOCKET_TIMES_H

#include <stdint.h>

/* The times are exact to a kernel tick, which is at most 10 ms. */
struct socket_times {
    uint64_t data_ms;   /* when data last arrived */
    uint64_t packet_ms; /* when any packet last arrived, including a close or an acknowledgement */
    uint64_t sent_ms;   /* when data was last sent */
    bool has_ended;     /* the peer has closed its side, although input may still be unread */
};

/* The times are on the clock of `now_ms`. Leaves `times` unchanged if the kernel has none. */
void socket_times_read(int fd, uint64_t now_ms, struct socket_times *times);

#endif
