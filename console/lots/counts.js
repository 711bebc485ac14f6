// The lots in a submission to a count.
import { Slip } from "../forms/fields.js";
import { levelsNow, unitsOf } from "../tasks/levels.js";
import { nameText } from "../words.js";
import { namedLots, previewLots, UNASSIGNED_CAUTION } from "./preview.js";
import { isBlocked, readLotStock } from "./records.js";

/** @typedef {import('../messages.d.ts').CountedLine} CountedLine */
/** @typedef {{sku: string, quantity: number, lots: import('./preview.js').EnteredLot[]}} EnteredLine */

/** @param {EnteredLine} line @param {number} warehouse @param {boolean} hasLots @param {CountedLine | undefined} addedTo */
async function previewLine({ sku, quantity, lots }, warehouse, hasLots, addedTo) {
  // An empty shelf has none of any lot.
  const byLot = lots.length > 0 || (quantity === 0 && (addedTo?.byLot ?? hasLots));
  if (addedTo && addedTo.byLot !== byLot) {
    throw new Slip(
      `${nameText(sku)} was counted ${byLot ? "without lots" : "by lot"} before. Count these units in the same way, or recount all of them and replace.`,
    );
  }
  if (!byLot) {
    const caution =
      hasLots &&
      `${nameText(sku)} is counted without lots, so only its units without a lot change. A total does not finish a date check.`;
    return { fields: {}, changes: [], cautions: [caution] };
  }
  const { changes, cautions } = await previewLots(
    lots.map((lot) => ({ ...lot, warehouse })),
    "count",
  );
  const listed = new Set([...lots, ...(addedTo?.lots ?? [])].map(({ lot }) => lot));
  const omitted = (await readLotStock({ sku, warehouse })).filter(({ lot }) => lot !== "" && !listed.has(lot));
  const blocked = omitted.filter(isBlocked).map(({ lot }) => nameText(lot));
  return {
    fields: { byLot, lots: namedLots(lots) },
    changes,
    cautions: [
      ...cautions,
      omitted.length > 0 &&
        `Lots of ${nameText(sku)} that were not counted, and that posting will empty: ${omitted.map(({ lot }) => nameText(lot)).join(", ")}.`,
      blocked.length > 0 &&
        quantity > 0 &&
        `List the blocked lots too, with 0 if they are gone: ${blocked.join(", ")}.`,
      quantity > unitsOf(lots) && `${nameText(sku)}: ${UNASSIGNED_CAUTION}`,
    ],
  };
}

/**
 * The request fields, preview rows and cautions for the lots of each line.
 * @param {EnteredLine[]} lines @param {number} warehouse
 * @param {Map<string, CountedLine>} addedTo the earlier submissions that are not replaced
 */
export async function previewCountedLots(lines, warehouse, addedTo) {
  const levels = await levelsNow(lines.map(({ sku }) => ({ sku, warehouse })));
  return Promise.all(
    lines.map((line, i) => previewLine(line, warehouse, levels[i]?.hasLots ?? false, addedTo.get(line.sku))),
  );
}
