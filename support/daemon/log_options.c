/* log_options.c - parses the log options. The log file is not opened or checked here. */
#include "daemon/log_options.h"

bool log_options_take(struct told *told, int level_option, int file_option, enum log_level *level,
                      char **file, struct error *error)
{
    told_set(told, level_option, "info", "default");
    if (!log_level_parse(told->value[level_option], level)) {
        return error_set(error, "%s: invalid log level '%s'; use debug, info, warning or error",
                         told->where[level_option], told->value[level_option]);
    }
    *file = told_copy(told, file_option);
    return true;
}
