// Approving and rejecting a pending adjustment, which can be any of the commands that wait.
import { href, stockHref } from "../address.js";
import { el } from "../dom.js";
import { Slip, textOf } from "../forms/fields.js";
import { openTask } from "../forms/task_dialog.js";
import { warn } from "../notices.js";
import { mayStock } from "../scope.js";
import { userName } from "../session.js";
import { change, counted, name, nameText, number, word } from "../words.js";
import { approvalDoubts } from "./count_bookings.js";
import { keyText, levelNotice, levelNow, levelsNow, onHandAfter, onHandText, shift, subject } from "./levels.js";
import { availableWith, sellableWith, titleOf } from "./stock.js";
import { markUndone, previewUndo } from "./undo.js";

/** @typedef {import('../forms/task_dialog.js').Plan} Plan */
/** @typedef {import('../messages.d.ts').WaitingAdjustment} WaitingAdjustment */

const MAX_REFUSALS_SHOWN = 5;

/** These apply in all warehouses. */
const LOT_COMMANDS = ["put_lot", "unblock_lot"];

/** @param {WaitingAdjustment} waiting */
export const mayReject = ({ command, sku, warehouse }) => mayStock(sku, LOT_COMMANDS.includes(command) ? 0 : warehouse);

/** @param {WaitingAdjustment} waiting */
export const mayApprove = (waiting) => mayReject(waiting) && waiting.actor !== userName();

/** @type {Record<string, string>} */
const commandNames = {
  set_stock: "Set",
  adjust_stock: "Adjustment",
  mark_stock: "Write-off or change of condition",
  transfer: "Move",
  ship_transfer: "Shipment",
  receive_transfer: "Receipt",
  cancel_transfer: "Cancellation",
  undo_import: "Undo",
  put_lot: "New expiry date",
  unblock_lot: "End of a recall",
  set_policy: "Shorter minimum shelf life",
};

/** @param {WaitingAdjustment} waiting */
const commandName = ({ command }) => commandNames[command] ?? (word(command) || "Adjustment");

/** @param {WaitingAdjustment} waiting */
const isOnHandChange = ({ command }) => ["", "set_stock", "adjust_stock"].includes(command);

/**
 * A set by lot reports the change of one lot, if that is larger than the change of the total.
 * @param {WaitingAdjustment} waiting @param {import('../messages.d.ts').Stock | undefined} stock
 */
const mayBeLotChange = ({ command, lots }, stock) =>
  command === "set_stock" && (lots.length > 0 || Boolean(stock?.hasLots));

/** Such as ". Lot L2: 31". @param {WaitingAdjustment} waiting */
const namedLots = ({ lots, set, expires }) => [
  ...lots.flatMap(({ lot, quantity }) => [". Lot ", name(lot), quantity || set ? `: ${number(quantity)}` : ""]),
  expires ? `, expiry date: ${expires}` : "",
];

/** Such as "Receipt of PO-17". @param {WaitingAdjustment} waiting */
export function commandText(waiting) {
  const { transferId, importId, command } = waiting;
  const ofImport = importId && ` ${command === "undo_import" ? "of" : "by"} import ${nameText(importId)}`;
  return `${commandName(waiting)}${transferId ? ` of ${nameText(transferId)}` : ofImport}`;
}

/** The same, with a link to its transfer. A transfer that awaits its shipment has no page. @param {WaitingAdjustment} waiting */
export function commandLabel(waiting) {
  return waiting.transferId && waiting.command !== "ship_transfer"
    ? el("a", { href: href(["transfer", waiting.transferId]) }, commandText(waiting))
    : commandText(waiting);
}

/**
 * Says that the stock level lacks the units for a removal. The user may still try, because the ledger does not report
 * when a pending removal occurred, and one that a count has already included needs no units.
 * @param {WaitingAdjustment} waiting @param {import('../messages.d.ts').Stock | undefined} stock
 * @param {number} [earlier] the change by the approvals that precede it
 */
