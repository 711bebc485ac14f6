/*
 * libholdfast.c - the driver of the C library, for the cases that every client passes: driver.py
 * has the lines that it reads and writes. It uses the installed header and nothing else of ours.
 *
 * One thread reads; commands and reads are submitted, and end on the library's thread; each watch
 * has a thread of its own. A request with a field that it does not know ends the program: a case
 * must not pass because something was left out.
 */
#include <assert.h>
#include <holdfast/holdfast.h>
#include <inttypes.h>
#include <jansson.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#define MOST_COMMANDS 100
#define MOST_LINES    100
#define MOST_WATCHES  16

struct call {
    json_t *id;
    json_t *request;
    bool is_batch;
};

struct watch {
    pthread_t thread;
    json_t *id;
    hf_watch *watch;
    size_t events;
    int64_t until_ms;
};

static hf_client *client;
static struct watch watches[MOST_WATCHES];
static size_t watch_count;

[[noreturn]] static void give_up(const char *what, const char *name)
{
    fprintf(stderr, "libholdfast's driver: %s \"%s\"\n", what, name);
    exit(1);
}

static int64_t now_ms(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (int64_t)now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

/* ---- lines out ---- */

/* Takes over both. */
static void say(json_t *id, json_t *line)
{
    json_object_set_new(line, "id", id);
    char *text = json_dumps(line, JSON_COMPACT);
    assert(text != NULL);
    printf("%s\n", text); /* one call: lines of several threads do not mix */
    fflush(stdout);
    free(text);
    json_decref(line);
}

static const char *outcome_name(hf_verdict verdict)
{
    switch ((int)verdict) {
    case HF_UNREACHABLE:
    case HF_OVERLOADED:
        return "notExecuted";
    case HF_OUTCOME_UNKNOWN:
        return "unknown";
    case HF_INVALID_ARGUMENT:
        return "invalid";
    case HF_CLOSED:
        return "closed";
    case HF_DENIED:
        return "denied";
    case HF_UNSUPPORTED:
        return "unsupported";
    case HF_REFUSED:
        return "refused";
    case HF_OUT_OF_RANGE:
        return "outOfRange";
    default:
        return "answer";
    }
}

static json_t *failure(hf_verdict verdict, const char *message)
{
    return json_pack("{s:s, s:s}", "outcome", outcome_name(verdict), "message", message);
}

static void write_time(char text[40], int64_t ms)
{
    time_t seconds = (time_t)(ms / 1000);
    struct tm parts;
    gmtime_r(&seconds, &parts);
    size_t len = strftime(text, 24, "%Y-%m-%dT%H:%M:%S", &parts);
    snprintf(text + len, 8, ".%03dZ", (int)(ms % 1000));
}

/* The command as it can be given again. */
static void add_identity(json_t *command, const hf_result *result)
{
    char text[40];
    write_time(text, result->requested_at_ms);
    json_object_set_new(command, "requestId", json_string(result->request_id));
    json_object_set_new(command, "requestedAt", json_string(text));
}

static json_t *result_json(const hf_result *result)
{
    return json_pack("{s:s, s:s, s:b, s:I}", "verdict", hf_verdict_name(result->verdict), "message",
                     result->message, "replayed", result->replayed, "logIndex",
                     (json_int_t)result->log_index);
}

static json_t *only_value(json_t *object)
{
    return json_object_iter_value(json_object_iter(object));
}

static json_t *batch_answer(const hf_results *results)
{
    json_t *list = json_array();
    for (size_t i = 0; i < results->count; i++) {
        json_array_append_new(list, result_json(&results->items[i]));
    }
    return json_pack("{s:s, s:{s:o}}", "outcome", "answer", "result", "results", list);
}

static json_t *command_outcome(const struct call *call, const hf_results *results)
{
    const hf_result *first = &results->items[0];
    if (first->verdict > 0 && call->is_batch) {
        return batch_answer(results);
    }
    if (first->verdict > 0) {
        return json_pack("{s:s, s:o, s:s}", "outcome", "answer", "result", result_json(first),
                         "requestId", first->request_id);
    }
    json_t *line = failure(first->verdict, first->message);
    json_object_set_new(line, "mayHaveBeenExecuted", json_boolean(first->may_have_executed));
    if (first->verdict == HF_OUTCOME_UNKNOWN) {
        if (call->is_batch) {
            json_t *commands = json_object_get(call->request, "commands");
            for (size_t i = 0; i < results->count; i++) {
                add_identity(only_value(json_array_get(commands, i)), &results->items[i]);
            }
        } else {
            add_identity(call->request, first);
        }
        json_object_set(line, "request", call->request);
    }
    return line;
}

static void free_call(struct call *call)
{
    json_decref(call->request);
    free(call);
}

static void on_commands(void *user, hf_results *results)
{
    struct call *call = user;
    say(call->id, command_outcome(call, results));
    free_call(call);
    hf_free(results);
}

static void on_stock(void *user, hf_stock_list *list)
{
    struct call *call = user;
    json_t *line;
    if (list->verdict == HF_OK) {
        const hf_stock_item *item = &list->items[0];
        line = json_pack("{s:s, s:{s:s, s:{s:s, s:I}}}", "outcome", "answer", "result", "verdict",
                         hf_verdict_name(item->verdict), "stock", "sku", item->stock.sku, "onHand",
                         (json_int_t)item->stock.on_hand);
    } else {
        line = failure(list->verdict, list->message);
    }
    say(call->id, line);
    free_call(call);
    hf_free(list);
}

/* ---- lines in ---- */

/* protobuf's JSON has 64-bit numbers as text. */
static int64_t number_of(const json_t *value)
{
    return json_is_string(value) ? strtoll(json_string_value(value), NULL, 10)
                                 : json_integer_value(value);
}

static int64_t time_of(const char *text)
{
    struct tm parts = {0};
    const char *rest = strptime(text, "%Y-%m-%dT%H:%M:%S", &parts);
    if (rest == NULL) {
        give_up("not a time:", text);
    }
    double fraction = *rest == '.' ? strtod(rest, NULL) : 0;
    return (int64_t)timegm(&parts) * 1000 + (int64_t)(fraction * 1000 + 0.5);
}

static size_t read_lines(json_t *list, hf_line *lines)
{
    size_t i;
    json_t *item;
    assert(json_array_size(list) <= MOST_LINES);
    json_array_foreach(list, i, item)
    {
        lines[i] = (hf_line){
            .sku = json_string_value(json_object_get(item, "sku")),
            .warehouse = (uint32_t)number_of(json_object_get(item, "warehouse")),
            .quantity = number_of(json_object_get(item, "quantity")),
        };
    }
    return i;
}

static void read_field(hf_command *command, const char *name, json_t *value, hf_line *lines)
{
    const char *text = json_string_value(value);
    if (strcmp(name, "sku") == 0) {
        command->sku = text;
    } else if (strcmp(name, "orderId") == 0) {
        command->order_id = text;
    } else if (strcmp(name, "reason") == 0) {
        command->reason = text;
    } else if (strcmp(name, "requestId") == 0) {
        command->request_id = text;
    } else if (strcmp(name, "requestedAt") == 0) {
        command->requested_at_ms = time_of(text);
    } else if (strcmp(name, "change") == 0 || strcmp(name, "onHand") == 0) {
        command->quantity = number_of(value);
    } else if (strcmp(name, "lines") == 0) {
        command->line_count = read_lines(value, lines);
        command->lines = lines;
    } else {
        give_up("no such field here:", name);
    }
}

static hf_command_kind kind_of(const char *name)
{
    static const struct {
        const char *method;
        const char *field; /* in a batch */
        hf_command_kind kind;
    } kinds[] = {
        {"SetStock", "setStock", HF_SET_STOCK}, {"AdjustStock", "adjustStock", HF_ADJUST_STOCK},
        {"Reserve", "reserve", HF_RESERVE},     {"Deduct", "deduct", HF_DEDUCT},
        {"Release", "release", HF_RELEASE},
    };
    for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++) {
        if (strcmp(name, kinds[i].method) == 0 || strcmp(name, kinds[i].field) == 0) {
            return kinds[i].kind;
        }
    }
    give_up("no such command here:", name);
}

