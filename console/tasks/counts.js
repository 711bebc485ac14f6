// Tasks of a count: open it, submit counted quantities, post the differences, or cancel it.
import { href } from "../address.js";
import { readNow, unlessDenied } from "../calls.js";
import { el } from "../dom.js";
import { checkField, field, fieldRow, Question, radioField, Slip, textOf, trimmedOf } from "../forms/fields.js";
import { LineEditor } from "../forms/lines.js";
import { approvalRules } from "../forms/review.js";
import { openTask } from "../forms/task_dialog.js";
import { usualWarehouses, warehouseField, warehouseOf } from "../forms/warehouse_field.js";
import { itemLabel, loadItems } from "../items.js";
import { previewCountedLots } from "../lots/counts.js";
import { markAdvice } from "../lots/marks.js";
import { readAll } from "../paging.js";
import { Draft } from "../scanning/draft.js";
import { unsentText } from "../scanning/unsent.js";
import { mayStock } from "../scope.js";
import { userName } from "../session.js";
import { warehouseName } from "../warehouse_names.js";
import { change, counted, name, nameText, number, someOf } from "../words.js";
import { postingDoubts } from "./count_bookings.js";
import { offerOpenCount, skusToRecount, strayDoubt } from "./count_conflicts.js";
import { MAX_LINES_READ, openCountNow, submittedLines } from "./count_reads.js";
import { RepeatChoices, submissionBasis } from "./count_repeats.js";
import { levelsNow, shift, suggestId } from "./levels.js";

/** @typedef {import('../forms/task_dialog.js').Change} Change */
/** @typedef {import('../forms/task_dialog.js').Plan} Plan */
/** @typedef {import('../messages.d.ts').Count} Count */
/** @typedef {import('../messages.d.ts').CountedLine} CountedLine */

/** Of one command. */
const MAX_NAMED_LINES = 10000;

/** @param {string} countId */
const countLink = (countId) => el("a", { href: href(["count", countId]) }, name(countId));

/** @param {string} countId @param {string} which @param {number} [count] @returns {Promise<{rows: CountedLine[], next: string}>} */
const readLines = (countId, which, count = MAX_LINES_READ) =>
  readAll("ListCountLines", "lines", { countId, which }, count);

/* ---- open ---- */

export const countIdField = () => field("Name of the count", "id", { required: true, value: suggestId("count") });

/** @param {FormData} data */
export const countIdOf = (data) => trimmedOf(data, "id", "Name of the count");

/**
 * @param {string} countId @param {number} warehouse
 * @param {string[] | null} skus null: the whole warehouse
 * @param {boolean} strict
 * @param {Record<string, string>} [query] for the count's page, which opens afterwards
 * @returns {Promise<Plan>}
 */
export async function planCount(countId, warehouse, skus, strict, query = {}) {
  if (skus?.length === 0) {
    throw new Slip("There are no SKUs to count.");
  }
  const levels = await levelsNow((skus ?? []).map((sku) => ({ sku, warehouse })));
  const missing = skus?.find((_, i) => levels[i] === undefined);
  if (missing !== undefined) {
    throw new Slip(
      `${nameText(missing)} is not stocked in ${warehouseName(warehouse)}. Remove it, or choose another warehouse.`,
    );
  }
  const inUse = `There is already a count named ${nameText(countId)}. Choose another name.`;
  /** @type {import('../messages.d.ts').GetCountResponse | undefined} */
  const existing = await unlessDenied(readNow("GetCount", { countId }));
  if (existing?.count) {
    throw new Slip(inUse);
  }
  await offerOpenCount(countId, warehouse, skus, query);
  /** @type {Change[]} */
  const lines = (skus ?? []).map((sku) => [itemLabel(sku), "", "to count"]);
  return {
    steps: [{ method: "OpenCount", request: { countId, warehouse, strict, lines: skus?.map((sku) => ({ sku })) } }],
    basis: "", // planning again finds a count that was opened meanwhile
    words: skus ? `Open count of ${counted(skus.length, "SKU")}` : "Open count",
    changes: [[`Count of ${skus ? "some" : "all"} SKUs in ${warehouseName(warehouse)}`, "", "open"], ...lines],
    done() {
      location.hash = href(["count", countId], query);
      return ["Count ", countLink(countId), " is open. Sales continue while you count."];
    },
    refused: ({ verdict }) => verdict === "ALREADY_EXISTS" && inUse,
  };
}

