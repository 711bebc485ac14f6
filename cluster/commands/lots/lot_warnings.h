/* lot_warnings.h - warnings and advice about the lots of a command. */
#ifndef CLUSTER_LOT_WARNINGS_H
#define CLUSTER_LOT_WARNINGS_H

#include <holdfast/messages.h>

#include "cli/cli.h"

/* Call this only for a command that was applied. */
void warn_about_lots(struct cli *cli, const hf_request *request,
                     const hf_v1_command_result *result);

/* Appends advice if units were refused that the command could have taken by naming their lot. */
void append_lot_advice(struct buffer *line, const hf_request *request,
                       const hf_v1_command_result *result);

#endif
