/*
 * callers.c - finds the caller (a user and its grants) that a credential identifies, and caches the
 * result.
 *
 * The cache is indexed by a hash of the credential. On a hit, the whole credential is compared in
 * constant time. On a miss, the token is looked up in the ledger, or the JWT's signature is
 * verified.
 */
#include "callers.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/hash.h"
#include "daemon/log.h"
#include "daemon/watched_file.h"
#include "jwk_set.h"
#include "tls/secret.h"
#include "tls/token.h"

/* Number of cache slots, which equals the connection limit. An entry takes a few hundred bytes plus
 * the credential. */
#define LIMIT_CACHED_CALLERS 4096
/* Maximum lifetime of a cache entry, even if the credential is valid for longer. */
#define CACHE_TTL_S 300
/* Minimum length of the admin token, which attackers may try to guess. */
#define MIN_TOKEN_BYTES 16

struct cached {
    struct caller *caller; /* NULL if the slot is free */
    enum credential_kind kind;
    struct buffer credential_text;
};

struct callers {
    struct callers_config config;
    struct watched_file admin_file;
    struct watched_file keys_file;
    struct buffer admin_token;
    struct jwk_set *keys;
    uint64_t reloads; /* number of times that a file was reloaded */
    struct cached cached[LIMIT_CACHED_CALLERS];
};

/* ---- credential files ---- */

static void warn_if_world_readable(const char *path, const struct stat *status)
{
    char message[600];
    if ((status->st_mode & S_IROTH) != 0) {
        snprintf(message, sizeof message,
                 "%.400s is world-readable, so any local user can use the credentials in it. Run "
                 "chmod o-r on it",
                 path);
        log_warning("access", LOG_TEXT("message", message));
    }
}

static bool load_admin_token(struct callers *callers, struct buffer *text, struct error *error)
{
    struct bytes token = bytes_trim(buffer_bytes(text));
    if (token.len < MIN_TOKEN_BYTES) {
        return error_set(error,
                         "%s does not contain a token of at least %d characters. Generate one "
                         "with: openssl rand -base64 32",
                         callers->admin_file.path, MIN_TOKEN_BYTES);
    }
    buffer_clear(&callers->admin_token);
    buffer_append_bytes(&callers->admin_token, token);
    warn_if_world_readable(callers->admin_file.path, &callers->admin_file.last_read);
    return true;
}

static bool load_keys(struct callers *callers, struct buffer *text, struct error *error)
{
    struct jwk_set *keys = jwk_set_read(buffer_bytes(text), error);
    if (keys == NULL) {
        return error_wrap(error, "%s", callers->keys_file.path);
    }
    const char *reason;
    size_t skipped = jwk_set_skipped(keys, &reason);
    if (skipped > 0) {
        struct error message;
        error_set(&message, "%s: skipped %zu of the signing keys, starting with %s",
                  callers->keys_file.path, skipped, reason);
        log_warning("access", LOG_TEXT("message", message.text));
    }
    jwk_set_free(callers->keys);
    callers->keys = keys;
    return true;
}

typedef bool (*load_function)(struct callers *callers, struct buffer *text, struct error *error);

static bool open_file(struct callers *callers, struct watched_file *file, const char *path,
                      load_function load, struct error *error)
{
    struct buffer text = {0};
    file->path = path;
    bool ok = path == NULL || (watched_file_read(file, LIMIT_JWK_SET_BYTES, &text, error) &&
                               load(callers, &text, error));
    secret_free(&text);
    return ok;
}

static void poll_file(struct callers *callers, struct watched_file *file, load_function load,
                      uint64_t now_ms)
{
    struct buffer text = {0};
    struct error why;
    enum watched_file_status file_status =
        watched_file_poll(file, now_ms, LIMIT_JWK_SET_BYTES, &text, &why);
    if (file_status == WATCHED_FILE_CHANGED && load(callers, &text, &why)) {
        callers->reloads++;
        log_info("access", LOG_TEXT("message", "reloaded the file"), LOG_TEXT("file", file->path));
    } else if (file_status != WATCHED_FILE_UNCHANGED) {
        error_wrap(&why, "the changed file is invalid; keeping the previous version");
        log_warning("access", LOG_TEXT("message", why.text));
    }
    secret_free(&text);
}

