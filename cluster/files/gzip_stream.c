/* gzip_stream.c - see gzip_stream.h. */
#include "gzip_stream.h"

#include <fcntl.h>
#include <zlib.h>

#include "base/bytes.h"

static ssize_t write_compressed(void *compressed, const char *data, size_t len)
{
    return (ssize_t)gzfwrite(data, 1, len, compressed);
}

static int close_compressed(void *compressed)
{
    return gzclose_w(compressed) == Z_OK ? 0 : EOF;
}

FILE *gzip_stream_open(int fd)
{
    int copy = fcntl(fd, F_DUPFD_CLOEXEC, 0);
    if (copy < 0) {
        return NULL;
    }
    /* With these arguments, both calls can fail only for lack of memory. */
    gzFile compressed = memory_require(gzdopen(copy, "wb"), 1);
    const cookie_io_functions_t functions = {.write = write_compressed, .close = close_compressed};
    return memory_require(fopencookie(compressed, "w", functions), 1);
}
