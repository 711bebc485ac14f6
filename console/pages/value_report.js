// The report of the stock's value, for which the user chooses a file of unit costs.
import { el, fill } from "../dom.js";
import { filterForm, skuPrefixField, warehouseChoice } from "../filter.js";
import { filePicker } from "../imports/file_picker.js";
import { FileForm } from "../imports/file_form.js";
import { heading } from "../page.js";
import { basisChoice } from "../reports/basis.js";
import { periodEndChoice } from "../reports/period.js";
import { stockValueSection } from "../reports/stock_value.js";
import { reportTabs } from "../reports/tabs.js";

/** @param {import('../address.js').Address} address @returns {import('../page.js').Page} */
export function valueReportPage(address) {
  const menu = reportTabs(address, "value");
  const valuation = el("div");
  /** @type {ReturnType<typeof stockValueSection> | undefined} */
  let card;
  const changed = () => {
    menu.update();
    card?.update();
  };
  const filter = filterForm(address, changed, [
    ...periodEndChoice(address),
    warehouseChoice(address),
    ...basisChoice(address, true),
    ...skuPrefixField(address, changed).nodes,
  ]);
  const picker = filePicker(
    [
      el("h2", {}, "Value the stock"),
      el(
        "p",
        {},
        "The ledger holds no prices. Use a CSV file or an Excel workbook (.xlsx) with the columns sku and unit_cost. The costs are not stored.",
      ),
    ],
    async (file) => {
      const form = new FileForm(file, "costs");
      await form.read();
      card = stockValueSection(form, address);
      fill(valuation, card.node);
    },
  );
  return {
    title: "Value",
    node: el("div", {}, heading("Reports"), menu.node, el("div", { class: "toolbar" }, filter), valuation, picker),
    refresh: async () => menu.update(),
  };
}
