/*
 * read_call.h - one blocking read of the ledger, from an hf_v1_*_request to the returned object.
 */
#ifndef CLIENT_READ_CALL_H
#define CLIENT_READ_CALL_H

#include "background.h"

#define READ_ROOM_BYTES 1024

/* Encodes a read into a request that has begun. False: it is refused. */
bool read_encode(struct request *request, const struct read_method *method, const void *message,
                 const hf_call_options *options);

/* `out` is as in request_wait. */
hf_verdict read_call(hf_client *client, const struct read_method *method, const void *message,
                     const struct reply_shape *shape, const hf_call_options *options, void *out);
/* The same for a request of the program, which begins with its size. `copy` is a zeroed request. */
hf_verdict read_call_sized(hf_client *client, const struct read_method *method, const void *given,
                           void *copy, const struct reply_shape *shape,
                           const hf_call_options *options, void *out);
/* Returns HF_INVALID_ARGUMENT with this reason, without calling a node. */
hf_verdict read_call_refuse(hf_client *client, const struct error *reason,
                            const struct reply_shape *shape, void *out);

#endif
