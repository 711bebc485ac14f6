import static org.junit.jupiter.api.Assertions.assertEquals;

import holdfast.client.LedgerClient;
import holdfast.client.Verdicts;
import holdfast.testing.HoldfastExtension;
import holdfast.v1.Line;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import java.util.List;

@ExtendWith(HoldfastExtension.class)
class ShopTest {
    private static List<Line> teapots(long quantity) {
        return List.of(Line.newBuilder().setSku("TEAPOT").setQuantity(quantity).build());
    }

    @Test
    void aRepeatedRefundRestocksOnce(LedgerClient ledger) {
        Verdicts.check(ledger.setOnHand("TEAPOT", 1, 10));
        Shop shop = new Shop(ledger);
        shop.hold("order-1", teapots(3));
        assertEquals("sold", shop.pay("order-1"));
        shop.refund("evt_1", "order-1", teapots(1));
        shop.refund("evt_1", "order-1", teapots(1));
        assertEquals(8, shop.available("TEAPOT"));
    }
}