static hf_command read_command(const char *name, json_t *request, hf_line *lines)
{
    hf_command command = {.kind = kind_of(name)};
    const char *field;
    json_t *value;
    json_object_foreach(request, field, value)
    {
        read_field(&command, field, value, lines);
    }
    return command;
}

/* This call waits; a case makes no other one beside it. */
static int execute_atomic(struct call *call, const hf_command *commands, size_t count,
                          const hf_call_options *options)
{
    hf_request requests[MOST_COMMANDS];
    for (size_t i = 0; i < count; i++) {
        requests[i] = (hf_request)HF_REQUEST(commands[i].kind);
        requests[i].command = commands[i];
    }
    hf_results *results;
    hf_verdict verdict = hf_execute_atomic(client, requests, count, NULL, 0, options, &results);
    assert(verdict == results->verdict);
    on_commands(call, results);
    return 0;
}

static int submit_commands(struct call *call, const char *method, const hf_call_options *options)
{
    static hf_command commands[MOST_COMMANDS]; /* copied before hf_submit returns */
    static hf_line lines[MOST_COMMANDS][MOST_LINES];
    call->is_batch = strcmp(method, "Execute") == 0;
    if (!call->is_batch) {
        commands[0] = read_command(method, call->request, lines[0]);
        return hf_submit(client, commands, 1, options, on_commands, call);
    }
    size_t i;
    json_t *item;
    json_t *list = json_object_get(call->request, "commands");
    assert(json_array_size(list) <= MOST_COMMANDS);
    json_array_foreach(list, i, item)
    {
        const char *name = json_object_iter_key(json_object_iter(item));
        commands[i] = read_command(name, only_value(item), lines[i]);
    }
    if (json_is_true(json_object_get(call->request, "atomic"))) {
        return execute_atomic(call, commands, i, options);
    }
    return hf_submit(client, commands, i, options, on_commands, call);
}

