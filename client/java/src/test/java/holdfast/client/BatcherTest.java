package holdfast.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import holdfast.client.HoldfastException.Reason;
import holdfast.client.ScriptedNode.Received;
import holdfast.v1.BatchGetStockRequest;
import holdfast.v1.CommandResult;
import holdfast.v1.Consistency;
import holdfast.v1.ExecuteRequest;
import holdfast.v1.ExecuteResponse;
import holdfast.v1.GetStockRequest;
import holdfast.v1.GetStockResponse;
import holdfast.v1.ReserveRequest;

import io.grpc.Status;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/** In these tests, attempts wait until the test frees a slot. */
@Timeout(120)
class BatcherTest {
    private ScriptedNode node;
    private HoldfastClient client;

    @BeforeEach
    void start() throws IOException {
        node = new ScriptedNode();
    }

    @AfterEach
    void stop() {
        client.close();
        node.close();
    }

    private void open(Consumer<HoldfastClient.Builder> configure) throws Exception {
        HoldfastClient.Builder builder = node.client();
        builder.batchWaitNs = pacer -> TimeUnit.HOURS.toNanos(1);
        configure.accept(builder);
        client = builder.build();
        PendingCall<CommandResult> first = reserve("first"); // its reply shows no rate limit
        node.next().answer();
        first.get();
    }

    /** Opens a client and occupies both slots. Returns one of the requests. */
    private Received openAndFill() throws Exception {
        open(builder -> {});
        return fill();
    }

    /** Also shows that the first calls do not wait. */
    private Received fill() throws InterruptedException {
        Received last = null;
        for (int i = 0; i < Pacer.UNBATCHED_CALLS; i++) {
            reserve("in-flight");
            last = single();
        }
        return last;
    }

    private static ReserveRequest.Builder order(String id) {
        return ReserveRequest.newBuilder().setOrderId(id);
    }

    private PendingCall<CommandResult> reserve(String id) {
        return client.reserveAsync(order(id).build());
    }

    private Received single() throws InterruptedException {
        Received next = node.next();
        assertInstanceOf(ReserveRequest.class, next.request);
        return next;
    }

    private Received batchOf(int count) throws InterruptedException {
        Received next = node.next();
        assertEquals(
                count, assertInstanceOf(ExecuteRequest.class, next.request).getCommandsCount());
        return next;
    }

    private static HoldfastException failure(Future<?> call, Reason reason) {
        Throwable cause = assertThrows(Exception.class, call::get);
        while (!(cause instanceof HoldfastException)) {
            cause = cause.getCause();
        }
        assertEquals(reason, ((HoldfastException) cause).reason());
        return (HoldfastException) cause;
    }

    @Test
    void waitingCommandsShareARequestAndKeepTheirIdentity() throws Exception {
        Received slot = openAndFill();
        PendingCall<CommandResult> a = reserve("a");
        PendingCall<CommandResult> b = client.reserveAsync(order("b").setRequestId("id").build());
        Future<CommandResult> blocking =
                CompletableFuture.supplyAsync(() -> client.reserve(order("c").build()));
        while (client.nodes.batcher.waiting() < 3) {
            Thread.sleep(1);
        }
        slot.answer();
        Received batch = batchOf(3);
        batch.answer();
        assertEquals("a", a.get().getMessage());
        assertEquals("b", b.get().getMessage());
        assertEquals("c", blocking.get().getMessage());
        List<ReserveRequest> sent = batch.reserves();
        assertEquals(List.of(a.request(), b.request()), sent.subList(0, 2));
        assertNotEquals(sent.get(0).getRequestId(), sent.get(2).getRequestId());
        assertFalse(sent.get(0).getResent());
        assertTrue(sent.get(1).getResent());
        assertEquals(
                ExecuteRequest.getDefaultInstance(),
                ((ExecuteRequest) batch.request).toBuilder().clearCommands().build());
    }

    @Test
    void aWaitingCallIsSentWhenItsWaitEnds() throws Exception {
        open(builder -> builder.batchWaitNs = Pacer::waitNs);
        fill();
        PendingCall<CommandResult> call = reserve("a");
        batchOf(1).answer();
        assertEquals("a", call.get().getMessage());
    }

