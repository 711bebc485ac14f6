/**
 * The table holdfast_unanswered has the returns that Holdfast did not reply to. If such a receipt failed, the admin
 * would repeat it as a new request. So it succeeds, and is sent again with its request id until it has a verdict.
 */
import { assertOk, VerdictError } from "@holdfast/client";
import { PAGE, pages, type Database } from "./database";
import type { Command, Shop } from "./shop";

export interface Batch {
  requestId: string;
  requestedAt: Date;
  commands: Command[];
}

export async function saveUnanswered(db: Database, { requestId, requestedAt, commands }: Batch): Promise<void> {
  const query = "insert into holdfast_unanswered values (?, ?, ?::text::jsonb)";
  await db.query(query, requestId, requestedAt.toISOString(), JSON.stringify(commands));
}

function backdated(command: Command, occurredAt: Date): Command {
  const { returnOrder, adjustStock } = command;
  if (returnOrder !== undefined) {
    return { returnOrder: { ...returnOrder, occurredAt } };
  }
  return adjustStock === undefined ? command : { adjustStock: { ...adjustStock, occurredAt } };
}

async function resend({ ledger }: Shop, batch: Batch): Promise<void> {
  // A feed may have seen the units by now, so the commands get the time of the receipt.
  const commands = batch.commands.map((command) => backdated(command, batch.requestedAt));
  const reply = await ledger.execute({ ...batch, atomic: true, commands });
  // A mismatch shows that the first attempt has arrived. Repeating it exactly returns its verdict.
  const hasArrived = reply.results.some(({ verdict }) => verdict === "IDEMPOTENCY_MISMATCH");
  assertOk(hasArrived ? await ledger.execute({ ...batch, atomic: true }) : reply);
}

export async function resendUnanswered(shop: Shop): Promise<void> {
  const { db, log } = shop;
  const query = `select id, round(extract(epoch from requested_at) * 1000)::float8 as time, commands
    from holdfast_unanswered where id > ? order by id limit ?`;
  const fetch = (after: string): Promise<{ id: string; time: number; commands: Command[] }[]> =>
    db.query(query, after, PAGE);
  for await (const page of pages(fetch)) {
    for (const { id, time, commands } of page) {
      try {
        await resend(shop, { requestId: id, requestedAt: new Date(time), commands });
      } catch (error) {
        if (!(error instanceof VerdictError)) {
          throw error;
        }
        const problem = `Holdfast refused a return that Medusa has received: ${error.message}`;
        log.warn(`${problem}. Unless the history has request ${id}, book it in Holdfast: ${JSON.stringify(commands)}`);
      }
      await db.query("delete from holdfast_unanswered where id = ?", id);
    }
  }
}
