/*
 * reflection.c - looks through the files of a descriptor set for a name. There are few, and nobody
 * asks often.
 *
 * A file is answered as it stands in the set, byte for byte, followed by all that it imports.
 */
#include "api/reflection.h"

#include <assert.h>
#include <stdlib.h>

#include "google/protobuf/descriptor.pb-c.h"
#include "grpc/reflection/v1/reflection.pb-c.h"
#include "rpc/status.h"

typedef Grpc__Reflection__V1__FileDescriptorResponse file_list;
typedef Grpc__Reflection__V1__ServerReflectionRequest question;
typedef Grpc__Reflection__V1__ServerReflectionResponse answer;
typedef Google__Protobuf__FileDescriptorProto file_descriptor;
typedef Google__Protobuf__DescriptorProto message_descriptor;
typedef Google__Protobuf__EnumDescriptorProto enum_descriptor;

#define QUESTION(name) GRPC__REFLECTION__V1__SERVER_REFLECTION_REQUEST__MESSAGE_REQUEST_##name
#define ANSWER(name)   GRPC__REFLECTION__V1__SERVER_REFLECTION_RESPONSE__MESSAGE_RESPONSE_##name

enum {
    SHOWN_NAME = 255,        /* bytes of one, in what is said of it */
    LARGEST_QUESTION = 4096, /* no name is near it, and each is given back twice */
};

struct reflection {
    file_list *set;          /* a FileDescriptorSet is one, on the wire */
    file_descriptor **files; /* the same, read */
    size_t count;
    Grpc__Reflection__V1__ListServiceResponse *services;
};

/* ---- the set ---- */

static void add_services(Grpc__Reflection__V1__ListServiceResponse *list,
                         const file_descriptor *file)
{
    list->service =
        memory_realloc(list->service, (list->n_service + file->n_service) * sizeof *list->service);
    for (size_t i = 0; i < file->n_service; i++) {
        struct buffer name = {0};
        buffer_printf(&name, "%s.%s%c", file->package, file->service[i]->name, '\0');
        Grpc__Reflection__V1__ServiceResponse *service = memory_alloc(sizeof *service);
        grpc__reflection__v1__service_response__init(service);
        service->name = (char *)name.data;
        list->service[list->n_service++] = service;
    }
}

struct reflection *reflection_open(struct bytes descriptor_set)
{
    struct reflection *reflection = memory_zalloc(sizeof *reflection);
    reflection->set = grpc__reflection__v1__file_descriptor_response__unpack(
        NULL, descriptor_set.len, descriptor_set.data);
    assert(reflection->set != NULL);
    reflection->services = memory_alloc(sizeof *reflection->services);
    grpc__reflection__v1__list_service_response__init(reflection->services);
    reflection->count = reflection->set->n_file_descriptor_proto;
    reflection->files = memory_zalloc(reflection->count * sizeof *reflection->files);
    for (size_t i = 0; i < reflection->count; i++) {
        ProtobufCBinaryData data = reflection->set->file_descriptor_proto[i];
        file_descriptor *file =
            google__protobuf__file_descriptor_proto__unpack(NULL, data.len, data.data);
        assert(file != NULL);
        /* Comments are the larger part, and no name is looked for in them. */
        google__protobuf__source_code_info__free_unpacked(file->source_code_info, NULL);
        file->source_code_info = NULL;
        reflection->files[i] = file;
        add_services(reflection->services, file);
    }
    return reflection;
}

void reflection_close(struct reflection *reflection)
{
    for (size_t i = 0; i < reflection->count; i++) {
        google__protobuf__file_descriptor_proto__free_unpacked(reflection->files[i], NULL);
    }
    grpc__reflection__v1__list_service_response__free_unpacked(reflection->services, NULL);
    grpc__reflection__v1__file_descriptor_response__free_unpacked(reflection->set, NULL);
    free(reflection->files);
    free(reflection);
}

/* ---- names ---- */

enum symbol { NOTHING, MESSAGE, OTHER };

/* What follows "scope." in a name, "" for the scope itself; NULL: the name is of something else. */
static const char *within(const char *name, const char *scope)
{
    size_t len = strlen(scope);
    if (strncmp(name, scope, len) != 0) {
        return NULL;
    }
    const char *rest = name + len;
    return rest[0] == '\0' ? rest : rest[0] == '.' && rest[1] != '\0' ? rest + 1 : NULL;
}

