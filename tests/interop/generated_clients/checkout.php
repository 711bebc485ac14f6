<?php
// A checkout against a node. Prints what it reads as JSON.
require __DIR__ . '/autoload.php';

use OpenAPI\Client\{Api, ApiException, Model, ObjectSerializer};

ObjectSerializer::setDateTimeFormat(DATE_RFC3339_EXTENDED);
$ledger = new Api\LedgerApi(null, configuration());
$lines = fn (int $quantity) => [new Model\LineInput(['sku' => 'TEAPOT', 'quantity' => $quantity])];

$ledger->setStock(new Model\SetStockRequest(['sku' => 'TEAPOT', 'on_hand' => 5000000010, 'request_id' => 'set']));
$ledger->reserve(new Model\ReserveRequest(['order_id' => 'order', 'lines' => $lines(3), 'ttl' => '900s']));
$read['sale'] = $ledger->deduct(new Model\DeductRequest(['order_id' => 'order', 'request_id' => 'pay']))->getVerdict();
try {
    $ledger->reserve(new Model\ReserveRequest(['order_id' => 'large', 'lines' => $lines(6000000000)]));
} catch (ApiException $refusal) {
    $read['refusal'] = json_decode($refusal->getResponseBody())->verdict;
}
$read['total'] = $ledger->sumStock(new Model\SumStockRequest(['skus' => ['TEAPOT']]))->getSums()[0]->getOnHand();
$read['node'] = (new Api\ClusterApi(null, configuration()))->status(new stdClass())->getNodeId();

// With whole seconds, this sale would usually precede the SetStock.
$ledger->setStock(new Model\SetStockRequest(['sku' => 'TEAPOT', 'on_hand' => 10, 'request_id' => 'recount']));
$sale = new Model\DeductNowRequest(['order_id' => 'till', 'lines' => $lines(3), 'occurred_at' => new DateTime('+2 msec')]);
$ledger->deductNow($sale);
$read['left'] = $ledger->getStock(new Model\GetStockRequest(['sku' => 'TEAPOT']))->getStock()->getOnHand();
echo json_encode($read);
