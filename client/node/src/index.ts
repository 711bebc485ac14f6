/** @holdfast/client: reserve, deduct and release stock on a Holdfast cluster. README.md shows how. */
export { Client, type CallOptions, type ClientOptions, type Result, type WatchOptions } from "./client";
export type { TlsOptions, Token } from "./credentials";
export { HoldfastError, type ErrorKind } from "./errors";
export type { Int64 } from "./numbers";
export { assertOk, VerdictError, type RefusedLine } from "./verdicts";
export * from "./generated/holdfast/v1/ledger";
