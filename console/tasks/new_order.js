// Creating an order: a hold, a confirmed order or an immediate sale.
import { href } from "../address.js";
import { CallError, readNow, unlessDenied } from "../calls.js";
import { el } from "../dom.js";
import { field, fieldRow, selectField, Slip, textOf, trimmedOf } from "../forms/fields.js";
import { LineEditor } from "../forms/lines.js";
import { channelDoubt } from "../forms/lookalikes.js";
import { termsFields, termsOf } from "../forms/order_terms.js";
import { openTask } from "../forms/task_dialog.js";
import { allWarehouses, warehouseField, warehouseOf } from "../forms/warehouse_field.js";
import { itemLabel, loadItems } from "../items.js";
import { namedLots, previewLots } from "../lots/preview.js";
import { warn } from "../notices.js";
import { Draft } from "../scanning/draft.js";
import { sellingWarehouses } from "../scope.js";
import { counted, name, nameText, number, word } from "../words.js";
import { levelsNow, subject, suggestId, unitsOf } from "./levels.js";
import { membersText, readPools } from "./pools.js";
import { quotasNow } from "./quotas.js";

/** @typedef {import('../forms/task_dialog.js').Plan} Plan */
/** @typedef {import('../messages.d.ts').FailedLine} FailedLine */
/** @typedef {import('../messages.d.ts').Line} Line */

const MAX_LINES_NAMED = 20;
const POOL_REFUSAL = "The warehouses of the pool cannot fill this order.";

/** @type {Record<string, {label: string, verb: string, result: string, method: string, confirm?: true}>} */
const KINDS = {
  hold: { label: "Hold until paid", verb: "Hold", result: "holds", method: "Reserve" },
  paid: { label: "Paid, to be shipped", verb: "Reserve", result: "holds", method: "Reserve", confirm: true },
  sale: { label: "Sold now", verb: "Sell", result: "has sold", method: "DeductNow" },
};

/** @param {string[]} texts */
const listText = (texts) => texts.slice(0, MAX_LINES_NAMED).join("; ") + (texts.length > MAX_LINES_NAMED ? "; …" : "");

/** @param {FailedLine} line */
function shortageText({ sku, reason, available, requested }) {
  switch (reason) {
    case "INSUFFICIENT_STOCK":
      return `${nameText(sku)}: only ${number(available)} of ${number(requested)} available`;
    case "LIMIT_EXCEEDED":
      return `${nameText(sku)}: the purchase limit allows ${number(available)} more`;
    default:
      return `${nameText(sku)}: ${word(reason)}`;
  }
}

/** What no warehouse of the pool can supply. The failed lines describe only its first warehouse. @param {import('../messages.d.ts').CheckStockResponse} check @returns {FailedLine[]} */
function poolShortages({ failedLines, shortages }) {
  const limited = failedLines.filter(({ reason }) => reason === "LIMIT_EXCEEDED");
  const others = shortages.filter(({ sku }) => !limited.some((line) => line.sku === sku));
  return [
    ...limited,
    ...others.map((each) => /** @type {FailedLine} */ ({ ...each, warehouse: 0, reason: "INSUFFICIENT_STOCK" })),
  ];
}

/** Names the lines of a partial order that were reduced or dropped. @param {Line[]} requested @param {Line[]} granted */
function reductions(requested, granted) {
  return requested.flatMap(({ sku, quantity }) => {
    const units = unitsOf(granted.filter((line) => line.sku === sku));
    return units < quantity ? `${nameText(sku)}: ${number(units)} of ${number(quantity)}` : [];
  });
}

/** @param {string} orderId */
async function requireUnusedId(orderId) {
  /** @type {import('../messages.d.ts').GetOrderResponse | undefined} */
  const existing = await unlessDenied(readNow("GetOrder", { orderId }));
  if (existing?.order) {
    throw new Slip(`The order ${nameText(orderId)} already exists. Choose another id.`);
  }
}

/** Names the quotas that keep units from this channel. @param {FailedLine[]} failed @param {string} [channel] */
async function quotaTexts(failed, channel) {
  const lines = failed.filter(({ reason }) => reason === "INSUFFICIENT_STOCK").slice(0, MAX_LINES_NAMED);
  const levels = await levelsNow(lines);
  const texts = [];
  for (const stock of levels.flatMap((level) => level ?? [])) {
    for (const quota of (await quotasNow(stock)).filter(({ active }) => active)) {
      const about = `The quota of ${nameText(stock.sku)} for ${nameText(quota.channel)}`;
      if (quota.channel === channel && quota.cap) {
        texts.push(`${about} allows only ${number(quota.share)} more.`);
      } else if (quota.channel !== channel && quota.share > 0) {
        texts.push(`${about} protects ${counted(quota.share, "unit")}.`);
      }
    }
  }
  return texts;
}

/** Proposes to split an order that its pool can fill only from several warehouses. @param {Line[]} lines @param {ReturnType<typeof termsOf>} terms */
async function splitTexts(lines, { placement, purchaseLimits }) {
  if (placement.pool === undefined || placement.splitLines) {
    return [];
  }
  /** @type {import('../messages.d.ts').CheckStockResponse} */
  const { available } = await readNow("CheckStock", { lines, ...placement, purchaseLimits, splitLines: true });
  return available ? ["No single warehouse of the pool has enough. Select “Split the order” under More options."] : [];
}

