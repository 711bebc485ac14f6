/*
 * read_call.c - runs one blocking read of the ledger. See read_call.h.
 */
#include "read_call.h"

#include "codec/method.h"

bool read_encode(struct request *request, const struct read_method *method, const void *message,
                 const hf_call_options *options)
{
    bool encoded = encode_read(&request->call->request, method, message, options, &request->error);
    if (encoded && options != NULL && options->consistency >= HF_BOUNDED) {
        request->call->is_bounded = true;
        encoded = encode_max_age(&request->call->request, method, message,
                                 options->consistency - HF_BOUNDED, &request->error);
    }
    request->takes_read_options = true;
    request->call->uses_any_node = options != NULL && options->consistency == HF_STALE;
    request_check(request, encoded);
    return encoded;
}

hf_verdict read_call(hf_client *client, const struct read_method *method, const void *message,
                     const struct reply_shape *shape, const hf_call_options *options, void *out)
{
    struct request request;
    if (request_begin(&request, client, REQUEST_WAITS, shape, READ_ARENA_BYTES)) {
        (void)read_encode(&request, method, message, options); /* request_wait reports a failure */
    }
    return request_wait(&request, method_path(method->descriptor), options, out);
}

hf_verdict read_call_sized(hf_client *client, const struct read_method *method, const void *given,
                           void *copy, const struct reply_shape *shape,
                           const hf_call_options *options, void *out)
{
    struct error error;
    /* The first member of every request struct is its size. */
    size_t size = given != NULL ? *(const size_t *)given : 0;
    if (size < sizeof size) {
        error_set(&error, "request is NULL or has no size; set its size to sizeof the struct");
    } else if (encode_copy_sized(copy, method->size, given, size, &error)) {
        return read_call(client, method, copy, shape, options, out);
    }
    return read_call_refuse(client, &error, shape, out);
}

hf_verdict read_call_refuse(hf_client *client, const struct error *reason,
                            const struct reply_shape *shape, void *out)
{
    /* Begin a request and mark it as invalid. request_wait then sends nothing, but still creates a
     * reply object with the error message. */
    struct request request;
    if (request_begin(&request, client, REQUEST_WAITS, shape, READ_ARENA_BYTES)) {
        request.error = *reason;
        request_check(&request, false);
    }
    return request_wait(&request, NULL, NULL, out);
}
