/*
 * kafka_login.c - diagnoses a refused Kafka login.
 *
 * librdkafka before 2.6.1 has a SCRAM bug, to which Kafka 4 replies as it does to a wrong password.
 * To tell the two apart, this file logs in without librdkafka. It performs a SCRAM exchange (RFC
 * 5802) with Kafka's SaslHandshake and SaslAuthenticate requests, on a connection that is used for
 * nothing else.
 */
#include "kafka_login.h"

#include <openssl/err.h>
#include <openssl/hmac.h>
#include <openssl/rand.h>
#include <openssl/ssl.h>
#include <stdlib.h>
#include <sys/socket.h>

#include "base/address.h"
#include "base/bytes.h"
#include "base/limits.h"

#define LIBRDKAFKA_SCRAM_FIX_VERSION 0x02060100 /* 2.6.1 */
#define SETTING_BYTES                4096
#define REPLY_BYTES                  1024
#define MAX_ITERATIONS               100000 /* Kafka allows at most 16,384 */
#define CONNECT_POLL_MS              20

/* Kafka's API keys, and its error code for wrong credentials. */
enum { SASL_HANDSHAKE = 17, SASL_AUTHENTICATE = 36, AUTHENTICATION_FAILED = 58 };

enum login { LOGIN_UNKNOWN, LOGIN_ACCEPTED, LOGIN_REFUSED };

struct settings {
    char servers[SETTING_BYTES];
    char protocol[SETTING_BYTES];
    char mechanism[SETTING_BYTES];
    char user[SETTING_BYTES];
    char password[SETTING_BYTES];
    char authorities[SETTING_BYTES];
    char certificate[SETTING_BYTES];
    char key[SETTING_BYTES];
};

/* Reads a librdkafka property. Yields "" if the property is not set or is too long. */
static void read_setting(const rd_kafka_conf_t *conf, const char *name, char value[SETTING_BYTES])
{
    size_t size = SETTING_BYTES;
    if (rd_kafka_conf_get(conf, name, value, &size) != RD_KAFKA_CONF_OK || size > SETTING_BYTES) {
        value[0] = '\0';
    }
}

/* ---- the connection ---- */

/* Loads the CA file, or the system trust store if `path` is empty. */
static bool load_authorities(SSL_CTX *context, const char *path)
{
    if (path[0] == '\0') {
        return SSL_CTX_set_default_verify_paths(context) == 1;
    }
    return SSL_CTX_load_verify_file(context, path) == 1;
}

/* Creates a TLS filter that verifies `host`. The key's passphrase is set to "", so that OpenSSL
 * never prompts for one at the terminal. */
static BIO *new_tls(const struct settings *settings, const char *host)
{
    SSL_CTX *context = memory_require(SSL_CTX_new(TLS_client_method()), 0);
    X509_VERIFY_PARAM *expected = SSL_CTX_get0_param(context);
    SSL_CTX_set_verify(context, SSL_VERIFY_PEER, NULL);
    SSL_CTX_set_default_passwd_cb_userdata(context, (char[]){""});
    const bool is_ip = X509_VERIFY_PARAM_set1_ip_asc(expected, host) == 1;
    bool is_ready = (is_ip || X509_VERIFY_PARAM_set1_host(expected, host, 0) == 1) &&
                    load_authorities(context, settings->authorities) &&
                    (settings->certificate[0] == '\0' ||
                     (SSL_CTX_use_certificate_chain_file(context, settings->certificate) == 1 &&
                      SSL_CTX_use_PrivateKey_file(context, settings->key, SSL_FILETYPE_PEM) == 1));
    BIO *tls = is_ready ? BIO_new_ssl(context, 1) : NULL;
    SSL *ssl = NULL;
    if (tls != NULL && !is_ip && BIO_get_ssl(tls, &ssl) == 1) {
        SSL_ctrl(ssl, SSL_CTRL_SET_TLSEXT_HOSTNAME, TLSEXT_NAMETYPE_host_name,
                 (void *)(uintptr_t)host);
    }
    SSL_CTX_free(context);
    return tls;
}

