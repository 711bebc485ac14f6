package holdfast.client;

import com.google.protobuf.Message;
import holdfast.client.HoldfastException.Reason;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The future result of a call. If there is no reply, it fails with a {@link HoldfastException}, which after a
 * cancellation is the cause of the {@link CancellationException}. Dependent actions may block.
 *
 * @param <R> the reply type
 */
public final class PendingCall<R extends Message> extends CompletableFuture<R> {
    private final Nodes.Ongoing call;
    private final Message request;

    PendingCall(Nodes.Ongoing call, Message request) {
        this.call = call;
        this.request = request;
        // Also where the program has completed it by itself, as orTimeout does.
        whenComplete((answer, failure) -> call.stop(Reason.CANCELLED));
    }

    /**
     * Returns the request as it is sent, with its {@code request_id} and {@code requested_at}.
     *
     * @return the request
     */
    public Message request() {
        return request;
    }

    /** Cancels the call immediately. The exception's cause reports whether a command may have been executed. */
    @Override
    public boolean cancel(boolean mayInterruptIfRunning) {
        call.stop(Reason.CANCELLED);
        return isCancelled();
    }

    @Override
    public R get() throws InterruptedException, ExecutionException {
        try {
            return super.get();
        } catch (CancellationException e) {
            throw unwrapped(e);
        }
    }

    @Override
    public R get(long timeout, TimeUnit unit) throws InterruptedException, ExecutionException, TimeoutException {
        try {
            return super.get(timeout, unit);
        } catch (CancellationException e) {
            throw unwrapped(e);
        }
    }

    @Override
    public R getNow(R valueIfAbsent) {
        try {
            return super.getNow(valueIfAbsent);
        } catch (CancellationException e) {
            throw unwrapped(e);
        }
    }

    @Override
    public R join() {
        try {
            return super.join();
        } catch (CancellationException e) {
            throw unwrapped(e);
        }
    }

    /** CompletableFuture wraps a cancellation in a second one, but callers expect the HoldfastException as the direct cause. */
    private static CancellationException unwrapped(CancellationException thrown) {
        return thrown.getCause() instanceof CancellationException original ? original : thrown;
    }

    boolean fail(HoldfastException failure) {
        if (failure.reason() != Reason.CANCELLED) {
            return completeExceptionally(failure);
        }
        CancellationException cancellation = new CancellationException(failure.getMessage());
        cancellation.initCause(failure);
        return completeExceptionally(cancellation);
    }

    /** Waits for it; a thread that is interrupted cancels it. */
    R await() {
        try {
            return get();
        } catch (InterruptedException e) {
            cancel(true);
            Thread.currentThread().interrupt();
        } catch (ExecutionException | CancellationException e) {
            // join says the same
        }
        try {
            return join();
        } catch (CompletionException | CancellationException e) {
            if (e.getCause() instanceof HoldfastException) {
                throw (HoldfastException) e.getCause().fillInStackTrace(); // whose call it was
            }
            throw e;
        }
    }
}
