/* Reflection over the node's own API: each question of the protocol, as a tool asks it. */
#include "cmocka_test.h"

#include <stdio.h>

#include "api/files.h"
#include "api/reflection.h"
#include "google/protobuf/descriptor.pb-c.h"
#include "grpc/reflection/v1/reflection.pb-c.h"
#include "rpc/status.h"

typedef Grpc__Reflection__V1__ServerReflectionRequest question;
typedef Grpc__Reflection__V1__ServerReflectionResponse answer;

#define QUESTION(name) GRPC__REFLECTION__V1__SERVER_REFLECTION_REQUEST__MESSAGE_REQUEST_##name
#define ANSWER(name)   GRPC__REFLECTION__V1__SERVER_REFLECTION_RESPONSE__MESSAGE_RESPONSE_##name

static struct reflection *reflection;

static int open_reflection(void **state)
{
    (void)state;
    reflection = reflection_open(api_descriptors[0].content);
    return 0;
}

static int close_reflection(void **state)
{
    (void)state;
    reflection_close(reflection);
    return 0;
}

/* To be freed. */
static answer *ask(const question *asked)
{
    struct buffer request = {0};
    struct buffer response = {0};
    struct error error = {0};
    size_t len = grpc__reflection__v1__server_reflection_request__get_packed_size(asked);
    request.len =
        grpc__reflection__v1__server_reflection_request__pack(asked, buffer_reserve(&request, len));
    assert_true(reflection_answer(reflection, buffer_bytes(&request), &response, &error));
    answer *reply =
        grpc__reflection__v1__server_reflection_response__unpack(NULL, response.len, response.data);
    assert_non_null(reply);
    buffer_free(&request);
    buffer_free(&response);
    return reply;
}

static void done(answer *reply)
{
    grpc__reflection__v1__server_reflection_response__free_unpacked(reply, NULL);
}

static answer *ask_file(const char *name)
{
    question asked = GRPC__REFLECTION__V1__SERVER_REFLECTION_REQUEST__INIT;
    asked.message_request_case = QUESTION(FILE_BY_FILENAME);
    asked.file_by_filename = (char *)name;
    return ask(&asked);
}

static answer *ask_symbol(const char *name)
{
    question asked = GRPC__REFLECTION__V1__SERVER_REFLECTION_REQUEST__INIT;
    asked.message_request_case = QUESTION(FILE_CONTAINING_SYMBOL);
    asked.file_containing_symbol = (char *)name;
    return ask(&asked);
}

static answer *ask_extensions(const char *type)
{
    question asked = GRPC__REFLECTION__V1__SERVER_REFLECTION_REQUEST__INIT;
    asked.message_request_case = QUESTION(ALL_EXTENSION_NUMBERS_OF_TYPE);
    asked.all_extension_numbers_of_type = (char *)type;
    return ask(&asked);
}

static void assert_file(const answer *reply, size_t at, const char *name)
{
    assert_int_equal(reply->message_response_case, ANSWER(FILE_DESCRIPTOR_RESPONSE));
    assert_true(at < reply->file_descriptor_response->n_file_descriptor_proto);
    ProtobufCBinaryData data = reply->file_descriptor_response->file_descriptor_proto[at];
    Google__Protobuf__FileDescriptorProto *file =
        google__protobuf__file_descriptor_proto__unpack(NULL, data.len, data.data);
    assert_non_null(file);
    assert_string_equal(file->name, name);
    assert_non_null(file->source_code_info); /* tools show the comments */
    google__protobuf__file_descriptor_proto__free_unpacked(file, NULL);
}

static void assert_error(answer *reply, enum rpc_status status, const char *words)
{
    assert_int_equal(reply->message_response_case, ANSWER(ERROR_RESPONSE));
    assert_int_equal(reply->error_response->error_code, status);
    assert_string_equal(reply->error_response->error_message, words);
    done(reply);
}

static void test_services(void **state)
{
    (void)state;
    static const char *const services[] = {
        "grpc.health.v1.Health",
        "grpc.reflection.v1.ServerReflection",
        "grpc.reflection.v1alpha.ServerReflection",
        "holdfast.v1.Cluster",
        "holdfast.v1.Ledger",
    };
    question asked = GRPC__REFLECTION__V1__SERVER_REFLECTION_REQUEST__INIT;
    asked.host = "shop.example";
    asked.message_request_case = QUESTION(LIST_SERVICES);
    asked.list_services = "*";
    answer *reply = ask(&asked);
    assert_int_equal(reply->message_response_case, ANSWER(LIST_SERVICES_RESPONSE));
    assert_int_equal(reply->list_services_response->n_service, 5);
    for (size_t i = 0; i < 5; i++) {
        size_t found = 0;
        for (size_t j = 0; j < 5; j++) {
            found += strcmp(reply->list_services_response->service[j]->name, services[i]) == 0;
        }
        assert_int_equal(found, 1);
    }
    assert_string_equal(reply->valid_host, "shop.example");
    assert_string_equal(reply->original_request->host, "shop.example");
    assert_string_equal(reply->original_request->list_services, "*");
    done(reply);
}

static void test_a_file_comes_with_its_imports(void **state)
{
    (void)state;
    answer *reply = ask_file("holdfast/v1/ledger.proto");
    assert_file(reply, 0, "holdfast/v1/ledger.proto");
    assert_file(reply, 1, "google/protobuf/duration.proto");
    assert_file(reply, 2, "google/protobuf/timestamp.proto");
    assert_int_equal(reply->file_descriptor_response->n_file_descriptor_proto, 3);
    done(reply);
    assert_error(ask_file("ledger.proto"), RPC_NOT_FOUND, "unknown file ledger.proto");
}

