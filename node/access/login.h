/*
 * login.h - browser login. The login page asks for a token, which is then stored in an HttpOnly
 * cookie.
 *
 *   GET /login                              returns the page
 *   GET /login, Authorization: Bearer ...   also sets the cookie, if the token is valid
 *   GET /login, Holdfast-Logout: 1          also deletes the cookie
 *
 * A page from another site cannot make a browser send either header.
 */
#ifndef NODE_ACCESS_LOGIN_H
#define NODE_ACCESS_LOGIN_H

#include "credentials.h"

#define LOGIN_PATH "/login"

/* Returns true if the page is served without authentication. This applies to the assets of the
 * login page, and to the login page itself unless the request has an Authorization header. */
bool login_is_public(const struct rpc_call *call, const struct rpc_page *page);
/* Returns true if `page` is an HTML page. If access to such a page is refused, the browser gets the
 * login page instead of an error. */
bool login_replaces_error(const struct rpc_page *page);
/* Adds two cookies to the response after a successful login. One holds the token, and the other
 * holds the user name for the console to display. */
void login_set_cookies(struct rpc_call *call, const struct credential *credential,
                       const char *name);
/* Deletes the cookies if the call is a logout request. */
void login_handle_logout(struct rpc_call *call, const struct rpc_page *page);
/* Deletes the cookies after their token was refused, so that the browser becomes anonymous
 * again. */
void login_clear_cookies(struct rpc_call *call);

#endif
