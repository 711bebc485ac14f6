/*
 * read_call.h - runs one blocking read of the ledger: encodes an hf_v1_*_request, sends it, and
 * returns the reply object.
 */
#ifndef CLIENT_READ_CALL_H
#define CLIENT_READ_CALL_H

#include "background.h"

#define READ_ARENA_BYTES 1024

/* Encodes a read into a request, after request_begin. If the read is invalid, refuses the request
 * and returns false. */
bool read_encode(struct request *request, const struct read_method *method, const void *message,
                 const hf_call_options *options);

/* Runs a read and waits for its verdict. Stores the reply object in *out, as request_wait does. */
hf_verdict read_call(hf_client *client, const struct read_method *method, const void *message,
                     const struct reply_shape *shape, const hf_call_options *options, void *out);
/* Like read_call, for a request struct that the application supplied. An application built with
 * another release may use a struct whose size differs from method->size. The first member of
 * `given` holds the actual size. This function copies `given` into `copy`, which must be a zeroed
 * struct of method->size bytes, and sends the copy. */
hf_verdict read_call_sized(hf_client *client, const struct read_method *method, const void *given,
                           void *copy, const struct reply_shape *shape,
                           const hf_call_options *options, void *out);
/* Returns HF_INVALID_ARGUMENT with this reason, without calling a node. */
hf_verdict read_call_refuse(hf_client *client, const struct error *reason,
                            const struct reply_shape *shape, void *out);

#endif
