// The links between the reports.
import { href } from "../address.js";
import { el } from "../dom.js";
import { kinds } from "./kinds.js";

/** The filters that stay when another report is chosen. */
const SHARED = ["warehouse", "sku", "by", "cutoff"];
const PERIOD = ["days", "since", "until"];

/** A forecast needs a long history, whatever period the user has looked at. @param {string} name */
const hasOwnPeriod = (name) => kinds[name]?.days !== undefined;

/** @param {import('../address.js').Address} address @param {string} current */
export function reportTabs(address, current) {
  const reports = Object.entries({ ...kinds, value: { title: "Value" } });
  const links = reports.map(([name, { title }]) => el("a", { "aria-current": name === current && "page" }, title));
  /** @param {string} name */
  const queryFor = (name) => {
    const sharesPeriod = name === current || !(hasOwnPeriod(name) || hasOwnPeriod(current));
    const kept = sharesPeriod ? [...PERIOD, ...SHARED] : SHARED;
    return Object.fromEntries(kept.map((each) => [each, address.query.get(each) ?? ""]));
  };
  const update = () => reports.forEach(([name], i) => (links[i].href = href(["reports", name], queryFor(name))));
  return { node: el("nav", { class: "tabs", "aria-label": "Reports" }, links), update };
}
