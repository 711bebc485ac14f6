/* trace_options.h - the options --trace-to and --trace-sample, which all servers share. */
#ifndef DAEMON_TRACE_OPTIONS_H
#define DAEMON_TRACE_OPTIONS_H

#include "daemon/option_sources.h"

#define DEFAULT_TRACE_SAMPLE "0.01"

/* Parses the two options. If a collector is configured, *to gets its address, which the caller
 * frees. Otherwise *to is left unchanged. */
[[nodiscard]] bool trace_options_parse(struct raw_options *raw_options, int to_option,
                                       int sample_option, char **to, double *sample,
                                       struct error *error);

/* Rows for a server's option table. */
#define TRACE_TO_OPTION_ROW                                                                        \
    {.name = "trace-to",                                                                           \
     .value = "HOST:PORT",                                                                         \
     .default_text = "tracing disabled",                                                           \
     .help = "OTLP/gRPC collector to send traces to",                                              \
     .reloads = true}

#define TRACE_SAMPLE_OPTION_ROW                                                                    \
    {.name = "trace-sample",                                                                       \
     .value = "SHARE",                                                                             \
     .default_text = DEFAULT_TRACE_SAMPLE,                                                         \
     .help = "fraction of calls to trace when the caller has not decided, 0 to 1",                 \
     .reloads = true}

#endif
