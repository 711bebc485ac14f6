package holdfast.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;

import holdfast.client.HoldfastException.Reason;
import holdfast.v1.BatchGetStockResponse;
import holdfast.v1.CheckStockResponse;
import holdfast.v1.CommandResult;
import holdfast.v1.ExecuteResponse;
import holdfast.v1.FailedLine;
import holdfast.v1.GetStockResponse;
import holdfast.v1.Line;
import holdfast.v1.ListHistoryRequest;
import holdfast.v1.ListHistoryResponse;
import holdfast.v1.ListStockRequest;
import holdfast.v1.ListStockResponse;
import holdfast.v1.ReturnOrderRequest;
import holdfast.v1.SetStockRequest;
import holdfast.v1.Stock;
import holdfast.v1.StockSum;
import holdfast.v1.SumStockResponse;
import holdfast.v1.Verdict;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

class HelpersTest {
    private static CommandResult result(Verdict verdict, String message) {
        return CommandResult.newBuilder().setVerdict(verdict).setMessage(message).build();
    }

    private static ExecuteResponse batch(CommandResult... results) {
        return ExecuteResponse.newBuilder().addAllResults(List.of(results)).build();
    }

    private static void assertRefused(String message, Message reply) {
        VerdictException refusal =
                assertThrows(VerdictException.class, () -> Verdicts.check(reply));
        assertEquals(message, refusal.getMessage());
        assertEquals(message.split(":")[0], Verdicts.name(reply));
        assertSame(reply, refusal.reply());
        assertFalse(Verdicts.ok(reply));
    }

    @Test
    void checkAcceptsWhatWasNotRefused() {
        CommandResult ok = result(Verdict.OK, "");
        for (Message reply :
                List.of(
                        ok,
                        ok.toBuilder().addFailedLines(FailedLine.getDefaultInstance()).build(),
                        batch(ok, ok),
                        ListStockResponse.newBuilder().addStocks(Stock.newBuilder()).build(),
                        CheckStockResponse.newBuilder().setAvailable(true).build())) {
            assertSame(reply, Verdicts.check(reply));
            assertTrue(Verdicts.ok(reply));
        }
    }

