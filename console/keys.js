// Keys. Whatever has an aria-keyshortcuts is pressed, or gets the focus, by that key: so the list of keys is made of the page itself.
import { el } from './dom.js';
import { unlessScanned } from './scanning/scanner.js';

const OFF = 'holdfast.keys-off';

/** The items of a closed dropdown keep their shortcuts. @param {HTMLElement} element */
const isOffered = (element) => !element.hidden && (element.closest('.dropdown') ?? element).checkVisibility();

/** @returns {HTMLElement[]} those that can be used now */
function targets() {
  return [...document.querySelectorAll('[aria-keyshortcuts]')].filter(
    /** @returns {element is HTMLElement} */ (element) => element instanceof HTMLElement && isOffered(element) && !element.matches(':disabled'),
  );
}

/** @param {HTMLElement} element */
function press(element) {
  if (element instanceof HTMLInputElement) {
    element.focus();
    element.select();
  } else {
    element.click();
  }
}

/** Up and down the links that rows begin with. @param {number} by */
function walk(by) {
  const links = [...document.querySelectorAll('main tbody tr')].map((row) => row.querySelector('a')).filter((link) => link !== null);
  const at = links.findIndex((link) => link.closest('tr')?.contains(document.activeElement));
  links[Math.min(Math.max(at + by, 0), links.length - 1)]?.focus();
}

/** @param {KeyboardEvent} event */
function onKey(event) {
  const target = /** @type {Element} */ (event.target);
  const writes = target.matches('input:not([type=radio], [type=checkbox]), textarea, select');
  if (event.key === 'Escape' && writes) {
    /** @type {HTMLElement} */ (target).blur();
  }
  if (event.ctrlKey || event.metaKey || event.altKey || writes || document.querySelector('dialog[open]')) {
    return;
  }
  const scanField = /** @type {HTMLElement | null} */ (document.querySelector('main [data-takes-keys]'));
  if (scanField?.checkVisibility() && /^[\p{L}\p{N}]$/u.test(event.key)) {
    scanField.focus(); // a typed SKU, or a scanner too slow to be recognized, must not press shortcuts
    return;
  }
  if (localStorage.getItem(OFF)) {
    return;
  }
  const element = targets().find((each) => each.getAttribute('aria-keyshortcuts') === event.key);
  if (event.key === 'j' || event.key === 'k') {
    unlessScanned(() => walk(event.key === 'j' ? 1 : -1));
  } else if (element instanceof HTMLInputElement) {
    press(element); // at once, so that the field gets the next key
  } else if (element) {
    unlessScanned(() => document.querySelector('dialog[open]') || press(element));
  } else {
    return;
  }
  event.preventDefault();
}

export function listenToKeys() {
  document.addEventListener('keydown', onKey);
}

/** What each key does on the page that is open. */
export function showKeys() {
  /** @type {[string, string][]} */
  const keys = targets().map((element) => [element.getAttribute('aria-keyshortcuts') ?? '', element.ariaLabel ?? element.textContent ?? '']);
  const off = el('input', {
    type: 'checkbox',
    checked: localStorage.getItem(OFF) === null,
    onchange: () => (off.checked ? localStorage.removeItem(OFF) : localStorage.setItem(OFF, '1')),
  });
  const dialog = el(
    'dialog',
    { 'aria-labelledby': 'keys-title', onclose: () => dialog.remove() },
    el('h2', { id: 'keys-title' }, 'Keyboard shortcuts'),
    el(
      'dl',
      { class: 'keys' },
      [...keys, ['j', 'Next row'], ['k', 'Previous row'], ['Enter', 'Open the selected row'], ['Esc', 'Leave a field or close a dialog']].map(([key, what]) =>
        el('div', {}, el('dt', {}, el('kbd', {}, key)), el('dd', {}, what)),
      ),
    ),
    el('form', { method: 'dialog' }, el('label', { class: 'check' }, off, ' Enable single-key shortcuts'), el('footer', {}, el('button', { class: 'first' }, 'Close'))),
  );
  document.body.append(dialog);
  dialog.showModal();
}
