package holdfast.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import holdfast.client.AttemptEnd.Kind;
import holdfast.client.HoldfastException.Reason;
import holdfast.v1.AdjustStockRequest;
import holdfast.v1.Command;
import holdfast.v1.CommandResult;
import holdfast.v1.ExecuteRequest;
import holdfast.v1.ExecuteResponse;
import holdfast.v1.ListStockResponse;
import holdfast.v1.ReserveRequest;
import holdfast.v1.Verdict;
import io.grpc.Status;
import org.junit.jupiter.api.Test;

/** The rules that need neither time nor a node. */
class RulesTest {
    @Test
    void pausesDoubleAndAreDrawn() {
        assertEquals(10, Backoff.pauseMs(1, 0, 10_000, 0));
        assertEquals(5, Backoff.pauseMs(1, 0, 10_000, 0.999));
        assertEquals(80, Backoff.pauseMs(4, 0, 10_000, 0));
        assertEquals(500, Backoff.pauseMs(1_000_000, 0, 10_000, 0));
        assertEquals(250, Backoff.pauseMs(1_000_000, 0, 10_000, 0.999));
    }

    @Test
    void theLastAttemptHasTime() {
        assertEquals(70, Backoff.pauseMs(9, 0, 120, 0));
        assertEquals(0, Backoff.pauseMs(9, 0, Backoff.LAST_ATTEMPT_MS, 0));
    }

    @Test
    void anAttemptHasAQuarter() {
        assertEquals(2_500, Backoff.attemptMs(10_000));
        assertEquals(500, Backoff.attemptMs(1_000));
        assertEquals(300, Backoff.attemptMs(300));
    }

    private static Kind kind(Status status, boolean isMarked, boolean wasSent) {
        return AttemptEnd.of(status, isMarked, wasSent).kind;
    }

    @Test
    void onlyANodePromises() {
        assertEquals(Kind.NOT_EXECUTED, kind(Status.UNAVAILABLE, true, true));
        assertEquals(Kind.UNKNOWN, kind(Status.UNAVAILABLE, false, true));
        assertEquals(Kind.OVERLOADED, kind(Status.RESOURCE_EXHAUSTED, true, true));
        assertEquals(Kind.UNKNOWN, kind(Status.RESOURCE_EXHAUSTED, false, true));
        assertEquals(Kind.UNKNOWN, kind(Status.UNAVAILABLE.withDescription("no leader: nothing was executed"), false, true));
    }

    @Test
    void whatWasNotSentWasNotExecuted() {
        for (Status.Code code : new Status.Code[] {Status.Code.UNAVAILABLE, Status.Code.DEADLINE_EXCEEDED, Status.Code.INTERNAL}) {
            assertEquals(Kind.NOT_EXECUTED, kind(code.toStatus(), false, false));
            assertEquals(Kind.UNKNOWN, kind(code.toStatus(), false, true));
        }
    }

    @Test
    void refusalsHaveReasons() {
        assertEquals(Reason.INVALID, AttemptEnd.of(Status.INVALID_ARGUMENT, true, true).reason);
        assertEquals(Reason.DENIED, AttemptEnd.of(Status.UNAUTHENTICATED, true, true).reason);
        assertEquals(Reason.DENIED, AttemptEnd.of(Status.PERMISSION_DENIED, true, true).reason);
        assertEquals(Reason.UNSUPPORTED, AttemptEnd.of(Status.UNIMPLEMENTED, true, true).reason);
        assertEquals(Reason.REFUSED, AttemptEnd.of(Status.FAILED_PRECONDITION, true, true).reason);
        assertEquals(Kind.REFUSED, kind(Status.OUT_OF_RANGE, true, true));
    }

    @Test
    void aCommandGetsAnIdentityOnce() {
        ReserveRequest first = Requests.identified(ReserveRequest.newBuilder().setOrderId("o").build());
        assertEquals(32, first.getRequestId().length());
        assertTrue(first.hasRequestedAt());
        assertFalse(first.getResent());
        assertNotEquals(first.getRequestId(), Requests.identified(ReserveRequest.getDefaultInstance()).getRequestId());

        ReserveRequest again = Requests.identified(first); // its id may have been sent by somebody who is gone
        assertEquals(first.toBuilder().setResent(true).build(), again);
    }

    @Test
    void eachCommandOfABatchHasItsOwn() {
        Command command = Command.newBuilder().setAdjustStock(AdjustStockRequest.newBuilder().setSku("A")).build();
        ExecuteRequest batch = Requests.identified(ExecuteRequest.newBuilder().addCommands(command).addCommands(command).build());
        assertEquals("", batch.getRequestId());
        assertNotEquals("", batch.getCommands(0).getAdjustStock().getRequestId());
        assertNotEquals(batch.getCommands(0), batch.getCommands(1));
        assertTrue(Requests.resent(batch).getResent());

        ExecuteRequest atomic = Requests.identified(ExecuteRequest.newBuilder().addCommands(command).setAtomic(true).build());
        assertNotEquals("", atomic.getRequestId());
        assertEquals(command, atomic.getCommands(0));
    }

    @Test
    void aReplyWithoutAVerdictIsNone() {
        CommandResult done = CommandResult.newBuilder().setVerdict(Verdict.OK).build();
        ReserveRequest request = ReserveRequest.getDefaultInstance();
        assertNull(Replies.complaint(request, done));
        assertNull(Replies.complaint(request, CommandResult.newBuilder().setVerdictValue(999).build()));
        assertNull(Replies.complaint(request, ListStockResponse.getDefaultInstance()));
        assertNotNull(Replies.complaint(request, CommandResult.getDefaultInstance()));
        assertNotNull(Replies.complaint(request, null));

        ExecuteRequest batch = ExecuteRequest.newBuilder().addCommands(Command.getDefaultInstance()).build();
        assertNull(Replies.complaint(batch, ExecuteResponse.newBuilder().addResults(done).build()));
        assertNotNull(Replies.complaint(batch, ExecuteResponse.getDefaultInstance()));
        assertNotNull(Replies.complaint(batch, ExecuteResponse.newBuilder().addResults(CommandResult.getDefaultInstance()).build()));
    }
}
