/*
 * service.c - assigns a path and a handler to each method of the .proto files. A method without a
 * handler or without a required permission fails an assertion at startup.
 */
#include "service.h"

#include <assert.h>
#include <stdio.h>
#include <stdlib.h>

#include "backup_service.h"
#include "grpc/reflection/v1/reflection.pb-c.h"
#include "handlers.h"
#include "holdfast/v1/cluster.pb-c.h"
#include "holdfast/v1/ledger.pb-c.h"
#include "log_service.h"
#include "requests/command_policy.h"
#include "tables/table_service.h"
#include "watch/watch.h"
#include "wire_fields.h"

static void describe_cluster(const char *name, const struct service_contexts *contexts,
                             struct rpc_method *out)
{
    const struct {
        const char *name;
        rpc_handler handler;
        void *context;
        bool reads;
    } methods[] = {
        {"Status", cluster_service_status, contexts->cluster, true},
        /* Verify does not count as a read, because it may append log entries. */
        {"Verify", cluster_service_verify, contexts->verify, false},
        {"AddServer", cluster_service_add_server, contexts->cluster, false},
        {"PromoteServer", cluster_service_promote_server, contexts->cluster, false},
        {"RemoveServer", cluster_service_remove_server, contexts->cluster, false},
        {"TransferLeadership", cluster_service_transfer_leadership, contexts->cluster, false},
        {"TakeSnapshot", snapshot_service_take, contexts->requests, false},
        {"LiftFence", cluster_service_lift_fence, contexts->cluster, false},
        {"BeginBackup", backup_service_begin, contexts->backup, false},
        {"ReadBackup", backup_service_read, contexts->backup, false},
        {"FinishBackup", backup_service_finish, contexts->backup, false},
        {"ReadLog", log_service_read, contexts->log, false},
        {"RaiseLedgerVersion", upgrade_service_raise, contexts->requests, false},
        {"ConfirmTime", time_service_confirm, contexts->requests, false},
        {"GetEnrollment", enrollment_service_get, contexts->requests, true},
        {"PrepareEnrollment", enrollment_service_prepare, contexts->requests, false},
        {"CommitEnrollment", enrollment_service_commit, contexts->requests, false},
    };
    for (size_t i = 0; i < sizeof methods / sizeof methods[0]; i++) {
        if (strcmp(methods[i].name, name) == 0) {
            out->handler = methods[i].handler;
            out->context = methods[i].context;
            out->reads = methods[i].reads;
        }
    }
}

/* Returns the command kind for a request type. The Command message has one field for each type of
 * command, and the field number is the kind. Returns 0 if the request is not a command. */
static enum ledger_command_kind command_of(const ProtobufCMessageDescriptor *request)
{
    const ProtobufCMessageDescriptor *command = &holdfast__v1__command__descriptor;
    for (unsigned i = 0; i < command->n_fields; i++) {
        if (command->fields[i].descriptor == request) {
            return (enum ledger_command_kind)command->fields[i].id;
        }
    }
    return (enum ledger_command_kind)0;
}

static void describe_ledger(const ProtobufCMessageDescriptor *request, struct service_method *info,
                            struct rpc_method *out)
{
    info->may_defer_authorization = true;
    info->command = command_of(request);
    info->query = query_of(request);
    out->reads = info->query != NULL;
    if (info->command == LEDGER_RESERVE || info->command == LEDGER_DEDUCT_NOW) {
        out->is_sheddable_json = command_policy_is_sheddable_json;
    }
    if (info->command != 0 || request == &holdfast__v1__execute_request__descriptor) {
        out->handler = ledger_service_command;
    } else if (info->query != NULL) {
        out->handler = ledger_service_read;
    } else if (request == &holdfast__v1__identify_request__descriptor) {
        out->handler = ledger_service_identify;
        out->reads = true;
    } else if (request == &holdfast__v1__watch_request__descriptor) {
        out->handler = watch_service_begin;
        out->reads = true;
        out->streams = true;
    }
}

/* ---- verdicts ---- */

#define VERDICT_FIELD 1

/* Returns true if field 1 of the reply type is a single verdict. */
static bool has_verdict(const ProtobufCMessageDescriptor *reply)
{
    const ProtobufCFieldDescriptor *field =
        protobuf_c_message_descriptor_get_field(reply, VERDICT_FIELD);
    return field != NULL && field->descriptor == &holdfast__v1__verdict__descriptor &&
           field->label != PROTOBUF_C_LABEL_REPEATED;
}

/* Returns the verdict in an encoded reply. The verdict need not be the first field on the wire,
 * because list replies write their rows first. */
static enum ledger_verdict find_verdict(struct bytes reply)
{
    struct wire_record record;
    while (wire_take_record(&reply, &record)) {
        if (record.id == VERDICT_FIELD) {
            return (enum ledger_verdict)record.value;
        }
    }
    return LEDGER_VERDICT_UNSPECIFIED;
}

