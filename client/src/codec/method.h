/*
 * method.h - the paths of the cluster's methods, as the services in the .proto files have them.
 */
#ifndef CLIENT_METHOD_H
#define CLIENT_METHOD_H

#include <protobuf-c/protobuf-c.h>

/* "/holdfast.v1.Ledger/GetStock", of the method that takes this request; static. There is one:
 * asserted. */
const char *method_path(const ProtobufCMessageDescriptor *request);
/* By the request's name in C: METHOD_PATH(get_stock). */
#define METHOD_PATH(name) method_path(&holdfast__v1__##name##_request__descriptor)
/* "GetStock" */
const char *method_name(const ProtobufCMessageDescriptor *request);

#endif
