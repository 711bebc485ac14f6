// Turns the rows of a file into commands, each with its rows of the preview. What already matches the ledger gets none.
import { el } from "../dom.js";
import { itemLabel, readItems } from "../items.js";
import { newFlag } from "../ledger_version.js";
import { mayStock } from "../scope.js";
import { shift, subject } from "../tasks/levels.js";
import { policyDifference, policyParts } from "../tasks/policies.js";
import { sellableWith } from "../tasks/stock.js";
import { counted, number } from "../words.js";
import { basisOf, expectedIndex } from "./basis.js";
import { lotChanges } from "./file_lots.js";
import { expectedOnHand } from "./later_movements.js";

/** @typedef {import('../forms/task_dialog.js').Change} Change */
/**
 * A row and its current stock level, if there is one.
 * @typedef {object} Pair
 * @property {import('./upload.js').LevelRow} row
 * @property {import('../messages.d.ts').Stock} [stock]
 * @property {import('../messages.d.ts').LotStock[]} [lots]
 * @property {number} [unassigned] read together with `lots`, at `lotsIndex`
 * @property {number} [lotsIndex]
 * @property {import('../messages.d.ts').HistoryRow[]} [later] the movements after a feed's time, for merging an export
 * @property {import('../messages.d.ts').HistoryRow[]} [since] those movements, for the preview
 */
/** `units` is the expected change of the quantity. @typedef {import('../calls.js').Step & {sku: string, warehouse?: number, line: number, units?: number, changes: Change[]}} Entry */
/** `omission` says which values of the file are not imported. @typedef {{entries: Entry[], omission: string | false}} Entries */

const MARKS = /** @type {const} */ ([
  ["damaged", "Damaged"],
  ["inspection", "In inspection"],
]);

/** As with the holdfast command, marks apply on request and to a new stock level. @param {Pair} pair */
const takesMarks = ({ row, stock }) => row.statesMarks === true || stock === undefined;

/** @param {Pair} pair */
function hasOmittedValues(pair) {
  const differs = (/** @type {'damaged' | 'inspection' | 'shortfall' | 'retired'} */ part) =>
    pair.row[part] !== undefined && pair.row[part] !== (pair.stock?.[part] ?? 0);
  return differs("shortfall") || differs("retired") || (!takesMarks(pair) && MARKS.some(([part]) => differs(part)));
}

/** @param {Pair} pair @param {number} onHand @param {object} common @returns {Entry} */
function quantityEntry(pair, onHand, common) {
  const { row, stock } = pair;
  const { sku, warehouse, line, asOf } = row;
  // Without a time, the quantity replaces the previewed one and no other, so a sale or a retirement since then stays.
  const guard = asOf
    ? { asOf }
    : {
        expectedVersion: stock?.version ?? 0,
        ...(stock && expectedIndex(stock)),
        force: sellableWith(stock, onHand) < (stock?.reserved ?? 0),
      };
  const marks = MARKS.filter(([part]) => takesMarks(pair) && row[part] !== undefined);
  const label = subject(row, "On hand");
  const units = expectedOnHand(pair) - (stock?.onHand ?? 0);
  const isKnown = !asOf || pair.since !== undefined;
  /** @type {Change[]} */
  const changes = [
    stock && isKnown
      ? shift(label, stock.onHand, units)
      : [label, stock ? number(stock.onHand) : "new", `${number(onHand)}${isKnown ? "" : ", and the later movements"}`],
    ...lotChanges(pair),
  ];
  for (const [part, text] of marks) {
    changes.push([subject(row, text), number(stock?.[part] ?? 0), number(row[part] ?? 0)]);
  }
  const stated = Object.fromEntries(marks.map(([part]) => [part, row[part]]));
  const lots = row.lots && {
    byLot: true,
    lots: row.lots.map(({ lot, quantity, expires, expiresAt }) => ({ lot, quantity, expires, expiresAt })),
  };
  const reactivate = newFlag(row.reactivates === true);
  const request = { sku, warehouse, onHand, ...common, ...guard, ...stated, ...lots, reactivate };
  /** @type {(keyof import('../messages.d.ts').Stock)[]} */
  const parts = ["version", "shortfall", "retired", ...marks.map(([part]) => part)];
  if (row.lots) {
    parts.push("observedAt");
  }
  const basis = "expectedLastIndex" in request ? basisOf(stock, parts) : undefined;
  return { method: "SetStock", request, sku, warehouse, line, units, changes, basis };
}

