/*
 * http2_common.c - nghttp2's memory callbacks, header fields and options.
 */
#include "http2_common.h"

#include <assert.h>
#include <stdlib.h>

#include "base/limits.h"

/* The allowance for frames that arrive after their stream was reset. A short reply has three. */
#define LATE_FRAMES_PER_RESET UINT64_C(4)

static void *http2_malloc(size_t size, void *)
{
    return memory_alloc(size);
}

static void http2_free(void *memory, void *)
{
    free(memory);
}

static void *http2_calloc(size_t count, size_t size, void *)
{
    assert(size == 0 || count <= SIZE_MAX / size);
    return memory_zalloc(count * size);
}

static void *http2_realloc(void *memory, size_t size, void *)
{
    return memory_realloc(memory, size);
}

nghttp2_mem *http2_memory(void)
{
    static nghttp2_mem memory = {NULL, http2_malloc, http2_free, http2_calloc, http2_realloc};
    return &memory;
}

nghttp2_nv http2_header(struct bytes name, struct bytes value)
{
    return (nghttp2_nv){
        .name = (uint8_t *)name.data,
        .value = (uint8_t *)value.data,
        .namelen = name.len,
        .valuelen = value.len,
        .flags = NGHTTP2_NV_FLAG_NONE,
    };
}

nghttp2_nv http2_header_named(const char *name, struct bytes value)
{
    nghttp2_nv header = http2_header(bytes_of_string(name), value);
    header.flags = NGHTTP2_NV_FLAG_NO_COPY_NAME;
    return header;
}

nghttp2_option *http2_options_new(void)
{
    nghttp2_option *options = NULL;
    int status = nghttp2_option_new(&options);
    if (status != 0) {
        abort(); /* it fails only when out of memory */
    }
    nghttp2_option_set_no_auto_window_update(options, 1);
    nghttp2_option_set_no_closed_streams(options, 1);
#ifdef RPC_HAVE_GLITCH_RATE_LIMIT
    /* nghttp2 1.67 and 1.68 count late frames as "glitches", and close the connection after 1,000.
     * A client gets them for calls that have timed out, and a server for calls that it refused. */
    nghttp2_option_set_glitch_rate_limit(options, LATE_FRAMES_PER_RESET * LIMIT_STREAM_RESETS_BURST,
                                         LATE_FRAMES_PER_RESET * LIMIT_STREAM_RESETS_PER_SECOND);
#endif
    return options;
}