static void read_freshness(json_t *request, hf_call_options *options)
{
    const char *max_age = json_string_value(json_object_get(request, "maxAge"));
    if (max_age != NULL) {
        options->consistency = hf_max_age((int64_t)(strtod(max_age, NULL) * 1000));
    } else if (json_object_get(request, "consistency") != NULL) {
        options->consistency = HF_STALE;
    }
    options->min_log_index = (uint64_t)number_of(json_object_get(request, "minLogIndex"));
}

/* Blocks until the reply arrives. */
static void get_availability(struct call *call, const hf_call_options *options)
{
    const char *skus[MOST_LINES];
    json_t *list = json_object_get(call->request, "skus");
    const hf_v1_get_availability_request request = {
        .size = sizeof request, .skus = skus, .skus_count = json_array_size(list)};
    assert(request.skus_count <= MOST_LINES);
    for (size_t i = 0; i < request.skus_count; i++) {
        skus[i] = json_string_value(json_array_get(list, i));
    }
    hf_v1_get_availability_response *reply;
    hf_verdict verdict = hf_v1_get_availability(client, &request, options, &reply);
    if (verdict > 0) {
        json_t *available = json_array();
        json_t *unknown = json_array();
        for (size_t i = 0; i < reply->available_count; i++) {
            json_array_append_new(available, json_sprintf("%" PRId64, reply->available[i]));
        }
        for (size_t i = 0; i < reply->unknown_skus_count; i++) {
            json_array_append_new(unknown, json_string(reply->unknown_skus[i]));
        }
        say(call->id, json_pack("{s:s, s:{s:o, s:o}}", "outcome", "answer", "result", "available",
                                available, "unknownSkus", unknown));
    } else {
        say(call->id, failure(verdict, reply->message));
    }
    free_call(call);
    hf_free(reply);
}

static void begin_call(json_t *id, json_t *line)
{
    const char *method = json_string_value(json_object_get(line, "call"));
    struct call *call = calloc(1, sizeof *call);
    hf_call_options options = {.timeout_ms =
                                   (uint32_t)number_of(json_object_get(line, "timeoutMs"))};
    call->id = json_incref(id);
    call->request = json_deep_copy(json_object_get(line, "request"));
    int refused;
    if (strcmp(method, "GetStock") == 0) {
        hf_stock_key key = {.sku = json_string_value(json_object_get(call->request, "sku"))};
        read_freshness(call->request, &options);
        refused = hf_submit_get_stocks(client, &key, 1, &options, on_stock, call);
    } else if (strcmp(method, "GetAvailability") == 0) {
        read_freshness(call->request, &options);
        get_availability(call, &options);
        return;
    } else {
        refused = submit_commands(call, method, &options);
    }
    if (refused != 0) {
        say(call->id, failure((hf_verdict)refused, hf_last_error()));
        free_call(call);
    }
}

/* ---- watches ---- */

static json_t *event_json(const hf_event *event)
{
    return json_pack("{s:s, s:s, s:{s:I}}", "position", event->position, "sku", event->sku,
                     "change", "onHandAfter", (json_int_t)event->change->on_hand_after);
}