function shortageDoubt(waiting, stock, earlier = 0) {
  const { sku, change: by, command, force, lots } = waiting;
  const isWriteOff = command === "mark_stock";
  if (!stock || by >= 0 || !(isWriteOff || (isOnHandChange(waiting) && !force)) || mayBeLotChange(waiting, stock)) {
    return false;
  }
  // A write-off may take units in any condition. A set must only leave the reserved ones.
  const free = stock.sellable - stock.reserved + (lots.length > 0 ? stock.blocked : 0);
  const units = Math.max(0, (isWriteOff ? stock.onHand : free) + earlier);
  const cause = earlier === 0 ? `, with ${onHandText(stock, stock.reserved)}` : " after the changes above it";
  return (
    -by > units &&
    !(waiting.set && stock.reserved === 0) &&
    `Expect a refusal of ${change(by)} for ${nameText(sku)}: only ${number(units)} can be removed${cause}. Reject the request, or correct the stock first.`
  );
}

/** @param {WaitingAdjustment} waiting @returns {Promise<Pick<Plan, 'changes' | 'cautions' | 'doubts'>>} */
async function previewOf(waiting) {
  if (waiting.command === "undo_import") {
    return previewUndo(waiting.importId);
  }
  if ([...LOT_COMMANDS, "set_policy"].includes(waiting.command)) {
    return {
      changes: [[subject(waiting, "Blocked units that go on sale"), "", change(waiting.change)]],
      cautions: [waiting.command !== "set_policy" && "This is its largest change. It applies in all warehouses."],
    };
  }
  const stock = await levelNow(waiting);
  const shortage = shortageDoubt(waiting, stock);
  if (shortage) {
    return { changes: [[subject(waiting, "Requested change"), "", change(waiting.change)]], doubts: [shortage] };
  }
  if (mayBeLotChange(waiting, stock)) {
    return { changes: [[subject(waiting, "Largest change of the total or of one lot"), "", change(waiting.change)]] };
  }
  if (!isOnHandChange(waiting)) {
    return {
      changes: [[subject(waiting, waiting.change > 0 ? "Units added" : "Units removed"), "", change(waiting.change)]],
      cautions: [waiting.command !== "mark_stock" && "This is its largest change. Approving applies all of its lines."],
    };
  }
  const onHand = onHandAfter(stock, waiting.change);
  const available = await availableWith(waiting, stock, sellableWith(stock, onHand));
  return {
    changes: [
      ["On hand", stock ? number(stock.onHand) : "not stocked", number(onHand)],
      ["Available", stock ? number(stock.available) : "", stock?.hasLots ? "depends on the lots" : number(available)],
    ],
  };
}

/** @param {WaitingAdjustment} waiting */
const ownRequestText = ({ actor }) => `${actor} requested this adjustment, so another person must approve it.`;

/** @param {WaitingAdjustment} waiting @param {string} approver @returns {Promise<Plan>} */
async function planApproval(waiting, approver) {
  if (waiting.actor === approver) {
    throw new Slip(ownRequestText(waiting));
  }
  const isUndo = waiting.command === "undo_import";
  const preview = await previewOf(waiting);
  return {
    steps: [{ method: "ApproveAdjustment", request: { adjustment: waiting.adjustment } }],
    rest: isUndo ? { method: "UndoImport", request: { importId: waiting.importId } } : undefined,
    words: `Approve ${isUndo ? "undo" : change(waiting.change)}`,
    ...preview,
    doubts: [...(preview.doubts ?? []), ...(await approvalDoubts([waiting]))],
    // The reply to a retry has no stock level.
    done: (outcome) =>
      isUndo
        ? markUndone(waiting.importId, outcome)
        : [`Approved ${change(waiting.change)}. `, ...(outcome.stock ? levelNotice(outcome) : [])],
    refused: ({ verdict }) =>
      verdict === "NOT_APPROVED"
        ? ownRequestText(waiting)
        : verdict === "ADJUSTMENT_NOT_FOUND" &&
          "This adjustment is no longer pending. It was approved, rejected or withdrawn, or it expired.",
  };
}

/** @param {WaitingAdjustment} waiting */
function requestText(waiting) {
  const { actor, change: by, reason, remark } = waiting;
  const why = [reason, remark].filter(Boolean).join(", ");
  const request = ` requested ${change(by)}${why && `: ${why}`}`;
  return el("p", {}, `${commandText(waiting)}. `, name(actor), request, ...namedLots(waiting));
}

