<?php
// A checkout against a gateway. A third argument is the idempotency key of a restock that is sent twice.
require __DIR__ . '/autoload.php';

$shelf = new OpenAPI\Client\Api\ShelfInventoryApi(null, configuration());
$line = ['product_id' => 'TEAPOT', 'order_id' => 'order', 'quantity' => 3];

[$created, $status] = $shelf->pOSTInventoryWithHttpInfo(['product_id' => 'TEAPOT', 'initial_stock' => 5000000010]);
$shelf->pOSTInventoryReserve($line);
$shelf->pOSTInventoryDeduct($line);
for ($attempt = 0; $attempt < 2; $attempt++) {
    $shelf->pOSTInventoryRestock(['product_id' => 'TEAPOT', 'quantity' => 100], ...array_slice($argv, 3));
}
$total = $shelf->gETInventoryProductProductId('TEAPOT')->getTotalStock();
echo json_encode(['status' => $status, 'created' => $created['total_stock'] ?? null, 'total' => $total]);
