// The test shop. It uses Holdfast if HOLDFAST_ENDPOINTS is set.
const { defineConfig } = require("@medusajs/framework/utils");

const { DATABASE_URL, HOLDFAST_ENDPOINTS, JWT_SECRET, SHARED_LOCKS } = process.env;
const holdfast = {
  resolve: "@holdfast/medusa",
  options: { endpoints: HOLDFAST_ENDPOINTS, holdSeconds: 20, checkoutSeconds: 60, refreshSeconds: 3600 },
};
const sharedLocks = {
  resolve: "@medusajs/medusa/locking",
  options: { providers: [{ resolve: "@medusajs/medusa/locking-postgres", id: "locking-postgres", is_default: true }] },
};
const payment = {
  resolve: "@medusajs/medusa/payment",
  options: { providers: [{ resolve: `${__dirname}/payment`, id: "test" }] },
};

module.exports = defineConfig({
  admin: { disable: true },
  projectConfig: {
    databaseUrl: DATABASE_URL,
    http: { jwtSecret: JWT_SECRET, cookieSecret: JWT_SECRET, storeCors: "", adminCors: "", authCors: "" },
  },
  modules: [payment, ...(HOLDFAST_ENDPOINTS ? [holdfast] : []), ...(SHARED_LOCKS ? [sharedLocks] : [])],
});
