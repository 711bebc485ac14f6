/* gzip_stream.h - a stdio stream that compresses what is written to it. */
#ifndef CLUSTER_GZIP_STREAM_H
#define CLUSTER_GZIP_STREAM_H

#include <stdio.h>

/* Returns a stream that writes gzip to a duplicate of `fd`, or NULL with errno set. The data is
 * complete only after fclose has succeeded. */
FILE *gzip_stream_open(int fd);

#endif
