// Fills an empty ledger with a small shop, so that a first visitor has something to try.
import { el } from "../dom.js";
import { openTask } from "../forms/task_dialog.js";
import { usualWarehouses } from "../forms/warehouse_field.js";
import { ledgerNow } from "../live.js";
import { counted, number } from "../words.js";

const DELIVERY_DUE_MS = 2 * 86400000;

const products = [
  { sku: "SAMPLE-TEAPOT", name: "Red teapot", barcode: "2000000000015", onHand: 40, sold: 12, low: 10 },
  { sku: "SAMPLE-MUG", name: "Stoneware mug", barcode: "2000000000022", onHand: 120, sold: 46, low: 20 },
  { sku: "SAMPLE-KETTLE", name: "Steel kettle", barcode: "2000000000039", onHand: 15, sold: 11, low: 5 },
  { sku: "SAMPLE-SENCHA", name: "Sencha, 100 g", barcode: "2000000000046", onHand: 30, sold: 30, low: 10 },
  { sku: "SAMPLE-ASSAM", name: "Assam, 250 g", barcode: "2000000000053", onHand: 80, sold: 21, low: 15 },
  { sku: "SAMPLE-TRAY", name: "Bamboo tray", barcode: "2000000000060", onHand: 25, sold: 3, low: 5 },
];

/** @param {number} warehouse @returns {import('../calls.js').Step[]} */
function sampleSteps(warehouse) {
  const [teapot, mug, kettle, sencha] = products.map(({ sku }) => sku);
  const order = [teapot, mug].map((sku) => ({ sku, warehouse, quantity: 2 }));
  const delivery = {
    transferId: "SAMPLE-PO-1",
    fromOutside: true,
    toWarehouse: warehouse,
    expectedAt: new Date(ledgerNow() + DELIVERY_DUE_MS).toISOString(),
    lines: [kettle, sencha].map((sku) => ({ sku, quantity: 24 })),
  };
  return [
    ...products.flatMap(({ sku, name, barcode, onHand, sold, low }, i) => [
      { method: "PutItem", request: { sku, name, barcode } },
      { method: "SetStock", request: { sku, warehouse, onHand, expectedVersion: 0 } },
      { method: "SetPolicy", request: { sku, warehouse, lowStockThreshold: low } },
      { method: "DeductNow", request: { orderId: `sample-${1001 + i}`, lines: [{ sku, warehouse, quantity: sold }] } },
    ]),
    { method: "Reserve", request: { orderId: `sample-${1001 + products.length}`, confirm: true, lines: order } },
    { method: "ShipTransfer", request: delivery },
  ];
}

export function loadSampleData() {
  openTask({
    title: "Load sample data",
    fields: [el("p", {}, `Adds ${products.length} products of a tea shop, some sales, a paid order and a delivery.`)],
    reasons: ["SAMPLE"],
    reason: "SAMPLE",
    plan: async () => ({
      steps: sampleSteps(usualWarehouses()[0]),
      words: `Add ${counted(products.length, "sample SKU")}`,
      heads: ["Sold", "On hand"],
      changes: products.map(({ sku, name, onHand, sold }) => [`${sku} ${name}`, number(sold), number(onHand - sold)]),
      cautions: [
        "The sample sales stay in the history and the reports. Do not load them into a ledger for real stock.",
      ],
      done: () => ["The sample data was loaded. Try receiving its delivery, or shipping its order."],
    }),
  });
}
