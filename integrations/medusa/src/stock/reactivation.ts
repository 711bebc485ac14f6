/** Sends batches that may have `reactivate` to nodes of this release and of the previous one. */
import { HoldfastError } from "@holdfast/client";
import type { Command, Shop } from "./shop";

type Execute = Shop["ledger"]["execute"];
type Batch = NonNullable<Parameters<Execute>[0]> & { commands: Command[] };

function withoutReactivate(command: Command): Command {
  if (command.setStock?.reactivate !== true) {
    return command;
  }
  const setStock = { ...command.setStock };
  delete setStock.reactivate;
  return { setStock };
}

/** A node of release 0.9.0 rejects the field as unknown. At its ledger version, a SetStock reactivates without it. */
export async function executeBatch({ ledger }: Shop, batch: Batch): Promise<Awaited<ReturnType<Execute>>> {
  try {
    return await ledger.execute(batch);
  } catch (error) {
    const reactivates = batch.commands.some(({ setStock }) => setStock?.reactivate === true);
    if (!(reactivates && error instanceof HoldfastError && error.kind === "invalid")) {
      throw error;
    }
    return ledger.execute({ ...batch, commands: batch.commands.map(withoutReactivate) });
  }
}
