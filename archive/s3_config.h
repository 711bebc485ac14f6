/*
 * s3_config.h - where a bucket is, and the credentials for it. They come from the AWS_* environment
 * variables and the shared credentials file. No metadata service is ever contacted.
 */
#ifndef ARCHIVE_S3_CONFIG_H
#define ARCHIVE_S3_CONFIG_H

#include "base/error.h"

/* NULL: not set. */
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
    bool has_credentials_file; /* the key is not from the environment */
    unsigned max_attempts;     /* of a patient read; 0: the default */
};

/* `destination` is s3://BUCKET[/PREFIX]. Fails with ERROR_ARGUMENT. The caller frees the
 * configuration, also after a failure. */
bool s3_config_load(const char *destination, struct s3_config *config, struct error *error);
/* Reads the credentials file again, for its key only. Returns true if the key has changed. A file
 * that is missing or incomplete, as it may be while it is replaced, changes nothing. */
bool s3_config_reload_credentials(struct s3_config *config);
void s3_config_free(struct s3_config *config);

#endif
