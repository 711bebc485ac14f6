// The figures of the overview and the reports: tiles, columns by day, and ranked bars.
import { el, fill, svg } from "../dom.js";
import { round } from "../graph.js";
import { number } from "../words.js";

/** @typedef {import('../dom.js').Child} Child */
/** @typedef {import('../messages.d.ts').ReportDay} Day */
/** @typedef {{label: string, value: (day: Day) => import('../messages.d.ts').Int}} Series */
/** @typedef {{label: string, values: number[]}} Bucket */

const HEIGHT = 220;
const MARGIN = { top: 10, bottom: 24 };
const DIGIT_WIDTH = 7;
const LABEL_WIDTH = 70;
/** A longer period is shown by week. */
const MAX_DAYS = 120;
const dayFormat = new Intl.DateTimeFormat("en", { month: "short", day: "numeric" });

/** A key figure. It is updated in place, so that a link keeps the focus. @param {string} label @param {string} [target] */
export function tile(label, target) {
  const value = el("strong", {}, "–");
  const detail = el("small");
  const node = el(target ? "a" : "div", { class: "card tile", href: target }, el("span", {}, label), value, detail);
  return {
    node,
    /** @param {string} text @param {string} [note] @param {'' | 'warn' | 'bad'} [look] */
    show(text, note = "", look = "") {
      fill(value, text);
      fill(detail, note);
      value.className = look;
      return node;
    },
  };
}

/** @param {{label: Child, value: number, text: string}[]} bars @param {number} [full] the value of a full bar; default: the largest */
export function barList(bars, full = Math.max(...bars.map(({ value }) => value))) {
  const items = bars.map(({ label, value, text }) => {
    const bar = el("span");
    bar.style.width = `${full > 0 ? (100 * Math.max(value, 0)) / full : 0}%`;
    return el(
      "li",
      {},
      el("span", { class: "label" }, label),
      el("strong", {}, text),
      el("span", { class: "bar" }, bar),
    );
  });
  return items.length > 0
    ? el("ol", { class: "bars plain" }, items)
    : el("p", { class: "empty" }, "Nothing to show for this period.");
}

/** @param {Day[]} days @param {Series[]} series @returns {Bucket[]} */
function bucketsOf(days, series) {
  const size = days.length > MAX_DAYS ? 7 : 1;
  return Array.from({ length: Math.ceil(days.length / size) }, (_, i) => {
    const some = days.slice(i * size, (i + 1) * size);
    // At noon, the date is right even after a change to or from daylight saving time.
    const label = dayFormat.format(Date.parse(some[0].since ?? "") + 12 * 3600000);
    return { label, values: series.map(({ value }) => some.reduce((sum, day) => sum + Number(value(day)), 0)) };
  });
}

/** Columns by day or week. Later series are drawn in front. The pointer or the arrow keys select a column. */
export class DayChart {
  /** @type {Bucket[]} */
  #buckets = [];
  /** @type {SVGElement[]} */
  #columns = [];
  #selected = -1;
  #prefix = "";

  /** @param {Series[]} series */
  constructor(series) {
    this.series = series;
    this.image = svg("svg", {
      role: "img",
      height: HEIGHT,
      tabindex: 0,
      onpointerleave: () => this.#select(-1),
      onblur: () => this.#select(-1),
      onkeydown: (event) => this.#step(event),
    });
    this.legend = el("figcaption", { class: "legend", "aria-live": "polite" });
    this.node = el("figure", { class: "graph days" }, this.image, this.legend);
    new ResizeObserver(() => requestAnimationFrame(() => this.#draw())).observe(this.node);
  }

  /** @param {Day[]} days */
  show(days) {
    this.#buckets = bucketsOf(days, this.series);
    this.#prefix = days.length > MAX_DAYS ? "Week of " : "";
    this.#draw();
  }

  /** @param {KeyboardEvent} event */
  #step(event) {
    const by = event.key === "ArrowLeft" ? -1 : event.key === "ArrowRight" ? 1 : 0;
    const last = this.#buckets.length - 1;
    if (by !== 0) {
      this.#select(this.#selected < 0 ? last : Math.min(Math.max(this.#selected + by, 0), last));
    }
  }

  /** @param {number} index -1: the whole period */
  #select(index) {
    const bucket = this.#buckets[index];
    const values =
      bucket?.values ?? this.series.map((_, i) => this.#buckets.reduce((sum, { values }) => sum + values[i], 0));
    const parts = this.series.map(({ label }, i) => `${number(values[i])} ${label}`);
    const when = bucket ? `${this.#prefix}${bucket.label}:` : "Total for the period:";
    this.#selected = index;
    this.#columns.forEach((column, i) => column.classList.toggle("selected", i === index));
    if (this.legend.textContent !== [when, ...parts].join("")) {
      fill(
        this.legend,
        el("span", { class: "note" }, when),
        parts.map((text, i) => el("span", { class: `key series-${i}` }, text)),
      );
    }
  }

  #draw() {
    const buckets = this.#buckets;
    const width = Math.max(this.node.clientWidth, 200);
    const top = round(Math.max(2, ...buckets.flatMap(({ values }) => values)));
    const left = (number(top).length + 1) * DIGIT_WIDTH;
    const bottom = HEIGHT - MARGIN.bottom;
    const slot = (width - left) / Math.max(buckets.length, 1);
    const thickness = Math.min(0.72 * slot, 48);
    /** @param {number} value */
    const y = (value) => bottom - (value / top) * (bottom - MARGIN.top);
    /** @param {number} i */
    const middle = (i) => left + (i + 0.5) * slot;
    this.#columns = buckets.map(({ values }, i) =>
      svg(
        "g",
        { onpointerenter: () => this.#select(i) },
        svg("rect", { class: "slot", x: left + i * slot, y: MARGIN.top, width: slot, height: bottom - MARGIN.top }),
        values.map((value, s) =>
          svg("rect", {
            class: `series-${s}`,
            x: middle(i) - thickness / 2,
            y: y(value),
            width: thickness,
            height: bottom - y(value),
            rx: 2,
          }),
        ),
      ),
    );
    const grid = [0, top / 2, top].flatMap((value) => [
      svg("line", { class: "grid", x1: left, x2: width, y1: y(value), y2: y(value) }),
      svg("text", { x: left - DIGIT_WIDTH, y: y(value) + 4, "text-anchor": "end" }, number(value)),
    ]);
    const every = Math.ceil(LABEL_WIDTH / slot);
    const labels = buckets.map(
      ({ label }, i) =>
        i % every === 0 &&
        middle(i) < width - LABEL_WIDTH / 3 &&
        svg("text", { x: middle(i), y: HEIGHT - 6, "text-anchor": "middle" }, label),
    );
    const names = this.series.map(({ label }) => label).join(" and ");
    this.image.setAttribute("width", String(width));
    this.image.setAttribute("aria-label", `Chart of units ${names} over time. Use the arrow keys to read the values.`);
    fill(this.image, grid, this.#columns, labels);
    this.#select(this.#selected < buckets.length ? this.#selected : -1);
  }
}

/** @type {Series[]} */
export const salesSeries = [
  { label: "sold", value: (day) => day.sold },
  { label: "returned", value: (day) => day.returned },
];
