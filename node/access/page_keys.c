/*
 * page_keys.c - see page_keys.h.
 *
 * The note holds this node's key, and then each peer's id (u64, little-endian) and key.
 */
#include "page_keys.h"

#include <uv.h>

#include "base/codec.h"
#include "tls/secret.h"

#define NOTE_NAME "page-key"
#define KEY_BYTES sizeof(((struct peer_page_key *)NULL)->bytes)

static bool create_key(struct peer_page_key *key, struct error *error)
{
    int status = uv_random(NULL, NULL, key->bytes, sizeof key->bytes, 0, NULL);
    return status == 0 ||
           error_set(error, "cannot get random numbers from the system: %s", uv_strerror(status));
}

static bool store_keys(const struct page_keys *keys, struct error *error)
{
    if (keys->directory == NULL) {
        return true;
    }
    struct buffer note = {0};
    buffer_append(&note, keys->own.bytes, KEY_BYTES);
    for (size_t i = 0; i < LIMIT_PEERS_KNOWN; i++) {
        if (keys->peers[i].id != 0) {
            write_u64(&note, keys->peers[i].id);
            buffer_append(&note, keys->peers[i].key.bytes, KEY_BYTES);
        }
    }
    bool ok = data_directory_store_note(keys->directory, NOTE_NAME, buffer_bytes(&note), error);
    secret_free(&note);
    return ok;
}

static struct peer_page_key read_key(struct reader *in)
{
    struct peer_page_key key;
    for (size_t i = 0; i < KEY_BYTES; i++) {
        key.bytes[i] = read_u8(in);
    }
    return key;
}

static void decode_keys(struct page_keys *keys, struct bytes note)
{
    struct reader in = reader_of(note);
    keys->own = read_key(&in);
    for (size_t i = 0; i < LIMIT_PEERS_KNOWN && reader_left(&in) >= sizeof(uint64_t) + KEY_BYTES;
         i++) {
        keys->peers[i].id = read_u64(&in);
        keys->peers[i].key = read_key(&in);
    }
}

bool page_keys_open(struct page_keys *keys, const struct data_directory *directory, bool is_needed,
                    struct error *error)
{
    *keys = (struct page_keys){.directory = is_needed ? directory : NULL};
    struct buffer note = {0};
    bool found;
    bool ok = data_directory_load_note(directory, NOTE_NAME, &note, &found, error);
    if (ok && found && note.len >= KEY_BYTES) {
        decode_keys(keys, buffer_bytes(&note));
    } else if (ok) {
        ok = create_key(&keys->own, error) && store_keys(keys, error);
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

bool page_keys_peer_connected(struct page_keys *keys, uint64_t peer_id, struct peer_page_key key,
                              struct error *error)
{
    struct page_keys_peer *peer = find_peer(keys, peer_id);
    if (peer != NULL && memcmp(peer->key.bytes, key.bytes, KEY_BYTES) == 0) {
        peer->is_connected = true;
        return true;
    }
    peer = peer != NULL ? peer : find_vacant(keys);
    if (peer == NULL) {
        return error_set(error, "more than %d peers are connected", LIMIT_PEERS_KNOWN);
    }
    *peer = (struct page_keys_peer){.id = peer_id, .is_connected = true, .key = key};
    return store_keys(keys, error);
}

void page_keys_peer_disconnected(struct page_keys *keys, uint64_t peer_id)
{
    struct page_keys_peer *peer = find_peer(keys, peer_id);
    if (peer != NULL) {
        peer->is_connected = false;
    }
}
