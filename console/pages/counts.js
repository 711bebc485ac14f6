// Counts: the list, and one count with its entry form and its differences.
import { href } from "../address.js";
import { read } from "../calls.js";
import { actorColumn, itemColumn, warehouseColumn } from "../columns.js";
import { el, fill } from "../dom.js";
import { ask, choice, filterForm, warehouseChoice } from "../filter.js";
import { Slip } from "../forms/fields.js";
import { LineEditor } from "../forms/lines.js";
import { itemLabel } from "../items.js";
import { List } from "../list.js";
import { listLikelyLots } from "../lots/likely_lots.js";
import { lotsColumn } from "../lots/records.js";
import { LOT_CHECK } from "../lots/unverified.js";
import { action, facts, heading, mark, panel, primaryAction, resumable, section } from "../page.js";
import { readAll } from "../paging.js";
import { mayStock, mayStockSome } from "../scope.js";
import { currentStore } from "../store.js";
import { Table } from "../table.js";
import { STRAY_ADVICE, strayFinder } from "../tasks/count_conflicts.js";
import { cancelCount, openCount, submitAndPost, submitCount } from "../tasks/counts.js";
import { warehouseName } from "../warehouse_names.js";
import { change, counted, name, nameText, number, time, word } from "../words.js";
import { draftOf, leftoverSection } from "./count_draft.js";

/** @typedef {import('../address.js').Address} Address */
/** @typedef {import('../messages.d.ts').Count} Count */
/** @typedef {import('../messages.d.ts').CountedLine} CountedLine */

const ADVICE = "Each scan counts one unit. To enter a total, edit the quantity. Include reserved and damaged units.";
const LOT_CHECK_ADVICE =
  "Enter the quantity of each lot, or 0 if it is gone, and add any other lot that you find. Include expired, reserved and damaged units. A total without lots does not finish the check.";

/** @param {Count} count */
const stateMark = ({ state }) => mark(word(state), state === "OPEN" ? "good" : "");

/** @type {import('../table.js').Column<Count>[]} */
const columns = [
  {
    head: "Count",
    main: "long",
    value: (count) => count.countId,
    show: (count) => el("a", { href: href(["count", count.countId]) }, name(count.countId)),
  },
  warehouseColumn,
  { head: "Status", csv: "State", main: true, value: (count) => word(count.state), show: stateMark },
  { head: "SKUs", kind: "number", value: (count) => (count.whole ? "all" : count.totals?.lines) },
  { head: "Counted", kind: "number", value: (count) => count.totals?.counted },
  { head: "Posted", kind: "number", value: (count) => count.totals?.posted },
  { head: "Opened", kind: "time", value: (count) => count.openedAt },
  { head: "Reason", quiet: true, value: (count) => count.reason },
  actorColumn,
];

/** The ledger lists counts by id. @type {import('../list.js').Reader} */
async function openCountsFirst(count, signal, reading) {
  const list = await readAll("ListCounts", "counts", {}, count, signal, reading);
  list.rows.sort((a, b) => Number(b.state === "OPEN") - Number(a.state === "OPEN"));
  return { ...list, which: `the first ${counted(list.rows.length, "count")} by id, so open counts may be missing` };
}

/** @param {Address} address @param {() => void} again @returns {import('../page.js').Page} */
export function countsPage(address, again) {
  const table = new Table("Counts", columns, (count) => count.countId, "No counts in the last 90 days.");
  const list = new List(address, table, again);
  list.reader = openCountsFirst;
  list.isPaged = false;
  return {
    title: "Counts",
    node: el(
      "div",
      {},
      heading("Counts", table.saver, mayStockSome() && resumable("open", primaryAction("Open count", "n", openCount))),
      panel([filterForm(address, again, [warehouseChoice(address, true)]), table.finder], list.node),
    ),
    refresh(signal) {
      const store = currentStore(address);
      list.keep = store === 0 ? undefined : ({ warehouse }) => warehouse === store;
      return list.show("ListCounts", "counts", {}, signal);
    },
  };
}

/** A role for some SKUs allows submitting those, but not closing a count of the whole warehouse. @param {Count} count */
const mayClose = ({ whole, warehouse }) => (whole ? mayStock("", warehouse) : mayStockSome(warehouse));

/** The entry form of an open count. Its lines are stored in the browser until they are submitted. @param {Count} count */
function entryForm(count) {
  const { countId, warehouse } = count;
  const submit = action("Submit", "", () => submitCount(countId, editor));
  const post = primaryAction("Review and post", "", () => submitAndPost(countId, editor));
  const findStrays = strayFinder(count);
  const editor = new LineEditor(draftOf(count), {
    outlivesTask: true,
    lots: "dated",
    async check(sku) {
      /** @type {import('../messages.d.ts').GetStockResponse} */
      const { stock } = await read("GetStock", { sku, warehouse });
      if (stock === undefined) {
        throw new Slip(
          `${nameText(sku)} is not stocked in ${warehouseName(warehouse)}. Set a quantity there, and try again.`,
        );
      }
    },
    async question(sku) {
      const strays = await findStrays([sku]);
      return strays.length > 0 && `${nameText(sku)} is not in this count. ${STRAY_ADVICE}`;
    },
    onChange() {
      const { size } = new Set(editor.draft.read().entries.map(({ sku }) => sku));
      fill(submit, size > 0 ? `Submit ${counted(size, "SKU")}` : "Submit");
      fill(post, size > 0 ? "Submit and post" : "Review and post");
    },
  });
  editor.scanner.toggleAttribute("data-takes-keys");
  const advice = el("p", { class: "note" }, count.reason === LOT_CHECK ? LOT_CHECK_ADVICE : ADVICE);
  return {
    editor,
    node: section(
      "Enter quantities",
      [el("div", { class: "tools" }, submit, mayClose(count) && post)],
      advice,
      editor.node,
    ),
  };
}

