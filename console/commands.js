// The changes that a stock keeper makes: set, adjust, policy, release.
import { href, stockHref } from './address.js';
import { CallError, readNow } from './calls.js';
import { askForChange } from './change_dialog.js';
import { el, fill } from './dom.js';
import { field, quantityField, quantityOf, Slip, textOf } from './fields.js';
import { warehouseField, warehouseNumber } from './warehouse_names.js';
import { change, counted, name, nameText, number } from './words.js';

/** @typedef {import('./change_dialog.js').Plan} Plan */
/** @typedef {import('./dom.js').Child} Child */
/** @typedef {import('./messages.d.ts').CommandResult} CommandResult */
/** @typedef {import('./messages.d.ts').Order} Order */
/** @typedef {import('./messages.d.ts').Stock} Stock */

/** Whose stock, and in which warehouse. @typedef {{sku: string, warehouse: number}} Key */

/** @param {Key} key */
const placeOf = ({ warehouse }) => (warehouse > 1 ? ` in warehouse ${warehouse}` : '');

/** @param {Key} key @returns {Promise<Stock | undefined>} none: there is no such stock */
async function stockNow({ sku, warehouse }) {
  /** @type {import('./messages.d.ts').GetStockResponse} */
  const response = await readNow('GetStock', { sku, warehouse });
  return response.stock;
}

/** @param {Stock | undefined} stock @param {number} onHand */
const sellableWith = (stock, onHand) => Math.max(0, onHand - (stock?.damaged ?? 0) - (stock?.inspection ?? 0));

/** The ledger's `available` for another quantity on hand. @param {Key} key @param {Stock | undefined} stock @param {number} onHand */
async function availableWith({ warehouse }, stock, onHand) {
  /** @type {import('./messages.d.ts').GetWarehouseResponse} */
  const response = await readNow('GetWarehouse', { warehouse });
  const taken = stock ? stock.reserved + stock.safetyStock + stock.backordered : 0;
  return response.warehouse?.enabled === false ? 0 : Math.max(0, sellableWith(stock, onHand) - taken);
}

/** @param {Key} key @param {string} verb */
function titleOf(key, verb) {
  return { title: [`${verb} `, name(key.sku), placeOf(key)], about: `${nameText(key.sku)}${placeOf(key)}` };
}

/** @param {CommandResult} result @returns {Child[]} */
function toldOfStock({ stock, replayed }) {
  return stock === undefined
    ? ['Done.']
    : [
        el('a', { href: stockHref(stock.sku, stock.warehouse) }, name(stock.sku)),
        `${placeOf(stock)}: ${number(stock.onHand)} on hand now, ${number(stock.available)} available.`,
        replayed && ' An earlier attempt had already succeeded, so the change was applied only once.',
      ];
}

/* ---- set ---- */

/** @param {Key} key @param {FormData} data @returns {Promise<Plan>} */
async function planSet(key, data) {
  const onHand = quantityOf(data, 'onHand', 'On hand');
  const stock = await stockNow(key);
  if (stock?.onHand === onHand && !stock.retired) {
    throw new Slip(`The quantity on hand is already ${number(onHand)}.`);
  }
  const missing = Math.max(0, (stock?.reserved ?? 0) - sellableWith(stock, onHand));
  return {
    method: 'SetStock',
    request: { ...key, onHand, expectedVersion: stock?.version ?? 0, force: missing > 0 },
    words: missing > 0 ? `Set to ${number(onHand)} anyway` : `Set to ${number(onHand)}`,
    changes: [
      ['On hand', stock ? number(stock.onHand) : 'not stocked', number(onHand)],
      ['Available', stock ? number(stock.available) : '', number(await availableWith(key, stock, onHand))],
    ],
    caution: missing > 0 ? `Orders have reserved ${number(stock?.reserved ?? 0)}. Stock would be overcommitted by ${counted(missing, 'unit')}.` : '',
  };
}

/** Says how many there are, or that there is a new SKU. @param {Key} key @param {Stock | undefined} shown @param {() => void} onChanged */
export function askForSet(key, shown, onChanged) {
  askForChange(
    {
      ...titleOf(key, 'Set'),
      fields: [quantityField('On hand', 'onHand', { autofocus: true, placeholder: shown && `Currently ${number(shown.onHand)}` })],
      reasons: ['COUNT', 'CORRECTION', 'NEW'],
      plan: (data) => planSet(key, data),
      done: toldOfStock,
      refused: ({ verdict, stock }) =>
        verdict === 'VERSION_MISMATCH' || verdict === 'ALREADY_EXISTS'
          ? `The stock level changed while you were editing: ${number(stock?.onHand ?? 0)} on hand now. Your change was not saved. Review it and try again.`
          : verdict === 'BELOW_RESERVED'
            ? `Orders have now reserved ${number(stock?.reserved ?? 0)}. Your change was not saved. Review it and try again.`
            : null,
    },
    onChanged,
  );
}