export function openCount() {
  const scope = radioField("What to count", "scope", [
    ["all", "Whole warehouse"],
    ["some", "Selected SKUs"],
  ]);
  const [whole, some] = scope.querySelectorAll("input");
  if (!usualWarehouses().some((warehouse) => mayStock("", warehouse))) {
    whole.disabled = some.checked = true; // the roles cover only some SKUs
  }
  const draft = new Draft("open count", "Open a count", href(["counts"], { task: "open" }));
  const showEditor = () => {
    some.checked ||= draft.hasUnsent; // a scan selects its SKU
    editor.node.hidden = !some.checked;
  };
  const editor = new LineEditor(draft, { withoutQuantities: true, onChange: showEditor });
  showEditor();
  scope.addEventListener("input", showEditor);
  openTask({
    title: "Open a count",
    list: editor,
    wide: true,
    fields: [
      fieldRow(countIdField(), warehouseField("Warehouse", "warehouse")),
      scope,
      editor.node,
      checkField("Require a recount if a SKU moves after it was counted", "strict"),
    ],
    reasons: ["CYCLE_COUNT", "YEAR_END", "SPOT_CHECK"],
    reason: "CYCLE_COUNT",
    withoutRemark: true,
    async plan(data) {
      const lines = await editor.lines();
      const skus = some.checked ? lines.map(({ sku }) => sku) : null;
      return planCount(countIdOf(data), await warehouseOf(data, "warehouse"), skus, data.has("strict"));
    },
  });
}

/* ---- submit ---- */

/** @param {{moved: Set<string>, posted: Set<string>}} causes */
function recountText({ moved, posted }) {
  /** @param {Set<string>} skus @param {string} cause */
  const sentence = (skus, cause) =>
    skus.size > 0 ? `Count again, because ${cause}: ${someOf([...skus].map(nameText))}. ` : "";
  return `${sentence(moved, "units moved during the counting")}${sentence(posted, "another count has posted a quantity meanwhile")}Type the total of all shelves, and let it replace any earlier quantity.`;
}

/**
 * A line has the time of its last scan, so that sales since then are not taken for differences. An empty shelf at the
 * time of its first scan gives the ledger the whole period, so that it notices a sale in it that is reported later.
 * @param {{countId: string, add: boolean, byLot?: boolean}} request
 * @param {{sku: string, quantity: number, firstAt: number, at: number}} line @param {string} openedAt
 */
function submissionSteps(request, { sku, quantity, firstAt, at }, openedAt) {
  /** @param {object} fields @param {number} units @param {number} time */
  const step = (fields, units, time) => ({
    method: "SubmitCount",
    request: { ...fields, lines: [{ sku, quantity: units }], countedAt: new Date(time).toISOString() },
  });
  const from = Math.max(firstAt, Date.parse(openedAt));
  const start = step({ countId: request.countId, byLot: request.byLot, add: true }, 0, from);
  return [step(request, quantity, at), ...(from < at ? [start] : [])];
}

/** @param {string} countId @param {LineEditor} editor @param {RepeatChoices} choices @returns {Promise<Plan>} */
async function planSubmission(countId, editor, choices) {
  const entered = await editor.lines();
  if (entered.length === 0) {
    throw new Slip("Scan or enter at least one SKU first.");
  }
  const count = await openCountNow(countId);
  const { openedAt = "", warehouse } = count;
  const submitted = await submittedLines(countId);
  const earlier = new Map(submitted.map((line) => [line.sku, line]));
  const addedTo = await choices.addedTo(entered, earlier);
  const dated = entered.map((line) => ({ ...line, at: Math.max(line.at, Date.parse(openedAt)) }));
  const periods = dated.map(({ sku, firstAt, at }) => {
    const otherShelf = Date.parse(addedTo.get(sku)?.countedAt ?? "") || at;
    return { sku, from: Math.min(firstAt, otherShelf), until: Math.max(at, otherShelf) };
  });
  const causes = await skusToRecount(periods, warehouse);
  const leftOut = new Set([...causes.moved, ...causes.posted]);
  editor.markForRecount(leftOut);
  const lines = dated.filter(({ sku }) => !leftOut.has(sku));
  if (lines.length === 0) {
    throw new Slip(recountText(causes));
  }
  const replaced = lines.filter(({ sku }) => earlier.has(sku) && !addedTo.has(sku)).length;
  const byLot = await previewCountedLots(lines, warehouse, addedTo);
  const confirmed = new Set(editor.reviewed.filter(({ isConfirmed }) => isConfirmed).map(({ sku }) => sku));
  const unmatched = editor.draft.read().scans.length;
  return {
    warehouse,
    steps: lines.flatMap((line, i) =>
      submissionSteps({ countId, add: addedTo.has(line.sku), ...byLot[i].fields }, line, openedAt),
    ),
    basis: submissionBasis(entered, submitted) + [...leftOut].join(),
    leavesOut: leftOut,
    doubts: [
      await strayDoubt(
        count,
        lines.filter(({ sku }) => !confirmed.has(sku)),
      ),
    ],
    words: `Submit ${counted(lines.length, "SKU")}`,
    heads: ["Counted before", "Counted"],
    changes: lines.flatMap(({ sku, quantity }, i) => {
      const before = earlier.get(sku)?.counted;
      /** @type {Change} */
      const total = [
        itemLabel(sku),
        before === undefined ? "" : number(before),
        number(quantity + (addedTo.get(sku)?.counted ?? 0)),
      ];
      return [total, ...byLot[i].changes];
    }),
    cautions: [
      ...byLot.flatMap(({ cautions }) => cautions),
      leftOut.size > 0 && `This leaves out ${counted(leftOut.size, "SKU")}. ${recountText(causes)}`,
      replaced > 0 && `This replaces the earlier quantity of ${counted(replaced, "SKU")}.`,
      unmatched > 0 &&
        `This leaves out ${counted(unmatched, "unmatched scan")}, which you can still resolve on the page.`,
    ],
    done: () => [
      `Submitted ${counted(lines.length, "SKU")} to count `,
      countLink(countId),
      ".",
      leftOut.size > 0 && ` ${recountText(causes)}`,
    ],
  };
}

