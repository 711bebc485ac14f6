// The period of a report: whole days in the browser's time zone.
import { el } from "../dom.js";
import { ledgerNow } from "../live.js";
import { dayText, fullTimeText, time } from "../words.js";

/** @typedef {import('../address.js').Address} Address */

const CUSTOM = "custom";
/** A calendar month takes the place of the number of days in the address. */
const MONTH = /^(\d{4})-(0[1-9]|1[0-2])$/;
const OFFERED_MONTHS = 13;

/** The start of a day. @param {number | string} when @param {number} offset in days */
function midnight(when, offset) {
  const date = new Date(when);
  const start = new Date(date.getFullYear(), date.getMonth(), date.getDate() + offset);
  return Number.isNaN(start.getTime()) ? undefined : start.toISOString();
}

/** The `since` and `until` of a request for the days in an address. Either may be missing. @param {Address} address */
export function dayRange({ query }) {
  /** @param {string} name @param {number} offset */
  const bound = (name, offset) => (query.has(name) ? midnight(`${query.get(name)}T12:00`, offset) : undefined);
  return { since: bound("since", 0), until: bound("until", 1) };
}

/** The `since` and `until` of a report. @param {Address} address @param {number} usualDays @returns {{since?: string, until?: string}} */
export function periodOf(address, usualDays) {
  const { query } = address;
  if (query.get("days") === CUSTOM) {
    return dayRange(address);
  }
  const [, year, month] = (MONTH.exec(query.get("days") ?? "") ?? []).map(Number);
  if (month) {
    return { since: new Date(year, month - 1).toISOString(), until: new Date(year, month).toISOString() };
  }
  return { since: midnight(ledgerNow(), 1 - (Number(query.get("days")) || usualDays)) };
}

/** The recent months, and the chosen one. @param {string} chosen */
function monthOptions(chosen) {
  const now = new Date(ledgerNow());
  const recent = Array.from({ length: OFFERED_MONTHS }, (_, ago) =>
    dayText(new Date(now.getFullYear(), now.getMonth() - ago).getTime()).slice(0, "2026-12".length),
  );
  return [...new Set(MONTH.test(chosen) ? [...recent, chosen] : recent)].map((value) =>
    el(
      "option",
      { value, selected: value === chosen },
      new Date(`${value}-15T12:00`).toLocaleDateString("en", { month: "long", year: "numeric" }),
    ),
  );
}

/** Controls for filterForm. @param {Address} address @param {number} usualDays */
export function periodChoice({ query }, usualDays) {
  const chosen = query.get("days") ?? "";
  const days = [...new Set([7, 30, 90, 365, usualDays, Number(chosen) || usualDays])].sort((a, b) => a - b);
  /** @param {string} name @param {string} label @param {number} usual */
  const date = (name, label, usual) =>
    el("input", {
      type: "date",
      name,
      "aria-label": label,
      value: query.get(name) ?? dayText(usual),
      max: dayText(ledgerNow()),
    });
  const dates = [
    date("since", "First day", ledgerNow() - (usualDays - 1) * 86400000),
    date("until", "Last day", ledgerNow()),
  ];
  /** Disabled fields stay out of the address. @param {string} value */
  const offerDates = (value) => dates.forEach((input) => (input.hidden = input.disabled = value !== CUSTOM));
  offerDates(chosen);
  const select = el(
    "select",
    { name: "days", "aria-label": "Period", oninput: ({ target }) => offerDates(target.value) },
    days.map((count) =>
      el(
        "option",
        { value: count, selected: count === (Number(chosen) || usualDays) && chosen !== CUSTOM && !MONTH.test(chosen) },
        `Last ${count} days`,
      ),
    ),
    el("option", { value: CUSTOM, selected: chosen === CUSTOM }, "Choose dates…"),
    monthOptions(chosen),
  );
  return [select, ...dates];
}

/** Controls for filterForm that choose only the end of a period. @param {Address} address */
export function periodEndChoice({ query }) {
  const chosen = query.get("days") ?? "";
  const today = dayText(ledgerNow());
  const date = el("input", { type: "date", name: "until", "aria-label": "Day", max: today });
  date.value = query.get("until") ?? today;
  /** @param {string} value */
  const offerDate = (value) => (date.hidden = date.disabled = value !== CUSTOM);
  offerDate(chosen);
  const months = monthOptions(chosen);
  months.forEach((option) => option.prepend("End of "));
  const select = el(
    "select",
    { name: "days", "aria-label": "Time", oninput: ({ target }) => offerDate(target.value) },
    el("option", { value: "" }, "Now"),
    el("option", { value: CUSTOM, selected: chosen === CUSTOM }, "End of a day…"),
    months,
  );
  return [select, date];
}

/** For a file's name: "2026-12", or "2026-12-01-to-2026-12-15". @param {{since?: string, until?: string}} period */
export function periodName({ since = "", until = "" }) {
  const [start, end] = [new Date(since), new Date(until)];
  const isMonth = [start, end].every(
    (date, i) => date.getTime() === new Date(start.getFullYear(), start.getMonth() + i).getTime(),
  );
  const first = dayText(since);
  return isMonth ? first.slice(0, "2026-12".length) : `${first}-to-${dayText(end.getTime() - 1)}`;
}

/** The instants that a report used. @param {import('../messages.d.ts').GetReportResponse} report */
export const periodText = ({ since, until }) =>
  since && until ? `Period: ${fullTimeText(since)} to ${fullTimeText(until)}.` : "";

/** Says so if the period reaches beyond the retained history. @param {import('../messages.d.ts').GetReportResponse} report */
export function incompleteNotice({ incompleteUntil }) {
  return (
    incompleteUntil &&
    el(
      "p",
      { class: "trouble warn" },
      el(
        "span",
        {},
        "This period reaches beyond the retained history. The figures cover only the time after ",
        time(incompleteUntil),
        ".",
      ),
    )
  );
}

/** The same as a note in a file. @param {import('../messages.d.ts').GetReportResponse} report */
export const incompleteText = ({ incompleteUntil }) =>
  incompleteUntil &&
  `The history is retained only after ${fullTimeText(incompleteUntil)}, so the figures cover only that time.`;
