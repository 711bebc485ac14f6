// Stores the fields of a form with its draft, so that a resumed list keeps its warehouses and its reference.
import { unlessScanned } from "./scanner.js";

/** @typedef {import('./draft.js').Draft} Draft */

/** The list stores its own fields, and forcing has to be chosen again. */
const UNSTORED = "[name=scan], [name=actor], .grid *, .force *";

/** @param {HTMLFormElement} form */
function storedInputs(form) {
  const all = /** @type {NodeListOf<HTMLInputElement>} */ (form.querySelectorAll("input[name], select[name]"));
  return [...all].filter((input) => !input.matches(UNSTORED));
}

/** An empty draft stores nothing. @param {HTMLFormElement} form @param {Draft} draft */
export function storeForm(form, draft) {
  const chosen = storedInputs(form).filter((input) => input.type !== "radio" || input.checked);
  const fields = Object.fromEntries(
    chosen.map(({ name, type, value, checked }) => [name, type === "checkbox" && !checked ? "" : value]),
  );
  draft.update((content) => (content.fields = fields));
}

/** Fills the form from the draft, and stores its later changes. @param {HTMLFormElement} form @param {Draft} draft */
export function resumeForm(form, draft) {
  const { fields } = draft.read();
  for (const input of storedInputs(form).filter(({ name }) => Object.hasOwn(fields, name))) {
    if (input.type === "radio" && input.value !== fields[input.name]) {
      continue;
    }
    Object.assign(
      input,
      ["radio", "checkbox"].includes(input.type)
        ? { checked: fields[input.name] !== "" }
        : { value: fields[input.name] },
    );
    input.dispatchEvent(new Event("input", { bubbles: true }));
  }
  const store = () => storeForm(form, draft);
  for (const type of ["input", "keyup", "click"]) {
    form.addEventListener(type, () => unlessScanned(store)); // the last two may have added the first line
  }
}
