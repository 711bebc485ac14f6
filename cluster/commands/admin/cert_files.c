/*
 * cert_files.c - manages a directory of certificates. See cert_files.h. The possible failures are
 * I/O errors and a missing or invalid CA.
 */
#include "cert_files.h"

#include <errno.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

#include "files/output_file.h"

#define LIMIT_PEM_BYTES 65536

bool cert_files_paths(const char *directory, const char *name, struct cert_paths *paths,
                      struct error *error)
{
    int certificate_len =
        snprintf(paths->certificate, sizeof paths->certificate, "%s/%s.crt", directory, name);
    int key_len = snprintf(paths->key, sizeof paths->key, "%s/%s.key", directory, name);
    return (certificate_len < PATH_MAX && key_len < PATH_MAX) ||
           error_set(error, "the directory path is too long");
}

static bool file_exists(const char *path)
{
    return access(path, F_OK) == 0;
}

/* Writes the key and then the certificate. The octal arguments are umasks: only the owner may read
 * the key, and everyone may read the certificate. */
static bool write_pair(const struct cert_paths *paths, const struct tls_pair *pair,
                       struct error *error)
{
    return output_file_write(paths->key, buffer_bytes(&pair->key), 0077, error) &&
           output_file_write(paths->certificate, buffer_bytes(&pair->certificate), 0022, error);
}

static bool read_file(const char *path, struct buffer *out, struct error *error)
{
    FILE *file = fopen(path, "re");
    if (file == NULL) {
        return error_set(error, "%s: %s", path, strerror(errno));
    }
    out->len = fread(buffer_reserve(out, LIMIT_PEM_BYTES), 1, LIMIT_PEM_BYTES, file);
    bool is_read = ferror(file) == 0;
    fclose(file);
    return is_read || error_set(error, "cannot read %s", path);
}

bool cert_files_make_authority(const char *directory, int days, struct cert_paths *created,
                               struct error *error)
{
    const struct tls_certificate_spec spec = {
        .holder = TLS_AUTHORITY, .name = "Holdfast CA", .days = days};
    struct tls_pair pair = {0};
    if (mkdir(directory, 0755) != 0 && errno != EEXIST) {
        return error_set(error, "cannot create %s: %s", directory, strerror(errno));
    }
    if (!cert_files_paths(directory, CERT_AUTHORITY, created, error)) {
        return false;
    }
    if (file_exists(created->certificate) || file_exists(created->key)) {
        return error_set(error,
                         "%s already contains a CA, which existing certificates depend on; use "
                         "another directory for a new CA",
                         directory);
    }
    bool done = tls_issue(&spec, NULL, &pair, error) && write_pair(created, &pair, error);
    tls_pair_free(&pair);
    return done;
}

bool cert_files_read_authority(const char *directory, struct tls_pair *authority,
                               struct error *error)
{
    struct cert_paths paths;
    if (!cert_files_paths(directory, CERT_AUTHORITY, &paths, error)) {
        return false;
    }
    if (access(paths.key, F_OK) != 0 && errno == ENOENT) {
        return error_set(error,
                         "%s not found; create a CA with `holdfast cert ca`, or use --dir to "
                         "select an existing one",
                         paths.key);
    }
    return read_file(paths.certificate, &authority->certificate, error) &&
           read_file(paths.key, &authority->key, error);
}

bool cert_files_make(const char *directory, const char *name,
                     const struct tls_certificate_spec *spec, bool overwrite,
                     struct cert_paths *created, struct error *error)
{
    struct tls_pair authority = {0};
    struct tls_pair pair = {0};
    if (!cert_files_paths(directory, name, created, error)) {
        return false;
    }
    /* The CA's own files are never replaced, even with `overwrite`. */
    if (strcmp(name, CERT_AUTHORITY) == 0 || (!overwrite && file_exists(created->certificate))) {
        return error_set(error, "%s already exists%s", created->certificate,
                         strcmp(name, CERT_AUTHORITY) == 0 ? " and belongs to the CA"
                                                           : "; to replace it, use --overwrite");
    }
    if (!overwrite && file_exists(created->key)) {
        return error_set(error, "%s already exists; to replace it, use --overwrite", created->key);
    }
    bool done = cert_files_read_authority(directory, &authority, error) &&
                (tls_issue(spec, &authority, &pair, error) ||
                 error_wrap(error, "cannot sign with %s/" CERT_AUTHORITY ".crt", directory)) &&
                write_pair(created, &pair, error);
    tls_pair_free(&authority);
    tls_pair_free(&pair);
    return done;
}
