// The optional terms of a new order: its channel, pool, fill mode and purchase limit.
import { el } from "../dom.js";
import { ledgerNow } from "../live.js";
import { ownChannels } from "../scope.js";
import { counted, nameText, timeText } from "../words.js";
import {
  checkField,
  field,
  fieldRow,
  hint,
  positiveQuantityOf,
  quantityField,
  selectField,
  Slip,
  textOf,
  timeOf,
} from "./fields.js";
import { channelField } from "./lookup_field.js";

/** @typedef {import('./task_dialog.js').Change} Change */

const MAX_KEY_LENGTH = 128;
const MAX_LIMIT_YEARS = 10;
const YEAR_MS = 366 * 86400000;

/** @type {Record<string, string>} */
const FILLS = {
  FILL_ALL: "Refuse the order",
  FILL_LINES: "Grant the complete lines",
  FILL_UNITS: "Grant as many units as possible",
};

/** A collapsed group of fields. A role that is limited to a channel gets that channel. @param {string[]} pools */
export function termsFields(pools) {
  /** @type {[string, string][]} */
  const poolChoices = pools.map((pool) => [pool, nameText(pool)]);
  const placement = [
    fieldRow(
      selectField("Pool", "pool", [["", "None"], ...poolChoices]),
      field(
        "Near",
        "near",
        { placeholder: "52.52,13.405" },
        hint("Latitude and longitude. The nearest warehouse is tried first."),
      ),
    ),
    checkField("Split the order among the pool's warehouses if necessary", "split"),
  ];
  return el(
    "details",
    {},
    el("summary", {}, "More options"),
    el(
      "div",
      { class: "stack" },
      fieldRow(
        channelField({ value: ownChannels()[0] }),
        selectField("If units are missing", "fill", Object.entries(FILLS)),
      ),
      pools.length > 0 && el("div", { class: "stack" }, placement),
      fieldRow(
        field("Purchase limit: key", "limitKey", { maxlength: MAX_KEY_LENGTH, autocapitalize: "off" }),
        quantityField("Maximum units", "limitMaximum", { required: false }),
      ),
      field(
        "Limit ends",
        "limitUntil",
        { type: "datetime-local" },
        hint("Orders with the same key and end share the maximum. Do not put personal data in the key."),
      ),
    ),
  );
}

/** None, or one for all lines. @param {FormData} data */
function limitsOf(data) {
  const [key, until] = [textOf(data, "limitKey"), timeOf(data, "limitUntil")];
  const hasMaximum = textOf(data, "limitMaximum").trim() !== "";
  if (!key && !hasMaximum && !until) {
    return [];
  }
  if (!key || !hasMaximum || !until) {
    throw new Slip("A purchase limit needs a key, a maximum and an end. Enter all three under More options, or none.");
  }
  if (Date.parse(until) <= ledgerNow()) {
    throw new Slip("The end of the purchase limit is in the past. Enter a later time.");
  }
  if (Date.parse(until) > ledgerNow() + MAX_LIMIT_YEARS * YEAR_MS) {
    throw new Slip(`The end of the purchase limit is more than ${MAX_LIMIT_YEARS} years ahead. Enter an earlier time.`);
  }
  return [{ key, maximum: positiveQuantityOf(data, "limitMaximum", "Maximum units"), until, sku: "" }];
}

/** Such as "2 units for c-17 until 18:00:00". @param {import('../messages.d.ts').PurchaseLimit} limit */
export function purchaseLimitText({ key, maximum, until, sku }) {
  return `${counted(maximum, "unit")}${sku && ` of ${nameText(sku)}`} for ${nameText(key)} until ${timeText(until ?? "")}`;
}

/** The terms as request fields and preview rows. @param {FormData} data */
export function termsOf(data) {
  const [pool, near, fill] = ["pool", "near", "fill"].map((name) => textOf(data, name) || undefined);
  const typed = textOf(data, "channel");
  const channel = ownChannels().includes(typed) ? typed : typed.trim() || undefined;
  if (!pool && (near || data.has("split"))) {
    throw new Slip("Near and splitting apply only to a pool. Choose one under More options, or clear them.");
  }
  const limits = limitsOf(data);
  const partialFill = fill === "FILL_ALL" ? undefined : fill;
  /** @type {Change[]} */
  const rows = [
    ["Channel", "", channel && nameText(channel)],
    ["Pool", "", pool && nameText(pool)],
    ["Near", "", near],
    ["If units are missing", "", partialFill && FILLS[partialFill]],
    ["Purchase limit", "", limits.map(purchaseLimitText).join()],
  ];
  return {
    /** The fields that CheckStock takes too. */
    placement: { channel, pool, near, splitLines: data.has("split") || undefined },
    fill: partialFill,
    purchaseLimits: limits.length > 0 ? limits : undefined,
    changes: rows.filter(([, , value]) => value),
  };
}