/* ---- adjust ---- */

/** @param {Key} key @param {FormData} data @returns {Promise<Plan>} */
async function planAdjust(key, data) {
  const units = quantityOf(data, 'units', 'Quantity');
  const by = textOf(data, 'way') === 'take' ? -units : units;
  if (by === 0) {
    throw new Slip('Enter a quantity greater than 0.');
  }
  const stock = await stockNow(key);
  if (stock === undefined) {
    throw new Slip('This SKU is not stocked in this warehouse. Use Set to add it.');
  }
  if (stock.onHand + by < 0) {
    throw new Slip(`Only ${number(stock.onHand)} on hand.`);
  }
  // Without the version: what has come has come, however many were sold meanwhile.
  return {
    method: 'AdjustStock',
    request: { ...key, change: by },
    words: by > 0 ? `Add ${number(units)}` : `Remove ${number(units)}`,
    changes: [
      ['On hand', number(stock.onHand), `${number(stock.onHand + by)} (${change(by)})`],
      ['Available', number(stock.available), number(stock.retired ? 0 : await availableWith(key, stock, stock.onHand + by))],
    ],
  };
}

/** Units have come, or are gone. @param {Key} key @param {() => void} onChanged */
export function askForAdjust(key, onChanged) {
  /** @param {string} value @param {string} text @param {boolean} checked */
  const way = (value, text, checked) => el('label', {}, el('input', { type: 'radio', name: 'way', value, checked }), text);
  askForChange(
    {
      ...titleOf(key, 'Adjust'),
      fields: [
        el('fieldset', { class: 'choice' }, el('legend', { class: 'unseen' }, 'Add or remove'), way('add', 'Add', true), way('take', 'Remove', false)),
        quantityField('Quantity', 'units', { autofocus: true }),
      ],
      reasons: ['RECEIVE', 'RETURN', 'FOUND', 'DAMAGE', 'LOST', 'ADJUST'],
      plan: (data) => planAdjust(key, data),
      done: toldOfStock,
      refused: ({ verdict, stock }) =>
        verdict === 'INSUFFICIENT_STOCK' && stock
          ? `Not enough unreserved stock: ${number(stock.onHand)} on hand, ${number(stock.reserved)} reserved. Nothing was removed. To record a lower quantity anyway, use Set.`
          : null,
    },
    onChanged,
  );
}

/* ---- what waits for another person ---- */

/** @typedef {import('./messages.d.ts').WaitingAdjustment} WaitingAdjustment */

/** What was sold since stays sold: the difference counts. @param {WaitingAdjustment} waiting @returns {Promise<Plan>} */
async function planApproval({ adjustment, sku, warehouse, change: by }) {
  const stock = await stockNow({ sku, warehouse });
  const now = stock?.onHand ?? 0;
  const then = Math.max(0, now + by);
  return {
    method: 'ApproveAdjustment',
    request: { adjustment },
    words: `Approve ${change(by)}`,
    changes: [
      ['On hand', stock ? number(now) : 'not stocked', number(then)],
      ['Available', stock ? number(stock.available) : '', number(await availableWith({ sku, warehouse }, stock, then))],
    ],
  };
}

/** @param {WaitingAdjustment} waiting @param {() => void} onChanged */
export function askForApproval(waiting, onChanged) {
  askForChange(
    {
      ...titleOf(waiting, 'Approve adjustment for'),
      fields: [el('p', {}, name(waiting.actor), ` requested ${change(waiting.change)}: ${[waiting.reason, waiting.remark].filter(Boolean).join(', ')}`)],
      reasons: ['CHECKED', 'COUNTED AGAIN'],
      plan: () => planApproval(waiting),
      done: toldOfStock,
      refused: ({ verdict }) =>
        verdict === 'NOT_APPROVED'
          ? `${waiting.actor} requested this adjustment, so another person must approve it.`
          : verdict === 'ADJUSTMENT_NOT_FOUND'
            ? 'This adjustment is no longer pending. It was approved or rejected, or it expired.'
            : null,
    },
    onChanged,
  );
}

/** @param {WaitingAdjustment} waiting @param {() => void} onChanged */
export function askForRejection(waiting, onChanged) {
  askForChange(
    {
      ...titleOf(waiting, 'Reject adjustment for'),
      fields: [el('p', {}, name(waiting.actor), ` requested ${change(waiting.change)}.`)],
      reasons: ['MISCOUNTED', 'MISTAKE', 'DONE OTHERWISE'],
      plan: async () => ({
        method: 'RejectAdjustment',
        request: { adjustment: waiting.adjustment },
        words: `Reject ${change(waiting.change)}`,
        changes: [['Status', 'pending', 'rejected']],
      }),
      done: () => [el('a', { href: stockHref(waiting.sku, waiting.warehouse) }, name(waiting.sku)), ': adjustment rejected.'],
    },
    onChanged,
  );
}

