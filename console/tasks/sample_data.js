// Fills an empty ledger with a small shop, so that a first visitor has something to try.
import { el } from "../dom.js";
import { openTask } from "../forms/task_dialog.js";
import { proposedWarehouse } from "../forms/warehouse_field.js";
import { ledgerNow } from "../live.js";
import { counted, number } from "../words.js";

const DAY_MS = 86400000;
const DELIVERY_DUE_MS = 2 * DAY_MS;
/** The reorder report needs at least two weeks of sales. */
const SALES_DAYS = 28;

const products = [
  { sku: "SAMPLE-TEAPOT", name: "Red teapot", barcode: "2000000000015", onHand: 40, sold: 12, low: 10 },
  { sku: "SAMPLE-MUG", name: "Stoneware mug", barcode: "2000000000022", onHand: 120, sold: 46, low: 20 },
  { sku: "SAMPLE-KETTLE", name: "Steel kettle", barcode: "2000000000039", onHand: 15, sold: 11, low: 5 },
  { sku: "SAMPLE-SENCHA", name: "Sencha, 100 g", barcode: "2000000000046", onHand: 30, sold: 30, low: 10 },
  { sku: "SAMPLE-ASSAM", name: "Assam, 250 g", barcode: "2000000000053", onHand: 80, sold: 21, low: 15 },
  { sku: "SAMPLE-TRAY", name: "Bamboo tray", barcode: "2000000000060", onHand: 25, sold: 3, low: 5 },
];

/** @param {number} days */
const daysAgo = (days) => new Date(ledgerNow() - days * DAY_MS).toISOString();

/** One order for each day. Every seventh day is busier. @param {number} warehouse @returns {import('../calls.js').Step[]} */
function salesSteps(warehouse) {
  /** @param {number} days */
  const weight = (days) => days + 2 * Math.floor(days / 7);
  /** @param {number} sold @param {number} days */
  const soldWithin = (sold, days) => Math.round((sold * weight(days)) / weight(SALES_DAYS));
  return Array.from({ length: SALES_DAYS }, (_, day) => {
    const lines = products
      .map(({ sku, sold }) => ({ sku, warehouse, quantity: soldWithin(sold, day + 1) - soldWithin(sold, day) }))
      .filter(({ quantity }) => quantity > 0);
    const request = { orderId: `sample-${1001 + day}`, lines, occurredAt: daysAgo(SALES_DAYS - 1 - day) };
    return { method: "DeductNow", request };
  });
}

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
    ...products.flatMap(({ sku, name, barcode, onHand, low }) => [
      { method: "PutItem", request: { sku, name, barcode } },
      { method: "SetStock", request: { sku, warehouse, onHand, expectedVersion: 0, asOf: daysAgo(SALES_DAYS) } },
      { method: "SetPolicy", request: { sku, warehouse, lowStockThreshold: low } },
    ]),
    ...salesSteps(warehouse),
    { method: "Reserve", request: { orderId: `sample-${1001 + SALES_DAYS}`, confirm: true, lines: order } },
    { method: "ShipTransfer", request: delivery },
  ];
}

export function loadSampleData() {
  openTask({
    title: "Load sample data",
    fields: [
      el("p", {}, `Adds ${products.length} products of a tea shop, four weeks of sales, a paid order and a delivery.`),
    ],
    reasons: ["SAMPLE"],
    reason: "SAMPLE",
    plan: async () => ({
      steps: sampleSteps(proposedWarehouse()),
      basis: "", // the ledger refuses SKUs that exist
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
