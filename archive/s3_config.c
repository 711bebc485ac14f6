/*
 * s3_config.c - as with the AWS tools, a variable takes precedence over the file. The file is read
 * only if the environment has no key, and the three parts of a key always come from one source.
 */
#include "s3_config.h"

#include <errno.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/bytes.h"

#define NAME_CHARACTERS  "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-._"
#define MAX_BUCKET_BYTES 63
#define MAX_PREFIX_BYTES 512
#define MAX_LINE_BYTES   16384

static const char *variable(const char *name)
{
    const char *value = getenv(name);
    return value != NULL && value[0] != '\0' ? value : NULL;
}

static char *copy_text(struct bytes text)
{
    char *copy = memory_zalloc(text.len + 1);
    memcpy(copy, text.data, text.len);
    return copy;
}

/* The first value wins. */
static void set(char **field, struct bytes value)
{
    if (*field == NULL && value.len > 0) {
        *field = copy_text(value);
    }
}

static void set_from(char **field, const char *name)
{
    set(field, bytes_of_string(variable(name)));
}

/* ---- the credentials file ---- */

static void read_setting(struct bytes line, struct s3_config *config)
{
    const struct {
        const char *key;
        char **field;
    } settings[] = {
        {"aws_access_key_id", &config->key_id},        {"aws_secret_access_key", &config->secret},
        {"aws_session_token", &config->session_token}, {"region", &config->region},
        {"endpoint_url", &config->endpoint},           {"ca_bundle", &config->ca_bundle},
    };
    const uint8_t *equals = memchr(line.data, '=', line.len);
    if (equals == NULL) {
        return;
    }
    size_t key_len = (size_t)(equals - line.data);
    for (size_t i = 0; i < sizeof settings / sizeof settings[0]; i++) {
        if (bytes_equal(bytes_trim(bytes_of(line.data, key_len)),
                        bytes_of_string(settings[i].key))) {
            set(settings[i].field, bytes_trim(bytes_of(equals + 1, line.len - key_len - 1)));
        }
    }
}

static bool read_profile(FILE *file, const char *profile, struct s3_config *config)
{
    char text[MAX_LINE_BYTES];
    bool is_in_profile = false;
    while (fgets(text, sizeof text, file) != NULL) {
        struct bytes line = bytes_trim(bytes_of(text, strcspn(text, "\r\n")));
        if (line.len >= 2 && line.data[0] == '[' && line.data[line.len - 1] == ']') {
            is_in_profile = bytes_equal(bytes_trim(bytes_of(line.data + 1, line.len - 2)),
                                        bytes_of_string(profile));
        } else if (is_in_profile && line.len > 0) {
            read_setting(line, config);
        }
    }
    explicit_bzero(text, sizeof text);
    return !ferror(file);
}

static bool read_credentials_file(struct s3_config *config, struct error *error)
{
    char path[PATH_MAX];
    const char *named = variable("AWS_SHARED_CREDENTIALS_FILE");
    const char *home = variable("HOME");
    const char *profile = variable("AWS_PROFILE") != NULL ? variable("AWS_PROFILE") : "default";
    if (named != NULL) {
        snprintf(path, sizeof path, "%s", named);
    } else {
        snprintf(path, sizeof path, "%s/.aws/credentials", home != NULL ? home : "");
    }
    FILE *file = fopen(path, "re");
    if (file == NULL && named == NULL && errno == ENOENT) {
        return error_refuse(error, ERROR_ARGUMENT,
                            "no credentials for the bucket: set AWS_ACCESS_KEY_ID and "
                            "AWS_SECRET_ACCESS_KEY, or AWS_SHARED_CREDENTIALS_FILE");
    }
    bool is_read = (file != NULL && read_profile(file, profile, config)) ||
                   error_refuse(error, ERROR_ARGUMENT, "cannot read the credentials in %s: %s",
                                path, strerror(errno));
    if (file != NULL) {
        fclose(file);
    }
    return is_read && ((config->key_id != NULL && config->secret != NULL) ||
                       error_refuse(error, ERROR_ARGUMENT,
                                    "%s has no aws_access_key_id and aws_secret_access_key in "
                                    "the section [%s]",
                                    path, profile));
}

static bool load_credentials(struct s3_config *config, struct error *error)
{
    set_from(&config->key_id, "AWS_ACCESS_KEY_ID");
    set_from(&config->secret, "AWS_SECRET_ACCESS_KEY");
    if (config->key_id == NULL && config->secret == NULL) {
        return read_credentials_file(config, error);
    }
    set_from(&config->session_token, "AWS_SESSION_TOKEN");
    return (config->key_id != NULL && config->secret != NULL) ||
           error_refuse(error, ERROR_ARGUMENT,
                        "only one of AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY is set: set both");
}

