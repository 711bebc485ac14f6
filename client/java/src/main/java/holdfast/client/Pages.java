package holdfast.client;

import com.google.protobuf.Message;

import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Function;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * The items on all pages of a list. Each iteration starts from the request's page, and fetches a
 * page when it is needed. It throws a {@link HoldfastException} if a call fails, and a {@link
 * VerdictException} if the ledger refuses one.
 *
 * @param <T> the item type
 */
public final class Pages<T> implements Iterable<T> {
    private final String firstToken;
    private final Function<String, Page<T>> fetch;

    /** {@code nextToken} is null after the last page. */
    private record Page<T>(Iterator<T> items, String nextToken) {}

    /** {@code list} returns the page that has a given token. */
    <R extends Message> Pages(
            String firstToken,
            Function<String, R> list,
            Function<R, List<T>> items,
            Function<R, String> nextToken) {
        this.firstToken = firstToken;
        fetch =
                token -> {
                    R reply = list.apply(token);
                    if (Verdicts.verdictField(reply) != null) {
                        Verdicts.check(reply);
                    }
                    String next = nextToken.apply(reply);
                    return new Page<>(items.apply(reply).iterator(), next.isEmpty() ? null : next);
                };
    }

    @Override
    public Iterator<T> iterator() {
        return new Iterator<>() {
            private Page<T> page = new Page<>(Collections.emptyIterator(), firstToken);

            @Override
            public boolean hasNext() {
                while (!page.items.hasNext() && page.nextToken != null) { // any page may be empty
                    page = fetch.apply(page.nextToken);
                }
                return page.items.hasNext();
            }

            @Override
            public T next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                return page.items.next();
            }
        };
    }

    /**
     * Returns the items as a lazy stream.
     *
     * @return the stream
     */
    public Stream<T> stream() {
        return StreamSupport.stream(
                Spliterators.spliteratorUnknownSize(iterator(), Spliterator.ORDERED), false);
    }
}
