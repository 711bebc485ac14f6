// The controls that choose what a list shows. Their values are stored in the page's address.
import { href, isOpen } from "./address.js";
import { el } from "./dom.js";
import { lookupFilter } from "./forms/lookup_field.js";
import { skuPrefixLookup } from "./lookups.js";
import { ownWarehouses } from "./scope.js";
import { chooseStore, currentStore } from "./store.js";
import { warehouseName, warehouseNumbers } from "./warehouse_names.js";

/** @typedef {import('./address.js').Address} Address */

/**
 * A row of radio buttons.
 * @param {Address} address @param {string} name @param {string} label @param {[string, string][]} choices value, text
 */
export function choice({ query }, name, label, choices) {
  const chosen = query.get(name) ?? "";
  return el(
    "fieldset",
    { class: "choice" },
    el("legend", { class: "unseen" }, label),
    choices.map(([value, text]) =>
      el("label", {}, el("input", { type: "radio", name, value, checked: value === chosen }), text),
    ),
  );
}

/** @param {Address} address @param {string} name @param {string} label @param {[string, string][]} choices an empty value is the default */
export function select({ query }, name, label, choices) {
  const options = choices.map(([value, text]) =>
    el("option", { value, selected: value === (query.get(name) ?? "") }, text),
  );
  return el("select", { name, "aria-label": label }, options);
}

/**
 * A filter by a SKU or a lot. The address gets the ledger's spelling of what is typed.
 * @param {Address} address @param {() => void} again
 * @param {import('./lookups.js').Lookup} lookup @param {string} name @param {string} label
 */
export function lookupChoice(address, again, lookup, name, label) {
  const attributes = { name, value: address.query.get(name), placeholder: label, "aria-label": label };
  const { input, nodes } = lookupFilter(lookup, attributes, "input", (value) => {
    // The user may have left the page meanwhile.
    if (value !== (address.query.get(name) ?? "") && isOpen(address)) {
      ask(address, name, value);
      again();
    }
  });
  return { input, nodes };
}

/** The filter by the beginning of the SKU. @param {Address} address @param {() => void} again */
export const skuPrefixField = (address, again) =>
  lookupChoice(address, again, skuPrefixLookup, "sku", "SKU starts with");

/** Chooses the current store. A scoped user chooses one of their own. @param {Address} address @param {boolean} [isList] lists can show all of those */
export function warehouseChoice(address, isList = false) {
  const own = ownWarehouses();
  const hasAll = own.length === 0 || (isList && own.length > 1);
  const chosen = currentStore(address) || (hasAll ? 0 : own[0]);
  const offered = own.length > 0 ? own : warehouseNumbers();
  const numbers = new Set([...offered, currentStore(null), chosen].filter(Boolean));
  const oninput = (/** @type {{target: HTMLSelectElement}} */ { target }) => chooseStore(Number(target.value));
  return el(
    "select",
    { name: "warehouse", "aria-label": "Warehouse", hidden: numbers.size === 0, oninput },
    hasAll && el("option", { value: "" }, "All warehouses"),
    [...numbers].map((value) => el("option", { value, selected: value === chosen }, warehouseName(value))),
  );
}

/**
 * A form of such controls. A change goes into the address, and the list starts again from its first page.
 * @param {Address} address @param {() => void} again refreshes the page @param {HTMLElement[]} controls
 */
export function filterForm(address, again, controls) {
  const oninput = (/** @type {{target: HTMLInputElement}} */ { target }) => {
    if (target.matches("[data-lookup]")) {
      return;
    }
    // A default stays out of the address, because a link from here may lead to a page with another one.
    const values = new FormData(form);
    for (const [name, value] of values) {
      if (value !== previous.get(name) && !form.querySelector(`[name=${name}][data-lookup]`)) {
        ask(address, name, String(value));
      }
    }
    previous = values;
    again();
  };
  const form = el("form", { class: "filter", oninput, onsubmit: (event) => event.preventDefault() }, controls);
  let previous = new FormData(form);
  return form;
}

/** Changes one parameter of the address, and returns to the first page. @param {Address} address @param {string} name @param {string} value */
export function ask(address, name, value) {
  const { path, query } = address;
  query.delete("from");
  if (value === "") {
    query.delete(name);
  } else {
    query.set(name, value);
  }
  history.replaceState(history.state, "", href(path, Object.fromEntries(query)));
}