    @Test
    void checkFindsEveryRefusal() {
        CommandResult few = result(Verdict.INSUFFICIENT_STOCK, "too few");
        CommandResult collateral = result(Verdict.BATCH_REFUSED, "");
        Verdict unknown = Verdict.SKU_NOT_FOUND;
        GetStockResponse stock = GetStockResponse.newBuilder().setVerdict(unknown).build();
        StockSum sum = StockSum.newBuilder().setVerdict(unknown).build();
        FailedLine line =
                FailedLine.newBuilder().setSku("A").setRequested(2).setReason(unknown).build();
        assertRefused("INSUFFICIENT_STOCK: too few", few);
        assertRefused("INSUFFICIENT_STOCK: too few", batch(collateral, few, collateral));
        assertRefused("SKU_NOT_FOUND", stock);
        assertRefused("SKU_NOT_FOUND", BatchGetStockResponse.newBuilder().addStocks(stock).build());
        assertRefused("SKU_NOT_FOUND", SumStockResponse.newBuilder().addSums(sum).build());
        assertRefused(
                "SKU_NOT_FOUND: A: 2 requested, 0 available",
                CheckStockResponse.newBuilder().addFailedLines(line).build());
        assertRefused("999", CommandResult.newBuilder().setVerdictValue(999).build());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "deduct",
                "release",
                "returnOrder",
                "receiveTransfer",
                "openCount",
                "postCount"
            })
    void explicitFormsRejectTheOtherMeaning(String name) throws Exception {
        String capitalized = Character.toUpperCase(name.charAt(0)) + name.substring(1);
        Class<?> type = Class.forName("holdfast.v1." + capitalized + "Request");
        Message without = (Message) type.getMethod("getDefaultInstance").invoke(null);
        Message with =
                without.toBuilder()
                        .addRepeatedField(
                                without.getDescriptorForType().findFieldByName("lines"),
                                Line.getDefaultInstance())
                        .build();
        Method all = LedgerClient.class.getMethod(name + "All", type);
        Method lines = LedgerClient.class.getMethod(name + "Lines", type);
        for (Throwable rejected : List.of(failureOf(all, with), failureOf(lines, without))) {
            assertEquals(
                    Reason.INVALID, assertInstanceOf(HoldfastException.class, rejected).reason());
        }
        for (Throwable sent : List.of(failureOf(all, without), failureOf(lines, with))) {
            assertEquals(
                    name, assertInstanceOf(UnsupportedOperationException.class, sent).getMessage());
        }
    }

    @Test
    void returnOrderAllSaysAll() {
        LedgerClient fake =
                new LedgerClient() {
                    @Override
                    public CommandResult returnOrder(ReturnOrderRequest request) {
                        return CommandResult.newBuilder().setExisted(request.getAll()).build();
                    }
                };
        assertTrue(fake.returnOrderAll(ReturnOrderRequest.getDefaultInstance()).getExisted());
    }

    /** Calls a fake that implements no method. */
    private static Throwable failureOf(Method method, Message request) {
        LedgerClient fake = new LedgerClient() {};
        return assertThrows(InvocationTargetException.class, () -> method.invoke(fake, request))
                .getCause();
    }

    @Test
    void everyFormOfACallReachesAFake() {
        List<SetStockRequest> seen = new ArrayList<>();
        LedgerClient fake =
                new LedgerClient() {
                    @Override
                    public CommandResult setStock(SetStockRequest request) {
                        seen.add(request);
                        return result(Verdict.OK, "");
                    }
                };
        SetStockRequest more = SetStockRequest.newBuilder().setReason("COUNT").build();
        SetStockRequest whole = more.toBuilder().setSku("A").setWarehouse(2).setOnHand(7).build();
        fake.setOnHand("A", 2, 7, more);
        fake.setStock(whole, Duration.ofSeconds(1));
        assertTrue(Verdicts.ok(fake.setStockAsync(whole, Duration.ofSeconds(1)).join()));
        assertThrows(HoldfastException.class, () -> fake.setOnHand("A", 2, 0, whole));
        assertEquals(List.of(whole, whole, whole), seen);
    }

    private static ListStockResponse page(String next, String... skus) {
        ListStockResponse.Builder page = ListStockResponse.newBuilder().setNextPageToken(next);
        List.of(skus).forEach(sku -> page.addStocksBuilder().setSku(sku));
        return page.build();
    }

    @Test
    void anIteratorFollowsPagesLazily() {
        Map<String, ListStockResponse> pages =
                Map.of("", page("1", "A", "B"), "1", page("2"), "2", page("", "C"));
        List<String> tokens = new ArrayList<>();
        LedgerClient fake =
                new LedgerClient() {
                    @Override
                    public ListStockResponse listStock(ListStockRequest request) {
                        assertEquals(2, request.getPageSize());
                        tokens.add(request.getPageToken());
                        return pages.get(request.getPageToken());
                    }
                };
        Pages<Stock> stocks =
                fake.listStockIter(ListStockRequest.newBuilder().setPageSize(2).build());
        assertEquals("A", stocks.iterator().next().getSku());
        assertEquals(List.of(""), tokens);
        assertEquals("ABC", stocks.stream().map(Stock::getSku).collect(Collectors.joining()));
        assertEquals(List.of("", "", "1", "2"), tokens);
    }

    @Test
    void anIteratorThrowsARefusal() {
        LedgerClient fake =
                new LedgerClient() {
                    @Override
                    public ListHistoryResponse listHistory(ListHistoryRequest request) {
                        return ListHistoryResponse.newBuilder()
                                .setVerdict(Verdict.ORDER_NOT_FOUND)
                                .build();
                    }
                };
        Pages<?> rows = fake.listHistoryIter(ListHistoryRequest.getDefaultInstance());
        assertEquals(
                Verdict.ORDER_NOT_FOUND,
                assertThrows(VerdictException.class, rows.iterator()::hasNext).verdict());
    }
}
