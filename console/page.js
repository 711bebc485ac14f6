// What a page is, and the parts that most pages are made of.
import { el } from "./dom.js";

/** @typedef {import('./dom.js').Child} Child */
/** @typedef {import('./feed.js').News} News */

/**
 * @typedef {object} Page
 * @property {string} title plain text
 * @property {Node} node the content of <main>; its h1 gets the focus
 * @property {(signal: AbortSignal) => Promise<void>} refresh reads and shows the page's data
 * @property {(news: News) => boolean} [heeds] whether these changes need a refresh; default: only missed changes do
 * @property {() => number} [warehouse] the only warehouse whose changes matter; 0 or default: all
 */

/** A card with a title. @param {Child} title @param {Child[]} tools beside the title @param {Child[]} content */
export function section(title, tools, ...content) {
  return el("section", { class: "card" }, el("header", {}, el("h2", {}, title), tools), content);
}

/** A card with a row of filters. @param {Child[]} tools @param {Child[]} content */
export function panel(tools, ...content) {
  return el("div", { class: "card" }, tools.length > 0 && el("div", { class: "toolbar" }, tools), content);
}

/** Labelled values. Empty ones are left out. @param {[string, Child][]} all */
export function facts(all) {
  const items = all.filter(([, value]) => value);
  return el(
    "dl",
    { class: "facts" },
    items.map(([label, value]) => el("div", {}, el("dt", {}, label), el("dd", {}, value))),
  );
}

/** @param {Child | Child[]} title @param {Child[]} tools */
export function heading(title, ...tools) {
  return el("header", { class: "page" }, el("h1", { tabindex: -1 }, title), el("div", { class: "tools" }, tools));
}

/** @param {string} label @param {string} key its keyboard shortcut, or empty @param {() => unknown} onclick */
export function action(label, key, onclick) {
  return el("button", { type: "button", "aria-keyshortcuts": key || undefined, onclick }, label);
}

/** An address with `task` set to this name presses the button. Only for buttons that open a form. @param {string} name @param {HTMLButtonElement} button */
export function resumable(name, button) {
  button.dataset.task = name;
  return button;
}

/** The main action of a page. @param {string} label @param {string} key @param {() => unknown} onclick */
export function primaryAction(label, key, onclick) {
  const button = action(label, key, onclick);
  button.className = "first";
  return button;
}

/** A status label. @param {string} text @param {'' | 'good' | 'warn' | 'bad'} [look] */
export function mark(text, look = "") {
  return el("span", { class: `mark ${look}` }, text);
}