static bool is(const char *name, const char *other)
{
    return strcmp(name, other) == 0;
}

/* An enum, or one of its values: these stand beside it, not in it. */
static enum symbol symbol_of_enums(enum_descriptor *const *enums, size_t count, const char *name)
{
    for (size_t i = 0; i < count; i++) {
        if (is(name, enums[i]->name)) {
            return OTHER;
        }
        for (size_t j = 0; j < enums[i]->n_value; j++) {
            if (is(name, enums[i]->value[j]->name)) {
                return OTHER;
            }
        }
    }
    return NOTHING;
}

/* Messages nest as deep as our .proto files have them. */
static enum symbol symbol_of_messages(message_descriptor *const *messages, size_t count,
                                      const char *name)
{
    for (size_t i = 0; i < count; i++) {
        const message_descriptor *message = messages[i];
        const char *rest = within(name, message->name);
        if (rest == NULL) {
            continue;
        }
        if (rest[0] == '\0') {
            return MESSAGE;
        }
        for (size_t j = 0; j < message->n_field; j++) {
            if (is(rest, message->field[j]->name)) {
                return OTHER;
            }
        }
        for (size_t j = 0; j < message->n_oneof_decl; j++) {
            if (is(rest, message->oneof_decl[j]->name)) {
                return OTHER;
            }
        }
        enum symbol found = symbol_of_enums(message->enum_type, message->n_enum_type, rest);
        return found != NOTHING
                   ? found
                   : symbol_of_messages(message->nested_type, message->n_nested_type, rest);
    }
    return NOTHING;
}

static enum symbol symbol_of_services(const file_descriptor *file, const char *name)
{
    for (size_t i = 0; i < file->n_service; i++) {
        const Google__Protobuf__ServiceDescriptorProto *service = file->service[i];
        const char *rest = within(name, service->name);
        if (rest != NULL && rest[0] == '\0') {
            return OTHER;
        }
        for (size_t j = 0; rest != NULL && j < service->n_method; j++) {
            if (is(rest, service->method[j]->name)) {
                return OTHER;
            }
        }
    }
    return NOTHING;
}

static enum symbol symbol_of_file(const file_descriptor *file, const char *name)
{
    const char *rest = within(name, file->package);
    if (rest == NULL || rest[0] == '\0') {
        return NOTHING;
    }
    enum symbol found = symbol_of_messages(file->message_type, file->n_message_type, rest);
    if (found == NOTHING) {
        found = symbol_of_enums(file->enum_type, file->n_enum_type, rest);
    }
    return found != NOTHING ? found : symbol_of_services(file, rest);
}

/* The file that has the symbol; `count`: none has. */
static size_t find_symbol(const struct reflection *reflection, const char *name, enum symbol *found)
{
    size_t i = 0;
    *found = NOTHING;
    while (i < reflection->count &&
           (*found = symbol_of_file(reflection->files[i], name)) == NOTHING) {
        i++;
    }
    return i;
}

static size_t find_file(const struct reflection *reflection, const char *name)
{
    size_t i = 0;
    while (i < reflection->count && !is(reflection->files[i]->name, name)) {
        i++;
    }
    return i;
}

/* ---- answers ---- */

/* A file and what it imports, each once. Imports form no circles. */
static void add_file(const struct reflection *reflection, size_t at, file_list *list)
{
    const ProtobufCBinaryData *file = &reflection->set->file_descriptor_proto[at];
    for (size_t i = 0; i < list->n_file_descriptor_proto; i++) {
        if (list->file_descriptor_proto[i].data == file->data) {
            return;
        }
    }
    list->file_descriptor_proto[list->n_file_descriptor_proto++] = *file;
    for (size_t i = 0; i < reflection->files[at]->n_dependency; i++) {
        size_t next = find_file(reflection, reflection->files[at]->dependency[i]);
        assert(next < reflection->count && "the set lacks an import");
        add_file(reflection, next, list);
    }
}

static bool missing(const char *what, const char *name, struct error *why)
{
    return error_set(why, "unknown %s %.*s", what,
                     bytes_shown_len(bytes_of_string(name), SHOWN_NAME), name);
}

