// A button that opens a list of further buttons. The browser closes the list on Escape or a click elsewhere.
import { el } from "./dom.js";

const WIDTH_PX = 224;
const GAP_PX = 4;
let lists = 0;

/** Puts a list below its button, and within the screen. @param {HTMLElement} list */
function place(list) {
  const { right, bottom } = /** @type {Element} */ (list.previousElementSibling).getBoundingClientRect();
  list.style.width = `${WIDTH_PX}px`;
  list.style.left = `${scrollX + Math.max(GAP_PX, right - WIDTH_PX)}px`;
  list.style.top = `${scrollY + bottom + GAP_PX}px`;
}

addEventListener("resize", () => {
  const open = document.querySelector(".dropdown :popover-open");
  if (open instanceof HTMLElement) {
    place(open);
  }
});

/** @param {string} label @param {HTMLButtonElement[]} items */
export function dropdown(label, items) {
  const list = el("div", { id: `dropdown-${++lists}`, popover: "auto", role: "group", "aria-label": label }, items);
  const button = el("button", { type: "button", popovertarget: list.id }, label);
  list.addEventListener("beforetoggle", () => place(list));
  // The list closes before the item acts, so that a dialog returns the focus to the button.
  list.addEventListener("click", () => list.togglePopover(false), { capture: true });
  return { node: el("span", { class: "dropdown" }, button, list), button };
}
