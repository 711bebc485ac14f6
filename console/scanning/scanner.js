// Tells a barcode scanner from a person, and sends each scan to the one place that takes scans.
//
// A scanner is a keyboard that types very fast, wherever the focus is. Its first keys cannot be told from a person's,
// so they arrive as usual. Once the run of keys has proved to be a scan, the fields get their previous values back.
// Anything that could not be taken back must wait for that decision, with unlessScanned().
//
// Only the keys' own timestamps decide, so a busy page does not change the result.
import { ledgerNow } from "../live.js";
import { GROUP_SEPARATOR } from "./gs1.js";
import { plainKey } from "./input_method.js";

/** Takes a scan, or returns false to pass it on. `at` is ledger time. @typedef {(code: string, at: number) => boolean} Receiver */
/** @typedef {HTMLInputElement | HTMLSelectElement} Field */

/**
 * Characters that follow each other without a pause.
 * @typedef {object} Run
 * @property {string} text
 * @property {number} firstKeyAt
 * @property {number} lastKeyAt
 * @property {Element | null} focus before the first key
 * @property {Map<Field, () => void>} restorers
 * @property {Set<() => void>} deferred
 */

/** Wireless scanners stutter, so one gap may be longer than the average. */
const MAX_GAP_MS = 100;
const MAX_AVERAGE_GAP_MS = 35;
/** Including the final Enter or Tab, if the scanner sends one. */
const MIN_KEYS = 4;
const IDLE_MS = 160;
/** Some scanners send their final key twice, or late. It must not press a button. */
const MAX_SUFFIX_DELAY_MS = 400;
const MODIFIERS = new Set(["Shift", "CapsLock", "AltGraph", "Alt", "Control", "NumLock"]);

/** @type {Run | undefined} */
let run;
let idleTimer = 0;
let scanEndedAt = -Infinity;
/** An input method may still commit the keys of a scan that has ended. */
let undoComposition = () => {};
/** @type {WeakMap<Element, Receiver>} */
const receivers = new WeakMap();
/** @type {(code: string, at: number) => void} */
let fallback = () => {};

/** While the element is visible, it gets the scans. @param {HTMLElement} element a dialog, or a part of a page @param {Receiver} receiver */
export function takeScans(element, receiver) {
  element.toggleAttribute("data-takes-scans", true);
  receivers.set(element, receiver);
}

/** @param {string} selector @param {string} code @param {number} at */
function offer(selector, code, at) {
  const visible = [...document.querySelectorAll(selector)].filter((element) => element.checkVisibility());
  return visible.some((element) => receivers.get(element)?.(code, at));
}

/** Whether the page has taken the scan. @param {string} code @param {number} at */
export const offerToPage = (code, at) => offer("main [data-takes-scans]", code, at);

/** @param {string} code @param {number} at */
export function deliver(code, at) {
  if (!offer("dialog[data-takes-scans]", code, at) && !offerToPage(code, at)) {
    fallback(code, at);
  }
}

/** Whether keys have arrived that may still turn out to be a scan. */
export const isUndecided = () => run !== undefined;

/** Does the work as soon as the latest keys are known to be a person's. @param {() => void} work */
export function unlessScanned(work) {
  if (run) {
    run.deferred.add(work);
  } else {
    work();
  }
}

/** @param {Field} field @returns {() => void} gives the field its current value and selection back */
function restorerOf(field) {
  const { value } = field;
  const [start, end] = field instanceof HTMLInputElement ? [field.selectionStart, field.selectionEnd] : [null, null];
  return () => {
    const hasChanged = field.value !== value;
    if (hasChanged || field.type.startsWith("date")) {
      field.value = value; // a date field has no value while it is half filled
    }
    if (field instanceof HTMLInputElement && start !== null) {
      field.setSelectionRange(start, end);
    }
    if (hasChanged) {
      field.dispatchEvent(new Event("input", { bubbles: true }));
    }
  };
}

/** Call it before a key of the run can reach the element. @param {EventTarget | null} element */
function remember(element) {
  if (run && (element instanceof HTMLInputElement || element instanceof HTMLSelectElement)) {
    run.restorers.set(element, run.restorers.get(element) ?? restorerOf(element));
  }
}