/** @param {Count} count @param {LineEditor | undefined} editor @param {() => boolean} isOpen @returns {import('../table.js').Column<CountedLine>[]} */
function lineColumns({ warehouse }, editor, isOpen) {
  /** @param {CountedLine} line */
  const note = (line) => (line.posted ? "posted" : line.stale ? "recount needed: stock changed after counting" : "");
  /** @param {CountedLine} line */
  const step = (line) => (!isOpen() || line.posted ? "" : line.countedAt ? "Recount" : "Count");
  return [
    { ...itemColumn, show: (line) => itemLabel(line.sku, warehouse) },
    { head: "Expected", kind: "number", value: (line) => (line.countedAt ? line.expected : undefined) },
    { head: "Counted", kind: "number", main: true, value: (line) => (line.countedAt ? line.counted : undefined) },
    {
      head: "Difference",
      kind: "number",
      main: true,
      value: (line) => line.difference,
      show: ({ difference }) => difference !== 0 && mark(change(difference), difference < 0 ? "bad" : "warn"),
    },
    lotsColumn(
      "Lots counted",
      (line) => line.lots,
      ({ quantity }) => [number(quantity)],
    ),
    lotsColumn(
      "Lot differences",
      (line) => line.lotDifferences,
      ({ quantity }) => [change(quantity)],
    ),
    { head: "On hand now", kind: "number", value: (line) => line.onHand },
    { head: "Status", csv: "State", quiet: true, value: note },
    { head: "Counted at", csv: "When", kind: "time", value: (line) => line.countedAt },
    actorColumn,
    {
      head: "Enter",
      csv: null,
      kind: "actions",
      quiet: true,
      value: step,
      show: (line) => action(step(line), "", () => editor?.edit(line.sku)),
    },
  ];
}

/** @param {Count} count */
function factsOf(count) {
  const { lines = 0, counted: done = 0, posted = 0 } = count.totals ?? {};
  return facts([
    ["Status", stateMark(count)],
    ["Warehouse", warehouseName(count.warehouse)],
    ["Counted", count.whole ? number(done) : `${number(done)} of ${number(lines)}`],
    ["Posted", posted > 0 && number(posted)],
    ["Opened", time(count.openedAt)],
    ["Closed", time(count.closedAt)],
    ["Opened by", count.actor],
    ["Reason", count.reason],
  ]);
}

/** The parts of the page that need the count's warehouse. @param {Count} count @param {Address} address @param {() => void} again */
function countParts(count, address, again) {
  const entry = count.state === "OPEN" && mayStockSome(count.warehouse) ? entryForm(count) : undefined;
  const table = new Table(
    `Count ${nameText(count.countId)}`,
    lineColumns(count, entry?.editor, () => entry?.node.hidden === false),
    (line) => line.sku,
    "No lines found.",
  );
  const list = new List(address, table, again);
  const which = choice(address, "which", "Filter lines", [
    ["", "Counted"],
    ["DIFFERENT", "Differences"],
    ["TO_COUNT", "To count"],
  ]);
  return {
    entry: entry?.node,
    editor: entry?.editor,
    list,
    lines: panel([filterForm(address, again, [which]), table.finder, table.saver], list.node),
  };
}

/** @param {Address} address @param {() => void} again @returns {import('../page.js').Page} */
export function countPage(address, again) {
  const countId = address.path[1] ?? "";
  const head = el("div", { class: "numbers card" });
  const body = el("div");
  const leftover = leftoverSection();
  const cancel = action("Cancel count", "", () => parts?.editor && cancelCount(countId, parts.editor.draft));
  /** @type {ReturnType<typeof countParts> | undefined} */
  let parts;
  let isOpen = false;
  /** The page has chosen the list of uncounted SKUs, and leaves it when it is empty. */
  let showsRest = false;
  cancel.hidden = true;
  return {
    title: `Count ${nameText(countId)}`,
    node: el("div", {}, heading(["Count ", name(countId)], cancel), head, leftover.node, body),
    async refresh(signal) {
      /** @type {import('../messages.d.ts').GetCountResponse} */
      const { count } = await read("GetCount", { countId }, signal);
      fill(head, count ? factsOf(count) : el("p", {}, "Count not found. It may have been purged."));
      isOpen = count?.state === "OPEN";
      cancel.hidden = !count || !isOpen || !mayClose(count);
      if (count && parts === undefined) {
        const sku = address.query.get("lots");
        if (sku && !cancel.hidden && !count.totals?.counted) {
          await listLikelyLots(draftOf(count), { sku, warehouse: count.warehouse }, signal);
        }
        if (isOpen && !count.whole && !count.totals?.counted && !sku && !address.query.has("which")) {
          ask(address, "which", "TO_COUNT"); // the other lists are still empty
          showsRest = true;
        }
        parts = countParts(count, address, again);
        fill(body, parts.entry, parts.lines);
      }
      if (showsRest && (!isOpen || count?.totals?.counted === count?.totals?.lines)) {
        showsRest = false;
        if (address.query.get("which") === "TO_COUNT") {
          /** @type {HTMLElement | null} */ (body.querySelector('[name=which][value=""]'))?.click();
        }
      }
      if (parts?.entry) {
        parts.entry.hidden = count?.state !== "OPEN";
      }
      if (count) {
        await leftover.refresh(count, signal);
      }
      await parts?.list.show(
        "ListCountLines",
        "lines",
        { countId, which: address.query.get("which") ?? "COUNTED" },
        signal,
      );
    },
    heeds: () => isOpen || parts === undefined, // other people's submissions write no history
  };
}
