// A card on which the user chooses or drops a file.
import { el, fill } from "../dom.js";
import { Slip } from "../forms/fields.js";
import { primaryAction } from "../page.js";
import { snapshotOf } from "./upload.js";

/** @param {import('../dom.js').Child[]} content above the button @param {(file: File) => Promise<void>} open its errors are shown */
export function filePicker(content, open) {
  const problem = el("p", { class: "told", role: "alert" });
  const progress = el("small", { role: "status" });
  const picker = el("input", {
    type: "file",
    accept: ".csv,.tsv,.txt,.xlsx,.json,.jsonl,.gz,text/csv",
    hidden: true,
    onchange: () => take(picker.files?.[0]),
  });

  /** @param {File | undefined} file */
  async function take(file) {
    if (file === undefined || progress.textContent !== "") {
      return;
    }
    fill(problem);
    fill(progress, `Reading ${file.name}…`);
    try {
      await open(await snapshotOf(file));
    } catch (error) {
      fill(
        problem,
        error instanceof Slip ? error.message : `The file could not be read: ${/** @type {Error} */ (error).message}`,
      );
    }
    fill(progress);
    picker.value = ""; // so that the same file can be chosen again
  }

  return el(
    "div",
    {
      class: "card drop",
      ondragover: (event) => event.preventDefault(),
      ondrop: (event) => (event.preventDefault(), take(event.dataTransfer.files[0])),
    },
    content,
    primaryAction("Choose a file", "n", () => picker.click()),
    el("small", {}, "or drop it here"),
    picker,
    progress,
    problem,
  );
}