/* What a question asks for, as a part of the reply. */
struct found {
    file_list files;
    Grpc__Reflection__V1__ExtensionNumberResponse extensions; /* none, of any type */
    Grpc__Reflection__V1__ErrorResponse error;
};

/* False: `first` is no file. */
static bool answer_files(const struct reflection *reflection, size_t first, struct found *found,
                         answer *reply)
{
    if (first == reflection->count) {
        return false;
    }
    found->files.file_descriptor_proto =
        memory_alloc(reflection->count * sizeof *found->files.file_descriptor_proto);
    add_file(reflection, first, &found->files);
    reply->message_response_case = ANSWER(FILE_DESCRIPTOR_RESPONSE);
    reply->file_descriptor_response = &found->files;
    return true;
}

/* False, and why: there is no such thing. */
static bool find(const struct reflection *reflection, const question *asked, struct found *found,
                 answer *reply, struct error *why)
{
    enum symbol symbol;
    switch (asked->message_request_case) {
    case QUESTION(FILE_BY_FILENAME):
        return answer_files(reflection, find_file(reflection, asked->file_by_filename), found,
                            reply) ||
               missing("file", asked->file_by_filename, why);
    case QUESTION(FILE_CONTAINING_SYMBOL):
        return answer_files(reflection,
                            find_symbol(reflection, asked->file_containing_symbol, &symbol), found,
                            reply) ||
               missing("symbol", asked->file_containing_symbol, why);
    case QUESTION(ALL_EXTENSION_NUMBERS_OF_TYPE):
        find_symbol(reflection, asked->all_extension_numbers_of_type, &symbol);
        if (symbol != MESSAGE) {
            return missing("message type", asked->all_extension_numbers_of_type, why);
        }
        found->extensions.base_type_name = asked->all_extension_numbers_of_type;
        reply->message_response_case = ANSWER(ALL_EXTENSION_NUMBERS_RESPONSE);
        reply->all_extension_numbers_response = &found->extensions;
        return true;
    case QUESTION(FILE_CONTAINING_EXTENSION):
        return missing("extension of", asked->file_containing_extension->containing_type, why);
    case QUESTION(LIST_SERVICES):
        reply->message_response_case = ANSWER(LIST_SERVICES_RESPONSE);
        reply->list_services_response = reflection->services;
        return true;
    default:
        return error_refuse(why, ERROR_ARGUMENT, "unsupported reflection request");
    }
}

bool reflection_answer(const struct reflection *reflection, struct bytes request,
                       struct buffer *response, struct error *error)
{
    if (request.len > LARGEST_QUESTION) {
        return error_refuse(error, ERROR_ARGUMENT, "the reflection request exceeds %d bytes",
                            LARGEST_QUESTION);
    }
    question *asked =
        grpc__reflection__v1__server_reflection_request__unpack(NULL, request.len, request.data);
    if (asked == NULL) {
        return error_refuse(error, ERROR_ARGUMENT,
                            "the message is not a valid ServerReflectionRequest");
    }
    answer reply = GRPC__REFLECTION__V1__SERVER_REFLECTION_RESPONSE__INIT;
    reply.valid_host = asked->host;
    reply.original_request = asked;
    struct found found = {
        .files = GRPC__REFLECTION__V1__FILE_DESCRIPTOR_RESPONSE__INIT,
        .extensions = GRPC__REFLECTION__V1__EXTENSION_NUMBER_RESPONSE__INIT,
        .error = GRPC__REFLECTION__V1__ERROR_RESPONSE__INIT,
    };
    struct error why = {0};
    if (!find(reflection, asked, &found, &reply, &why)) {
        found.error.error_code = why.kind == ERROR_ARGUMENT ? RPC_INVALID_ARGUMENT : RPC_NOT_FOUND;
        found.error.error_message = why.text;
        reply.message_response_case = ANSWER(ERROR_RESPONSE);
        reply.error_response = &found.error;
    }
    size_t len = grpc__reflection__v1__server_reflection_response__get_packed_size(&reply);
    response->len += grpc__reflection__v1__server_reflection_response__pack(
        &reply, buffer_reserve(response, len));
    free(found.files.file_descriptor_proto);
    grpc__reflection__v1__server_reflection_request__free_unpacked(asked, NULL);
    return true;
}
