/*
 * checkpoint.h - transfers a checkpoint of the state database from one node to another.
 *
 * The sender creates a checkpoint (state_store.h), lists its files with checkpoint_list_make, and
 * serves byte ranges through a checkpoint_reader. The receiver opens a checkpoint_receiver on its
 * staging path, passes it each range, and then calls checkpoint_receiver_finish and
 * data_directory_install.
 *
 * The files are treated as opaque bytes. All I/O goes through storage/file.h, so the simulator runs
 * the same code. A received file is accepted only if its size and checksum match the list, and it
 * has been synced. Files that the receiver already has are not fetched again, whether they remain
 * from an interrupted transfer or from another checkpoint of the same state.
 *
 * Threads: each list, reader and receiver is used by one thread at a time. Making a list and
 * opening a receiver read whole files, so they should run in the thread pool.
 *
 * Memory: the list, and one read buffer while a file's checksum is computed.
 *
 * Errors: data from the other node is always validated. After CHECKPOINT_WRONG, request the data
 * again or try another node. A disk failure is fatal.
 */
#ifndef STORAGE_CHECKPOINT_H
#define STORAGE_CHECKPOINT_H

#include "base/bytes.h"
#include "base/error.h"
#include "base/limits.h"
#include "base/lineage.h"
#include "storage/file.h"

struct checkpoint_file {
    char name[LIMIT_CHECKPOINT_NAME_BYTES + 1];
    uint64_t size;
    uint32_t crc; /* CRC-32C of the whole file */
};

struct checkpoint_list {
    struct checkpoint_file *files; /* sorted by name, without duplicates */
    size_t count;
    uint64_t bytes; /* total size of the files */
    /* The nodes that the sender's state was itself copied from. The caller sets this field. */
    struct lineage lineage;
};

/* Lists the files in the directory and computes their checksums. The directory must not change any
 * more. The caller frees the list, even after a failure. */
[[nodiscard]] bool checkpoint_list_make(const struct file_system *files, const char *directory,
                                        struct checkpoint_list *list, struct error *error);
/* Like checkpoint_list_make, but collects only names and sizes. Every checksum is 0. */
[[nodiscard]] bool checkpoint_list_measure(const struct file_system *files, const char *directory,
                                           struct checkpoint_list *list, struct error *error);
void checkpoint_list_free(struct checkpoint_list *list);
/* Appends the list in its wire format. */
void checkpoint_list_encode(const struct checkpoint_list *list, struct buffer *out);
/* Decodes and validates a list. The caller frees the list, even after a failure. */
[[nodiscard]] bool checkpoint_list_decode(struct bytes encoded, struct checkpoint_list *list,
                                          struct error *error);

/* ---- sending ---- */

struct checkpoint_reader;

/* `list` must outlive the reader. Several readers may share one list. */
struct checkpoint_reader *checkpoint_reader_open(const struct file_system *files,
                                                 const char *directory,
                                                 const struct checkpoint_list *list);
void checkpoint_reader_close(struct checkpoint_reader *reader);
/* Appends up to max_bytes of list->files[file], starting at `offset`. Returns false if the read
 * fails or the range does not exist. The range comes from a peer, so an invalid one is an ordinary
 * error, not a bug in the caller. */
[[nodiscard]] bool checkpoint_reader_read(struct checkpoint_reader *reader, size_t file,
                                          uint64_t offset, size_t max_bytes, struct buffer *out,
                                          struct error *error);

/* ---- receiving ---- */

struct checkpoint_receiver;

/* Creates the directory, or resumes an earlier transfer into it. Complete files that match the list
 * are kept, and all other files are removed. Copies the list. Returns NULL on a disk error. */
struct checkpoint_receiver *checkpoint_receiver_open(const struct file_system *files,
                                                     const char *directory,
                                                     const struct checkpoint_list *list,
                                                     struct error *error);
/* Leaves the received files in place, so that a later receiver can resume. */
void checkpoint_receiver_close(struct checkpoint_receiver *receiver);

/* The range to request next, as returned by checkpoint_receiver_wants. That function returns
 * false once all files are complete. Each file is received in order, from beginning to end. */
struct checkpoint_range {
    size_t file; /* index in the list */
    uint64_t offset;
    uint64_t left; /* bytes remaining in this file; never 0 */
};
bool checkpoint_receiver_wants(const struct checkpoint_receiver *receiver,
                               struct checkpoint_range *range);
/* Returns true if the file with this index in the list is complete. */
bool checkpoint_receiver_has(const struct checkpoint_receiver *receiver, size_t file);
/* Returns the number of bytes received so far, over all files. */
uint64_t checkpoint_receiver_bytes(const struct checkpoint_receiver *receiver);

enum checkpoint_taken {
    CHECKPOINT_TAKEN,
    CHECKPOINT_WRONG,  /* wrong checksum or length; request the wanted range again */
    CHECKPOINT_FAILED, /* disk error */
};
/* Writes `data` at the start of the wanted range. The data may be shorter than the range. If it
 * completes a file, the file is verified against its checksum and synced before this returns. */
enum checkpoint_taken checkpoint_receiver_take(struct checkpoint_receiver *receiver,
                                               struct bytes data, struct error *error);
/* Syncs the directory, which may then be installed. All files must be complete. */
[[nodiscard]] bool checkpoint_receiver_finish(struct checkpoint_receiver *receiver,
                                              struct error *error);

#endif
