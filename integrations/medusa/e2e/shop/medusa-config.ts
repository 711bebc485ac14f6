// The test shop. It uses Holdfast if HOLDFAST_ENDPOINTS is set.
import type { Options } from "@holdfast/medusa";
import { defineConfig } from "@medusajs/framework/utils";

const { DATABASE_URL, DEDUCT_AT, HOLDFAST_ENDPOINTS, JWT_SECRET, SHARED_LOCKS } = process.env;
const holdfast = {
  resolve: "@holdfast/medusa",
  options: {
    endpoints: HOLDFAST_ENDPOINTS,
    holdSeconds: 20,
    checkoutSeconds: 60,
    refreshSeconds: 3600,
    ...(DEDUCT_AT === "shipment" && { deductAt: DEDUCT_AT }),
  } satisfies Options,
};
const sharedLocks = {
  resolve: "@medusajs/medusa/locking",
  options: { providers: [{ resolve: "@medusajs/medusa/locking-postgres", id: "locking-postgres", is_default: true }] },
};
const payment = {
  resolve: "@medusajs/medusa/payment",
  options: { providers: [{ resolve: `${__dirname}/src/payment`, id: "test" }] },
};

export default defineConfig({
  admin: { disable: true },
  projectConfig: {
    databaseUrl: DATABASE_URL,
    http: { jwtSecret: JWT_SECRET, cookieSecret: JWT_SECRET, storeCors: "", adminCors: "", authCors: "" },
  },
  modules: [payment, ...(HOLDFAST_ENDPOINTS ? [holdfast] : []), ...(SHARED_LOCKS ? [sharedLocks] : [])],
});
