/*
 * server_certificate.h - what the operator hears of a server's certificate, in the log: that others
 * can read its key, that it is for another host, or is a node's, that it ends soon, and what became
 * of new files.
 */
#ifndef DAEMON_SERVER_CERTIFICATE_H
#define DAEMON_SERVER_CERTIFICATE_H

#include "base/metrics_text.h"
#include "tls/context.h"

void certificate_doubt_key(const char *path);
/* `who` reaches the server at that host, as `option` says. */
void certificate_doubt_host(const struct tls_context *context, const char *host, const char *who,
                            const char *option);
/* Of a server that is no node: nodes, who believe these CAs, would take its certificate for one of
 * theirs. NULL: nobody knows whom they believe. */
void certificate_doubt_node(const struct tls_context *context, const char *authorities);
/* To be called now and then: takes files that have changed. True: new ones are in use. *warned_day:
 * 0 before the first call. */
bool certificate_look(struct tls_context *context, uint64_t now_ms, int64_t *warned_day);

struct certificate_file {
    const char *option;                /* that names the file; the metrics' label */
    const struct tls_context *context; /* NULL: the file is not in use */
    enum tls_file file;
};

/* Writes the metrics of these files' validity. */
void certificate_tell(const struct certificate_file *files, size_t count,
                      struct metrics_text *text);

#endif