void callers_poll_files(struct callers *callers, uint64_t now_ms)
{
    poll_file(callers, &callers->admin_file, load_admin_token, now_ms);
    poll_file(callers, &callers->keys_file, load_keys, now_ms);
}

struct callers *callers_open(const struct callers_config *config, struct error *error)
{
    struct callers *callers = memory_zalloc(sizeof *callers);
    callers->config = *config;
    if (!open_file(callers, &callers->admin_file, config->admin_token, load_admin_token, error) ||
        !open_file(callers, &callers->keys_file, config->jwt_keys, load_keys, error)) {
        callers_close(callers);
        return NULL;
    }
    return callers;
}

static void clear_entry(struct cached *cached)
{
    caller_release(cached->caller);
    secret_free(&cached->credential_text);
    cached->caller = NULL;
}

void callers_close(struct callers *callers)
{
    if (callers == NULL) {
        return;
    }
    for (size_t i = 0; i < LIMIT_CACHED_CALLERS; i++) {
        clear_entry(&callers->cached[i]);
    }
    secret_free(&callers->admin_token);
    jwk_set_free(callers->keys);
    free(callers);
}

/* ---- lookup ---- */

/* Creates a caller that has the grants of the user `name` and those of the user `anonymous`. */
static struct caller *new_user_caller(const struct callers *callers, struct bytes name)
{
    const struct users *users = &callers->config.users;
    struct caller *caller = caller_new(name);
    (void)users->grant(users->context, name, caller);
    bool is_anonymous = bytes_equal(name, BYTES_LITERAL(ANONYMOUS_NAME));
    bool may_upload = !is_anonymous && caller_may(caller, NEED_UPLOAD);
    if (!is_anonymous) {
        (void)users->grant(users->context, BYTES_LITERAL(ANONYMOUS_NAME), caller);
    }
    /* Letting everybody read must not expose the file parsers to everybody. */
    if (!may_upload && !caller_may(caller, NEED_STOCK)) {
        caller_deny(caller, NEED_UPLOAD);
    }
    return caller;
}

static int64_t min_int64(int64_t a, int64_t b)
{
    return a < b ? a : b;
}

static enum callers_result find_jwt(const struct callers *callers, struct bytes token,
                                    int64_t now_s, struct caller **out, struct error *why)
{
    const struct users *users = &callers->config.users;
    struct jwt_claims claims;
    switch (jwt_read(callers->keys, &callers->config.jwt_rules, token, now_s, &claims, why)) {
    case JWT_VALID:
        break;
    case JWT_UNVERIFIED:
        return CALLER_UNKNOWN;
    case JWT_REFUSED:
        error_wrap(why, "invalid token");
        return CALLER_REJECTED;
    }
    *out = new_user_caller(callers, bytes_of_string(claims.subject));
    for (size_t i = 0; i < claims.role_count; i++) {
        (void)users->grant(users->context, bytes_of_string(jwt_role(&claims, i)), *out);
    }
    (*out)->expires_s = min_int64(claims.expires_s, now_s + CACHE_TTL_S);
    return CALLER_FOUND;
}

/* Looks up the token of a ledger user. */
static enum callers_result find_token(const struct callers *callers, struct bytes token,
                                      int64_t now_s, struct caller **out, struct error *why)
{
    const struct users *users = &callers->config.users;
    char hash[TOKEN_HASH_TEXT_BYTES];
    char name[LIMIT_ID_BYTES + 1];
    int64_t left_ms;
    token_hash(token, hash);
    if (!users->find(users->context, hash, name, &left_ms)) {
        error_set(why, "the token is unknown or was revoked");
        return CALLER_UNKNOWN;
    }
    if (left_ms <= 0) {
        error_set(why, "the token of '%s' has expired. Ask an admin for a new one", name);
        return CALLER_REJECTED;
    }
    *out = new_user_caller(callers, bytes_of_string(name));
    (*out)->expires_s = now_s + min_int64(left_ms / 1000, CACHE_TTL_S);
    return CALLER_FOUND;
}