/** @param {WaitingAdjustment} waiting */
export function approveAdjustment(waiting) {
  openTask({
    ...titleOf(waiting, "Approve adjustment for"),
    wide: waiting.command === "undo_import",
    fields: [requestText(waiting)],
    plan: (data) => planApproval(waiting, textOf(data, "actor")),
  });
}

/** @param {WaitingAdjustment[]} selected @param {string} approver @returns {Promise<Plan>} */
async function planApprovals(selected, approver) {
  const own = selected.filter(({ actor }) => actor === approver);
  // An undo continues after its approval, and has a preview of its own.
  const undos = selected.filter((waiting) => waiting.command === "undo_import" && !own.includes(waiting));
  const approved = selected.filter((waiting) => !own.includes(waiting) && !undos.includes(waiting));
  const skipped = [
    own.length > 0 && `This skips ${counted(own.length, "request")} of your own, which another person must approve.`,
    undos.length > 0 && `This skips ${counted(undos.length, "undo")}. Approve each undo by itself.`,
  ];
  if (approved.length === 0) {
    throw new Slip(`There is nothing to approve. ${skipped.filter(Boolean).join(" ")}`);
  }
  const levels = await levelsNow(approved);
  /** The change of each stock level by the rows so far. @type {Map<string, number>} */
  const moved = new Map();
  /** @type {string[]} */
  const shortages = [];
  /** @param {WaitingAdjustment} waiting @param {number} i @returns {import('../forms/task_dialog.js').Change} */
  const rowOf = (waiting, i) => {
    const [stock, earlier] = [levels[i], moved.get(keyText(waiting)) ?? 0];
    const shortage = shortageDoubt(waiting, stock, earlier);
    if (shortage) {
      shortages.push(shortage);
    }
    if (shortage || !isOnHandChange(waiting) || mayBeLotChange(waiting, stock)) {
      return [subject(waiting, commandText(waiting)), "", change(waiting.change)];
    }
    moved.set(keyText(waiting), earlier + waiting.change);
    const before = onHandAfter(stock, earlier);
    return shift(subject(waiting, "On hand"), before, onHandAfter(stock, earlier + waiting.change) - before);
  };
  const changes = approved.map(rowOf);
  return {
    steps: approved.map(({ adjustment }) => ({ method: "ApproveAdjustment", request: { adjustment } })),
    independent: true,
    words: `Approve ${counted(approved.length, "change")}`,
    changes,
    doubts: [...shortages.slice(0, MAX_REFUSALS_SHOWN), ...(await approvalDoubts(approved))],
    cautions: [
      ...skipped,
      approved.some(({ transferId }) => transferId) &&
        "Of a transfer, only the largest change is shown. All of its lines are applied.",
    ],
    done({ results = [] }) {
      const refusals = results.flatMap(({ verdict, message }, i) =>
        verdict === "OK" ? [] : `${nameText(approved[i].sku)}: ${message}.`,
      );
      if (refusals.length > 0) {
        warn(
          `${counted(refusals.length, "change was", "changes were")} not approved. `,
          refusals.slice(0, MAX_REFUSALS_SHOWN).join(" "),
        );
      }
      return [`Approved ${counted(results.length - refusals.length, "change")}.`];
    },
  };
}

/** @param {WaitingAdjustment[]} selected */
export function approveMany(selected) {
  openTask({
    title: `Approve ${counted(selected.length, "pending change")}`,
    wide: true,
    fields: [],
    plan: (data) => planApprovals(selected, textOf(data, "actor")),
  });
}

/** @param {WaitingAdjustment} waiting */
export function rejectAdjustment(waiting) {
  openTask({
    ...titleOf(waiting, "Reject adjustment for"),
    fields: [requestText(waiting)],
    reasons: ["MISCOUNTED", "MISTAKE", "DONE OTHERWISE"],
    plan: async () => ({
      steps: [{ method: "RejectAdjustment", request: { adjustment: waiting.adjustment } }],
      words: `Reject ${change(waiting.change)}`,
      changes: [["Status", "pending", "rejected"]],
      done: () => [
        el("a", { href: stockHref(waiting.sku, waiting.warehouse) }, name(waiting.sku)),
        ": adjustment rejected.",
      ],
    }),
  });
}
