/*
 * page_keys.h - the keys that encrypt the page tokens of scoped callers (query/sealed_token.h).
 *
 * The nodes share no secret, so each has a random key of its own and gives it to its peers in the
 * handshake. A node encrypts with its own key, and decrypts with any key that it knows. It stores
 * all of them, because a peer may be down when this node starts.
 *
 * Threads: event loop only. Another thread can read the keys from a copy of the struct.
 */
#ifndef NODE_PAGE_KEYS_H
#define NODE_PAGE_KEYS_H

#include "base/limits.h"
#include "raft/page_key.h"
#include "storage/data_directory.h"

struct page_keys {
    const struct data_directory *directory; /* NULL if the keys are not stored */
    struct peer_page_key own;
    struct page_keys_peer {
        uint64_t id; /* 0 if the slot is free */
        bool is_connected;
        struct peer_page_key key;
    } peers[LIMIT_PEERS_KNOWN];
};

/* Loads the stored keys, or creates this node's. New keys are stored only if `is_needed`. */
[[nodiscard]] bool page_keys_open(struct page_keys *keys, const struct data_directory *directory,
                                  bool is_needed, struct error *error);

/* Returns false if the peer's key is new and cannot be stored. It is then kept in memory only. */
[[nodiscard]] bool page_keys_peer_connected(struct page_keys *keys, uint64_t peer_id,
                                            struct peer_page_key key, struct error *error);
/* The peer's key is kept, because its clients continue their lists on the other nodes. */
void page_keys_peer_disconnected(struct page_keys *keys, uint64_t peer_id);

#endif
