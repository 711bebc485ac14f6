/*
 * json_needs.h - which numbers of ours have to stand in JSON that people write, also where they are
 * 0, and which lists must not be empty there (rpc/json/message_json.h).
 */
#ifndef NODE_JSON_NEEDS_H
#define NODE_JSON_NEEDS_H

#include "message_json.h"

extern const struct message_need json_needs[];

#endif