/** @param {string} countId @param {LineEditor} editor @param {() => void} [next] */
export function submitCount(countId, editor, next) {
  const choices = new RepeatChoices();
  openTask({
    title: `Submit to count ${nameText(countId)}`,
    about: `Count ${nameText(countId)}`,
    list: editor,
    fields: [choices.node],
    skipsForm: true,
    next,
    plan: () => planSubmission(countId, editor, choices),
  });
}

/* ---- close ---- */

/** Posting closes the count, so scans that are still in this browser would be lost. @param {string} countId @param {LineEditor} editor */
async function refuseUnsent(countId, editor) {
  await editor.flush();
  const { draft } = editor;
  const { sent, entries } = draft.read();
  if (sent.length > 0) {
    throw new Slip("The last submission is not confirmed yet. Wait for it, or retry it in its notification.");
  }
  if (draft.hasUnsent) {
    const submit = { label: "Submit them", choose: () => submitAndPost(countId, editor), leaves: true };
    const resolve = { label: "Show them", choose: () => editor.scanner.focus(), leaves: true };
    throw new Question(`Not submitted yet: ${unsentText(draft)}. Posting would leave them out.`, [
      entries.length > 0 ? submit : resolve,
      { label: "Discard them", choose: () => draft.discard() },
    ]);
  }
}

/** Of the total, or of one lot. @param {CountedLine} line */
const largestDifference = ({ difference, lotDifferences }) =>
  Math.max(Math.abs(difference), ...lotDifferences.map(({ quantity }) => Math.abs(quantity)));

/** @param {CountedLine} line */
function postedRows({ sku, onHand, difference, lotDifferences }) {
  /** @type {Change[]} */
  const lots = lotDifferences.map(({ lot, quantity }) => [el("small", {}, "Lot ", name(lot)), "", change(quantity)]);
  return [shift(itemLabel(sku), onHand, Math.max(difference, -onHand)), ...lots];
}

/**
 * Leaves out the large differences that the user has counted, so that two people can post each other's lines.
 * @param {string} countId @param {LineEditor} editor @param {string} actor
 * @param {Set<string>} refused SKUs to which the user has added a shelf. Only a refusal shows that.
 * @returns {Promise<Plan>}
 */