/* ---- the address ---- */

static bool is_one_word(const char *text)
{
    for (; text != NULL && *text != '\0'; text++) {
        if ((unsigned char)*text <= ' ' || (unsigned char)*text > '~') {
            return false;
        }
    }
    return true;
}

static bool check_values(const struct s3_config *config, struct error *error)
{
    const char *endpoint = config->endpoint;
    if (!is_one_word(config->key_id) || !is_one_word(config->secret) ||
        !is_one_word(config->session_token)) {
        return error_refuse(error, ERROR_ARGUMENT,
                            "the bucket's credentials contain a space or a line break: remove it");
    }
    if (config->region[strspn(config->region, NAME_CHARACTERS)] != '\0') {
        return error_refuse(error, ERROR_ARGUMENT,
                            "invalid region '%.64s': set AWS_REGION to a name such as eu-west-1",
                            config->region);
    }
    return endpoint == NULL ||
           (is_one_word(endpoint) && strpbrk(endpoint, "?#@") == NULL &&
            (strncmp(endpoint, "https://", 8) == 0 || strncmp(endpoint, "http://", 7) == 0)) ||
           error_refuse(error, ERROR_ARGUMENT,
                        "invalid endpoint: set AWS_ENDPOINT_URL to https://HOST[:PORT]");
}

static bool check_destination(const char *destination, struct bytes bucket, const char *prefix,
                              struct error *error)
{
    bool is_valid = bucket.len > 0 && bucket.len <= MAX_BUCKET_BYTES && bucket.data[0] != '.' &&
                    (prefix[0] == '\0' || prefix[0] == '/') && strlen(prefix) <= MAX_PREFIX_BYTES &&
                    prefix[strspn(prefix, NAME_CHARACTERS "/")] == '\0' &&
                    strstr(prefix, "//") == NULL && strstr(prefix, "/.") == NULL;
    return is_valid ||
           error_refuse(error, ERROR_ARGUMENT,
                        "invalid destination '%.200s': use s3://BUCKET/PREFIX, with names made of "
                        "letters, digits, '-', '_' and '.'",
                        destination);
}

static char *make_bucket_url(const struct s3_config *config, struct bytes bucket)
{
    struct buffer url = {0};
    const char *name = (const char *)bucket.data;
    int len = (int)bucket.len;
    if (config->endpoint != NULL) {
        buffer_printf(&url, "%s", config->endpoint);
        url.len -= url.data[url.len - 1] == '/';
        buffer_printf(&url, "/%.*s", len, name);
    } else if (memchr(name, '.', bucket.len) != NULL) { /* the certificate covers one label */
        buffer_printf(&url, "https://s3.%s.amazonaws.com/%.*s", config->region, len, name);
    } else {
        buffer_printf(&url, "https://%.*s.s3.%s.amazonaws.com", len, name, config->region);
    }
    buffer_append(&url, "", 1);
    return (char *)url.data;
}

bool s3_config_load(const char *destination, struct s3_config *config, struct error *error)
{
    const char *name = destination + strlen("s3://");
    struct bytes bucket = bytes_of(name, strspn(name, NAME_CHARACTERS));
    const char *prefix = name + bucket.len;
    *config = (struct s3_config){0};
    set_from(&config->endpoint, "AWS_ENDPOINT_URL_S3");
    set_from(&config->endpoint, "AWS_ENDPOINT_URL");
    set_from(&config->region, "AWS_REGION");
    set_from(&config->region, "AWS_DEFAULT_REGION");
    set_from(&config->ca_bundle, "AWS_CA_BUNDLE");
    if (!check_destination(destination, bucket, prefix, error) ||
        !load_credentials(config, error)) {
        return false;
    }
    set_from(&config->ca_bundle, "SSL_CERT_FILE");
    set(&config->region, BYTES_LITERAL("us-east-1"));
    if (!check_values(config, error)) {
        return false;
    }
    config->bucket_url = make_bucket_url(config, bucket);
    config->prefix = memory_zalloc(strlen(prefix) + 1);
    if (prefix[0] != '\0') {
        snprintf(config->prefix, strlen(prefix) + 1, "%s/", prefix + 1);
    }
    return true;
}

void s3_config_free(struct s3_config *config)
{
    if (config->secret != NULL) {
        explicit_bzero(config->secret, strlen(config->secret));
    }
    free(config->bucket_url);
    free(config->prefix);
    free(config->endpoint);
    free(config->region);
    free(config->key_id);
    free(config->secret);
    free(config->session_token);
    free(config->ca_bundle);
    *config = (struct s3_config){0};
}
