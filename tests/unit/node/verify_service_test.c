/*
 * verify_service_test.c - a repeated Verify call receives the findings of the earlier one. The core
 * and its audit are real. The calls and the disk scan are scripted.
 */
#include "core_world.h"

#include "holdfast/v1/cluster.pb-c.h"
#include "scrub/disk_scan.h"
#include "services/handlers.h"

static struct world *world;
static struct core *core;
static struct verify_service service;
static struct disk_scan *running_scan;

/* The latest call. */
static struct scripted_call {
    Holdfast__V1__VerifyRequest request;
    void (*cancel)(void *context, struct rpc_call *call);
    void *context;
    enum rpc_status status;
    uint64_t violations;
} latest;

/* NOLINTBEGIN(bugprone-reserved-identifier): the linker's --wrap chooses these names */
#define WRAP(name) typeof(name) __wrap_##name
WRAP(disk_scan_begin);
WRAP(disk_scan_step);
WRAP(requests_decode);
WRAP(requests_reply);
WRAP(rpc_call_fail);
WRAP(rpc_call_set_cancelled);

void __wrap_disk_scan_begin(struct disk_scan *scan, struct core *owner,
                            const struct scan_position *from,
                            void (*on_step)(struct disk_scan *scan))
{
    (void)from;
    *scan = (struct disk_scan){.core = owner, .on_step = on_step, .plan.count = 1};
}

bool __wrap_disk_scan_step(struct disk_scan *scan, struct error *error)
{
    (void)error;
    running_scan = scan;
    return true;
}

void *__wrap_requests_decode(struct requests *requests, struct rpc_call *call,
                             const ProtobufCMessageDescriptor *descriptor, struct bytes message)
{
    (void)requests;
    (void)call;
    (void)descriptor;
    (void)message;
    return &latest.request;
}

void __wrap_requests_reply(struct rpc_call *call, const ProtobufCMessage *response)
{
    (void)call;
    latest.violations = ((const Holdfast__V1__VerifyResponse *)response)->violation_count;
}

void __wrap_rpc_call_fail(struct rpc_call *call, enum rpc_status status, const char *format, ...)
{
    (void)call;
    (void)format;
    latest.status = status;
}

void __wrap_rpc_call_set_cancelled(struct rpc_call *call,
                                   void (*cancelled)(void *context, struct rpc_call *call),
                                   void *context)
{
    (void)call;
    latest.cancel = cancelled;
    latest.context = context;
}
/* NOLINTEND(bugprone-reserved-identifier) */

static void call_verify(uint64_t at_index)
{
    latest = (struct scripted_call){.request.at_index = at_index};
    cluster_service_verify(&service, (struct rpc_call *)&latest, BYTES_LITERAL(""));
}

/* Starts a verification, and cancels its call when only the disk scan is still running. */
static void cancel_after_audit(uint64_t at_index)
{
    call_verify(at_index);
    WORLD_UNTIL(world, 60000, core->waiting_audit == NULL && !core->is_auditing);
    latest.cancel(latest.context, (struct rpc_call *)&latest);
}

static void end_scan(enum check_result result)
{
    running_scan->plan.count = 0;
    running_scan->result = result;
    running_scan->on_step(running_scan);
}

static int start_node(void **state)
{
    (void)state;
    static const struct node_options options;
    static const struct peers peers = {.options = &options};
    static struct requests requests = {.peers = &peers};
    world = world_new(1);
    assert_true(world_start(world, 1));
    WORLD_UNTIL(world, 5000, world_leader(world) == 1);
    core = &world->nodes[1].core;
    requests.core = core;
    service = (struct verify_service){.requests = &requests};
    return 0;
}

static int free_node(void **state)
{
    (void)state;
    world_free(world);
    return 0;
}

static void a_verification_whose_audit_never_began_is_resumed(void **state)
{
    (void)state;
    const uint64_t unreachable_index = 1000000;
    cancel_after_audit(unreachable_index);
    call_verify(unreachable_index + 1);
    assert_int_equal(latest.status, RPC_RESOURCE_EXHAUSTED);
    call_verify(unreachable_index);
    end_scan(CHECK_DAMAGED);
    assert_int_equal(latest.status, RPC_OK);
    assert_int_equal(latest.violations, 1);
}

static void a_verification_of_the_current_state_is_resumed_after_a_write(void **state)
{
    (void)state;
    cancel_after_audit(0);
    uint64_t audited_index = core_applied_index(core);
    world_write(world, 1);
    WORLD_UNTIL(world, 5000, core_applied_index(core) > audited_index);
    call_verify(0);
    end_scan(CHECK_DAMAGED);
    assert_int_equal(latest.status, RPC_OK);
    assert_int_equal(latest.violations, 1);
}

static void a_kept_result_includes_damage_that_was_found_later(void **state)
{
    (void)state;
    uint64_t index = core_applied_index(core) + 5;
    cancel_after_audit(index);
    end_scan(CHECK_SOUND);
    damage_report(core, DAMAGE_MANIFEST_SLOT, DAMAGE_BY_SCAN, 0, "manifest", "wrong checksum");
    call_verify(index);
    assert_int_equal(latest.violations, 1);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(a_verification_whose_audit_never_began_is_resumed,
                                        start_node, free_node),
        cmocka_unit_test_setup_teardown(
            a_verification_of_the_current_state_is_resumed_after_a_write, start_node, free_node),
        cmocka_unit_test_setup_teardown(a_kept_result_includes_damage_that_was_found_later,
                                        start_node, free_node),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
