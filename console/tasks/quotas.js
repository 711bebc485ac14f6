// Tasks on the quotas of a stock level: put and remove.
import { readNow } from "../calls.js";
import { planEdits } from "../forms/edits.js";
import {
  field,
  fieldRow,
  hint,
  quantityField,
  quantityOf,
  selectField,
  Slip,
  textOf,
  timeOf,
  trimmedOf,
} from "../forms/fields.js";
import { channelDoubt } from "../forms/lookalikes.js";
import { channelField } from "../forms/lookup_field.js";
import { openTask } from "../forms/task_dialog.js";
import { ledgerNow } from "../live.js";
import { readAll } from "../paging.js";
import { inWarehouse } from "../warehouse_names.js";
import { counted, nameText, number, timeText } from "../words.js";
import { levelNotice, levelNow } from "./levels.js";

/** @typedef {import('../forms/task_dialog.js').Plan} Plan */
/** @typedef {import('../messages.d.ts').Quota} Quota */
/** @typedef {import('./levels.js').Key} Key */
/** @typedef {Pick<Quota, 'quantity' | 'priority' | 'startsAt' | 'endsAt' | 'cap' | 'borrow'>} Terms */

const MAX_QUOTAS = 8;
const REASONS = ["CAMPAIGN", "CONTRACT", "ADJUST"];

const LIMITS = {
  public: "its share, then public units",
  cap: "only its share",
  borrow: "its share, public units, then shares of lower priority",
};

/** @param {Partial<Terms>} terms */
function limitOf({ cap, borrow }) {
  if (cap) {
    return "cap";
  }
  return borrow ? "borrow" : "public";
}

/** @param {Terms} terms */
export const limitText = (terms) => LIMITS[limitOf(terms)];

/** @param {Terms} terms */
export function periodText({ startsAt, endsAt }) {
  const ends = [startsAt && `from ${timeText(startsAt)}`, endsAt && `until ${timeText(endsAt)}`];
  return ends.filter(Boolean).join(" ") || "always";
}

/** @param {Key} key @param {AbortSignal} [signal] @returns {Promise<Quota[]>} */
export async function readQuotas({ sku, warehouse }, signal) {
  return (await readAll("ListQuotas", "quotas", { sku, warehouse }, MAX_QUOTAS, signal)).rows;
}

/** Reads them linearizably. @param {Key} key */
export async function quotasNow({ sku, warehouse }) {
  /** @type {import('../messages.d.ts').ListQuotasResponse} */
  const { quotas } = await readNow("ListQuotas", { sku, warehouse });
  return quotas;
}

/** @param {Key} key @param {string} channel */
const quotaNow = async (key, channel) => (await quotasNow(key)).find((quota) => quota.channel === channel);

/** @param {Key} key */
const levelText = (key) => `${nameText(key.sku)}${inWarehouse(key.warehouse)}`;

/** @param {Terms | undefined} before @param {Terms | undefined} after */
function changesOf(before, after) {
  /** @type {[string, (terms: Terms) => string][]} */
  const parts = [
    ["Quantity", ({ quantity }) => number(quantity)],
    ["Priority", ({ priority }) => number(priority)],
    ["Period", periodText],
    ["Can take", limitText],
  ];
  return parts.map(
    ([label, text]) =>
      /** @type {import('../forms/task_dialog.js').Change} */ ([
        label,
        before ? text(before) : "none",
        after ? text(after) : "none",
      ]),
  );
}

/** A field in the browser's time zone. @param {string} label @param {string} name @param {string | undefined} when @param {string} about */
function timeField(label, name, when, about) {
  const date = new Date(when ?? 0);
  const local = new Date(date.getTime() - date.getTimezoneOffset() * 60000).toISOString();
  return field(
    label,
    name,
    { type: "datetime-local", step: 1, value: when && local.slice(0, "2000-01-01T00:00:00".length) },
    hint(about),
  );
}

/** @param {string | undefined} when */
const optionalTime = (when) => (when ? timeText(when) : "");

const PARTS = {
  quantity: { label: "Quantity" },
  priority: { label: "Priority" },
  startsAt: { label: "From", text: optionalTime },
  endsAt: { label: "Until", text: optionalTime },
  limit: { label: "The channel can take", text: (/** @type {keyof LIMITS} */ limit) => LIMITS[limit] },
};

/** The values of the form's fields. @param {Quota} quota */
function valuesOf(quota) {
  const { quantity, priority, startsAt, endsAt } = quota;
  return { quantity, priority, startsAt, endsAt, limit: limitOf(quota) };
}

/**
 * PutQuota replaces all terms, so those that the user has not edited are sent with their current values.
 * @param {FormData} data @param {Quota | undefined} shown @param {Quota | undefined} current
 * @returns {{terms: Terms, doubts?: string[]}}
 */