static bool is_admin_token(const struct callers *callers, struct bytes token)
{
    return callers->admin_token.len > 0 && secret_equal(token, buffer_bytes(&callers->admin_token));
}

struct bytes callers_admin_token(const struct callers *callers)
{
    return buffer_bytes(&callers->admin_token);
}

bool callers_is_admin_token(const struct callers *callers, const struct credential *credential)
{
    return credential->kind == CREDENTIAL_TOKEN && is_admin_token(callers, credential->text);
}

static enum callers_result look_up(const struct callers *callers, enum credential_kind kind,
                                   struct bytes text, int64_t now_s, struct caller **out,
                                   struct error *why)
{
    const struct users *users = &callers->config.users;
    bool is_token = kind == CREDENTIAL_TOKEN;
    if (is_token && is_admin_token(callers, text)) {
        *out = caller_new(BYTES_LITERAL(ADMIN_NAME));
        caller_grant(*out, NEED_ADMIN, bytes_of(NULL, 0), 0);
        return CALLER_FOUND;
    }
    if (users->is_busy(users->context)) {
        error_set(why, "this node is repairing its state, and cannot look up the caller; "
                       "nothing was executed, try again");
        return CALLER_UNAVAILABLE;
    }
    if (is_token) {
        return callers->keys != NULL && jwt_has_format(text)
                   ? find_jwt(callers, text, now_s, out, why)
                   : find_token(callers, text, now_s, out, why);
    }
    /* `text` is a user name: the one in a client certificate, or `anonymous`. */
    *out = new_user_caller(callers, text);
    return CALLER_FOUND;
}

/* Returns a counter that increases whenever a user or a credential file changes. */
static uint64_t change_counter(const struct callers *callers)
{
    const struct users *users = &callers->config.users;
    return users->changes(users->context) + callers->reloads;
}

bool callers_is_current(const struct callers *callers, const struct caller *caller, int64_t now_s)
{
    return now_s < caller->expires_s && caller->changes == change_counter(callers);
}

enum callers_result callers_find(struct callers *callers, const struct credential *credential,
                                 int64_t now_s, struct caller **found, struct error *why)
{
    enum credential_kind kind = credential->kind;
    struct bytes text = kind == CREDENTIAL_NONE ? BYTES_LITERAL(ANONYMOUS_NAME) : credential->text;
    struct caller *caller = NULL;
    if (kind == CREDENTIAL_UNKNOWN) {
        error_set(why, "the authorization header is not a bearer token");
        return CALLER_UNKNOWN;
    }
    struct cached *cached = &callers->cached[hash128_of(text).low % LIMIT_CACHED_CALLERS];
    if (cached->caller != NULL && cached->kind == kind &&
        callers_is_current(callers, cached->caller, now_s) &&
        secret_equal(buffer_bytes(&cached->credential_text), text)) {
        *found = cached->caller;
        return CALLER_FOUND;
    }
    const struct users *users = &callers->config.users;
    bool was_busy = users->is_busy(users->context);
    enum callers_result answer = look_up(callers, kind, text, now_s, &caller, why);
    /* Detect a failed read of the ledger, which could leave the caller without some of its roles.
     * Such a failure is the only way for is_busy to become true during a lookup. */
    if (!was_busy && users->is_busy(users->context)) {
        caller_release(caller);
        error_set(why, "this node cannot read its state; nothing was executed, try another node");
        return CALLER_UNAVAILABLE;
    }
    if (answer != CALLER_FOUND) {
        return answer;
    }
    clear_entry(cached);
    caller->changes = change_counter(callers);
    if (caller->expires_s == 0) { /* the credential has no expiry of its own */
        caller->expires_s = now_s + CACHE_TTL_S;
    }
    cached->kind = kind;
    cached->caller = caller;
    buffer_append_bytes(&cached->credential_text, text);
    *found = caller;
    return CALLER_FOUND;
}
