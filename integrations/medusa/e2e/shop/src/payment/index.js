// A payment provider that does what the session's `outcome` says: "accept", "decline" or "hang".
const { AbstractPaymentProvider, ModuleProvider, Modules } = require("@medusajs/framework/utils");

class Provider extends AbstractPaymentProvider {
  static identifier = "card";

  async initiatePayment({ data }) {
    return { id: data.session_id, data };
  }

  async authorizePayment({ data }) {
    if (data.outcome === "hang") {
      await new Promise(() => {});
    }
    return { data, status: data.outcome === "accept" ? "authorized" : "error" };
  }
}

for (const method of ["capturePayment", "cancelPayment", "deletePayment", "refundPayment", "updatePayment"]) {
  Provider.prototype[method] = async ({ data }) => ({ data });
}

module.exports = ModuleProvider(Modules.PAYMENT, { services: [Provider] });