static int verdict_http_status(struct bytes reply)
{
    return ledger_verdict_http_status(find_verdict(reply));
}

static bool is_atomic(struct bytes execute_request)
{
    const ProtobufCFieldDescriptor *atomic = protobuf_c_message_descriptor_get_field_by_name(
        &holdfast__v1__execute_request__descriptor, "atomic");
    struct wire_record record;
    bool value = false;
    while (wire_take_record(&execute_request, &record)) {
        value = record.id == atomic->id ? record.value != 0 : value;
    }
    return value;
}

/* Returns the status of the command that caused an atomic Execute to be refused, or 200. */
static int atomic_http_status(struct bytes execute_response)
{
    struct wire_record result;
    while (wire_take_record(&execute_response, &result)) {
        enum ledger_verdict verdict = find_verdict(result.part);
        if (verdict != LEDGER_OK && verdict != LEDGER_BATCH_REFUSED) {
            return ledger_verdict_http_status(verdict);
        }
    }
    return 200;
}

enum ledger_verdict service_verdict(const struct rpc_method *method, struct bytes reply)
{
    /* add_methods gives this callback to exactly those methods whose replies have a verdict. */
    return method->http_status == verdict_http_status ? find_verdict(reply)
                                                      : LEDGER_VERDICT_UNSPECIFIED;
}

/* ---- building the table ---- */

static void add_methods(struct service *service, const ProtobufCServiceDescriptor *descriptor,
                        const struct service_contexts *contexts)
{
    for (unsigned i = 0; i < descriptor->n_methods; i++) {
        const ProtobufCMethodDescriptor *method = &descriptor->methods[i];
        struct service_method *info = &service->info[service->method_count];
        int len = snprintf(info->path, sizeof info->path, "/%s/%s", descriptor->name, method->name);
        assert(len > 0 && (size_t)len < sizeof info->path);
        struct rpc_method *out = &service->methods[service->method_count++];
        *out = (struct rpc_method){
            .path = info->path, .input = method->input, .output = method->output};
        if (descriptor == &holdfast__v1__ledger__descriptor) {
            describe_ledger(method->input, info, out);
            /* Watch is the only streaming method of this service, and has a context of its own. */
            out->context = out->streams ? (void *)contexts->watches : contexts->ledger;
        } else {
            describe_cluster(method->name, contexts, out);
        }
        out->http_status = has_verdict(method->output) ? verdict_http_status : NULL;
        if (method->input == &holdfast__v1__execute_request__descriptor) {
            out->http_status = atomic_http_status;
            out->has_http_status = is_atomic;
        }
        info->need = access_need_of(info->path);
        assert(out->handler != NULL && "a method of the .proto files has no handler");
    }
}

/* Adds the reflection method for one version of the protocol. v1 and v1alpha use the same
 * messages. */
static void add_reflection(struct service *service, const char *version,
                           struct reflection *reflection)
{
    struct service_method *info = &service->info[service->method_count];
    snprintf(info->path, sizeof info->path,
             "/grpc.reflection.%s.ServerReflection/ServerReflectionInfo", version);
    info->need = access_need_of(info->path);
    assert(info->need != NEED_UNSPECIFIED);
    service->methods[service->method_count++] = (struct rpc_method){
        .path = info->path,
        .handler = reflection_service_begin,
        .context = reflection,
        .input = &grpc__reflection__v1__server_reflection_request__descriptor,
        .output = &grpc__reflection__v1__server_reflection_response__descriptor,
        .client_streaming = true,
        .streams = true,
        .reads = true,
    };
}

/* Adds the method through which the console uploads a file (tables/table_service.h). Its
 * messages are plain bytes, so it has no protobuf input or output type. */
static void add_table_reader(struct service *service, struct table_service *tables)
{
    struct service_method *info = &service->info[service->method_count];
    snprintf(info->path, sizeof info->path, "%s", READ_TABLE_PATH);
    info->need = access_need_of(info->path);
    service->methods[service->method_count++] = (struct rpc_method){
        .path = info->path,
        .handler = table_service_begin,
        .context = tables,
        .client_streaming = true,
    };
}

struct service service_new(const struct service_contexts *contexts)
{
    enum { OTHER_METHODS = 3 }; /* two versions of reflection, and the upload */
    size_t count = holdfast__v1__ledger__descriptor.n_methods +
                   holdfast__v1__cluster__descriptor.n_methods + OTHER_METHODS;
    struct service service = {
        .methods = memory_zalloc(count * sizeof *service.methods),
        .info = memory_zalloc(count * sizeof *service.info),
    };
    add_methods(&service, &holdfast__v1__ledger__descriptor, contexts);
    add_methods(&service, &holdfast__v1__cluster__descriptor, contexts);
    add_reflection(&service, "v1", contexts->reflection);
    add_reflection(&service, "v1alpha", contexts->reflection);
    add_table_reader(&service, contexts->tables);
    return service;
}

void service_free(struct service *service)
{
    free(service->methods);
    free(service->info);
    *service = (struct service){0};
}
