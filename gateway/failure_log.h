/* failure_log.h - logs the commands that fail, at a limited rate. Any thread may call it. */
#ifndef GATEWAY_FAILURE_LOG_H
#define GATEWAY_FAILURE_LOG_H

#include <holdfast/holdfast.h>

/* Logs the result unless it is a success. `cause` is the name of the method or event. */
void failure_log(const char *cause, const hf_command *command, const hf_result *result);

#endif
