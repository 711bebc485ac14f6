/* page_key.h - the key with which a node encrypts page tokens. The transport only delivers it. */
#ifndef RAFT_PAGE_KEY_H
#define RAFT_PAGE_KEY_H

#include <stdbool.h>
#include <stdint.h>

struct peer_page_key {
    bool is_set; /* false for a node of 0.8.1 or earlier */
    uint8_t bytes[32];
};

#endif
