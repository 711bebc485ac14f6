// What a list is to show: controls, and the address that has what they say.
import { href } from './address.js';
import { read } from './calls.js';
import { el } from './dom.js';

/** @typedef {import('./address.js').Address} Address */

/** A row of buttons of which one is pressed. @param {Address} address @param {string} name @param {string} label @param {[string, string][]} choices value, text */
export function choice({ query }, name, label, choices) {
  const chosen = query.get(name) ?? '';
  return el(
    'fieldset',
    { class: 'choice' },
    el('legend', { class: 'unseen' }, label),
    choices.map(([value, text]) => el('label', {}, el('input', { type: 'radio', name, value, checked: value === chosen }), text)),
  );
}

/** All warehouses, or one. Those that somebody has put are there to choose; another one is in the address. @param {Address} address */
export function warehouseChoice({ query }) {
  const chosen = query.get('warehouse') ?? '';
  const select = el('select', { name: 'warehouse', 'aria-label': 'Warehouse' }, el('option', { value: '' }, 'All warehouses'));
  /** @param {string} value @param {string} text */
  const offer = (value, text) => select.append(el('option', { value, selected: value === chosen }, text));
  /** @type {Promise<import('./messages.d.ts').ListWarehousesResponse>} */
  const asked = read('ListWarehouses', { pageSize: 1000 });
  asked
    .then(({ warehouses }) => warehouses)
    .catch(() => []) // the list itself will say what is wrong
    .then((warehouses) => {
      warehouses.forEach(({ warehouse, name }) => offer(String(warehouse), `${warehouse} ${name}`));
      if (chosen !== '' && !warehouses.some(({ warehouse }) => String(warehouse) === chosen)) {
        offer(chosen, `Warehouse ${chosen}`);
      }
    });
  return select;
}

/** The controls of a list. What they say goes into its address, and the list begins anew. */
export class Filter {
  /** @param {Address} address changed with the controls @param {() => void} again reads the list @param {HTMLElement[]} controls */
  constructor(address, again, controls) {
    this.node = el('form', { class: 'filter', onsubmit: (/** @type {Event} */ event) => event.preventDefault() }, controls);
    this.node.addEventListener('input', () => {
      for (const [name, value] of new FormData(this.node)) {
        ask(address, name, String(value));
      }
      again();
    });
  }
}

/** Asks a list for something else: from its beginning. @param {Address} address @param {string} name @param {string} value */
export function ask(address, name, value) {
  const { path, query } = address;
  query.delete('from');
  if (value === '') {
    query.delete(name);
  } else {
    query.set(name, value);
  }
  history.replaceState(history.state, '', href(path, Object.fromEntries(query)));
}
