/** `force` needs the role `record` or `stock`. The module also works without it. */
import { randomUUID } from "node:crypto";
import { HoldfastError } from "@holdfast/client";
import { linesOf } from "./holds";
import type { Place } from "./links";
import { ACTOR, type Shop } from "./shop";

/** A malformed request, a read-only ledger and a missing role each have their own kind of error. */
const REJECTIONS = ["invalid", "refused", "denied"];

/** Whether Holdfast has rejected a request without executing it, and would reject it again. */
export function isRejection(error: unknown): error is HoldfastError {
  return error instanceof HoldfastError && REJECTIONS.includes(error.kind);
}

/** Returns the reply to a forced request, or undefined if this shop cannot force. */
export async function ifPermitted<Reply>(request: Promise<Reply>): Promise<Reply | undefined> {
  try {
    return await request;
  } catch (error) {
    if (isRejection(error)) {
      return undefined;
    }
    throw error;
  }
}

/** Tries a forced Deduct of an order that does not exist. The answer is not cached: roles change. */
export async function canForce({ ledger }: Shop, place: Place): Promise<boolean> {
  const request = { orderId: `medusa-probe-${randomUUID()}`, lines: linesOf(place, 1), force: true, actor: ACTOR };
  return (await ifPermitted(ledger.deductLines(request))) !== undefined;
}
