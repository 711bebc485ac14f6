/* methods.h - builds the RPC server's method and route tables from all services (services.h). */
#ifndef GATEWAY_METHODS_H
#define GATEWAY_METHODS_H

#include "jobs.h"

/* Returns the table of all methods, each with `handler` as its RPC handler. Sets *job_methods to a
 * second array, with one element for each method. The returned table points to path strings in that
 * second array, so *job_methods must outlive the server. The caller frees both arrays. */
struct rpc_method *methods_make(rpc_handler handler, struct job_method **job_methods,
                                size_t *count);
/* Returns the additional HTTP routes of all services. The caller frees the array. */
struct rpc_route *methods_make_routes(size_t *count);

#endif