    @Test
    void aBatchWithoutResultsIsRetriedWithTheSameIds() throws Exception {
        Received slot = openAndFill();
        List<PendingCall<CommandResult>> calls = List.of(reserve("a"), reserve("b"));
        slot.answer();
        Received batch = batchOf(2);
        batch.reply(ExecuteResponse.getDefaultInstance());
        List<Received> retries = List.of(single(), single());
        for (Received retry : retries) {
            ReserveRequest again = retry.reserves().get(0);
            assertTrue(again.getResent());
            assertTrue(batch.reserves().contains(again.toBuilder().clearResent().build()));
            retry.answer();
        }
        assertEquals("a", calls.get(0).get().getMessage());
        assertEquals("b", calls.get(1).get().getMessage());
    }

    @Test
    void aRefusedBatchIsSplit() throws Exception {
        Received slot = openAndFill();
        PendingCall<CommandResult> good = reserve("good");
        PendingCall<CommandResult> bad = reserve("bad");
        slot.answer();
        batchOf(2).fail(Status.INVALID_ARGUMENT);
        for (Received each : List.of(single(), single())) {
            if (each.reserves().get(0).getOrderId().equals("bad")) {
                each.fail(Status.INVALID_ARGUMENT);
            } else {
                each.answer();
            }
        }
        assertEquals("good", good.get().getMessage());
        assertFalse(failure(bad, Reason.INVALID).mayHaveBeenExecuted());
    }

    @Test
    void cancellationAffectsOnlyItsOwnCall() throws Exception {
        Received slot = openAndFill();
        PendingCall<CommandResult> unsent = reserve("a");
        PendingCall<CommandResult> sent = reserve("b");
        PendingCall<CommandResult> other = reserve("c");
        unsent.cancel(true);
        assertFalse(failure(unsent, Reason.CANCELLED).mayHaveBeenExecuted());
        slot.answer();
        Received batch = batchOf(2);
        sent.cancel(true);
        assertTrue(failure(sent, Reason.CANCELLED).mayHaveBeenExecuted());
        batch.answer();
        assertEquals("c", other.get().getMessage());
    }

    @Test
    void aBatchIsCancelledWithItsLastCallAndFreesItsSlot() throws Exception {
        Received slot = openAndFill();
        List<PendingCall<CommandResult>> calls = List.of(reserve("a"), reserve("b"));
        slot.answer();
        Received batch = batchOf(2);
        reserve("next");
        calls.forEach(call -> call.cancel(true));
        batch.cancelled.get();
        batchOf(1);
    }

    @Test
    void aDeadlineAffectsOnlyItsOwnCall() throws Exception {
        Received slot = openAndFill();
        PendingCall<CommandResult> patient = reserve("patient");
        PendingCall<CommandResult> brief =
                client.reserveAsync(order("brief").build(), Duration.ofMillis(500));
        slot.answer();
        Received batch = node.next();
        while (!(batch.request instanceof ExecuteRequest)) { // a stall left it no time to wait
            batch = node.next();
        }
        // Unless the machine stalled for its whole timeout, the brief call is in the batch.
        if (batch.reserves().size() == 2) {
            failure(brief, Reason.OUTCOME_UNKNOWN);
        }
        assertThrows(Exception.class, brief::get);
        assertFalse(patient.isDone());
        batch.answer();
        assertEquals("patient", patient.get().getMessage());
    }

    @Test
    void aBlockingCallbackDoesNotDelayOtherCalls() throws Exception {
        Received slot = openAndFill();
        PendingCall<CommandResult> first = reserve("a");
        PendingCall<CommandResult> second = reserve("b");
        CompletableFuture<CommandResult> waitsForSecond = first.thenApply(result -> second.join());
        slot.answer();
        batchOf(2).answer();
        assertEquals("b", waitsForSecond.get().getMessage());
    }

    @Test
    void closeEndsBatchedAndWaitingCalls() throws Exception {
        Received slot = openAndFill();
        PendingCall<CommandResult> sent = reserve("a");
        slot.answer();
        batchOf(1);
        PendingCall<CommandResult> unsent = reserve("b");
        client.close();
        assertTrue(failure(sent, Reason.CLOSED).mayHaveBeenExecuted());
        assertFalse(failure(unsent, Reason.CLOSED).mayHaveBeenExecuted());
    }

