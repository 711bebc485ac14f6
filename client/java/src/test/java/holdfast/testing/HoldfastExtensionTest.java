package holdfast.testing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import holdfast.client.HoldfastClient;
import holdfast.client.LedgerClient;
import holdfast.client.Verdicts;
import holdfast.v1.GetStockRequest;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.extension.ExtendWith;

import java.util.List;

// So that the package can be installed from a checkout in which the node is not built.
@EnabledIfEnvironmentVariable(named = "HOLDFASTD", matches = ".+")
@ExtendWith(HoldfastExtension.class)
class HoldfastExtensionTest {
    @RepeatedTest(2)
    void eachTestHasAnEmptyNode(HoldfastClient client, LedgerClient ledger, TestNode node) {
        assertSame(client, ledger);
        GetStockRequest teapots = GetStockRequest.newBuilder().setSku("TEAPOT").build();
        assertEquals("SKU_NOT_FOUND", Verdicts.name(client.getStock(teapots)));
        Verdicts.check(client.setOnHand("TEAPOT", 1, 3));
        try (HoldfastClient other = HoldfastClient.open(node.address())) {
            assertEquals(3, other.getStock(teapots).getStock().getOnHand());
        }
    }

    @Test
    void aFailedStartIsReported() {
        String message =
                assertThrows(IllegalStateException.class, () -> TestNode.start("--no-such-option"))
                        .getMessage();
        assertTrue(message.contains("ended before it was ready"), message);
        System.setProperty("holdfastd", "/no/such/program");
        try {
            message = assertThrows(IllegalStateException.class, TestNode::start).getMessage();
        } finally {
            System.clearProperty("holdfastd");
        }
        assertTrue(message.contains("set HOLDFASTD"), message);
    }

    @AfterAll
    static void noNodeIsLeft() {
        assertEquals(List.of(), ProcessHandle.current().children().toList());
    }
}
