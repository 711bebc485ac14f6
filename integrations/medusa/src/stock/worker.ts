/** The background tasks. Every Medusa process runs them; row locks keep the processes apart. */
import { setTimeout as sleep } from "node:timers/promises";
import { releaseAbandoned } from "./checkouts";
import { CLOSED_POLL_SECONDS, recordClosedOrders } from "./closed";
import { refreshCopy } from "./levels";
import { settleDue } from "./settle";
import { recordShipments } from "./shipments";
import { messageOf, StockError, type Shop } from "./shop";
import { resendUnanswered } from "./unanswered";

const POLL_SECONDS = 2;

async function repeat(shop: Shop, signal: AbortSignal, name: string, seconds: number, task: () => Promise<void>) {
  let reported: string | undefined;
  while (!signal.aborted) {
    try {
      await task();
      reported = undefined;
    } catch (error) {
      // An outage is logged once. It must not hide a later problem that only the operator can end.
      const problem = error instanceof StockError ? error.message : "outage";
      if (problem !== reported) {
        shop.log.warn(`Holdfast: cannot ${name}: ${messageOf(error)}. Retrying every ${seconds} s.`);
      }
      reported = problem;
    }
    // The promise is rejected only by the signal.
    await sleep(seconds * 1000, undefined, { signal, ref: false }).catch(() => undefined);
  }
}

/** Starts the tasks, and returns a function that stops them. */
export function startWorker(shop: Shop): () => Promise<void> {
  const controller = new AbortController();
  const { signal } = controller;
  let reported = 0;
  const refresh = async (): Promise<void> => {
    const unknown = await refreshCopy(shop);
    if (unknown > 0 && unknown !== reported) {
      shop.log.warn(
        `Inventory levels that are not in Holdfast and not for sale: ${unknown}. Run holdfast-medusa compare.`,
      );
    }
    reported = unknown;
  };
  const tasks = Promise.all([
    // This runs whatever deductAt is, because units may have been packed before the option was changed.
    repeat(shop, signal, "look for shipments", POLL_SECONDS, () => recordShipments(shop.db)),
    repeat(shop, signal, "send pending reservations", POLL_SECONDS, () => settleDue(shop, signal)),
    repeat(shop, signal, "send pending returns", POLL_SECONDS, () => resendUnanswered(shop)),
    repeat(shop, signal, "check for interrupted checkouts", POLL_SECONDS, () => releaseAbandoned(shop)),
    repeat(shop, signal, "look for closed orders", CLOSED_POLL_SECONDS, () => recordClosedOrders(shop, signal)),
    repeat(shop, signal, "refresh the inventory levels", shop.settings.refreshSeconds, refresh),
  ]);
  return async () => {
    controller.abort();
    await tasks;
  };
}
