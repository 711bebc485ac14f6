// The quotas of a stock level, as a section of its page.
import { action, mark, section } from "../page.js";
import { el } from "../dom.js";
import { ledgerNow } from "../live.js";
import { mayStock } from "../scope.js";
import { Table } from "../table.js";
import { editQuota, limitText, periodText, readQuotas, removeQuota } from "../tasks/quotas.js";
import { name, nameText } from "../words.js";

/** @typedef {import('../messages.d.ts').Quota} Quota */
/** @typedef {import('../tasks/levels.js').Key} Key */

/** @param {Quota} quota */
function statusOf({ active, startsAt }) {
  if (active) {
    return "active";
  }
  return Date.parse(startsAt ?? "") > ledgerNow() ? "scheduled" : "ended";
}

/** @param {Quota} quota */
function buttonsOf(quota) {
  const edit = action("Edit", "", () => editQuota(quota, quota));
  const remove = action("Remove", "", () => removeQuota(quota));
  return el("span", {}, edit, " ", remove);
}

/** @type {import('../table.js').Column<Quota>[]} */
const columns = [
  { head: "Channel", main: "long", value: (quota) => quota.channel, show: (quota) => name(quota.channel) },
  { head: "Status", value: statusOf, show: (quota) => mark(statusOf(quota), quota.active ? "good" : "") },
  { head: "Priority", kind: "number", value: (quota) => quota.priority },
  { head: "Period", value: periodText },
  { head: "Quantity", kind: "number", value: (quota) => quota.quantity },
  { head: "Used", kind: "number", value: (quota) => quota.used },
  { head: "Share", kind: "number", value: (quota) => quota.share },
  { head: "Available", kind: "number", value: (quota) => quota.available },
  { head: "Can take", value: limitText },
  {
    head: "Actions",
    csv: null,
    kind: "actions",
    main: true,
    quiet: true,
    // The buttons are drawn again when this value changes, so that they open the current quota.
    value: (quota) =>
      mayStock(quota.sku, quota.warehouse)
        ? `${quota.quantity} ${quota.priority} ${periodText(quota)} ${limitText(quota)}`
        : "",
    show: buttonsOf,
  },
];

/** Hidden while the stock level has no quotas. @param {Key} key its warehouse may change until the first refresh */
export function quotasSection(key) {
  const table = new Table(
    `Quotas of ${nameText(key.sku)}`,
    columns,
    (quota) => `${quota.warehouse} ${quota.channel}`,
    "",
  );
  const note = el(
    "p",
    { class: "note" },
    "A share is protected for its channel. Available is what a new order of that channel can reserve.",
  );
  const node = section("Quotas", [table.saver], note, table.node);
  node.hidden = true;
  return {
    node,
    /** @param {boolean} isStocked @param {AbortSignal} signal */
    async refresh(isStocked, signal) {
      const quotas = isStocked ? await readQuotas(key, signal) : [];
      signal.throwIfAborted();
      await table.show(quotas);
      node.hidden = quotas.length === 0;
    },
  };
}
