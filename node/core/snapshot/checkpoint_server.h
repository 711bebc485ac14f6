/*
 * checkpoint_server.h - serves a checkpoint of the state to other nodes.
 *
 * A checkpoint's name is the hash of its encoded file list, which includes the size and checksum of
 * each file. A peer that requests a name therefore gets exactly that state, or the reply "gone".
 *
 * The server reads one part at a time for each peer, and at most LIMIT_CHECKPOINT_READERS parts at
 * once. It queues up to LIMIT_CHECKPOINT_WINDOW requests of each of those peers. It drops further
 * requests, and the peers retry them. The transfer rate is limited elsewhere, behind the callback
 * core_env.send_bulk.
 *
 * A peer reports that the checkpoint is damaged by requesting zero bytes. On this damage notice,
 * the server verifies the files itself, and records only damage that it can confirm.
 *
 * All functions run on the event loop, and files are read in the thread pool. Requests from peers
 * are validated. A checkpoint's files must never change, and they are shared with the live state. A
 * file that has changed is therefore recorded as damage to the state (repair/damage.h). A failed
 * read is fatal.
 */
#ifndef NODE_CORE_CHECKPOINT_SERVER_H
#define NODE_CORE_CHECKPOINT_SERVER_H

#include "base/hash.h"
#include "base/limits.h"
#include "core/state_audit.h"
#include "raft/message.h"
#include "storage/checkpoint.h"

struct core;
struct checkpoint_server;

struct checkpoint_request {
    uint32_t file; /* position in the file list, counted from 1 as in the message */
    uint64_t offset;
    size_t max_bytes;
};

/* The read state for one peer that is fetching the checkpoint. */
struct checkpoint_slot {
    struct pool_work work; /* must be the first member */
    struct checkpoint_server *server;
    uint64_t peer_id; /* 0 if the slot is free */
    uint64_t asked_ms;
    struct checkpoint_reader *reader;
    /*
     * A running checksum of the data read: `sum` covers the first sum_offset bytes of the file with
     * the number sum_file.
     */
    uint32_t sum_file;
    uint64_t sum_offset;
    uint32_t sum;
    /* The requests that wait for `work` to finish, oldest first. */
    struct checkpoint_request queue[LIMIT_CHECKPOINT_WINDOW];
    size_t queue_count;
    /* True while `work` runs in the pool. The members below hold its arguments and results. */
    bool is_busy;
    struct checkpoint_request request;
    struct buffer data;
    bool ok;
    struct error error;
};

/* Zero-initialize it, and then set `core`. */
struct checkpoint_server {
    struct core *core;
    char *path; /* NULL if no checkpoint is offered */
    uint64_t index;
    struct hash128 name;
    struct checkpoint_list list;
    struct buffer encoded; /* file list in wire format */
    uint64_t asked_ms;     /* time of the last request */
    bool is_suspended;     /* if set, no new reads are started */
    bool is_checked;       /* a damage notice has already triggered a check of this checkpoint */
    struct checkpoint_slot slots[LIMIT_CHECKPOINT_READERS];
};

/* Starts serving the checkpoint at `path`, whose applied index is `index`. Takes ownership of
 * `path` and of the contents of `list`. */
void checkpoint_server_offer(struct checkpoint_server *server, char *path, uint64_t index,
                             struct checkpoint_list *list);
/* Stops serving the checkpoint and returns its path, or NULL if there was none. The caller must
 * remove the directory and free the path. The server must not be busy. */
char *checkpoint_server_withdraw(struct checkpoint_server *server);
/* Returns true while a job of the server is running in the pool. Set is_suspended to prevent new
 * ones. */
bool checkpoint_server_is_busy(const struct checkpoint_server *server);
/* Handles a PEER_CHECKPOINT_ASK request. */
void checkpoint_server_answer(struct checkpoint_server *server, uint64_t peer_id,
                              const struct peer_message *ask);

#endif