/** @param {Line[]} lines @param {ReturnType<typeof termsOf>} terms @param {{sku: string}[]} lots */
async function checkStock(lines, terms, lots) {
  /** @type {import('../messages.d.ts').CheckStockResponse} */
  let check;
  try {
    check = await readNow("CheckStock", { lines, ...terms.placement, purchaseLimits: terms.purchaseLimits });
  } catch (error) {
    const isInvalid = error instanceof CallError && error.code === "invalid_argument";
    throw isInvalid ? new Slip(`${error.message}.`) : error;
  }
  // A named lot may be short-dated, and so have units that are not available otherwise.
  const isRefused = (/** @type {FailedLine} */ { sku, reason }) =>
    reason === "LIMIT_EXCEEDED" || !lots.some((lot) => lot.sku === sku);
  if (check.failedLines.some(isRefused) && !terms.fill) {
    const short = terms.placement.pool ? poolShortages(check) : check.failedLines;
    const failed = check.failedLines.filter(({ sku }) => short.some((line) => line.sku === sku));
    const causes = [...(await splitTexts(lines, terms)), ...(await quotaTexts(failed, terms.placement.channel))];
    const lacks = short.length > 0 ? [`${listText([...new Set(short.map(shortageText))])}.`] : [];
    throw new Slip([...lacks, ...causes].join(" ") || POOL_REFUSAL);
  }
  return check;
}

/** @param {LineEditor} editor @param {FormData} data @returns {Promise<Plan>} */
async function planOrder(editor, data) {
  const orderId = trimmedOf(data, "id", "Order id");
  const { verb, result, method, confirm } = KINDS[textOf(data, "kind")];
  const terms = termsOf(data);
  const { placement, fill, purchaseLimits } = terms;
  const warehouse = placement.pool ? 0 : await warehouseOf(data, "warehouse");
  const { lines, lots } = await editor.movement(warehouse);
  if (lots.length > 0 && (placement.pool || fill)) {
    throw new Slip("An order with a pool or a partial fill cannot name lots. Remove the lots, or that option.");
  }
  const byLot = await previewLots(lots, "sell");
  await requireUnusedId(orderId);
  const check = await checkStock(lines, terms, lots);
  await loadItems(lines.map(({ sku }) => sku));
  const short = new Set(check.failedLines.map(({ sku }) => sku));
  const places = warehouse ? [warehouse] : [...new Set(check.placedLines.map((line) => line.warehouse))];
  const link = () => el("a", { href: href(["order", orderId]) }, name(orderId));
  return {
    steps: [
      { method, request: { orderId, lines, lots: namedLots(lots), confirm, ...placement, fill, purchaseLimits } },
    ],
    basis: "unused id", // the ledger would take a second, equal order for a retry
    doubts: [await channelDoubt(placement.channel)],
    warehouse: places[0] ?? 1,
    words: `${verb} ${fill ? "up to " : ""}${counted(unitsOf(lines), "unit")}`,
    heads: ["Available", "Order"],
    changes: [
      ...lines.map(
        ({ sku, quantity }) =>
          /** @type {import('../forms/task_dialog.js').Change} */ ([
            itemLabel(sku),
            short.has(sku) ? "not all" : "yes",
            number(quantity),
          ]),
      ),
      ...lots.map(
        (lot) =>
          /** @type {import('../forms/task_dialog.js').Change} */ ([
            subject(lot, `Lot ${nameText(lot.lot)}`),
            "",
            number(lot.quantity),
          ]),
      ),
      ...terms.changes,
      ["From", "", membersText(places) || "any warehouse of the pool"],
    ],
    cautions: [
      ...byLot.cautions,
      lots.length > 0 && method === "Reserve" && "The order pins these lots, so other orders cannot take those units.",
      fill !== undefined && "Units that are not granted are dropped from the order. They are not backordered.",
    ],
    done({ placedLines }) {
      const granted = fill ? placedLines : lines;
      const reduced = reductions(lines, granted);
      if (reduced.length > 0) {
        warn("Order ", link(), ` was granted only in part. ${listText(reduced)}.`);
      }
      return ["Order ", link(), ` ${result} ${counted(unitsOf(granted), "unit")}.`];
    },
    refused: ({ verdict, failedLines }) =>
      lots.length === 0 &&
      verdict !== "LOT_REQUIRED" &&
      failedLines.length > 0 &&
      (placement.pool && verdict !== "LIMIT_EXCEEDED"
        ? `${POOL_REFUSAL} Select Continue to see what is missing now.`
        : `Refused. ${listText(failedLines.map(shortageText))}.`),
  };
}

/** @param {string[]} pools */
function openForm(pools) {
  const editor = new LineEditor(new Draft("order", "New order", href(["orders"], { task: "order" })), {
    lots: "named",
  });
  /** @type {[string, string][]} */
  const kinds = Object.entries(KINDS).map(([kind, { label }]) => [kind, label]);
  const own = sellingWarehouses();
  const offered = own.length > 0 ? own : allWarehouses();
  const warehouse = warehouseField("Warehouse", "warehouse", undefined, offered);
  const terms = termsFields(own.length > 0 ? [] : pools); // a pool needs all warehouses
  const pool = /** @type {HTMLSelectElement | null} */ (terms.querySelector("[name=pool]"));
  pool?.addEventListener("input", () => (warehouse.hidden = pool.value !== ""));
  openTask({
    list: editor,
    title: "New order",
    wide: true,
    fields: [
      fieldRow(
        field("Order id", "id", { required: true, value: suggestId("order") }),
        selectField("Status", "kind", kinds),
        warehouse,
      ),
      editor.node,
      terms,
    ],
    reasons: ["ORDER", "PHONE_ORDER"],
    reason: "ORDER",
    plan: (data) => planOrder(editor, data),
  });
}

/** The page refreshes the pools in advance, so that the form opens at once and misses no scan. */
export function newOrderTask() {
  /** @type {string[]} */
  let pools = [];
  return {
    open: () => openForm(pools),
    /** @param {AbortSignal} signal */
    async refresh(signal) {
      pools = (await readPools(signal)).map(({ pool }) => pool);
    },
  };
}
