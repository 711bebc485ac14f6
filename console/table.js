// Tables of rows that change while somebody looks at them: what stays the same is left as it is, with its focus and its selection; a number
// that has changed is marked for a moment.
import { save, sheet } from './csv.js';
import { el, fill } from './dom.js';
import { warn } from './notices.js';
import { number, time } from './words.js';

/** @typedef {import('./dom.js').Child} Child */
/** @typedef {import('./csv.js').Value} Value */

/**
 * @template Row
 * @typedef {object} Column
 * @property {string} head
 * @property {(row: Row) => Value} value what the CSV has, and by which a change is seen
 * @property {(row: Row) => Child} [show] else the value
 * @property {string} [csv] its CSV header, if not derived from head. CSV headers must not change.
 * @property {boolean} [csvLast] in the CSV it follows the columns that were there before it
 * @property {'number' | 'time'} [kind]
 * @property {boolean | 'long'} [main] on a narrow screen it stays in the first line of a row, where a long one has what the others leave; the
 *   rest follows below, with its heads
 * @property {boolean} [quiet] nothing stands for none, and where no row has any, there is no such column
 * @property {Value} [usual] there is no such column where all rows have this
 * @property {boolean} [joined] it belongs to the column before, and is hidden with it
 * @property {(row: Row) => boolean} [still] it stands there for completeness
 */

/** @param {Value} value */
const isEmpty = (value) => value === undefined || value === '' || value === 0;

/** A warehouse's number is a name. Most shops have one, and no use for the column. @type {Column<{warehouse: number}>} */
export const warehouseColumn = {
  head: 'Warehouse',
  kind: 'number',
  usual: 1,
  value: (row) => row.warehouse,
  show: (row) => String(row.warehouse),
};

/** @template Row */
export class Table {
  /** @type {Row[]} */
  rows = [];
  /** What the file is to have: a list has more than the page that is shown. @type {() => Promise<Row[]>} */
  everything = async () => this.rows;
  /** @type {Map<string, {line: HTMLTableRowElement, values: Value[]}>} */
  #lines = new Map();

  /**
   * @param {string} title
   * @param {Column<Row>[]} columns
   * @param {(row: Row) => string} key
   * @param {string} whenEmpty
   */
  constructor(title, columns, key, whenEmpty) {
    this.columns = columns;
    this.key = key;
    this.heads = columns.map((column) => el('th', { scope: 'col', role: 'columnheader', ...this.#look(column) }, column.head));
    this.body = el('tbody', { role: 'rowgroup' });
    this.empty = el('p', { class: 'empty', hidden: true }, whenEmpty);
    this.table = el(
      'table',
      { role: 'table', 'aria-label': title, hidden: true },
      el('thead', { role: 'rowgroup' }, el('tr', { role: 'row' }, this.heads)),
      this.body,
    );
    this.body.addEventListener('click', (event) => this.#follow(event));
    this.node = el('div', { class: 'table' }, this.table, this.empty);
    this.saver = el('button', { type: 'button', class: 'quiet', onclick: () => this.#save(title) }, 'CSV');
    this.saver.title = 'Export all pages of this table as CSV';
  }

  /** @param {Column<Row>} column */
  #look(column) {
    return { class: [column.kind, column.main ? 'main' : 'below', column.main === 'long' && 'long'].filter(Boolean).join(' ') };
  }

  /** A click anywhere on a row is one on its link. @param {MouseEvent} event */
  #follow(event) {
    const target = /** @type {Element} */ (event.target);
    if (!target.closest('a, button, input') && getSelection()?.isCollapsed) {
      target.closest('tr')?.querySelector('a')?.click();
    }
  }

  /** @param {string} title */
  async #save(title) {
    this.saver.disabled = true;
    try {
      const columns = [...this.columns.filter((column) => !column.csvLast), ...this.columns.filter((column) => column.csvLast)];
      const rows = (await this.everything()).map((row) => columns.map((column) => column.value(row)));
      const heads = columns.map((column) => (column.csv ?? column.head).toLowerCase().replaceAll(' ', '_'));
      save(`${title.toLowerCase().replace(/[^\p{L}\p{N}]+/gu, '-')}.csv`, sheet(heads, rows));
    } catch (error) {
      warn(`Export failed: ${/** @type {Error} */ (error).message}.`);
    }
    fill(this.saver, 'CSV');
    this.saver.disabled = this.rows.length === 0;
  }

  /** @param {Column<Row>} column @param {Row} row @param {Value} value @returns {Child} */
  #content(column, row, value) {
    if (column.quiet && isEmpty(value)) {
      return '';
    }
    if (column.show) {
      return column.show(row);
    }
    return column.kind === 'time' ? time(value) : column.kind === 'number' ? number(value ?? '') : value;
  }

  /** @param {Row} row */
  #makeLine(row) {
    const cells = this.columns.map((column) => el('td', { role: 'cell', 'data-head': column.head, ...this.#look(column) }));
    const made = { line: el('tr', { role: 'row' }, cells), values: /** @type {Value[]} */ ([]) };
    this.#lines.set(this.key(row), made);
    return made;
  }

  /** @param {Row} row */
  #line(row) {
    const known = this.#lines.get(this.key(row));
    const { line, values } = known ?? this.#makeLine(row);
    this.columns.forEach((column, i) => {
      const value = column.value(row);
      if (known === undefined || value !== values[i]) {
        const cell = line.cells[i];
        fill(cell, this.#content(column, row, value));
        cell.classList.toggle('still', column.still?.(row) ?? false);
        cell.classList.remove('changed');
        if (known !== undefined && column.kind === 'number' && values[i] !== undefined) {
          void cell.offsetWidth; // else the mark does not begin anew
          cell.classList.add('changed');
        }
        values[i] = value;
      }
    });
    return line;
  }

  /** @param {Row[]} rows */
  show(rows) {
    this.rows = rows;
    const lines = rows.map((row) => this.#line(row));
    const keys = new Set(rows.map(this.key));
    for (const [key, { line }] of this.#lines) {
      if (!keys.has(key)) {
        line.remove();
        this.#lines.delete(key);
      }
    }
    // Only what stands elsewhere is moved: an element that is moved loses the focus.
    lines.forEach((line, i) => {
      if (this.body.rows[i] !== line) {
        this.body.insertBefore(line, this.body.rows[i] ?? null);
      }
    });
    let hidden = false;
    this.columns.forEach((column, i) => {
      hidden = column.joined ? hidden : rows.every((row) => (column.quiet ? isEmpty(column.value(row)) : column.value(row) === column.usual));
      this.heads[i].hidden = hidden;
      lines.forEach((line) => (line.cells[i].hidden = hidden));
    });
    this.table.hidden = rows.length === 0;
    this.empty.hidden = rows.length > 0;
    this.saver.disabled = rows.length === 0;
  }
}
