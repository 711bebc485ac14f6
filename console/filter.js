// The controls that choose what a list shows. Their values are stored in the page's address.
import { href } from "./address.js";
import { el } from "./dom.js";
import { warehouseName, warehouses } from "./warehouse_names.js";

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

/** All warehouses, or one: a registered one, or the one in the address. @param {Address} address */
export function warehouseChoice({ query }) {
  const chosen = Number(query.get("warehouse") ?? 0);
  const numbers = new Set([...warehouses().map(({ warehouse }) => warehouse), chosen].filter(Boolean));
  return el(
    "select",
    { name: "warehouse", "aria-label": "Warehouse", hidden: numbers.size === 0 },
    el("option", { value: "" }, "All warehouses"),
    [...numbers].map((value) => el("option", { value, selected: value === chosen }, warehouseName(value))),
  );
}

/**
 * A form of such controls. A change goes into the address, and the list starts again from its first page.
 * @param {Address} address @param {() => void} again refreshes the page @param {HTMLElement[]} controls
 */
export function filterForm(address, again, controls) {
  const oninput = () => {
    for (const [name, value] of new FormData(form)) {
      ask(address, name, String(value));
    }
    again();
  };
  const form = el("form", { class: "filter", oninput, onsubmit: (event) => event.preventDefault() }, controls);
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
