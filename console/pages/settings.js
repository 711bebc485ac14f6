// The numbers that the ledger goes by. To change settings, use `holdfast settings`.
import { read } from '../calls.js';
import { el, fill } from '../dom.js';
import { heading, panel } from '../page.js';
import { Table } from '../table.js';
import { number, span, time } from '../words.js';

/** @typedef {import('../messages.d.ts').Setting} Setting */

/** @param {Setting} setting @param {number} value */
function valueText(setting, value) {
  if (value === 0 && setting.zero !== '') {
    return setting.zero;
  }
  return setting.kind === 'DURATION' ? span(value) : setting.kind === 'SWITCH' ? (value !== 0 ? 'yes' : 'no') : number(value);
}

/** @param {Setting} setting */
function rangeText(setting) {
  return setting.kind === 'SWITCH' ? 'yes or no' : `${valueText({ ...setting, zero: '' }, setting.least)} to ${valueText(setting, setting.most)}`;
}

/** @type {import('../table.js').Column<Setting>[]} */
const columns = [
  { head: 'Setting', main: 'long', value: (setting) => setting.name },
  {
    head: 'Value',
    kind: 'number',
    main: true,
    value: (setting) => valueText(setting, setting.value),
    show: (setting) => el(setting.value === setting.defaultValue ? 'span' : 'strong', {}, valueText(setting, setting.value)),
  },
  { head: 'Default', kind: 'number', value: (setting) => valueText(setting, setting.defaultValue) },
  { head: 'Allowed values', csv: 'Can be', value: rangeText, text: (setting) => (setting.most >= Number.MAX_SAFE_INTEGER ? `${number(setting.least)} or more` : rangeText(setting)) },
  { head: 'Description', csv: 'What it is', value: (setting) => setting.about },
];

/** @returns {import('../page.js').Page} */
export function settingsPage() {
  const table = new Table('Settings', columns, (setting) => setting.name, '');
  const changed = el('p');
  return {
    title: 'Settings',
    node: el('div', {}, heading('Settings', table.saver), panel([table.finder], table.node), changed),
    async refresh(signal) {
      /** @type {import('../messages.d.ts').GetSettingsResponse} */
      const { settings, changedAt, actor } = await read('GetSettings', {}, signal);
      await table.show(settings);
      fill(changed, 'To change settings, use ', el('code', {}, 'holdfast settings'), '. ', changedAt && ['Last changed ', time(changedAt), actor && ` by ${actor}`, '.'].flat());
    },
  };
}