/* ---- policy ---- */

/** @type {[string, 'lowStockThreshold' | 'safetyStock' | 'backorderLimit', string][]} */
const policies = [
  ['Low-stock threshold', 'lowStockThreshold', 'Stock is low at or below this available quantity. With 0, it is low only when sold out.'],
  ['Safety stock', 'safetyStock', 'Units withheld from sale.'],
  ['Backorder limit', 'backorderLimit', 'Maximum units that can be ordered beyond the available stock.'],
];

/** @param {Key} key @param {FormData} data @returns {Promise<Plan>} */
async function planPolicy(key, data) {
  const wanted = policies.map(([label, part]) => ({ label, part, value: quantityOf(data, part, label) }));
  const stock = await stockNow(key);
  if (stock === undefined) {
    throw new Slip('This SKU is not stocked in this warehouse. Use Set to add it.');
  }
  const changed = wanted.filter(({ part, value }) => stock[part] !== value);
  if (changed.length === 0) {
    throw new Slip('There are no changes to save.');
  }
  return {
    method: 'SetPolicy',
    request: { ...key, ...Object.fromEntries(changed.map(({ part, value }) => [part, value])) },
    words: 'Save policy',
    changes: changed.map(({ label, part, value }) => [label, number(stock[part]), number(value)]),
  };
}

/** From how many on it is low, and how many are sold. @param {Stock} stock @param {() => void} onChanged */
export function askForPolicy(stock, onChanged) {
  const key = { sku: stock.sku, warehouse: stock.warehouse };
  askForChange(
    {
      ...titleOf(key, 'Edit policy for'),
      fields: policies.map(([label, part, about]) => el('div', {}, quantityField(label, part, { value: stock[part] }), el('small', {}, about))),
      reasons: ['SEASON', 'SUPPLIER', 'ADJUST'],
      plan: (data) => planPolicy(key, data),
      done: toldOfStock,
    },
    onChanged,
  );
}

/* ---- release ---- */

const LINES_SHOWN = 10;

/** @param {string} orderId @returns {Promise<Plan>} */
async function planRelease(orderId) {
  /** @type {import('./messages.d.ts').GetOrderResponse} */
  const { order } = await readNow('GetOrder', { orderId });
  const held = (order?.lines ?? []).filter((line) => line.open > 0);
  if (held.length === 0) {
    throw new Slip('This order has no reserved units.');
  }
  const left = held.length - LINES_SHOWN;
  return {
    method: 'Release',
    request: { orderId },
    words: `Release ${counted(held.reduce((sum, line) => sum + line.open, 0), 'unit')}`,
    changes: held.slice(0, LINES_SHOWN).map((line) => [name(line.sku), `${number(line.open)} reserved`, '0']),
    caution: `${left > 0 ? `${counted(left, 'more line')} not shown. ` : ''}The units go back on sale immediately.`,
  };
}

/** Gives back what an order holds. @param {Order} order @param {() => void} onChanged */
export function askForRelease({ orderId }, onChanged) {
  askForChange(
    {
      title: ['Release order ', name(orderId)],
      about: `Order ${nameText(orderId)}`,
      fields: [],
      reasons: ['CUSTOMER_CANCELLED', 'NOT_PAID', 'MISTAKE'],
      plan: () => planRelease(orderId),
      done: () => ['Order ', el('a', { href: href(['order', orderId]) }, name(orderId)), ' was released.'],
    },
    onChanged,
  );
}

/* ---- a new SKU ---- */

/** @param {() => void} onChanged */
export function askForStock(onChanged) {
  const told = el('p', { class: 'told', role: 'alert' });

  /** @param {Event} event */
  async function proceed(event) {
    event.preventDefault();
    const data = new FormData(form);
    try {
      const key = { sku: textOf(data, 'sku'), warehouse: await warehouseNumber(textOf(data, 'warehouse')) };
      if (dialog.open) {
        dialog.close();
        location.hash = stockHref(key.sku, key.warehouse);
        askForSet(key, undefined, onChanged);
      }
    } catch (error) {
      if (!(error instanceof Slip || error instanceof CallError)) {
        throw error;
      }
      fill(told, error instanceof Slip ? error.message : `Could not load the warehouses: ${error.message}.`);
    }
  }

  const form = el(
    'form',
    { onsubmit: proceed },
    field('SKU', 'sku', { required: true }),
    warehouseField('Warehouse', 'warehouse'),
    el('footer', {}, el('button', { type: 'button', onclick: () => dialog.close() }, 'Cancel'), el('button', { class: 'first' }, 'Continue')),
  );
  const dialog = el('dialog', { 'aria-labelledby': 'new-title', onclose: () => dialog.remove() }, el('h2', { id: 'new-title' }, 'Add SKU'), told, form);
  document.body.append(dialog);
  dialog.showModal();
}
