// The links between the reports.
import { href } from "../address.js";
import { el } from "../dom.js";
import { kinds } from "./kinds.js";

/** The filters that stay when another report is chosen. */
const SHARED = ["days", "since", "until", "warehouse", "sku", "by", "cutoff"];

/** @param {import('../address.js').Address} address @param {string} current */
export function reportTabs(address, current) {
  const reports = Object.entries({ ...kinds, value: { title: "Value" } });
  const links = reports.map(([name, { title }]) => el("a", { "aria-current": name === current && "page" }, title));
  const update = () => {
    const query = Object.fromEntries(SHARED.map((name) => [name, address.query.get(name) ?? ""]));
    reports.forEach(([name], i) => (links[i].href = href(["reports", name], query)));
  };
  return { node: el("nav", { class: "tabs", "aria-label": "Reports" }, links), update };
}
