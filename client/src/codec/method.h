/* method.h - looks up the path and name of an RPC method in the services of the .proto files. */
#ifndef CLIENT_METHOD_H
#define CLIENT_METHOD_H

#include <protobuf-c/protobuf-c.h>

/* Returns the path of the method that takes this request, such as "/holdfast.v1.Ledger/GetStock".
 * The string is static. Asserts that the method exists. */
const char *method_path(const ProtobufCMessageDescriptor *request);
#define HEALTH_CHECK "/grpc.health.v1.Health/Check"
/* The encoding of HealthCheckResponse {status: SERVING}. */
#define HEALTH_SERVING BYTES_LITERAL("\010\001")
/* Like method_path, but takes the request's C name, as in METHOD_PATH(get_stock). */
#define METHOD_PATH(name) method_path(&holdfast__v1__##name##_request__descriptor)
/* Returns the name of the method that takes this request, such as "GetStock". */
const char *method_name(const ProtobufCMessageDescriptor *request);

#endif