/** @param {Run} keys @param {number} count @param {number} endedAt */
const isScan = (keys, count, endedAt) =>
  count >= MIN_KEYS && endedAt - keys.firstKeyAt <= (count - 1) * MAX_AVERAGE_GAP_MS;

/** Ends the run, and returns whether it was a scan. @param {number} [suffixAt] the time of the Enter or Tab that ends it */
function decide(suffixAt) {
  const keys = run;
  if (keys === undefined) {
    return false;
  }
  clearTimeout(idleTimer);
  const hasFastSuffix = suffixAt !== undefined && isScan(keys, keys.text.length + 1, suffixAt);
  if (!hasFastSuffix && !isScan(keys, keys.text.length, keys.lastKeyAt)) {
    run = undefined;
    keys.deferred.forEach((work) => work());
    return false;
  }
  keys.restorers.forEach((restore) => restore());
  if (keys.focus instanceof HTMLElement) {
    keys.focus.focus({ preventScroll: true });
  }
  run = undefined; // only now, so that work which the restoring has deferred is dropped too
  scanEndedAt = keys.lastKeyAt;
  undoComposition = () => keys.restorers.forEach((restore) => restore());
  deliver(keys.text, ledgerNow());
  return true;
}

/** @param {KeyboardEvent} event */
function isCharacter(event) {
  const isCommand = event.metaKey || (event.ctrlKey && !event.getModifierState("AltGraph"));
  return plainKey(event).length === 1 && !isCommand && !event.repeat;
}

/** A scanner types the separator of a GS1 barcode as Ctrl+]. @param {KeyboardEvent} event */
const isSeparator = (event) => event.ctrlKey && (event.key === "]" || event.code === "BracketRight");

/** @param {KeyboardEvent} event @param {string} character */
function addCharacter(event, character) {
  const { target, timeStamp } = event;
  run ??= {
    text: "",
    firstKeyAt: timeStamp,
    lastKeyAt: timeStamp,
    focus: document.activeElement,
    restorers: new Map(),
    deferred: new Set(),
  };
  remember(target);
  const isText = target instanceof HTMLInputElement && target.selectionStart !== null;
  if (!isText && run.text !== "" && event.key === " ") {
    event.preventDefault(); // it would press the button, tick the box or open the calendar
  }
  run.text += character;
  run.lastKeyAt = timeStamp;
  clearTimeout(idleTimer);
  idleTimer = setTimeout(() => decide(), IDLE_MS);
}

/** @param {number} ms @param {number} limit */
const isWithin = (ms, limit) => ms >= 0 && ms <= limit;

/** @param {KeyboardEvent} event */
function onKey(event) {
  const key = plainKey(event);
  if (MODIFIERS.has(key)) {
    return;
  }
  if (run && !isWithin(event.timeStamp - run.lastKeyAt, MAX_GAP_MS)) {
    decide();
  }
  if (isCharacter(event)) {
    addCharacter(event, key);
  } else if (run && isSeparator(event)) {
    event.preventDefault();
    addCharacter(event, GROUP_SEPARATOR);
  } else if (key !== "Enter" && key !== "Tab") {
    decide();
  } else if (decide(event.timeStamp) || isWithin(event.timeStamp - scanEndedAt, MAX_SUFFIX_DELAY_MS)) {
    event.preventDefault();
    event.stopImmediatePropagation();
  }
}

/** @param {(code: string, at: number) => void} onUnclaimed gets the scans that neither a dialog nor the page takes */
export function listenToScanner(onUnclaimed) {
  fallback = onUnclaimed;
  addEventListener("keydown", onKey, true);
  addEventListener("focusin", ({ target }) => remember(target), true); // a key can move the focus before it is typed
  addEventListener(
    "compositionend",
    ({ timeStamp }) => isWithin(timeStamp - scanEndedAt, MAX_SUFFIX_DELAY_MS) && undoComposition(),
  );
  addEventListener("pointerdown", () => decide(), true);
  addEventListener("pagehide", () => decide());
}
