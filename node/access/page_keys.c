/* page_keys.c - see page_keys.h. */
#include "page_keys.h"

#include <uv.h>

#include "tls/secret.h"

#define NOTE_NAME "page-key"

static bool create_key(struct peer_page_key *key, struct error *error)
{
    int status = uv_random(NULL, NULL, key->bytes, sizeof key->bytes, 0, NULL);
    return status == 0 ||
           error_set(error, "cannot get random numbers from the system: %s", uv_strerror(status));
}

bool page_keys_open(struct page_keys *keys, const struct data_directory *directory, bool is_needed,
                    struct error *error)
{
    *keys = (struct page_keys){.own.is_set = true};
    struct bytes own = bytes_of(keys->own.bytes, sizeof keys->own.bytes);
    struct buffer note = {0};
    bool found;
    bool ok = data_directory_load_note(directory, NOTE_NAME, &note, &found, error);
    if (ok && found && note.len == own.len) {
        memcpy(keys->own.bytes, note.data, note.len);
    } else if (ok) {
        ok = create_key(&keys->own, error) &&
             (!is_needed || data_directory_store_note(directory, NOTE_NAME, own, error));
    }
    secret_free(&note);
    return ok;
}

static struct page_keys_peer *find_peer(struct page_keys *keys, uint64_t id)
{
    for (size_t i = 0; i < LIMIT_PEERS_KNOWN; i++) {
        if (keys->peers[i].id == id) {
            return &keys->peers[i];
        }
    }
    return NULL;
}

/* Returns a free slot, or else that of the disconnected peer with the lowest id. */
static struct page_keys_peer *find_vacant(struct page_keys *keys)
{
    struct page_keys_peer *vacant = NULL;
    for (size_t i = 0; i < LIMIT_PEERS_KNOWN; i++) {
        struct page_keys_peer *peer = &keys->peers[i];
        if (!peer->is_connected && (vacant == NULL || peer->id < vacant->id)) {
            vacant = peer;
        }
    }
    return vacant;
}

void page_keys_peer_connected(struct page_keys *keys, uint64_t peer_id, struct peer_page_key key)
{
    struct page_keys_peer *peer = find_peer(keys, peer_id);
    if (peer == NULL) {
        peer = find_vacant(keys);
    }
    if (peer != NULL) {
        *peer = (struct page_keys_peer){.id = peer_id, .is_connected = true, .key = key};
    }
}

void page_keys_peer_disconnected(struct page_keys *keys, uint64_t peer_id)
{
    struct page_keys_peer *peer = find_peer(keys, peer_id);
    if (peer != NULL) {
        peer->is_connected = false;
    }
}
