// The first part of the date check: the expired lots that are on the books.
import { el } from "../dom.js";
import { ledgerNow } from "../live.js";
import { readAll } from "../paging.js";
import { number } from "../words.js";
import { MAX_LOT_ROWS } from "./records.js";

/** Hidden if there are none. @param {import('../table.js').Table<import('../messages.d.ts').LotStock>} table */
export function expiredPart(table) {
  const advice = el("p", { class: "note" }, "These lots have expired. Take them off the shelf, and write them off.");
  const header = el("div", { class: "toolbar" }, el("h2", {}, "Expired lots"), table.saver);
  const node = el("div", { class: "expired-lots" }, header, advice, table.node);
  return {
    node,
    /** @param {{skuPrefix: string, warehouse: number}} filter @param {AbortSignal} signal */
    async refresh(filter, signal) {
      const request = { ...filter, expiresBefore: new Date(ledgerNow()).toISOString() };
      const { rows, next } = await readAll("ListLotStock", "rows", request, MAX_LOT_ROWS, signal);
      const which = `the first ${number(MAX_LOT_ROWS)} expired lots`;
      table.setPartial(next !== "" && { which, advice: "Choose a warehouse or a SKU prefix to see the others." });
      await table.show(rows.filter(({ quantity }) => quantity > 0));
      node.hidden = table.rows.length === 0 && next === "";
    },
  };
}
