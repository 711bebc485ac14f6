/* page_key.h - the key with which a node encrypts page tokens. The transport only delivers it. */
#ifndef RAFT_PAGE_KEY_H
#define RAFT_PAGE_KEY_H

#include <stdint.h>

struct peer_page_key {
    uint8_t bytes[32];
};

#endif
