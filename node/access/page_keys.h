/*
 * page_keys.h - the keys that encrypt the page tokens of scoped callers (query/sealed_token.h).
 *
 * The nodes share no secret, so each has a random key of its own and gives it to its peers in the
 * handshake. A node encrypts with its own key, and decrypts with any key that it knows.
 *
 * Threads: event loop only. The struct has no pointers, so another thread can use a copy.
 */
#ifndef NODE_PAGE_KEYS_H
#define NODE_PAGE_KEYS_H

#include "base/limits.h"
#include "raft/page_key.h"
#include "storage/data_directory.h"

struct page_keys {
    struct peer_page_key own;
    struct page_keys_peer {
        uint64_t id; /* 0 if the slot is free */
        bool is_connected;
        struct peer_page_key key;
    } peers[LIMIT_PEERS_KNOWN];
};

/* Loads this node's key, or creates one. A new key is stored if `is_needed`, so that tokens outlive
 * a restart. */
bool page_keys_open(struct page_keys *keys, const struct data_directory *directory, bool is_needed,
                    struct error *error);

void page_keys_peer_connected(struct page_keys *keys, uint64_t peer_id, struct peer_page_key key);
/* The peer's key is kept, because its clients continue their lists on the other nodes. */
void page_keys_peer_disconnected(struct page_keys *keys, uint64_t peer_id);

/* Returns false during a rolling upgrade, while a connected peer cannot decrypt tokens. */
static inline bool page_keys_are_shared(const struct page_keys *keys)
{
    for (size_t i = 0; i < LIMIT_PEERS_KNOWN; i++) {
        if (keys->peers[i].is_connected && !keys->peers[i].key.is_set) {
            return false;
        }
    }
    return true;
}

#endif
