/*
 * access_options.c - the options of --access, as told; see options.h. The files are read when the
 * node starts.
 */
#include <stdlib.h>
#include <strings.h>

#include "option_table.h"
#include "options.h"

bool options_take_access(struct node_options *options, const struct told *told, struct error *error)
{
    const char *access = told->value[OPTION_ACCESS];
    options->access = access != NULL && strcasecmp(access, "on") == 0;
    if (access != NULL && !options->access && strcasecmp(access, "off") != 0) {
        return error_set(error, "%s: '%s' is neither on nor off", told->where[OPTION_ACCESS],
                         access);
    }
    options->admin_token = told_copy(told, OPTION_ADMIN_TOKEN);
    options->jwt_keys = told_copy(told, OPTION_JWT_KEYS);
    options->jwt_issuer = told_copy(told, OPTION_JWT_ISSUER);
    options->jwt_audience = told_copy(told, OPTION_JWT_AUDIENCE);
    options->audit_log = told_copy(told, OPTION_AUDIT_LOG);
    return true;
}

void options_free_access(struct node_options *options)
{
    free(options->admin_token);
    free(options->jwt_keys);
    free(options->jwt_issuer);
    free(options->jwt_audience);
    free(options->audit_log);
}
