// Finds what would make a count wrong, although the ledger accepts it: units that move while they are counted, another
// count of the same SKUs, and a SKU that the count was not opened for.
import { href } from "../address.js";
import { unlessDenied } from "../calls.js";
import { Question } from "../forms/fields.js";
import { readAll } from "../paging.js";
import { occurredMs } from "../terms.js";
import { nameText, someOf, timeText } from "../words.js";
import { findCounts, findLines, skusOf } from "./count_reads.js";
import { levelsNow } from "./levels.js";

/** @typedef {import('../messages.d.ts').Count} Count */
/** @typedef {import('../messages.d.ts').HistoryRow} HistoryRow */
/** `from` and `until` are the times at which its first and last units were counted. @typedef {{sku: string, from: number, until: number}} Period */

const MAX_NAMED = 5;
/** These correct the quantity, and move no units. */
const CORRECTIONS = ["SET", "CORRECTION"];

/* ---- while a SKU is counted ---- */

/** Those whose stock level has changed since `from`. @template {{sku: string, from: number}} T @param {T[]} lines @param {number} warehouse */
async function changedSince(lines, warehouse) {
  const levels = await levelsNow(lines.map(({ sku }) => ({ sku, warehouse })));
  return lines.filter(({ from }, i) => Date.parse(levels[i]?.updatedAt ?? "") >= from);
}

/** A history that is too long to search counts as a movement. @param {Period} period @param {number} warehouse */
async function hasMoved({ sku, from, until }, warehouse) {
  let isCovered = false;
  /** A count that was posted meanwhile may have had the other shelves. @param {HistoryRow} row */
  const keep = (row) => {
    isCovered ||= Date.parse(row.time ?? "") > until;
    const isBetween = row.op === "COUNT" || (occurredMs(row) > from && occurredMs(row) <= until);
    return isBetween && row.onHandChange !== 0 && !CORRECTIONS.includes(row.op);
  };
  const request = { sku, warehouse, since: new Date(from).toISOString() };
  const { rows, next } = await readAll("ListHistory", "rows", request, 1, undefined, { keep, maxPages: 10 });
  return rows.length > 0 || (next !== "" && !isCovered);
}

/** The SKUs that a count has posted since their periods began. Without a difference, that leaves no history. @param {Period[]} periods @param {number} warehouse */
async function postedMeanwhile(periods, warehouse) {
  /** @param {Count} count */
  const begunBefore = (count) => periods.filter(({ from }) => from <= Date.parse(count.closedAt ?? ""));
  /** @param {Count} count */
  const keep = (count) =>
    count.warehouse === warehouse && Boolean(count.totals?.posted) && begunBefore(count).length > 0;
  const skus = [];
  for (const count of periods.length > 0 ? await findCounts(keep) : []) {
    const lines = await unlessDenied(
      findLines(count.countId, "COUNTED", new Set(begunBefore(count).map(({ sku }) => sku))),
    );
    skus.push(...(lines ?? []).filter(({ posted }) => posted).map(({ sku }) => sku));
  }
  return skus;
}

/**
 * The SKUs whose quantity may not be that of all shelves at one time: units moved during the counting, or another count
 * has posted the SKU, perhaps with its other shelves.
 * @param {Period[]} periods @param {number} warehouse
 */
export async function skusToRecount(periods, warehouse) {
  const changed = await changedSince(periods, warehouse);
  const posted = new Set(await postedMeanwhile(changed, warehouse));
  /** @type {Set<string>} */
  const moved = new Set();
  for (const period of changed.filter(({ sku, from, until }) => from < until && !posted.has(sku))) {
    if (await hasMoved(period, warehouse)) {
      moved.add(period.sku);
    }
  }
  return { moved, posted };
}

/* ---- another open count ---- */

/** The ids of new counts that the user wants beside an open one. @type {Set<string>} */
const wantedAnyway = new Set();

/** What an open count shares with a new one, if anything. @param {Count} open @param {string[] | null} skus */
async function sharedPart(open, skus) {
  if (open.whole) {
    return "the whole warehouse";
  }
  const own = (await unlessDenied(skusOf(open.countId))) ?? new Set();
  return someOf((skus ?? [...own]).filter((sku) => own.has(sku)).map(nameText), MAX_NAMED);
}

/**
 * Throws a Question if an open count covers some of these SKUs. Shelves add up only within one count.
 * @param {string} countId of the new count @param {number} warehouse
 * @param {string[] | null} skus null: the whole warehouse
 * @param {Record<string, string>} query for the open count's page
 */
export async function offerOpenCount(countId, warehouse, skus, query) {
  const keep = (/** @type {Count} */ count) => count.state === "OPEN" && count.warehouse === warehouse;
  const counts = wantedAnyway.has(countId) ? [] : await findCounts(keep);
  for (const open of counts.sort((a, b) => Number(b.whole) - Number(a.whole))) {
    const shared = await sharedPart(open, skus);
    if (shared !== "") {
      const join = () => void (location.hash = href(["count", open.countId], query));
      throw new Question(
        `The count ${nameText(open.countId)}, opened${open.actor && ` by ${open.actor}`} at ${timeText(open.openedAt ?? "")}, already covers ${shared}. Count there too. If two counts have the same SKU, the later quantity replaces the other one.`,
        [
          { label: "Go to that count", choose: join, leaves: true },
          { label: "Open another count", choose: () => void wantedAnyway.add(countId) },
        ],
      );
    }
  }
}

/* ---- SKUs outside of a count ---- */

export const STRAY_ADVICE =
  "Posting sets the stock to the counted quantity, so include a SKU only if you count all its shelves.";

/** Returns a function that picks the SKUs which a count does not cover. It needs no node for those that it has seen. @param {Count} count */
export function strayFinder({ countId, whole }) {
  /** @type {Set<string>} */
  let known = new Set();
  return async (/** @type {string[]} */ skus) => {
    if (!whole && skus.some((sku) => !known.has(sku))) {
      known = await skusOf(countId);
    }
    return whole ? [] : skus.filter((sku) => !known.has(sku));
  };
}

/** @param {Count} count @param {{sku: string}[]} lines to be submitted */
export async function strayDoubt(count, lines) {
  const strays = await strayFinder(count)(lines.map(({ sku }) => sku));
  return strays.length > 0 && `Not in this count: ${someOf(strays.map(nameText))}. ${STRAY_ADVICE}`;
}