/* Returns NULL if the server cannot be reached. */
static BIO *connect_to(const struct settings *settings, const char *server)
{
    const struct timeval timeout = {BROKER_TIMEOUT_MS / 1000, 0};
    struct address address;
    struct error error;
    int fd = -1;
    BIO *socket = address_parse(server, ADDRESS_TO_CONNECT, &address, &error)
                      ? BIO_new_connect(server)
                      : NULL;
    if (socket == NULL || BIO_do_connect_retry(socket, (int)timeout.tv_sec, CONNECT_POLL_MS) != 1 ||
        BIO_get_fd(socket, &fd) < 0 || BIO_socket_nbio(fd, 0) != 1 ||
        setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout) != 0) {
        BIO_free(socket);
        return NULL;
    }
    if (strcmp(settings->protocol, "sasl_plaintext") == 0) {
        return socket;
    }
    BIO *tls = new_tls(settings, address.host);
    if (tls == NULL) {
        BIO_free(socket);
        return NULL;
    }
    return BIO_push(tls, socket);
}

/* ---- Kafka's requests ---- */

/* Appends `value` as a big-endian number of `bytes` bytes. */
static void put_number(struct buffer *out, size_t value, size_t bytes)
{
    while (bytes-- > 0) {
        const uint8_t byte = (uint8_t)(value >> (8 * bytes));
        buffer_append(out, &byte, 1);
    }
}

static size_t get_number(const uint8_t *data, size_t bytes)
{
    size_t value = 0;
    for (size_t i = 0; i < bytes; i++) {
        value = value << 8 | data[i];
    }
    return value;
}

static bool read_all(BIO *bio, uint8_t *data, size_t len)
{
    size_t got = 0;
    for (size_t done = 0; done < len; done += got) {
        if (BIO_read_ex(bio, data + done, len - done, &got) != 1) {
            return false;
        }
    }
    return true;
}

/* Sends SaslHandshake v1 or SaslAuthenticate v0, each of which has a single field. Returns the
 * reply's error code, or -1 if there is no valid reply. Stores the reply's SASL message in
 * `text`. */
static int send_request(BIO *bio, size_t api, struct bytes field, char text[REPLY_BYTES])
{
    const size_t length_bytes = api == SASL_HANDSHAKE ? 2 : 4;
    const size_t version = api == SASL_HANDSHAKE ? 1 : 0;
    struct buffer request = {0};
    /* A request consists of its size, a 10-byte header, and the length-prefixed field. */
    put_number(&request, 10 + length_bytes + field.len, 4);
    put_number(&request, api, 2);
    put_number(&request, version, 2);
    put_number(&request, 0, 4 + 2); /* correlation id, empty client id */
    put_number(&request, field.len, length_bytes);
    buffer_append_bytes(&request, field);
    uint8_t reply[REPLY_BYTES];
    bool is_sent = BIO_write(bio, request.data, (int)request.len) == (int)request.len;
    buffer_free(&request);
    const size_t len = is_sent && read_all(bio, reply, 4) ? get_number(reply, 4) : 0;
    if (len < 8 || len > sizeof reply || !read_all(bio, reply, len)) {
        return -1;
    }
    /* The reply's fields, with their sizes in bytes: correlation id (4), error code (2), nullable
     * error message (2 + n), SASL message (4 + n). So the text of the SASL message starts after 12
     * bytes plus the text of the error message. A length of UINT16_MAX means no error message. */
    const size_t message_len = get_number(reply + 6, 2);
    const size_t start = 12 + (message_len == UINT16_MAX ? 0 : message_len);
    text[0] = '\0';
    if (api == SASL_AUTHENTICATE && start < len) {
        memcpy(text, reply + start, len - start);
        text[len - start] = '\0';
    }
    return (int)get_number(reply + 4, 2);
}

