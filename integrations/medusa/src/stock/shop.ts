/** The options, and what every operation needs. Nothing in this folder loads Medusa. */
import { Client, type ClientOptions } from "@holdfast/client";
import type { Database } from "./database";

type Ledger = Client<"number">;
export type Stock = NonNullable<Awaited<ReturnType<Ledger["getStock"]>>["stock"]>;
export type Command = NonNullable<NonNullable<Parameters<Ledger["execute"]>[0]>["commands"]>[number];

const DEDUCT_AT = ["fulfillment", "shipment"] as const;

export interface Settings {
  /** When units leave `on_hand`. With "shipment", packed units stay held until they ship. Default: "fulfillment". */
  deductAt: (typeof DEDUCT_AT)[number];
  /** How long units are held before Medusa has committed their reservation. Default: 120. */
  holdSeconds: number;
  /** When an interrupted, unpaid checkout loses its reservations. 0 keeps them. Default: 900. */
  checkoutSeconds: number;
  /** How often the quantities in Medusa's tables are refreshed. Default: 60. */
  refreshSeconds: number;
  /** The backorder limit for a stock level that has none when Medusa backorders it. 0 sets none. Default: 1,000,000. */
  backorderLimit: number;
}

export type Options = Omit<ClientOptions, "int64"> & Partial<Settings>;

export interface Log {
  warn(message: string): void;
}

export interface Shop {
  readonly db: Database;
  readonly ledger: Ledger;
  readonly settings: Settings;
  readonly log: Log;
  /** A cache of outgoing.ts: the units that each order had deducted at a state of its stock level. */
  readonly deducted: Map<string, { state: string; units: number }>;
}

/** The actor in the ledger's history. */
export const ACTOR = "medusa";
/** The reason in the history for the units of a cancelled fulfillment. */
export const CANCELED = "FULFILLMENT_CANCELED";

const WEEK = 7 * 24 * 3600;
const RANGES: Record<Exclude<keyof Settings, "deductAt">, [initial: number, minimum: number, maximum: number]> = {
  holdSeconds: [120, 1, WEEK],
  checkoutSeconds: [900, 0, WEEK],
  refreshSeconds: [60, 1, WEEK],
  backorderLimit: [1_000_000, 0, Number.MAX_SAFE_INTEGER],
};
const CLIENT_OPTIONS = ["endpoints", "timeoutMs", "tls", "token", "tokenFile", "leaderHints", "interceptors"];

/** A problem that the caller can fix. `insufficient` is a lack of stock, and `unknown` a change without a reply. */
export class StockError extends Error {
  override readonly name = "StockError";

  constructor(
    readonly kind: "insufficient" | "invalid" | "setup" | "unknown",
    message: string,
  ) {
    super(message);
  }
}

export function openShop(db: Database, options: Options, log: Log): Shop {
  const known = [...CLIENT_OPTIONS, "deductAt", ...Object.keys(RANGES)];
  // Medusa adds `database` to the options of every module.
  const unknown = Object.keys(options).find((name) => !known.includes(name) && name !== "database");
  if (unknown !== undefined) {
    throw new StockError("setup", `Unknown Holdfast option ${unknown}. The options are ${known.join(", ")}.`);
  }
  if (options.endpoints === undefined) {
    throw new StockError("setup", "The Holdfast option endpoints is missing. Set it to the nodes' addresses.");
  }
  const { deductAt = "fulfillment" } = options;
  if (!DEDUCT_AT.includes(deductAt)) {
    const problem = `The Holdfast option deductAt is ${JSON.stringify(deductAt)}`;
    throw new StockError("setup", `${problem}. It must be "fulfillment" or "shipment".`);
  }
  const setting = (name: keyof typeof RANGES): number => {
    const [initial, minimum, maximum] = RANGES[name];
    const value = options[name] ?? initial;
    if (!Number.isInteger(value) || value < minimum || value > maximum) {
      const range = `a whole number from ${minimum} to ${maximum}`;
      throw new StockError("setup", `The Holdfast option ${name} is ${JSON.stringify(value)}. It must be ${range}.`);
    }
    return value;
  };
  const settings = {
    deductAt,
    holdSeconds: setting("holdSeconds"),
    checkoutSeconds: setting("checkoutSeconds"),
    refreshSeconds: setting("refreshSeconds"),
    backorderLimit: setting("backorderLimit"),
  };
  return { db, settings, log, deducted: new Map(), ledger: new Client({ ...options, int64: "number" }) };
}

export function wholeNumber(quantity: number, minimum: number): number {
  if (!Number.isSafeInteger(quantity)) {
    throw new StockError("invalid", `The quantity ${quantity} is not a whole number. Holdfast counts whole units.`);
  }
  if (quantity < minimum) {
    throw new StockError("invalid", `The quantity ${quantity} is too low. It must be at least ${minimum}.`);
  }
  return quantity;
}

export function messageOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