/** @param {Pair[]} pairs @param {{importId: string}} common fields of each SetStock @param {boolean} isFeed @returns {Entries} */
export function levelEntries(pairs, common, isFeed) {
  /** @type {Entry[]} */
  const entries = [];
  for (const pair of pairs) {
    const { sku, warehouse, line, onHand, asOf, policy } = pair.row;
    const changesMarks =
      takesMarks(pair) && MARKS.some(([part]) => (pair.row[part] ?? pair.stock?.[part]) !== pair.stock?.[part]);
    const isNeeded = asOf || pair.row.isEdited || changesMarks || lotChanges(pair).length > 0;
    if (onHand !== undefined && (onHand !== pair.stock?.onHand || isNeeded)) {
      entries.push(quantityEntry(pair, onHand, common));
    }
    const { fields, changes } = policyDifference(pair.row, pair.stock, policy);
    if (changes.length > 0) {
      const request = {
        sku,
        warehouse,
        importId: common.importId,
        ...fields,
        ...(!isFeed && expectedIndex(pair.stock)),
      };
      const parts = policyParts.map(({ part }) => part).filter((part) => part in fields);
      const basis = "expectedLastIndex" in request ? basisOf(pair.stock, parts) : undefined;
      entries.push({ method: "SetPolicy", request, sku, warehouse, line, changes, basis });
    }
  }
  const omitted = pairs.filter(hasOmittedValues).length;
  return {
    entries,
    omission:
      omitted > 0 &&
      `The damaged, inspection, shortfall or retired values of ${counted(omitted, "row")} are not imported. Change them on the page of each stock level.`,
  };
}

/** An export's name counts only if it was edited, or if the item has none. @param {import('./upload.js').ItemRow} row @param {string} [present] */
const keepsName = ({ exportedName }, present) =>
  exportedName !== undefined && Boolean(present) && present !== exportedName;

/** @param {import('./upload.js').ItemRow[]} rows @returns {Promise<Entries>} */
export async function itemEntries(rows) {
  const current = await readItems(rows.map(({ sku }) => sku).filter((sku) => mayStock(sku, 0)));
  let outdated = 0;
  const all = rows.flatMap((stated) => {
    const { sku, line } = stated;
    const present = current.get(sku)?.name;
    const row = keepsName(stated, present) ? { ...stated, name: undefined } : stated;
    outdated += Number(row !== stated && ![undefined, present, stated.exportedName].includes(stated.name));
    const parts = /** @type {const} */ (["name", "barcode"]).filter(
      (part) => row[part] !== undefined && row[part] !== current.get(sku)?.[part],
    );
    /** @type {Change[]} */
    const changes = parts.map((part) => [
      [itemLabel(sku), el("small", {}, part === "name" ? "Name" : "Barcode")],
      current.get(sku)?.[part],
      row[part],
    ]);
    const request = { sku, ...Object.fromEntries(parts.map((part) => [part, row[part]])) };
    return parts.length > 0 ? [{ method: "PutItem", request, sku, line, changes }] : [];
  });
  // One denied command would deny the whole batch.
  const entries = all.filter(({ sku }) => mayStock(sku, 0));
  const denied = all.length - entries.length;
  return {
    entries,
    omission: [
      denied > 0 &&
        `The names and barcodes of ${counted(denied, "SKU")} are not imported, because that needs the role stock for all warehouses.`,
      outdated > 0 &&
        `The edited names of ${counted(outdated, "SKU")} are not imported, because they have changed since the export.`,
    ]
      .filter(Boolean)
      .join(" "),
  };
}
