/* change_advice.h - advises what to do about a command that the ledger refused. */
#ifndef CLUSTER_CHANGE_ADVICE_H
#define CLUSTER_CHANGE_ADVICE_H

#include "cli/cli.h"

/* Appends each piece of advice after "; ". Appends nothing if there is none. */
void change_append_advice(struct buffer *line, const hf_request *request, const hf_result *result);

#endif