function termsOf(data, shown, current) {
  const wanted = {
    quantity: quantityOf(data, "quantity", "Quantity"),
    priority: quantityOf(data, "priority", "Priority"),
    startsAt: timeOf(data, "startsAt"),
    endsAt: timeOf(data, "endsAt"),
    limit: textOf(data, "limit"),
  };
  const edits = shown && current && planEdits(PARTS, valuesOf(shown), valuesOf(current), wanted);
  const { limit, ...values } = edits ? { ...valuesOf(current), ...edits.fields } : wanted;
  const { startsAt, endsAt } = values;
  if (endsAt && Date.parse(endsAt) <= Math.max(ledgerNow(), startsAt ? Date.parse(startsAt) : 0)) {
    throw new Slip("Until must be in the future, and later than From.");
  }
  return { terms: { ...values, cap: limit === "cap", borrow: limit === "borrow" }, doubts: edits?.doubts };
}

/** Throws a Slip if the channel has a quota, or the stock level can take no other. @param {Key} key @param {string} channel @param {Quota[]} quotas */
async function checkNewQuota(key, channel, quotas) {
  const existing = quotas.find((quota) => quota.channel === channel);
  if (existing) {
    throw new Slip(
      `The channel ${nameText(channel)} already has a quota of ${number(existing.quantity)} here. Edit it, or enter another channel.`,
    );
  }
  if (quotas.length >= MAX_QUOTAS) {
    throw new Slip(`This stock level already has ${MAX_QUOTAS} quotas. Remove one first.`);
  }
  const stock = await levelNow(key);
  if (stock && stock.backorderLimit + stock.backordered > 0) {
    throw new Slip(
      "A stock level with backorders cannot have quotas. Set its backorder limit to 0, and wait until its backorders are filled.",
    );
  }
}

/** @param {Key} key @param {string} channel @param {FormData} data @param {Quota} [shown] @returns {Promise<Plan>} */
async function planQuota({ sku, warehouse }, channel, data, shown) {
  const quotas = await quotasNow({ sku, warehouse });
  const current = quotas.find((quota) => quota.channel === channel);
  if (!shown) {
    await checkNewQuota({ sku, warehouse }, channel, quotas);
  } else if (!current) {
    throw new Slip("This quota no longer exists.");
  }
  const { terms, doubts } = termsOf(data, shown, current);
  const changes = changesOf(current, terms);
  const startsLater = Date.parse(terms.startsAt ?? "") > ledgerNow();
  const keepsUsed = current?.active && !startsLater;
  const used = counted(current?.used ?? 0, "unit");
  return {
    steps: [{ method: "PutQuota", request: { sku, warehouse, channel, ...terms } }],
    basis: JSON.stringify(changes),
    doubts: shown ? doubts : [await channelDoubt(channel)],
    words: `Save quota for ${nameText(channel)}`,
    changes,
    cautions: [
      (current?.used ?? 0) > 0 &&
        (keepsUsed
          ? `The quantity includes the ${used} already used.`
          : `The quota starts again at 0, without the ${used} used so far.`),
    ],
    done: (outcome) => [
      `The quota for ${nameText(channel)} was saved. `,
      ...(outcome.stock ? levelNotice(outcome) : []),
    ],
  };
}

/** @param {Key} key @param {Quota} [shown] omit it to add a quota */
export function editQuota(key, shown) {
  openTask({
    title: `${shown ? `Edit the ${nameText(shown.channel)} quota of` : "Add a quota to"} ${levelText(key)}`,
    about: levelText(key),
    wide: true,
    fields: [
      !shown && channelField({ required: true, autofocus: true }, hint("The name that its orders give, such as app.")),
      fieldRow(
        quantityField("Quantity", "quantity", { value: shown?.quantity, autofocus: shown !== undefined }),
        quantityField("Priority", "priority", { value: shown?.priority ?? 0 }, hint("Higher is served first.")),
      ),
      timeField("From", "startsAt", shown?.startsAt, "Default: now."),
      timeField("Until", "endsAt", shown?.endsAt, "Default: no end."),
      selectField("The channel can take", "limit", Object.entries(LIMITS), limitOf(shown ?? {})),
    ],
    reasons: REASONS,
    reason: "CAMPAIGN",
    plan: async (data) => planQuota(key, shown?.channel ?? trimmedOf(data, "channel", "Channel"), data, shown),
  });
}

/** @param {Quota} shown */
export function removeQuota({ sku, warehouse, channel }) {
  const key = { sku, warehouse };
  openTask({
    title: `Remove the ${nameText(channel)} quota of ${levelText(key)}`,
    about: levelText(key),
    fields: [],
    reasons: REASONS,
    reason: "CAMPAIGN",
    async plan() {
      const current = await quotaNow(key, channel);
      if (current === undefined) {
        throw new Slip("This quota no longer exists.");
      }
      return {
        steps: [{ method: "RemoveQuota", request: { ...key, channel } }],
        words: "Remove quota",
        changes: changesOf(current, undefined),
        cautions: [
          current.share > 0 &&
            `Its share of ${counted(current.share, "unit")} goes to the other quotas or on public sale. Existing orders keep their units.`,
        ],
        done: (outcome) => [
          `The quota for ${nameText(channel)} was removed. `,
          ...(outcome.stock ? levelNotice(outcome) : []),
        ],
      };
    },
  });
}