/* ---- SCRAM ---- */

static void append_base64(struct buffer *out, const uint8_t *data, int len)
{
    unsigned char text[2 * EVP_MAX_MD_SIZE];
    buffer_append(out, text, (size_t)EVP_EncodeBlock(text, data, len));
}

/* Builds SCRAM's client-first message, "n,,n=USER,r=NONCE". In the user name, = and the comma are
 * escaped. */
static bool append_client_first(struct buffer *out, const char *user)
{
    uint8_t nonce[24];
    if (RAND_bytes(nonce, sizeof nonce) != 1) {
        return false;
    }
    buffer_printf(out, "n,,n=");
    for (const char *at = user; *at != '\0'; at++) {
        if (*at == '=' || *at == ',') {
            buffer_printf(out, "=%02X", (unsigned)*at);
        } else {
            buffer_append(out, at, 1);
        }
    }
    buffer_printf(out, ",r=");
    append_base64(out, nonce, sizeof nonce);
    return true;
}

/* Appends SCRAM's client proof, ",p=PROOF". In the terms of RFC 5802, `salted` is
 * SaltedPassword, `key` is ClientKey, `stored` is StoredKey and `transcript` is AuthMessage. */
static bool append_proof(struct buffer *out, const struct settings *settings, struct bytes salt,
                         int iterations, struct bytes transcript)
{
    const EVP_MD *hash =
        strcmp(settings->mechanism, "SCRAM-SHA-256") == 0 ? EVP_sha256() : EVP_sha512();
    const int len = EVP_MD_get_size(hash);
    const struct bytes label = BYTES_LITERAL("Client Key");
    uint8_t salted[EVP_MAX_MD_SIZE];
    uint8_t key[EVP_MAX_MD_SIZE];
    uint8_t stored[EVP_MAX_MD_SIZE];
    uint8_t proof[EVP_MAX_MD_SIZE];
    if (PKCS5_PBKDF2_HMAC(settings->password, -1, salt.data, (int)salt.len, iterations, hash, len,
                          salted) != 1 ||
        HMAC(hash, salted, len, label.data, label.len, key, NULL) == NULL ||
        EVP_Digest(key, (size_t)len, stored, NULL, hash, NULL) != 1 ||
        HMAC(hash, stored, len, transcript.data, transcript.len, proof, NULL) == NULL) {
        return false;
    }
    for (int i = 0; i < len; i++) {
        proof[i] ^= key[i];
    }
    buffer_printf(out, ",p=");
    append_base64(out, proof, len);
    return true;
}

/* Builds SCRAM's client-final message. `challenge` has the form "r=NONCE,s=SALT,i=ITERATIONS", and
 * is shorter than REPLY_BYTES. */
static bool append_client_final(struct buffer *out, const struct settings *settings,
                                struct bytes first, const char *challenge)
{
    const char *salt_at = strstr(challenge, ",s=");
    const char *iterations_at = salt_at != NULL ? strstr(salt_at, ",i=") : NULL;
    if (iterations_at == NULL) {
        return false;
    }
    uint8_t salt[REPLY_BYTES];
    const long iterations = strtol(iterations_at + 3, NULL, 10);
    /* EVP_DecodeBlock counts one byte too many for each = that pads the base64 salt. */
    int padding = 0;
    if (iterations_at[-1] == '=') {
        padding++;
    }
    if (iterations_at[-2] == '=') {
        padding++;
    }
    const int salt_len = EVP_DecodeBlock(salt, (const unsigned char *)salt_at + 3,
                                         (int)(iterations_at - salt_at - 3)) -
                         padding;
    if (salt_len <= 0 || iterations < 1 || iterations > MAX_ITERATIONS) {
        return false;
    }
    struct buffer transcript = {0};
    /* "biws" is "n,," in base64. It is followed by the challenge's "r=NONCE". */
    buffer_printf(out, "c=biws,%.*s", (int)(salt_at - challenge), challenge);
    buffer_append(&transcript, first.data + 3, first.len - 3); /* without "n,," */
    buffer_printf(&transcript, ",%s,", challenge);
    buffer_append_bytes(&transcript, buffer_bytes(out));
    bool ok = append_proof(out, settings, bytes_of(salt, (size_t)salt_len), (int)iterations,
                           buffer_bytes(&transcript));
    buffer_free(&transcript);
    return ok;
}

