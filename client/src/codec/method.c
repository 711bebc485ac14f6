/* method.c - the table of RPC methods, which is built on first use. See method.h. */
#include "method.h"

#include <assert.h>
#include <pthread.h>
#include <stdio.h>

#include "holdfast/v1/cluster.pb-c.h"
#include "holdfast/v1/ledger.pb-c.h"

#define METHOD_TABLE_SIZE 96

static struct method {
    const ProtobufCMessageDescriptor *request;
    const char *name;
    char path[64];
} methods[METHOD_TABLE_SIZE];
static size_t method_count;

static void add_methods(const ProtobufCServiceDescriptor *service)
{
    for (unsigned i = 0; i < service->n_methods; i++) {
        assert(method_count < METHOD_TABLE_SIZE);
        struct method *method = &methods[method_count++];
        method->request = service->methods[i].input;
        method->name = service->methods[i].name;
        int len =
            snprintf(method->path, sizeof(method->path), "/%s/%s", service->name, method->name);
        assert(len > 0 && (size_t)len < sizeof(method->path));
        (void)len;
    }
}

static void make_methods(void)
{
    add_methods(&holdfast__v1__ledger__descriptor);
    add_methods(&holdfast__v1__cluster__descriptor);
}

static const struct method *method_of(const ProtobufCMessageDescriptor *request)
{
    static pthread_once_t once = PTHREAD_ONCE_INIT;
    pthread_once(&once, make_methods);
    size_t at = 0;
    while (methods[at].request != request) {
        at++;
        assert(at < method_count);
    }
    return &methods[at];
}

const char *method_path(const ProtobufCMessageDescriptor *request)
{
    return method_of(request)->path;
}

const char *method_name(const ProtobufCMessageDescriptor *request)
{
    return method_of(request)->name;
}
