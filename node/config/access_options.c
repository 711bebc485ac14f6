/*
 * access_options.c - parses the access control options (options.h). The files that they name are
 * read later, when the node starts.
 */
#include <stdlib.h>
#include <strings.h>

#include "option_table.h"
#include "options.h"

bool options_parse_switch(const struct raw_options *raw_options, int option, bool *is_on,
                          struct error *error)
{
    const char *value = raw_options->value[option];
    *is_on = value != NULL && strcasecmp(value, "on") == 0;
    return value == NULL || *is_on || strcasecmp(value, "off") == 0 ||
           error_set(error, "%s: '%s' must be on or off", raw_options->where[option], value);
}

bool options_parse_access(struct node_options *options, const struct raw_options *raw_options,
                          struct error *error)
{
    if (!options_parse_switch(raw_options, OPTION_ACCESS, &options->access, error) ||
        !options_parse_switch(raw_options, OPTION_JWT_ANY_AUDIENCE, &options->jwt_any_audience,
                              error)) {
        return false;
    }
    options->admin_token = raw_options_copy(raw_options, OPTION_ADMIN_TOKEN);
    if (options->admin_token != NULL && !options->access) {
        option_warnings_add(&options->warnings,
                            "%s has no effect, because access control is off and every caller has "
                            "full access; to require tokens, set --access on",
                            raw_options->where[OPTION_ADMIN_TOKEN]);
    }
    options->jwt_keys = raw_options_copy(raw_options, OPTION_JWT_KEYS);
    options->jwt_issuer = raw_options_copy(raw_options, OPTION_JWT_ISSUER);
    options->jwt_audience = raw_options_copy(raw_options, OPTION_JWT_AUDIENCE);
    options->jwt_user_claim = raw_options_copy(raw_options, OPTION_JWT_USER_CLAIM);
    options->jwt_role_claims = raw_options_copy(raw_options, OPTION_JWT_ROLE_CLAIMS);
    options->audit_log = raw_options_copy(raw_options, OPTION_AUDIT_LOG);
    return !options->jwt_any_audience || options->jwt_audience == NULL ||
           error_set(error, "%s conflicts with %s: remove one of them",
                     raw_options->where[OPTION_JWT_ANY_AUDIENCE],
                     raw_options->where[OPTION_JWT_AUDIENCE]);
}

void options_free_access(struct node_options *options)
{
    free(options->admin_token);
    free(options->jwt_keys);
    free(options->jwt_issuer);
    free(options->jwt_audience);
    free(options->jwt_user_claim);
    free(options->jwt_role_claims);
    free(options->audit_log);
}
