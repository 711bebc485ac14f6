/** pages.ts - iterates over the items of all pages of a paginated read. */
import { VerdictError } from "./verdicts";

interface Page {
  verdict?: string;
  nextPageToken: string;
  logIndex: bigint | number;
}

/** A page may be empty without being the last. Its items are its first list. */
export async function* iterate(
  read: (request: object) => Promise<object>,
  request: object,
): AsyncGenerator<unknown, void> {
  let next = request;
  for (;;) {
    const page = (await read(next)) as Page;
    if (page.verdict !== undefined && page.verdict !== "OK") {
      throw new VerdictError(page);
    }
    yield* Object.values(page).find(Array.isArray) ?? [];
    if (page.nextPageToken === "") {
      return;
    }
    // Another node may serve the next stale page, and must not be behind this one.
    const isStale =
      ("consistency" in request && request.consistency === "STALE") ||
      ("maxAge" in request && request.maxAge !== undefined);
    next = { ...request, pageToken: page.nextPageToken, ...(isStale ? { minLogIndex: page.logIndex } : {}) };
  }
}
