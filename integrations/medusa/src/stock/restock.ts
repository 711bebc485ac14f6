/** Brings the sold units of a cancelled fulfillment back, and holds them in the same step. */
import { assertOk } from "@holdfast/client";
import { ifPermitted } from "./force";
import { linesOf, readOrder, type StoredHold } from "./holds";
import { exemptFromLots } from "./lots";
import { ACTOR, CANCELED, type Command, type Shop } from "./shop";

interface Attempt {
  /** The end of the request id. */
  name: string;
  forced: boolean;
  commands: Command[];
}

/** Lists the ways to do it, best first. Each creates the hold's order, which shows a retry that the step is done. */
async function attemptsFor(shop: Shop, hold: StoredHold): Promise<Attempt[]> {
  const { orderId, sku, restock: units, restockWarehouse: warehouse, restockOrder, restockAt, allowBackorder } = hold;
  // If an observation has offset the sale, it must offset the return too.
  const common = { reason: CANCELED, actor: ACTOR, ...(restockAt !== null && { occurredAt: new Date(restockAt) }) };
  const attempts: Attempt[] = [];
  let arrive: Command = { adjustStock: { ...common, sku, warehouse, change: units } };
  if (restockOrder !== null && (await readOrder(shop, restockOrder)).returnable >= units) {
    const returnOrder = { ...common, orderId: restockOrder, lines: linesOf({ sku, warehouse }, units) };
    const again = { ...returnOrder, holdAgain: orderId, confirm: true };
    arrive = { returnOrder };
    if (warehouse === hold.warehouse && restockAt === null) {
      attempts.push({ name: ":return", forced: false, commands: [{ returnOrder: again }] });
    }
    if (warehouse === hold.warehouse) {
      attempts.push({ name: ":return:force", forced: true, commands: [{ returnOrder: { ...again, force: true } }] });
    }
  }
  const reserve = { orderId, lines: linesOf(hold, units), confirm: true, actor: ACTOR };
  return [
    ...attempts,
    // Arriving units cover existing holds before backorders, so the hold comes first.
    { name: ":force", forced: true, commands: [{ reserve: { ...reserve, force: true } }, arrive] },
    { name: "", forced: false, commands: [arrive, { reserve: { ...reserve, allowBackorder } }] },
    // The units come back even if they cannot be held. Releasing an unknown order creates it as a closed order.
    { name: ":release", forced: false, commands: [arrive, { release: { orderId, actor: ACTOR } }] },
  ];
}

async function execute(
  { ledger }: Shop,
  { sku, restockWarehouse }: StoredHold,
  requestId: string,
  commands: Command[],
): ReturnType<Shop["ledger"]["execute"]> {
  const reply = await ledger.execute({ atomic: true, requestId, commands });
  if (!reply.results.some(({ verdict }) => verdict === "LOT_REQUIRED")) {
    return reply;
  }
  const exempt = exemptFromLots([{ sku, warehouse: restockWarehouse }], commands);
  return ledger.execute({ atomic: true, requestId: `${requestId}:exempt`, commands: exempt });
}

export async function restock(shop: Shop, hold: StoredHold): Promise<void> {
  const attempts = await attemptsFor(shop, hold);
  for (const attempt of attempts) {
    const requestId = `${hold.orderId}:restock:${hold.refusals}${attempt.name}`;
    const request = execute(shop, hold, requestId, attempt.commands);
    const reply = await (attempt.forced ? ifPermitted(request) : request);
    const verdicts = reply?.results.map(({ verdict }) => verdict) ?? [];
    // After a mismatch, the earlier request with this id may have been applied.
    const isFinal = verdicts.includes("OK") || verdicts.includes("IDEMPOTENCY_MISMATCH") || attempt === attempts.at(-1);
    if (reply !== undefined && isFinal) {
      assertOk(reply);
      return;
    }
  }
}