async function planPosting(countId, editor, actor, refused) {
  await refuseUnsent(countId, editor);
  const { totals, warehouse } = await openCountNow(countId);
  if (!totals?.counted) {
    throw new Slip("Nothing has been counted yet. Submit quantities, or cancel the count.");
  }
  const [all, uncounted] = await Promise.all([readLines(countId, "COUNTED"), readLines(countId, "TO_COUNT", 1000)]);
  const unposted = all.rows.filter((line) => !line.posted);
  const stale = unposted.filter((line) => line.stale).map(({ sku }) => nameText(sku));
  if (stale.length > 0) {
    throw new Slip(`Count these SKUs again first, because their stock changed after counting: ${someOf(stale)}.`);
  }
  const { limit } = await approvalRules();
  /** @param {string} other */
  const isUser = (other) => (userName() ? other === actor : other.toLowerCase() === actor.toLowerCase());
  /** @param {CountedLine} line */
  const isOwn = (line) => refused.has(line.sku) || (limit > 0 && largestDifference(line) > limit && isUser(line.actor));
  const own = unposted.filter(isOwn).map(({ sku }) => nameText(sku));
  const posted = own.length > 0 ? unposted.filter((line) => !isOwn(line)).slice(0, MAX_NAMED_LINES) : unposted;
  const waits = `Someone else must post the large differences that you counted: ${someOf(own)}.`;
  if (own.length > 0 && posted.length === 0) {
    throw new Slip(waits);
  }
  const different = posted.filter((line) => largestDifference(line) > 0);
  const short = different.filter((line) => line.onHand + line.difference < line.reserved);
  await loadItems(different.map(({ sku }) => sku));
  const advice = await markAdvice(
    posted.filter((line) => line.byLot).map(({ sku }) => sku),
    warehouse,
  );
  const { doubts, causes } = await postingDoubts(different, warehouse);
  await refuseUnsent(countId, editor); // scans may have arrived during the reads
  return {
    steps: [
      {
        method: "PostCount",
        request: { countId, lines: own.length > 0 ? posted.map(({ sku }) => ({ sku })) : undefined },
      },
    ],
    basis: JSON.stringify([
      own,
      different.map(({ sku, difference, lotDifferences }) => [sku, difference, lotDifferences]),
    ]),
    doubts,
    doubtCauses: causes,
    words: `Post ${counted(different.length, "difference")}`,
    heads: ["On hand", "New"],
    changes: different.flatMap(postedRows),
    cautions: [
      all.next !== "" && `This preview covers only the first ${number(MAX_LINES_READ)} counted SKUs.`,
      uncounted.rows.length > 0 &&
        `${uncounted.next ? "More than " : ""}${counted(uncounted.rows.length, "SKU was", "SKUs were")} not counted, and will not be changed: ${someOf(uncounted.rows.map(({ sku }) => nameText(sku)))}.`,
      short.length > 0 && `${counted(short.length, "stock level")} will have fewer units than orders have reserved.`,
      own.length > 0 ? `${waits} The count stays open for that.` : "Posting closes the count.",
    ],
    done: () => [
      "Count ",
      countLink(countId),
      own.length > 0 ? ` was posted in part. ${waits}` : " was posted.",
      ...advice,
    ],
    refused({ verdict, failedLines }) {
      const skus = failedLines.filter(({ reason }) => reason === "NOT_APPROVED").map(({ sku }) => sku);
      skus.forEach((sku) => refused.add(sku));
      return (
        verdict === "NOT_APPROVED" &&
        `A large difference must be posted by someone who did not count it: ${someOf(skus.map(nameText))}. Continue to post the other lines.`
      );
    },
  };
}

/** @param {string} countId @param {LineEditor} editor */
function postCount(countId, editor) {
  /** @type {Set<string>} */
  const refused = new Set();
  openTask({
    title: `Post count ${nameText(countId)}`,
    about: `Count ${nameText(countId)}`,
    fields: [],
    reasons: ["COUNT"],
    reason: "COUNT",
    skipsForm: true,
    plan: (data) => planPosting(countId, editor, textOf(data, "actor"), refused),
  });
}

/** Takes two previews, because only the ledger can tell the differences of a submission. @param {string} countId @param {LineEditor} editor */
export function submitAndPost(countId, editor) {
  if (editor.draft.read().entries.length > 0) {
    submitCount(countId, editor, () => postCount(countId, editor));
  } else {
    postCount(countId, editor);
  }
}

/** @param {string} countId @param {Draft} draft */
export function cancelCount(countId, draft) {
  openTask({
    title: `Cancel count ${nameText(countId)}`,
    about: `Count ${nameText(countId)}`,
    fields: [],
    withoutActor: true,
    async plan() {
      const { totals } = await openCountNow(countId);
      const unposted = (totals?.counted ?? 0) - (totals?.posted ?? 0);
      return {
        steps: [{ method: "CancelCount", request: { countId } }],
        basis: JSON.stringify(totals),
        words: "Cancel count",
        changes: [["Status", "open", "cancelled"]],
        cautions: [
          unposted > 0 && `The counted quantities of ${counted(unposted, "SKU")} will not be posted.`,
          draft.hasUnsent && `This also discards what was not submitted: ${unsentText(draft)}.`,
        ],
        done() {
          draft.discard();
          return ["Count ", countLink(countId), " was cancelled."];
        },
      };
    },
  });
}
