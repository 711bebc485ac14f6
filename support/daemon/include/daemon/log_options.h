/* log_options.h - the options --log-level and --log-file, which all servers share. */
#ifndef DAEMON_LOG_OPTIONS_H
#define DAEMON_LOG_OPTIONS_H

#include "daemon/log.h"
#include "daemon/option_sources.h"

/* Parses the two options. The caller frees *file, which is NULL for stderr. */
[[nodiscard]] bool log_options_parse(struct raw_options *raw_options, int level_option,
                                     int file_option, enum log_level *level, char **file,
                                     struct error *error);

/* Rows for a server's option table. */
#define LOG_LEVEL_OPTION_ROW                                                                       \
    {.name = "log-level",                                                                          \
     .value = "LEVEL",                                                                             \
     .default_text = "info",                                                                       \
     .help = "log level: debug, info, warning or error",                                           \
     .reloads = true}

#define LOG_FILE_OPTION_ROW                                                                        \
    {.name = "log-file",                                                                           \
     .value = "FILE",                                                                              \
     .kind = OPTION_PATH,                                                                          \
     .default_text = "stderr",                                                                     \
     .help = "log file; reopened on SIGHUP",                                                       \
     .reloads = true}

#endif