static void *follow(void *context)
{
    struct watch *watch = context;
    json_t *events = json_array();
    json_t *line = NULL;
    while (line == NULL) {
        hf_event *event;
        hf_verdict verdict = hf_watch_next(watch->watch, 200, &event);
        if (verdict == HF_OK && event->change != NULL) {
            json_array_append_new(events, event_json(event));
        }
        if (json_array_size(events) == watch->events) {
            line = json_pack("{s:s}", "outcome", "answer");
        } else if ((verdict != HF_OK && verdict != HF_UNREACHABLE) || now_ms() > watch->until_ms) {
            line = failure(verdict == HF_OK ? HF_UNREACHABLE : verdict, event->message);
        }
        hf_free(event);
    }
    json_object_set_new(line, "events", events);
    hf_watch_close(watch->watch);
    say(watch->id, line);
    return NULL;
}

static void begin_watch(json_t *id, json_t *line)
{
    json_t *request = json_object_get(line, "watch");
    hf_watch_options options = HF_WATCH_OPTIONS;
    options.position = json_string_value(json_object_get(request, "position"));
    options.from_oldest = json_is_true(json_object_get(request, "fromOldest"));
    assert(watch_count < MOST_WATCHES);
    struct watch *watch = &watches[watch_count++];
    *watch = (struct watch){
        .id = json_incref(id),
        .watch = hf_watch_open(client, &options),
        .events = (size_t)number_of(json_object_get(line, "events")),
        .until_ms = now_ms() + number_of(json_object_get(line, "timeoutMs")),
    };
    if (watch->watch == NULL || pthread_create(&watch->thread, NULL, follow, watch) != 0) {
        give_up("no watch:", hf_last_error());
    }
}

/* ---- life ---- */

static json_t *token_file; /* NULL if the client has none */

/* The library reads no token file, so the application has to. */
static void reload_token(void)
{
    char token[256];
    if (token_file == NULL) {
        return;
    }
    FILE *file = fopen(json_string_value(token_file), "re");
    if (file == NULL || fscanf(file, "%255s", token) != 1 || fclose(file) != 0 ||
        hf_client_set_token(client, token) != HF_OK) {
        give_up("cannot load the token in", json_string_value(token_file));
    }
}

static void open_client(json_t *id, json_t *line)
{
    json_t *open = json_object_get(line, "open");
    const char *token = json_string_value(json_object_get(open, "token"));
    hf_options options;
    hf_options_init(&options);
    options.endpoints = json_string_value(json_object_get(open, "endpoints"));
    hf_tls tls = HF_TLS;
    tls.ca_file = json_string_value(json_object_get(json_object_get(open, "tls"), "caFile"));
    client = tls.ca_file == NULL ? hf_client_open(&options) : hf_client_open_tls(&options, &tls);
    if (client == NULL || (token != NULL && hf_client_set_token(client, token) != HF_OK)) {
        say(json_incref(id), failure(HF_INVALID_ARGUMENT, hf_last_error()));
        return;
    }
    token_file = json_incref(json_object_get(open, "tokenFile"));
    reload_token();
    if (json_is_false(json_object_get(open, "leaderHints"))) {
        hf_client_set_leader_hints(client, false);
    }
    say(json_incref(id),
        json_pack("{s:s, s:[s, s]}", "outcome", "ok", "lacks", "cancel", "absence"));
}

static void close_client(void)
{
    hf_client_close(client);
    client = NULL;
    json_decref(token_file);
    token_file = NULL;
    while (watch_count > 0) {
        pthread_join(watches[--watch_count].thread, NULL);
    }
}

int main(void)
{
    char *text = NULL;
    size_t size = 0;
    while (getline(&text, &size, stdin) > 0) {
        json_t *line = json_loads(text, 0, NULL);
        json_t *id = json_object_get(line, "id");
        if (json_object_get(line, "open") != NULL) {
            open_client(id, line);
        } else if (json_object_get(line, "call") != NULL) {
            reload_token();
            begin_call(id, line);
        } else if (json_object_get(line, "watch") != NULL) {
            begin_watch(id, line);
        } else if (json_object_get(line, "close") != NULL) {
            close_client();
            say(json_incref(id), json_pack("{s:s}", "outcome", "ok"));
        } else {
            give_up("not understood:", text);
        }
        json_decref(line);
    }
    free(text);
    close_client();
    return 0;
}