static enum login log_in(BIO *bio, const struct settings *settings)
{
    char text[REPLY_BYTES];
    struct buffer first = {0};
    struct buffer final = {0};
    int code = -1;
    if (send_request(bio, SASL_HANDSHAKE, bytes_of_string(settings->mechanism), text) == 0 &&
        append_client_first(&first, settings->user)) {
        code = send_request(bio, SASL_AUTHENTICATE, buffer_bytes(&first), text);
    }
    if (code == 0) {
        code = append_client_final(&final, settings, buffer_bytes(&first), text)
                   ? send_request(bio, SASL_AUTHENTICATE, buffer_bytes(&final), text)
                   : -1;
    }
    buffer_free(&first);
    buffer_free(&final);
    if (code == 0) {
        return LOGIN_ACCEPTED;
    }
    return code == AUTHENTICATION_FAILED ? LOGIN_REFUSED : LOGIN_UNKNOWN;
}

/* Attempts the login on the first bootstrap server that accepts a connection. */
static enum login try_login(struct settings *settings)
{
    char *rest = settings->servers;
    BIO *bio = NULL;
    while (bio == NULL && rest != NULL) {
        bio = connect_to(settings, strsep(&rest, ","));
    }
    enum login login = bio != NULL ? log_in(bio, settings) : LOGIN_UNKNOWN;
    BIO_free_all(bio);
    ERR_clear_error();
    return login;
}

void kafka_login_explain(const rd_kafka_conf_t *conf, const char *reason, struct error *error)
{
    struct settings *settings = memory_zalloc(sizeof *settings);
    read_setting(conf, "bootstrap.servers", settings->servers);
    read_setting(conf, "security.protocol", settings->protocol);
    read_setting(conf, "sasl.mechanisms", settings->mechanism);
    read_setting(conf, "sasl.username", settings->user);
    read_setting(conf, "sasl.password", settings->password);
    read_setting(conf, "ssl.ca.location", settings->authorities);
    read_setting(conf, "ssl.certificate.location", settings->certificate);
    read_setting(conf, "ssl.key.location", settings->key);
    const bool has_bug = rd_kafka_version() < LIBRDKAFKA_SCRAM_FIX_VERSION &&
                         strncmp(settings->mechanism, "SCRAM-", strlen("SCRAM-")) == 0;
    const enum login login = has_bug ? try_login(settings) : LOGIN_REFUSED;
    switch (login) {
    case LOGIN_ACCEPTED:
        error_set(error,
                  "the user name and password are correct, but librdkafka %s cannot log in to "
                  "Kafka 4 with %s. Install librdkafka 2.6.1 or later, or use PLAIN over TLS or a "
                  "client certificate",
                  rd_kafka_version_str(), settings->mechanism);
        break;
    case LOGIN_REFUSED:
        error_set(error,
                  "Kafka refused the login: check the user name, password and sasl.mechanism in "
                  "the broker URL (%s)",
                  reason);
        break;
    case LOGIN_UNKNOWN:
        error_set(error,
                  "Kafka refused the login: check the credentials and sasl.mechanism. SCRAM with "
                  "Kafka 4 also needs librdkafka 2.6.1 or later, and this is %s (%s)",
                  rd_kafka_version_str(), reason);
        break;
    }
    explicit_bzero(settings, sizeof *settings);
    free(settings);
}
