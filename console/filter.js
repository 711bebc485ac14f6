// The controls that choose what a list shows. Their values are stored in the page's address.
import { href } from "./address.js";
import { el } from "./dom.js";
import { ownWarehouses } from "./scope.js";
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

/** The filter by the beginning of the SKU. @param {Address} address */
export function skuPrefixField({ query }) {
  const label = "SKU starts with";
  const field = { name: "sku", type: "search", class: "finder", value: query.get("sku"), maxlength: 255 };
  return el("input", { ...field, autocapitalize: "off", placeholder: label, "aria-label": label });
}

/** All warehouses, or one: a registered one, or the one in the address. A scoped user chooses one of their own. @param {Address} address @param {boolean} [isList] lists can show all of those */
export function warehouseChoice({ query }, isList = false) {
  const own = ownWarehouses();
  const hasAll = own.length === 0 || (isList && own.length > 1);
  const chosen = Number(query.get("warehouse") ?? (hasAll ? 0 : own[0]));
  const offered = own.length > 0 ? own : warehouseNumbers();
  const numbers = new Set([...offered, chosen].filter(Boolean));
  return el(
    "select",
    { name: "warehouse", "aria-label": "Warehouse", hidden: numbers.size === 0 },
    hasAll && el("option", { value: "" }, "All warehouses"),
    [...numbers].map((value) => el("option", { value, selected: value === chosen }, warehouseName(value))),
  );
}

/** Any warehouse can be a destination, also for a scoped user. @param {Address} address */
export function destinationChoice({ query }) {
  const chosen = Number(query.get("warehouse") ?? 0);
  const numbers = new Set([...warehouseNumbers(), chosen].filter(Boolean));
  return el(
    "select",
    { name: "warehouse", "aria-label": "Destination", hidden: numbers.size === 0 },
    el("option", { value: "" }, "To any warehouse"),
    [...numbers].map((value) => el("option", { value, selected: value === chosen }, `To ${warehouseName(value)}`)),
  );
}

/**
 * A form of such controls. A change goes into the address, and the list starts again from its first page.
 * @param {Address} address @param {() => void} again refreshes the page @param {HTMLElement[]} controls
 */
export function filterForm(address, again, controls) {
  const oninput = () => {
    // A default stays out of the address, because a link from here may lead to a page with another one.
    const values = new FormData(form);
    for (const [name, value] of values) {
      if (value !== previous.get(name)) {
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