    @Test
    void batchesGrowWithTheCallsInFlightUpToAMaximum() throws Exception {
        openAndFill();
        for (int size : List.of(32, 32, 33, 50, 75, 112, 168, 252, Batcher.MAX_CALLS)) {
            for (int i = 0; i < size; i++) {
                reserve("small");
            }
            batchOf(size);
        }
    }

    @Test
    void callsWaitForTheBatchInFlight() throws Exception {
        open(builder -> {});
        PendingCall<CommandResult> first = reserve("first");
        Received slot = single();
        reserve("second");
        List.of("a", "b", "c").forEach(this::reserve);
        single().answer();
        Received batch = batchOf(3);
        reserve("d");
        slot.answer();
        first.get();
        reserve("e");
        batch.answer();
        batchOf(2);
    }

    @Test
    void aBatchDoesNotWaitForSmallerRequests() throws Exception {
        openAndFill();
        for (int i = 0; i < Pacer.MIN_OVERLAPPING + 3; i++) {
            reserve("small");
        }
        batchOf(Pacer.MIN_OVERLAPPING).answer();
        batchOf(3);
    }

    @Test
    void aBatchHasAMaximumSize() throws Exception {
        Received slot = openAndFill();
        for (int i = 0; i < 4; i++) {
            reserve("x".repeat(Batcher.MAX_BYTES / 3));
        }
        slot.answer();
        batchOf(2);
        batchOf(2);
    }

    @Test
    void onlyCallsWithTheSameTokenShareARequest() throws Exception {
        AtomicReference<String> token = new AtomicReference<>();
        open(builder -> builder.token(token::get));
        List<String> users = List.of("ann", "bob");
        List<Received> slots = new ArrayList<>();
        for (String user : users) {
            token.set(user);
            slots.add(fill());
            reserve(user);
            reserve(user);
        }
        for (String user : users) {
            slots.remove(0).answer();
            Received batch = batchOf(2);
            assertEquals("Bearer " + user, batch.headers.get(Attempt.key("authorization")));
            assertEquals(user, batch.reserves().get(1).getOrderId());
        }
    }

    @Test
    void tracedAndLargeCallsAreNotBatched() throws Exception {
        openAndFill();
        client.reserveAsync(order("traced").setTraceId("trace").build());
        single();
        reserve("x".repeat(Batcher.MAX_BYTES));
        single();
    }

    @Test
    void batchingCanBeTurnedOff() throws Exception {
        open(builder -> builder.batching(false));
        fill();
        fill();
    }

    @Test
    void aClientWithInterceptorsDoesNotBatch() throws Exception {
        open(builder -> builder.interceptors(InterceptorTest.before(() -> {})));
        assertNull(client.nodes.batcher);
        fill();
        fill();
    }

    @Test
    void aRateLimitedClientDoesNotBatch() throws Exception {
        open(builder -> {});
        PendingCall<CommandResult> call = reserve("a");
        Received limited = single();
        limited.replyHeaders.put(Attempt.key("holdfast-limited"), "1");
        limited.answer();
        call.get();
        fill();
        fill();
    }

    @Test
    void waitingReadsShareARequest() throws Exception {
        open(builder -> {});
        GetStockRequest read = GetStockRequest.newBuilder().setSku("A").setWarehouse(7).build();
        client.getStockAsync(read);
        client.getStockAsync(read);
        Received slot = node.next();
        node.next();
        client.getStockAsync(read.toBuilder().setMinLogIndex(1).build());
        client.getStockAsync(read.toBuilder().setConsistency(Consistency.STALE).build());
        GetStockRequest.Builder bounded = read.toBuilder();
        bounded.getMaxAgeBuilder().setSeconds(1);
        client.getStockAsync(bounded.build());
        assertInstanceOf(GetStockRequest.class, node.next().request);
        assertInstanceOf(GetStockRequest.class, node.next().request);
        assertInstanceOf(GetStockRequest.class, node.next().request);

        client.getStockAsync(read);
        Future<GetStockResponse> b = client.getStockAsync(read.toBuilder().setSku("B").build());
        slot.answer();
        Received batch = node.next();
        assertEquals(7, ((BatchGetStockRequest) batch.request).getKeys(1).getWarehouse());
        batch.answer();
        assertEquals("B", b.get().getStock().getSku());
        assertEquals(42, b.get().getLogIndex());
    }
}
