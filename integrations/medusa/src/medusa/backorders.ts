/**
 * Medusa compares a reservation with its copy of the stock, unless the reservation has `allow_backorder`. Holdfast makes
 * that decision here. So Medusa is always given the flag, and the caller's value is stored before the commit.
 */
import type { Database } from "../stock/database";
import type { Reservation } from "../stock/plan";
import type { ReservationInput } from "./framework";

/** `input` is one reservation or a list. */
export function allowingBackorders(input: unknown): unknown {
  return Array.isArray(input) ? input.map(allowingBackorders) : { ...(input as object), allow_backorder: true };
}

/** `inputs` are the caller's, with the ids of their reservations. Without the flag, an update keeps the one `before`. */
export async function restoreBackorderFlags(
  transaction: Database,
  inputs: ReservationInput[],
  before: Reservation[],
): Promise<void> {
  const allowed = new Set(before.filter(({ allowBackorder }) => allowBackorder).map(({ id }) => id));
  for (const { id, allow_backorder: allows } of inputs.filter((input) => input.allow_backorder !== undefined)) {
    allowed[allows ? "add" : "delete"](id);
  }
  const ids = inputs.map(({ id }) => id);
  await transaction.query(
    "update reservation_item set allow_backorder = id = any(?) where id = any(?)",
    [...allowed],
    ids,
  );
}
