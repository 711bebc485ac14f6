/*
 * frame.h - the wire format of messages between nodes. The encoder and decoder do no I/O and keep
 * no state.
 *
 * Layout (offset and size in bytes; integers are little-endian):
 *
 *     0   4  magic "HfPr"
 *     4   4  length of the header
 *     8   4  length of the body
 *    12   4  CRC-32C of the 12 bytes above, the header and the body
 *    16      header: the message Header of peer.proto
 *            body: the concatenated entry data of an AppendEntries, or the data of a
 *                  CheckpointPart; empty for all other messages
 *
 * The 16-byte prefix and the handshake messages must stay compatible across all releases, so that
 * nodes can always report a version mismatch (see peer.proto).
 *
 * Ownership: an encoded frame owns its header and holds references to its entries, whose data is
 * not copied. A decoded message owns its entries and must be released with peer_message_free.
 *
 * Errors: encoding cannot fail, and asserts that the message is within the limits. Decoding is safe
 * for any input, and returns an error for an invalid frame.
 */
#ifndef RAFT_TRANSPORT_FRAME_H
#define RAFT_TRANSPORT_FRAME_H

#include <sys/queue.h>

#include "base/bytes.h"
#include "base/error.h"
#include "base/limits.h"
#include "hello.h"
#include "raft/log_report.h"
#include "raft/message.h"

#define FRAME_PREFIX_BYTES 16

/* ---- encoding ---- */

struct frame {
    STAILQ_ENTRY(frame) next; /* link in a connection's send queue */
    struct buffer head;       /* prefix and header */
    struct entry **entries;   /* owned references */
    size_t entry_count;
    size_t total_bytes;
};

struct frame *frame_of_message(const struct peer_message *message);
/* Builds a hello, the handshake message in which a connecting node identifies itself. */
struct frame *frame_of_hello(const struct hello *hello);
/* Builds the answer to a hello. An empty `refusal` accepts the connection. A longer text than
 * LIMIT_PEER_REASON_BYTES is truncated. */
struct frame *frame_of_answer(const struct hello *hello, const char *refusal);
/* Builds an answer that refuses a node because the node was removed at or before removed_index.
 * If removed_index is 0, this is the same as frame_of_answer. */
struct frame *frame_of_removal(const struct hello *hello, const char *refusal,
                               uint64_t removed_index);
/* Builds a refusal that the receiver treats as an ordinary connection failure, and retries. Use it
 * if this node's member list may be out of date, and a newer list might admit the receiver. */
struct frame *frame_of_temporary_refusal(const struct hello *hello, const char *refusal);
/* Builds a frame that lists the hosts of the cluster's members. */
struct frame *frame_of_member_hosts(const struct member_hosts *members);
/* Builds a frame that announces how far the sender's data directory has advanced
 * (raft/peer_mark.h). */
struct frame *frame_of_mark(const struct peer_mark *mark);
struct frame *frame_of_log_report(const struct log_report *report);
void frame_free(struct frame *frame);

/* A frame is written as a sequence of parts: the head, and then the data of each entry, which may
 * be empty. */
static inline size_t frame_part_count(const struct frame *frame)
{
    return 1 + frame->entry_count;
}

static inline struct bytes frame_part(const struct frame *frame, size_t i)
{
    return i == 0 ? buffer_bytes(&frame->head) : frame->entries[i - 1]->data;
}

/* ---- decoding ---- */

/* Stores in *total_bytes the size of the frame at the start of `input`, or 0 if its prefix is
 * incomplete. Returns false if the input is not a frame or the frame exceeds `limit_bytes`, so the
 * caller can reject it before allocating memory. */
[[nodiscard]] bool frame_measure(struct bytes input, size_t limit_bytes, size_t *total_bytes,
                                 struct error *error);

enum frame_kind {
    FRAME_HELLO = 1,
    FRAME_ANSWER = 2,
    FRAME_MESSAGE = 3,
    FRAME_MEMBER_HOSTS = 4,
    FRAME_MARK = 5,
    FRAME_LOG_REPORT = 6
};

struct frame_content {
    enum frame_kind kind;
    union {
        struct {
            struct hello hello;                        /* HELLO, ANSWER */
            char refusal[LIMIT_PEER_REASON_BYTES + 1]; /* ANSWER; sanitized for logging */
            uint64_t removed_index;                    /* ANSWER; see frame_of_removal */
            bool is_temporary;                         /* ANSWER */
        };
        struct peer_message message;  /* MESSAGE */
        struct member_hosts members;  /* MEMBER_HOSTS */
        struct peer_mark mark;        /* MARK */
        struct log_report log_report; /* LOG_REPORT */
    };
};

/* Decodes `frame`, which must be exactly one frame as measured by frame_measure. Returns false if
 * it is invalid. */
[[nodiscard]] bool frame_decode(struct bytes frame, struct frame_content *content,
                                struct error *error);

#endif
