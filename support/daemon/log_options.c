/* log_options.c - parses the log options. The log file is not opened or checked here. */
#include "daemon/log_options.h"

bool log_options_parse(struct raw_options *raw_options, int level_option, int file_option,
                       enum log_level *level, char **file, struct error *error)
{
    raw_options_set_default(raw_options, level_option, "info", "default");
    if (!log_level_parse(raw_options->value[level_option], level)) {
        return error_set(error, "%s: invalid log level '%s'; use debug, info, warning or error",
                         raw_options->where[level_option], raw_options->value[level_option]);
    }
    *file = raw_options_copy(raw_options, file_option);
    return true;
}
