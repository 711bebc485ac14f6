// What a recall cannot know: units that only an assumption took out of the lot, and orders that got units without a
// lot. The command line follows the same rules, in lot_doubts.c.
import { el } from "../dom.js";
import { Slip } from "../forms/fields.js";
import { openTask } from "../forms/task_dialog.js";
import { action } from "../page.js";
import { readAll } from "../paging.js";
import { mayStock } from "../scope.js";
import { levelNow, levelsNow, shift, subject, unitsOf } from "../tasks/levels.js";
import { warehouseName } from "../warehouse_names.js";
import { counted, nameText, number } from "../words.js";
import { lotLink, MAX_LOT_ROWS } from "./records.js";

/** @typedef {import('../messages.d.ts').HistoryRow} HistoryRow */
/** A lot in one stock level. Without `since`, the time of its arrival has been purged. @typedef {{sku: string, warehouse: number, lot: string, since?: string}} Place */
/** @typedef {Awaited<ReturnType<typeof readDoubts>>} Doubts */

/** The reason by which the history shows that marks are only a precaution. */
const CHECK_REASON = "RECALL_CHECK";

/** @param {number} value @param {number} maximum */
const within = (value, maximum) => Math.max(0, Math.min(value, maximum));

/** Of a departure. @param {HistoryRow} row */
export const unitsWithoutLot = (row) => unitsOf(row.lots) - row.onHandChange;

/** The units that left by assumption since a count last corrected the lot. @param {number} before @param {HistoryRow} row @param {import('../messages.d.ts').LotUnits} units */
function assumedAfter(before, { op }, { assumed, quantity }) {
  const amendsShipment = op === "TRANSFER_OUT" && quantity > 0;
  return op === "COUNT" ? 0 : (assumed && quantity < 0) || amendsShipment ? Math.max(0, before - quantity) : before;
}

/** @param {Place} place @param {AbortSignal} [signal] */
export async function readDoubts(place, signal) {
  const { sku, warehouse, lot, since } = place;
  /** @type {{rows: HistoryRow[], next: string}} */
  const { rows, next } = await readAll("ListHistory", "rows", { sku, warehouse, since }, MAX_LOT_ROWS, signal);
  const possible = [];
  let [quantity, assumed, marked, covered, sellable] = [0, 0, 0, 0, 0];
  for (const row of rows.filter(({ op }) => op !== "BLOCKED_SALE")) {
    if (row.op === "DEDUCT" && unitsWithoutLot(row) > 0 && (quantity > 0 || assumed > 0 || !since)) {
      possible.push(row);
    }
    for (const units of row.lots.filter((each) => each.lot === lot)) {
      quantity += units.quantity;
      assumed = assumedAfter(assumed, row, units);
    }
    const marks = row.reason === CHECK_REASON ? row.inspectionChange : 0;
    marked = within(marked + marks, row.inspectionAfter);
    // The trace id names the lot, so that the marks of one recall do not cover another.
    covered = within(covered + (!row.traceId || row.traceId === lot ? marks : 0), marked);
    sellable = row.onHandAfter - row.damagedAfter - row.inspectionAfter - row.blockedAfter;
  }
  return { place, possible, marked, unmarked: within(assumed - covered, sellable), isComplete: next === "" };
}

/** @param {Place} place @param {boolean} lifts */
function changeMarks(place, lifts) {
  const { sku, warehouse } = place;
  const [fromCondition, condition] = lifts ? ["INSPECTION", "SELLABLE"] : ["SELLABLE", "INSPECTION"];
  const traceId = lifts ? "" : place.lot;
  openTask({
    title: `${lifts ? "End the quarantine of" : "Quarantine"} ${nameText(sku)} in ${warehouseName(warehouse)}`,
    fields: [],
    reasons: [CHECK_REASON],
    reason: CHECK_REASON,
    async plan(data) {
      if (data.get("reason") !== CHECK_REASON) {
        throw new Slip(`Keep the reason ${CHECK_REASON}, by which quarantined units are recognized.`);
      }
      const stock = await levelNow({ sku, warehouse });
      const quantity = (await readDoubts(place))[lifts ? "marked" : "unmarked"];
      if (quantity === 0) {
        throw new Slip("No units are left to change.");
      }
      return {
        // `force` lets the marks take held units, and name no lot.
        steps: [
          {
            method: "MarkStock",
            request: { sku, warehouse, quantity, fromCondition, condition, traceId, force: true },
          },
        ],
        basis: String(quantity),
        words: `${lifts ? "Release" : "Quarantine"} ${counted(quantity, "unit")}`,
        changes: [shift(subject(place, "In inspection"), stock?.inspection ?? 0, lifts ? -quantity : quantity)],
        cautions: [
          lifts
            ? "Do this only after a count by lot was posted. Units of blocked lots stay off sale."
            : "Orders cannot ship these units. Count this SKU by lot next.",
        ],
        done: () => [`${nameText(sku)}: ${counted(quantity, "unit")} ${lifts ? "released" : "quarantined"}.`],
      };
    },
  });
}

/** What to do about a recalled lot in one stock level. @param {Doubts} doubts */
export function doubtNotices({ place, marked, unmarked, isComplete }) {
  /** @param {string} text @param {HTMLElement} [button] */
  const notice = (text, button) =>
    el(
      "p",
      { class: "caution" },
      `${warehouseName(place.warehouse)}: ${text} `,
      mayStock(place.sku, place.warehouse) && button,
    );
  if (!isComplete) {
    return [notice("the history is too long to check the assumed lots here. Run holdfast lot trace.")];
  }
  return [
    unmarked > 0 &&
      notice(
        `this lot left by assumption, so up to ${number(unmarked)} of the sellable units may be of this lot.`,
        action("Quarantine", "", () => changeMarks(place, false)),
      ),
    marked > 0 &&
      notice(
        `${counted(marked, "unit is", "units are")} in quarantine until you have counted by lot.`,
        action("End quarantine", "", () => changeMarks(place, true)),
      ),
  ];
}

/** For the notice of a posted count: links to the recalls whose quarantine it may end. @param {string[]} skus counted by lot @param {number} warehouse */
export async function quarantineLinks(skus, warehouse) {
  const links = [];
  for (const stock of await levelsNow(skus.map((sku) => ({ sku, warehouse })))) {
    if (stock?.inspection) {
      /** @type {{rows: import('../messages.d.ts').Lot[]}} */
      const { rows } = await readAll("ListLots", "lots", { sku: stock.sku, recalledOnly: true }, MAX_LOT_ROWS);
      const latest = rows.sort((a, b) => Date.parse(b.recalledAt ?? "") - Date.parse(a.recalledAt ?? "")).at(0);
      links.push(
        ...(latest ? [` To end a quarantine of ${nameText(stock.sku)}, open lot `, lotLink(latest), "."] : []),
      );
    }
  }
  return links;
}
