// Numbers of a stock over time, as steps: a stock stays as it is until it changes.
import { el, fill, svg } from './dom.js';
import { number, timeText } from './words.js';

/** @typedef {{at: number, onHand: number, reserved: number}} Point how it was from then on */

const HEIGHT = 180;
/** Of a time's text. */
const TICK_HALF = 20;
const MARGIN = { top: 12, right: 8, bottom: 22 };
const DIGIT = 7;

/** The next of 1, 2, 4, 6, 8, 10, 20, ... that is no less. @param {number} value */
export function round(value) {
  const power = 10 ** Math.floor(Math.log10(Math.max(value, 1)));
  return [1, 2, 4, 6, 8, 10].map((step) => step * power).find((step) => step >= value) ?? value;
}

/** @param {Point[]} points @param {number} at */
function pointAt(points, at) {
  let low = 0;
  for (let high = points.length; high - low > 1; ) {
    const middle = (low + high) >> 1;
    if (points[middle].at <= at) {
      low = middle;
    } else {
      high = middle;
    }
  }
  return points[low];
}

/** Round times, some 100 pixels apart. @param {number} from @param {number} to @param {number} width */
function ticks(from, to, width) {
  const least = ((to - from) / width) * 110;
  const minute = 60000;
  const steps = [1, 5, 15, 30, 60, 180, 360, 720, 1440, 2880, 10080, 20160, 43200].map((minutes) => minutes * minute);
  const step = steps.find((each) => each >= least) ?? steps[steps.length - 1];
  const offset = new Date(to).getTimezoneOffset() * minute;
  const times = [];
  for (let at = Math.ceil((from - offset) / step) * step + offset; at <= to; at += step) {
    times.push(at);
  }
  return { times, isDays: step >= 1440 * minute };
}

/** @param {number} at @param {boolean} isDays */
function tickText(at, isDays) {
  const date = new Date(at);
  /** @param {number} value */
  const two = (value) => String(value).padStart(2, '0');
  return isDays ? `${two(date.getMonth() + 1)}-${two(date.getDate())}` : `${two(date.getHours())}:${two(date.getMinutes())}`;
}

/** @param {Point} point */
const words = ({ onHand, reserved }) => `${number(onHand)} on hand, ${number(reserved)} reserved`;

export class Graph {
  /** @type {Point[]} */
  #points = [];
  #to = 0;
  /** Where the numbers at the side end. */
  #left = 0;

  constructor() {
    this.legend = el('p', { class: 'legend' });
    this.image = svg('svg', { role: 'img', height: HEIGHT });
    this.node = el('figure', { class: 'graph' }, this.image, this.legend);
    new ResizeObserver(() => this.#draw()).observe(this.node);
    this.image.addEventListener('pointermove', (event) => this.#point(event.offsetX));
    this.image.addEventListener('pointerleave', () => this.#point(null));
  }

  /** @param {Point[]} points by time; the first one is the beginning @param {number} to the end */
  show(points, to) {
    this.#points = points;
    this.#to = to;
    this.#draw();
  }

  get #width() {
    return Math.max(this.node.clientWidth, 200);
  }

  /** @param {number} at */
  #x(at) {
    const from = this.#points[0].at;
    return this.#left + ((at - from) / (this.#to - from || 1)) * (this.#width - this.#left - MARGIN.right);
  }

  /** @param {(point: Point) => number} value @param {(value: number) => number} y */
  #steps(value, y) {
    const parts = this.#points.map((point, i) => `${i === 0 ? 'M' : 'H'}${this.#x(point.at).toFixed(1)} ${i === 0 ? '' : 'V'}${y(value(point)).toFixed(1)}`);
    return `${parts.join('')}H${this.#x(this.#to).toFixed(1)}`;
  }

  #draw() {
    const points = this.#points;
    if (points.length === 0) {
      return;
    }
    const most = round(Math.max(...points.map((point) => Math.max(point.onHand, point.reserved))));
    const bottom = HEIGHT - MARGIN.bottom;
    this.#left = (number(most).length + 1) * DIGIT;
    /** @param {number} value */
    const y = (value) => bottom - (value / most) * (bottom - MARGIN.top);
    const { times, isDays } = ticks(points[0].at, this.#to, this.#width);
    const onHand = this.#steps((point) => point.onHand, y);
    const end = this.#x(this.#to);
    this.image.setAttribute('width', String(this.#width));
    this.image.setAttribute(
      'aria-label',
      `Stock chart from ${timeText(points[0].at)} (${words(points[0])}) to ${timeText(this.#to)} (${words(points[points.length - 1])})`,
    );
    this.cursor = svg('line', { class: 'cursor', y1: MARGIN.top, y2: bottom, visibility: 'hidden' });
    fill(
      this.image,
      [0, most / 2, most].map((value) => [
        svg('line', { class: 'grid', x1: this.#left, x2: end, y1: y(value), y2: y(value) }),
        Number.isInteger(value) && svg('text', { x: this.#left - DIGIT, y: y(value) + 4, 'text-anchor': 'end' }, number(value)),
      ]).flat(),
      times
        .filter((at) => this.#x(at) > this.#left + TICK_HALF && this.#x(at) < this.#width - TICK_HALF)
        .map((at) => svg('text', { x: this.#x(at), y: HEIGHT - 6, 'text-anchor': 'middle' }, tickText(at, isDays))),
      svg('path', { class: 'on-hand area', d: `${onHand}V${bottom}H${this.#left}Z` }),
      svg('path', { class: 'on-hand', d: onHand }),
      svg('path', { class: 'reserved', d: this.#steps((point) => point.reserved, y) }),
      this.cursor,
    );
    this.#point(null);
  }

  /** Tells the numbers at a place; at none, those of the end. @param {number | null} x */
  #point(x) {
    const points = this.#points;
    if (points.length === 0) {
      return;
    }
    const from = points[0].at;
    const share = x === null ? 1 : (x - this.#left) / (this.#width - this.#left - MARGIN.right);
    const at = from + Math.min(Math.max(share, 0), 1) * (this.#to - from);
    const point = pointAt(points, at);
    this.cursor?.setAttribute('visibility', x === null ? 'hidden' : 'visible');
    this.cursor?.setAttribute('x1', String(this.#x(at)));
    this.cursor?.setAttribute('x2', String(this.#x(at)));
    fill(
      this.legend,
      el('span', {}, `${x === null ? 'Now' : timeText(at)}:`),
      el('span', { class: 'key on-hand' }, `${number(point.onHand)} on hand`),
      el('span', { class: 'key reserved' }, `${number(point.reserved)} reserved`),
    );
  }
}
