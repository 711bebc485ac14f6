// Tells a picker which lots to take, and which not to.
import { unlessDenied } from "../calls.js";
import { Slip } from "../forms/fields.js";
import { levelsNow } from "../tasks/levels.js";
import { nameText, number } from "../words.js";
import { hasExpired, isBlocked, lotNow, lotText, readLotStock, statusOf } from "./records.js";

/** @typedef {{sku: string, warehouse: number, quantity: number}} Line */

/** Unassigned units, and then the earliest expiry, as the ledger assumes. @param {Line} line */
async function proposalFor(line) {
  const rows = (await readLotStock(line)).filter((row) => !isBlocked(row));
  const picks = [];
  let left = line.quantity;
  for (const { lot, quantity, pinned, marked } of rows.sort((a, b) => Number(a.lot !== "") - Number(b.lot !== ""))) {
    const units = Math.min(left, quantity - pinned - marked);
    if (units > 0) {
      picks.push(`${number(units)} ${lot ? `of lot ${nameText(lot)}` : "without a lot"}`);
      left -= units;
    }
  }
  return picks.length > 0 ? `pick ${picks.join(", ")}` : "";
}

/** For each line, a text such as "pick 3 of lot L1", or "" if it has no lots. @param {Line[]} lines */
export async function proposePicks(lines) {
  const levels = await unlessDenied(levelsNow(lines));
  return Promise.all(lines.map((line, i) => (levels?.[i]?.hasLots ? proposalFor(line) : "")));
}

/** Throws a Slip if none of these lines may ship the lot. @param {Line[]} lines @param {string} sku @param {string} [lot] */
export async function refuseBlockedLot(lines, sku, lot) {
  const record = lot && (await lotNow(sku, lot));
  if (!record) {
    return;
  }
  const rows = (await readLotStock(record)).filter((row) =>
    lines.some((line) => line.sku === sku && line.warehouse === row.warehouse),
  );
  const blockedEverywhere = record.recalled ? "blocked" : hasExpired(record) && "expired";
  const problem = rows.length > 0 && rows.every(isBlocked) ? statusOf(rows[0])[0] : blockedEverywhere;
  if (problem) {
    throw new Slip(
      `Lot ${lotText(record)} is ${problem}. Put it aside, and pick another lot. If it has already left, enter it with “+ Lot”.`,
    );
  }
}
