// What the pages and tasks for lots share: dates, reads and labels.
import { href } from "../address.js";
import { batched, keysOf } from "../batches.js";
import { readNow } from "../calls.js";
import { el } from "../dom.js";
import { Slip } from "../forms/fields.js";
import { groupBy } from "../imports/groups.js";
import { ledgerNow } from "../live.js";
import { readWhole } from "../paging.js";
import { keyText } from "../tasks/levels.js";
import { mayRead } from "../scope.js";
import { name, nameText } from "../words.js";

/** @typedef {import('../messages.d.ts').Lot} Lot */
/** @typedef {import('../messages.d.ts').LotStock} LotStock */
/** @typedef {import('../messages.d.ts').LotUnits} LotUnits */

export const DAY_MS = 86400000;
export const MAX_LOT_ROWS = 10000;

/** The request fields for a printed date, which ends at the next midnight in the browser's time zone. @param {string} expires YYYY-MM-DD, or empty */
export function expiryFields(expires) {
  if (expires === "") {
    return {};
  }
  const [year, month, day] = expires.split("-").map(Number);
  if (!(year >= 1970 && year <= 9999)) {
    throw new Slip(`The expiry date ${expires} is not valid. Enter the year with four digits.`);
  }
  return { expires, expiresAt: new Date(year, month - 1, day + 1).toISOString() };
}

/** @param {{expiresAt?: string}} lot */
export const hasExpired = ({ expiresAt }) => Date.parse(expiresAt ?? "") <= ledgerNow();

/** @param {LotStock | undefined} row */
export const isBlocked = (row) => row?.state === "EXPIRED" || row?.state === "RECALLED";

/** @param {{sku: string, lot: string}} key */
const lotId = ({ sku, lot }) => JSON.stringify([sku, lot]);

/** @param {object} request @returns {Promise<Lot[]>} */
const listLotsNow = async (request) =>
  /** @type {import('../messages.d.ts').ListLotsResponse} */ (await readNow("ListLots", request)).lots;

const readLotNow = batched(
  async (/** @type {{sku: string, lot: string}} */ key) => (await listLotsNow(key)).at(0),
  async (keys) => {
    const lots = new Map((await listLotsNow({ keys })).map((lot) => [lotId(lot), lot]));
    return keys.map((key) => lots.get(lotId(key)));
  },
  () => "",
);

/** Reads linearizably, which also brings this node up to date for readLotStock. @param {string} sku @param {string} lot */
export const lotNow = (sku, lot) => readLotNow({ sku, lot });

/** @typedef {{sku: string, warehouse?: number, lot?: string}} LotFilter */
/** `logIndex` is that of the state which was read. It can be absent if there are no rows. @typedef {{rows: LotStock[], logIndex?: number}} LevelLots */

/** @param {object} request @param {number} count @param {AbortSignal} [signal] */
async function listLotStock(request, count, signal) {
  /** @type {Map<string, number>} */
  const indexes = new Map();
  /** @param {import('../messages.d.ts').ListLotStockResponse} page */
  const onPage = ({ rows, logIndex }) => rows.forEach((row) => indexes.set(keyText(row), Number(logIndex)));
  /** @type {LotStock[]} */
  const rows = await readWhole("ListLotStock", "rows", request, count, signal, { onPage });
  return { rows, indexes };
}

/** @type {(filter: LotFilter, signal?: AbortSignal) => Promise<LevelLots>} */
export const readLevelLots = batched(
  async ({ sku, warehouse, lot }, signal) => {
    const { rows, indexes } = await listLotStock({ sku, warehouse, lot }, MAX_LOT_ROWS, signal);
    return { rows, logIndex: [...indexes.values()].at(0) };
  },
  async (filters, signal) => {
    const levels = filters.map(({ sku, warehouse = 0 }) => ({ sku, warehouse }));
    const { rows, indexes } = await listLotStock({ keys: keysOf(levels) }, levels.length * MAX_LOT_ROWS, signal);
    const byLevel = groupBy(rows, keyText);
    return filters.map(({ lot }, i) => ({
      rows: (byLevel.get(keyText(levels[i])) ?? []).filter((row) => !lot || row.lot === lot),
      logIndex: indexes.get(keyText(levels[i])),
    }));
  },
  ({ sku, warehouse = 0 }) => warehouse !== 0 && mayRead(sku, warehouse) && "",
);

/** @param {LotFilter} filter @param {AbortSignal} [signal] */
export const readLotStock = async (filter, signal) => (await readLevelLots(filter, signal)).rows;

/** @param {LotStock} row @returns {[text: string, look: '' | 'good' | 'warn' | 'bad']} */
export function statusOf(row) {
  if (row.lot === "") {
    return row.quantity < 0 ? ["needs a count by lot", "bad"] : ["lot unknown", ""];
  }
  if (isBlocked(row)) {
    return [row.recalled ? "blocked" : hasExpired(row) ? "expired" : "too close to expiry", "bad"];
  }
  return row.state === "SHORT_DATED" ? ["short-dated", "warn"] : ["available", "good"];
}

/** @param {{sku: string, lot: string}} key */
export const lotText = ({ sku, lot }) => `${nameText(lot)} of ${nameText(sku)}`;

/** @param {{sku: string, lot: string}} key */
export const lotLink = ({ sku, lot }) => el("a", { href: href(["lot", sku, lot]) }, name(lot));

/**
 * A column that lists the lots of a line or a history row. It is hidden if no row has any.
 * @template {{sku: string}} Row
 * @param {string} head
 * @param {(row: Row) => LotUnits[] | undefined} lotsOf
 * @param {(units: LotUnits) => (string | false)[]} describe
 * @returns {import('../table.js').Column<Row>}
 */
export function lotsColumn(head, lotsOf, describe) {
  /** @param {LotUnits} units */
  const detail = (units) => `: ${describe(units).filter(Boolean).join(", ") || 0}${units.assumed ? " (assumed)" : ""}`;
  /** @param {string} sku @param {LotUnits} units */
  const line = (sku, units) => el("div", {}, lotLink({ sku, lot: units.lot }), detail(units));
  return {
    head,
    csv: null,
    quiet: true,
    value: (row) => (lotsOf(row) ?? []).map((units) => units.lot + detail(units)).join("; "),
    show: (row) =>
      el(
        "div",
        { class: "lot-list" },
        lotsOf(row)?.map((units) => line(row.sku, units)),
      ),
  };
}
