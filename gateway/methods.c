/*
 * methods.c - matches each method in a service's protobuf descriptor with the handler of the same
 * name. If a method has no handler, an assertion fails at startup.
 */
#include "methods.h"

#include <assert.h>
#include <stdio.h>
#include <string.h>

#include "base/bytes.h"
#include "services.h"

static const struct service_method *method_of(const struct service *service, const char *name)
{
    for (size_t i = 0; i < service->method_count; i++) {
        if (strcmp(service->methods[i].name, name) == 0) {
            return &service->methods[i];
        }
    }
    return NULL;
}

static size_t count_methods(void)
{
    size_t count = 0;
    for (size_t i = 0; i < service_count; i++) {
        count += services[i]->descriptor->n_methods;
    }
    return count;
}

struct rpc_method *methods_make(rpc_handler handler, struct job_method **job_methods, size_t *count)
{
    size_t capacity = count_methods();
    struct rpc_method *methods = memory_zalloc(capacity * sizeof *methods);
    *job_methods = memory_zalloc(capacity * sizeof **job_methods);
    *count = 0;
    for (size_t i = 0; i < service_count; i++) {
        const ProtobufCServiceDescriptor *descriptor = services[i]->descriptor;
        for (unsigned k = 0; k < descriptor->n_methods; k++) {
            struct job_method *method = &(*job_methods)[*count];
            method->method = method_of(services[i], descriptor->methods[k].name);
            method->input = descriptor->methods[k].input;
            int len = snprintf(method->path, sizeof method->path, "/%s/%s", descriptor->name,
                               descriptor->methods[k].name);
            assert(method->method != NULL && "a method of the .proto files has no handler");
            assert(len > 0 && (size_t)len < sizeof method->path);
            methods[(*count)++] = (struct rpc_method){.path = method->path,
                                                      .handler = handler,
                                                      .input = method->input,
                                                      .output = descriptor->methods[k].output,
                                                      .reads = method->method->reads,
                                                      .not_null = method->method->not_null};
        }
    }
    return methods;
}

struct rpc_route *methods_make_routes(size_t *count)
{
    size_t route_capacity = 0;
    for (size_t i = 0; i < service_count; i++) {
        route_capacity += services[i]->route_count;
    }
    struct rpc_route *routes = memory_zalloc(route_capacity * sizeof *routes);
    *count = 0;
    for (size_t i = 0; i < service_count; i++) {
        for (size_t k = 0; k < services[i]->route_count; k++) {
            routes[(*count)++] = services[i]->routes[k];
        }
    }
    return routes;
}
