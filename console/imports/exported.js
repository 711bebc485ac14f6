// The column `exported` of an export of the inventory, and the merge that reduces such a file to its edited cells.
// cluster/files/exported_cell.h describes the cell, and cluster/commands/import/edits/edits.h the rules.
import { itemName } from "../items.js";
import { hasPreviousRules } from "../ledger_version.js";
import { warn } from "../notices.js";
import { counted } from "../words.js";
import { unitsIn } from "./file_lots.js";
import { movementsAfter } from "./later_movements.js";

/** @typedef {import('../messages.d.ts').Stock} Stock */
/** @typedef {import('./entries.js').Pair} Pair */
/** @typedef {import('./upload.js').LevelRow} LevelRow */
/** @typedef {import('./upload.js').Exported} Exported */
/** A row of an export whose stock level exists. @typedef {Pair & {stock: Stock, exported: Exported}} Merge */

const POLICIES = /** @type {const} */ (["lowStockThreshold", "safetyStock", "backorderLimit"]);
const MARKS = /** @type {const} */ (["damaged", "inspection"]);
/** The most rows that the node reads from an upload. */
const MAX_IMPORTED_ROWS = 10000;
export const OUTDATED = "the edited value has changed since the export";
export const AS_OF_ADVICE =
  "To apply such a quantity and keep the sales since then, import the file again, and set “Quantities as of” to the time at which it was right.";
/** Runs of headings that the exports of Inventory have, and other sheets do not. */
const EXPORT_HEADINGS = /,available,on_hand,reserved,|,kept_back,|,low_from,/;
const COMPUTED = "the column “Available” is computed and cannot be imported; edit “On hand” instead";
const FAULTS = {
  copied: "the row was exported for another stock level or lot",
  displaced: "the row's cell in the column “exported” is in another row",
  alteredSku: "the SKU differs from the exported one, and a spreadsheet may have changed it (see More options)",
  damaged: "the cell in the column “exported” is damaged",
};

/** @param {Stock} stock @param {string} [name] */
function exportedCell(stock, name = "") {
  const values = {
    sku: stock.sku,
    name,
    warehouse: stock.warehouse,
    created: Date.parse(stock.createdAt ?? ""),
    observed: Date.parse(stock.observedAt ?? ""),
    version: Number(stock.version),
    on_hand: stock.onHand,
    low_stock_threshold: stock.lowStockThreshold,
    safety_stock: stock.safetyStock,
    backorder_limit: stock.backorderLimit,
    damaged: stock.damaged,
    inspection: stock.inspection,
    retired: Number(stock.retired),
    shortfall: stock.shortfall,
    available: String(stock.available), // also 0, because only older exports lack it
  };
  return Object.entries(values)
    .filter(([, value]) => value)
    .map(([key, value]) => `${key}=${encodeURIComponent(value)}`)
    .join("&");
}

/** @type {import('../table.js').Column<Stock>} */
export const exportedColumn = {
  head: "exported",
  csvOnly: true,
  csvLast: true,
  value: (stock) => exportedCell(stock),
  asShown: [{ head: "exported", value: (stock) => exportedCell(stock, itemName(stock.sku)) }],
};

/** @param {Stock[]} exported */
export function warnIfNotImportable(exported) {
  if (exported.length > MAX_IMPORTED_ROWS) {
    warn(
      `This export is too large to be imported here again, where the limit is ${counted(MAX_IMPORTED_ROWS, "row")}. Keep only the rows that you edit, or use the command holdfast import.`,
    );
  }
}

/**
 * Without the column `exported`, each row of an export counts as edited, and undoes the sales since then.
 * @param {import('./upload.js').Reading} reading @param {Pair[]} pairs
 */
export function lostExportDoubt({ headings }, pairs) {
  const names = headings.map((heading) => heading.trim().toLowerCase().replaceAll(" ", "_"));
  const replaced = pairs.filter(
    ({ row, stock }) =>
      stock && !row.asOf && row.version === undefined && (row.onHand ?? stock.onHand) !== stock.onHand,
  );
  return (
    EXPORT_HEADINGS.test(`,${names.join()},`) &&
    !names.includes("exported") &&
    replaced.length > 0 &&
    `This file looks like an export without its column “exported”, so edited rows cannot be told from outdated ones. It replaces ${counted(replaced.length, "quantity", "quantities")}, which undoes the sales since the export. To keep those, restore the column, or enter the time of the export as “Quantities as of”.`
  );
}

/** Each quantity of a row, as its value in the file, in the export, and in the ledger at the file's time. @param {Merge} merge */
function quantitiesOf({ row, exported, stock, lots: now = [], unassigned = stock.onHand, later = [] }) {
  const { lots = [], onHand = exported.onHand } = row;
  const exportedInLots = lots.reduce((sum, lot) => sum + (lot.exported ?? 0), 0);
  const named = new Set(lots.map(({ lot }) => lot));
  const laterLots = later.flatMap((movement) => movement.lots);
  const laterTotal = later.reduce((sum, { onHandChange }) => sum + onHandChange, 0);
  const known = new Set([...now, ...laterLots].map(({ lot }) => lot));
  const unlisted = [...known].filter((lot) => row.lots && !named.has(lot)).map((lot) => ({ lot, quantity: 0 }));
  return {
    rest: {
      value: onHand - unitsIn(lots),
      exported: exported.onHand - exportedInLots,
      present: unassigned - laterTotal + (row.lots ? unitsIn(laterLots) : 0),
    },
    lots: [...lots, ...unlisted].map((/** @type {import('./upload.js').FileLot} */ stated) => ({
      stated,
      value: stated.quantity,
      exported: stated.exported ?? 0,
      present:
        unitsIn(now.filter(({ lot }) => lot === stated.lot)) -
        unitsIn(laterLots.filter(({ lot }) => lot === stated.lot)),
    })),
    marks: MARKS.map((part) => ({
      part,
      value: (row.statesMarks ? row[part] : undefined) ?? exported[part],
      exported: exported[part],
      present: stock[part],
    })),
  };
}

