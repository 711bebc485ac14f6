/*
 * s3_config.h - the address of a bucket and the credentials for it. They come from the AWS_*
 * environment variables and the shared credentials file. No metadata service is ever contacted.
 */
#ifndef ARCHIVE_S3_CONFIG_H
#define ARCHIVE_S3_CONFIG_H

#include "base/error.h"

/* A string is NULL if it is not set. */
struct s3_config {
    char *bucket_url; /* without a trailing slash */
    char *prefix;     /* "", or ends with '/' */
    char *endpoint;
    char *region;
    char *key_id;
    char *secret;
    char *session_token;
    char *ca_bundle;
    char *addressing_style;
    bool has_credentials_file; /* true if the credentials came from a file that can be reread */
    unsigned max_attempts;     /* limit for reads with extended retries; 0 for the default */
};

/* Loads the configuration for `destination`, which is s3://BUCKET[/PREFIX]. Fails with
 * ERROR_ARGUMENT if it is invalid or incomplete. The caller frees `config`, even after a
 * failure. */
[[nodiscard]] bool s3_config_load(const char *destination, struct s3_config *config,
                                  struct error *error);
/* Reloads the key id, secret and session token from the credentials file. Returns true if any of
 * them has changed. Keeps the old values if the file is missing or incomplete, which can happen
 * while it is being replaced. */
bool s3_config_reload_credentials(struct s3_config *config);
void s3_config_free(struct s3_config *config);

#endif
