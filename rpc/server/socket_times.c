/* socket_times.c - see socket_times.h. */
#include "socket_times.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/param.h>
#include <sys/socket.h>

void socket_times_read(int fd, uint64_t now_ms, struct socket_times *times)
{
    struct tcp_info info = {0};
    socklen_t len = sizeof info;
    /* Sandboxes that emulate TCP report every age as 0. */
    if (getsockopt(fd, IPPROTO_TCP, TCP_INFO, &info, &len) != 0 ||
        (info.tcpi_last_data_recv == 0 && info.tcpi_last_data_sent == 0)) {
        return;
    }
    /* The kernel does not record when a reset arrived, so it counts as of now. */
    uint64_t packet_age_ms = info.tcpi_state == TCP_CLOSE ? 0 : info.tcpi_last_ack_recv;
    *times = (struct socket_times){
        .data_ms = now_ms - MIN(info.tcpi_last_data_recv, now_ms),
        .packet_ms = now_ms - MIN(packet_age_ms, now_ms),
        .sent_ms = now_ms - MIN(info.tcpi_last_data_sent, now_ms),
        .has_ended = info.tcpi_state != TCP_ESTABLISHED,
    };
}