/**
 * The ledger adds the movements after a feed's time to its quantities, so the unedited ones must be sent without them.
 * @param {Pair[]} pairs with their lots
 */
export async function loadLaterMovements(pairs) {
  const reads = [];
  for (const pair of pairs) {
    const { stock, row } = pair;
    const { asOf, exported } = row;
    if (!stock || !asOf || !exported || exported.fault) {
      continue;
    }
    const { rest, lots, marks } = quantitiesOf({ ...pair, stock, exported });
    const keepsSome = row.lots !== undefined || rest.value === rest.exported;
    if (keepsSome && [rest, ...lots, ...marks].some((each) => each.value !== each.exported)) {
      reads.push(movementsAfter(stock, asOf, pair.lotsIndex).then((later) => (pair.later = later)));
    }
  }
  await Promise.all(reads);
}

/**
 * An earlier import of this edit may have been sold down to the exported value, and a shortfall grows at 0 on hand.
 * @param {Merge} merge
 */
function hasHiddenChange({ exported, stock }) {
  const wasSet = Date.parse(stock.observedAt ?? "") > Math.max(exported.observedMs, Date.parse(stock.createdAt ?? ""));
  return (wasSet && Number(stock.version) !== exported.version) || stock.shortfall !== exported.shortfall;
}

/** Returns the quantities to set, or why the edit is not applied. @param {Merge} merge @returns {Partial<LevelRow> | string} */
function mergeQuantities(merge) {
  const { row, exported, stock } = merge;
  const { rest, lots, marks } = quantitiesOf(merge);
  const retirement = {
    value: Number(row.retired ?? false),
    exported: Number(exported.retired),
    present: Number(stock.retired),
  };
  const edits = [rest, ...lots, ...marks, ...(row.asOf ? [] : [retirement])].filter(
    (each) => each.value !== each.exported && (row.asOf || each.value !== each.present),
  );
  if (!exported.isComplete) {
    return "some exported rows of the stock level are missing or repeated";
  }
  if (edits.length === 0) {
    return {};
  }
  const reactivates = !row.asOf && exported.retired && !row.retired;
  if (!row.asOf && row.retired && !exported.retired && !stock.retired) {
    return "the file marks the stock level as retired";
  }
  if (!row.asOf && stock.retired && !reactivates && hasPreviousRules()) {
    return "the stock level is retired";
  }
  const isHidden = [rest, ...lots].some((each) => edits.includes(each)) && hasHiddenChange(merge);
  if (!row.asOf && (isHidden || edits.some((each) => each.present !== each.exported))) {
    return OUTDATED;
  }
  const merged = (/** @type {typeof rest} */ each) => (each.value === each.exported ? each.present : each.value);
  if ([rest, ...lots].some((each) => merged(each) < 0)) {
    return "the edit would erase negative unassigned units or a shortfall";
  }
  const mergedLots = lots.map((each) => ({ ...each.stated, quantity: merged(each) }));
  const editedMarks = marks.filter((each) => edits.includes(each));
  return {
    onHand: merged(rest) + unitsIn(mergedLots),
    asOf: row.asOf,
    lots: row.lots && mergedLots,
    statesMarks: row.statesMarks,
    isEdited: true,
    reactivates,
    unsellable: row.unsellable?.isMarks && !exported.hasEditedMarks ? undefined : row.unsellable,
    ...Object.fromEntries(editedMarks.map(({ part, value }) => [part, value])),
  };
}

/** Returns the pair with only the edits to apply, and why others are not applied. @param {Pair} pair @returns {{pair: Pair, problems: string[]}} */
export function mergeEdits(pair) {
  const { row, stock } = pair;
  const { line, sku, warehouse, exported } = row;
  /** @type {LevelRow} */
  const edits = { line, sku, warehouse, policy: {} };
  if (exported?.hasEditedAvailable) {
    return { pair: { row: edits, stock }, problems: [COMPUTED] };
  }
  if (exported?.fault && (stock || !["copied", "displaced"].includes(exported.fault))) {
    return { pair: { row: edits, stock }, problems: [FAULTS[exported.fault]] };
  }
  if (!exported || !stock) {
    const isRestored = exported !== undefined && !exported.fault && !row.retired && !row.asOf;
    return { pair: isRestored ? { ...pair, row: { ...row, reactivates: true } } : pair, problems: [] };
  }
  const problems = new Set();
  const quantities = mergeQuantities({ ...pair, stock, exported });
  if (typeof quantities === "string") {
    problems.add(quantities);
  } else {
    Object.assign(edits, quantities);
  }
  for (const part of POLICIES) {
    const value = row.policy[part];
    if (value === undefined || value === exported.policy[part] || value === stock[part]) {
      continue;
    }
    if (row.asOf || stock[part] === exported.policy[part]) {
      edits.policy[part] = value;
    } else {
      problems.add(OUTDATED);
    }
  }
  if (exported.hasEditedMarks && !row.statesMarks) {
    problems.add("damaged and inspection units are applied only with “Read damaged and inspection units”");
  }
  if (exported.hasOtherEdits) {
    problems.add("a shortfall or a policy for lots cannot be imported");
  }
  return { pair: { row: edits, stock, lots: edits.lots && pair.lots }, problems: [...problems] };
}
