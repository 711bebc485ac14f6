/*
 * login.c - sets and deletes the login cookies. If a token contains characters that a cookie cannot
 * hold, no cookie is set and the login page reports that.
 */
#include "login.h"

#include <string.h>

#include "tls/secret.h"
#include "tls/token.h"

#define LOGOUT      "holdfast-logout"
#define HTTPS       "holdfast-https"
#define USER_COOKIE "holdfast-user"

static bool is_one_of(const char *path, const char *const *paths, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (strcmp(path, paths[i]) == 0) {
            return true;
        }
    }
    return false;
}

bool login_is_public(const struct rpc_call *call, const struct rpc_page *page)
{
    static const char *const assets[] = {"/console/login.js",   "/console/dom.js",
                                         "/console/session.js", "/console/style.css",
                                         "/console/parts.css",  "/console/icon.svg"};
    if (page == NULL) {
        return false;
    }
    bool is_login = strcmp(page->path, LOGIN_PATH) == 0;
    return (is_login && rpc_call_metadata(call, "authorization") == NULL) ||
           is_one_of(page->path, assets, sizeof assets / sizeof assets[0]);
}

bool login_replaces_error(const struct rpc_page *page)
{
    static const char html[] = "text/html";
    return strncmp(page->content_type, html, sizeof html - 1) == 0 &&
           strcmp(page->path, LOGIN_PATH) != 0;
}

/* Returns true if the text is not empty and consists of TOKEN_LETTERS, which are all valid in a
 * cookie (RFC 6265, section 4.1.1). */
static bool fits_cookie(struct bytes token)
{
    for (size_t i = 0; i < token.len; i++) {
        if (token.data[i] == '\0' || strchr(TOKEN_LETTERS, token.data[i]) == NULL) {
            return false;
        }
    }
    return token.len > 0;
}

/* Appends `text` and percent-encodes the characters that do not fit in a cookie. The console
 * decodes them. */
static void append_encoded(struct buffer *out, const char *text)
{
    for (const char *at = text; *at != '\0'; at++) {
        if (fits_cookie(bytes_of(at, 1))) {
            buffer_append(out, at, 1);
        } else {
            buffer_printf(out, "%%%02X", (unsigned char)*at);
        }
    }
}

static void set_cookie(struct rpc_call *call, const char *name, const char *value,
                       const char *attributes)
{
    /* The login page reports HTTPS that ends at a proxy. The header needs no trust, because it can
     * only restrict the sender's own cookie. */
    bool is_secure = rpc_call_uses_tls(call) || rpc_call_metadata(call, HTTPS) != NULL;
    struct buffer cookie = {0};
    buffer_printf(&cookie, "%s=", name);
    append_encoded(&cookie, value);
    buffer_printf(&cookie, "; Path=/; SameSite=Strict%s%s", is_secure ? "; Secure" : "",
                  attributes);
    buffer_append(&cookie, "", 1);
    rpc_call_set_metadata(call, "set-cookie", (const char *)cookie.data);
    buffer_free(&cookie);
}

void login_set_cookies(struct rpc_call *call, const struct credential *credential, const char *name)
{
    if (credential->kind != CREDENTIAL_TOKEN || !fits_cookie(credential->text)) {
        return;
    }
    struct buffer token = {0};
    buffer_append_bytes(&token, credential->text);
    buffer_append(&token, "", 1);
    set_cookie(call, ACCESS_COOKIE, (const char *)token.data, "; HttpOnly");
    set_cookie(call, USER_COOKIE, name, "");
    secret_free(&token);
}

static void expire_cookies(struct rpc_call *call)
{
    set_cookie(call, ACCESS_COOKIE, "", "; HttpOnly; Max-Age=0");
    set_cookie(call, USER_COOKIE, "", "; Max-Age=0");
}

void login_handle_logout(struct rpc_call *call, const struct rpc_page *page)
{
    if (strcmp(page->path, LOGIN_PATH) == 0 && rpc_call_metadata(call, LOGOUT) != NULL) {
        expire_cookies(call);
    }
}

void login_clear_cookies(struct rpc_call *call)
{
    if (rpc_call_cookie(call, ACCESS_COOKIE).len > 0) {
        expire_cookies(call);
    }
}
