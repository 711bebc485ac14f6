// The lines of a count that are still in this browser, and their way to another count once theirs is closed.
import { href } from "../address.js";
import { el, fill } from "../dom.js";
import { selectField, Slip } from "../forms/fields.js";
import { action, section } from "../page.js";
import { readAll } from "../paging.js";
import { Draft } from "../scanning/draft.js";
import { unsentText } from "../scanning/unsent.js";
import { warehouseName } from "../warehouse_names.js";
import { nameText } from "../words.js";

/** @typedef {import('../messages.d.ts').Count} Count */

const MAX_OFFERED = 100;
const MAX_PAGES = 10;

/** @param {Count} count */
export const draftOf = ({ countId, openedAt }) =>
  new Draft(`count ${openedAt} ${countId}`, `Count ${nameText(countId)}`, href(["count", countId]));

/** @param {Draft} draft @param {Count} closed @param {Count[]} counts */
function moveForm(draft, closed, counts) {
  const choice = selectField(
    "Open count",
    "target",
    counts.map(({ countId }, i) => [i, nameText(countId)]),
  );
  const problem = el("p", { class: "told", role: "alert" });
  const move = action("Move lines", "", () => {
    const target = draftOf(counts[Number(choice.querySelector("select")?.value)]);
    try {
      draft.moveTo(target, Date.parse(closed.closedAt ?? ""));
      location.hash = target.address;
    } catch (error) {
      if (!(error instanceof Slip)) {
        throw error;
      }
      fill(problem, error.message);
    }
  });
  return [el("div", { class: "scanner" }, choice, move), problem];
}

/** Hidden unless the count is closed and has such lines. */
export function leftoverSection() {
  const content = el("div", { class: "stack" });
  const node = section("Lines that were not submitted", [], content);
  let shown = "";
  node.hidden = true;
  return {
    node,
    /** @param {Count} count @param {AbortSignal} signal */
    async refresh(count, signal) {
      const draft = draftOf(count);
      if (count.state === "OPEN" || !draft.hasUnsent) {
        node.hidden = true;
        return;
      }
      const keep = (/** @type {Count} */ other) => other.state === "OPEN" && other.warehouse === count.warehouse;
      const { rows } = await readAll("ListCounts", "counts", {}, MAX_OFFERED, signal, { keep, maxPages: MAX_PAGES });
      const advice =
        rows.length > 0
          ? "Move them to another count."
          : `To keep them, open a count in ${warehouseName(count.warehouse)}, and return here.`;
      const text = `This count was closed without ${unsentText(draft)}. ${advice}`;
      const state = JSON.stringify([text, rows.map(({ countId }) => countId)]);
      if (state !== shown) {
        shown = state; // drawing it again would reset the choice
        fill(content, el("p", {}, text), rows.length > 0 && moveForm(draft, count, rows));
      }
      node.hidden = false;
    },
  };
}
