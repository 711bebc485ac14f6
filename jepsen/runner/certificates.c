/* certificates.c - issues the TLS certificates of a run and writes them to files. */
#include "certificates.h"

#include <assert.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

#include "nodes.h"
#include "tls/issue.h"

/* Validity period. It is generous because clock faults shift the time by hours. */
#define VALIDITY_DAYS 100
/* Space that a path reserves for the slash, the file name and the terminating NUL. */
#define FILE_NAME_BYTES 32

static bool write_file(const char *directory, const char *name, const struct buffer *text,
                       char path[PATH_MAX], struct error *error)
{
    char absolute_directory[PATH_MAX];
    if (realpath(directory, absolute_directory) == NULL ||
        snprintf(path, PATH_MAX, "%.*s/%s", PATH_MAX - FILE_NAME_BYTES, absolute_directory, name) <
            0) {
        return error_set(error, "%s: %s", directory, strerror(errno));
    }
    int fd = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
    bool written = fd >= 0 && write(fd, text->data, text->len) == (ssize_t)text->len;
    if (fd >= 0 && close(fd) != 0) {
        written = false;
    }
    return written || error_set(error, "%s: %s", path, strerror(errno));
}

bool certificates_make(struct certificates *certificates, const char *directory,
                       const struct network *network, uint32_t host_count, struct error *error)
{
    const char *hosts[NODES_MAX];
    struct tls_pair authority = {0};
    struct tls_pair pair = {0};
    assert(host_count <= NODES_MAX);
    for (uint32_t i = 0; i < host_count; i++) {
        hosts[i] = network_address(network, i + 1);
    }
    const struct tls_certificate_spec ca = {
        .holder = TLS_AUTHORITY, .name = "chaos", .days = VALIDITY_DAYS};
    const struct tls_certificate_spec node = {.holder = TLS_NODE,
                                              .name = "node",
                                              .hosts = hosts,
                                              .host_count = host_count,
                                              .days = VALIDITY_DAYS};
    bool made =
        tls_issue(&ca, NULL, &authority, error) && tls_issue(&node, &authority, &pair, error) &&
        write_file(directory, "ca.crt", &authority.certificate, certificates->authority, error) &&
        write_file(directory, "node.crt", &pair.certificate, certificates->certificate, error) &&
        write_file(directory, "node.key", &pair.key, certificates->key, error);
    certificates->clients = (hf_tls)HF_TLS;
    certificates->clients.ca_file = certificates->authority;
    certificates->clients.certificate_file = certificates->certificate;
    certificates->clients.key_file = certificates->key;
    tls_pair_free(&authority);
    tls_pair_free(&pair);
    return made;
}