static void test_symbols(void **state)
{
    (void)state;
    static const struct {
        const char *symbol;
        const char *file;
    } cases[] = {
        {"holdfast.v1.Ledger", "holdfast/v1/ledger.proto"},
        {"holdfast.v1.Ledger.Reserve", "holdfast/v1/ledger.proto"},
        {"holdfast.v1.Cluster.Status", "holdfast/v1/cluster.proto"},
        {"holdfast.v1.Line", "holdfast/v1/ledger.proto"},
        {"holdfast.v1.Line.sku", "holdfast/v1/ledger.proto"},
        {"holdfast.v1.Command.command", "holdfast/v1/ledger.proto"},
        {"holdfast.v1.Verdict", "holdfast/v1/ledger.proto"},
        {"holdfast.v1.ORDER_EXPIRED", "holdfast/v1/ledger.proto"},
        {"holdfast.v1.Order.State", "holdfast/v1/ledger.proto"},
        {"holdfast.v1.Order.ACTIVE", "holdfast/v1/ledger.proto"},
        {"google.protobuf.Duration", "google/protobuf/duration.proto"},
        {"grpc.reflection.v1alpha.ServerReflection", "grpc/reflection/v1alpha/reflection.proto"},
        {"grpc.reflection.v1.ServerReflection", "grpc/reflection/v1/reflection.proto"},
    };
    for (size_t i = 0; i < sizeof cases / sizeof cases[0]; i++) {
        answer *reply = ask_symbol(cases[i].symbol);
        assert_file(reply, 0, cases[i].file);
        done(reply);
    }
}

static void test_symbols_that_are_none(void **state)
{
    (void)state;
    static const char *const names[] = {
        "",
        "holdfast",
        "holdfast.v1",
        "holdfast.v1.",
        "holdfast.v1.Ledge",
        "holdfast.v1.Ledgers",
        "holdfast.v1.Ledger.",
        "holdfast.v1.Ledger.Reserve.x",
        "holdfast.v1.Line.sku.x",
        "holdfast.v1.Verdict.ORDER_EXPIRED", /* values stand beside their enum */
        ".holdfast.v1.Ledger",
        "Ledger",
    };
    for (size_t i = 0; i < sizeof names / sizeof names[0]; i++) {
        char words[128];
        snprintf(words, sizeof words, "unknown symbol %s", names[i]);
        assert_error(ask_symbol(names[i]), RPC_NOT_FOUND, words);
    }
}

static void test_there_are_no_extensions(void **state)
{
    (void)state;
    answer *reply = ask_extensions("holdfast.v1.Line");
    assert_int_equal(reply->message_response_case, ANSWER(ALL_EXTENSION_NUMBERS_RESPONSE));
    assert_string_equal(reply->all_extension_numbers_response->base_type_name, "holdfast.v1.Line");
    assert_int_equal(reply->all_extension_numbers_response->n_extension_number, 0);
    done(reply);
    assert_error(ask_extensions("holdfast.v1.Verdict"), RPC_NOT_FOUND,
                 "unknown message type holdfast.v1.Verdict");

    Grpc__Reflection__V1__ExtensionRequest extension =
        GRPC__REFLECTION__V1__EXTENSION_REQUEST__INIT;
    extension.containing_type = "holdfast.v1.Line";
    extension.extension_number = 1000;
    question asked = GRPC__REFLECTION__V1__SERVER_REFLECTION_REQUEST__INIT;
    asked.message_request_case = QUESTION(FILE_CONTAINING_EXTENSION);
    asked.file_containing_extension = &extension;
    assert_error(ask(&asked), RPC_NOT_FOUND, "unknown extension of holdfast.v1.Line");
}

static void test_what_is_no_question(void **state)
{
    (void)state;
    question nothing = GRPC__REFLECTION__V1__SERVER_REFLECTION_REQUEST__INIT;
    assert_error(ask(&nothing), RPC_INVALID_ARGUMENT, "unsupported reflection request");

    struct buffer response = {0};
    struct error error = {0};
    assert_false(reflection_answer(reflection, BYTES_LITERAL("\x1a\xff"), &response, &error));
    assert_string_equal(error.text, "the message is not a valid ServerReflectionRequest");
    assert_int_equal(response.len, 0);
    buffer_free(&response);
}

/* The answer to it would keep a node's other clients waiting. */
static void test_a_question_is_short(void **state)
{
    (void)state;
    struct buffer request = {0};
    struct buffer response = {0};
    struct error error = {0};
    char host[5000];
    snprintf(host, sizeof host, "%0*d", (int)sizeof host - 1, 0);
    question asked = GRPC__REFLECTION__V1__SERVER_REFLECTION_REQUEST__INIT;
    asked.host = host;
    asked.message_request_case = QUESTION(LIST_SERVICES);
    asked.list_services = (char *)"";
    size_t len = grpc__reflection__v1__server_reflection_request__get_packed_size(&asked);
    request.len = grpc__reflection__v1__server_reflection_request__pack(
        &asked, buffer_reserve(&request, len));
    assert_false(reflection_answer(reflection, buffer_bytes(&request), &response, &error));
    assert_string_equal(error.text, "the reflection request exceeds 4096 bytes");
    buffer_free(&request);
    buffer_free(&response);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_services),
        cmocka_unit_test(test_a_file_comes_with_its_imports),
        cmocka_unit_test(test_symbols),
        cmocka_unit_test(test_symbols_that_are_none),
        cmocka_unit_test(test_there_are_no_extensions),
        cmocka_unit_test(test_what_is_no_question),
        cmocka_unit_test(test_a_question_is_short),
    };
    return cmocka_run_group_tests_name("reflection", tests, open_reflection, close_reflection);
}
