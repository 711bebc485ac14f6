/** Reads from the ledger's history what an order's own totals cannot tell. */
import { assertOk } from "@holdfast/client";
import type { Place } from "./links";
import { CANCELED, type Shop } from "./shop";

const PAGE_SIZE = 1000;
const MAXIMUM_PAGES = 1000;
/** Allows for a difference between the clocks of PostgreSQL and Holdfast. */
const CLOCK_SKEW_MS = 3_600_000;

/**
 * Adds up what a purged order has sold since `createdAt`. If rows are missing, their units count as not deducted, which
 * cannot oversell.
 */
export async function readPurgedTotals(
  { ledger, log }: Shop,
  { orderId, sku, warehouse }: Place & { orderId: string },
  createdAt: number,
): Promise<{ deducted: number; returnable: number }> {
  // The history cannot be selected by a purged order, but its rows still name it.
  const request = { sku, warehouse, since: new Date(createdAt - CLOCK_SKEW_MS), pageSize: PAGE_SIZE };
  let deducted = 0;
  let returned = 0;
  let hasGap = false;
  let pageToken = "";
  let pagesLeft = MAXIMUM_PAGES;
  do {
    const page = await ledger.listHistory({ ...request, pageToken });
    const rows = page.verdict === "SKU_NOT_FOUND" ? [] : assertOk(page).rows;
    for (const { op, onHandChange } of rows.filter((row) => row.orderId === orderId)) {
      deducted -= op === "DEDUCT" ? onHandChange : 0;
      returned += op === "RETURN" ? onHandChange : 0;
    }
    hasGap ||= page.incompleteUntil !== undefined && page.incompleteUntil >= request.since;
    pageToken = page.nextPageToken;
  } while (pageToken !== "" && --pagesLeft > 0);
  if (hasGap || pageToken !== "") {
    const problem = `Holdfast has neither order ${orderId} nor its full history, so its units may be deducted twice`;
    log.warn(`${problem}. Count SKU ${sku} in warehouse ${warehouse} after they have shipped.`);
  }
  return { deducted, returnable: Math.max(0, deducted - returned) };
}

/** Counts the units that another system has returned to an order with `hold_again`, to ship them once more. */
export async function countReshipped({ ledger }: Shop, orderId: string): Promise<number> {
  const reply = await ledger.listHistory({ orderId, pageSize: PAGE_SIZE });
  const rows = reply.verdict === "ORDER_NOT_FOUND" ? [] : assertOk(reply).rows;
  let units = 0;
  for (const { op, reason, sku, warehouse, time, logIndex, requestId } of rows) {
    if (op === "RETURN" && reason !== CANCELED && time !== undefined) {
      const moment = { since: time, until: new Date(time.getTime() + 1) };
      for await (const row of ledger.listHistoryIter({ sku, warehouse, ...moment })) {
        const isSameRequest = row.logIndex === logIndex && row.requestId === requestId;
        units += isSameRequest && row.op === "RESERVE" ? row.reservedChange : 0;
      }
    }
  }
  return units;
}
