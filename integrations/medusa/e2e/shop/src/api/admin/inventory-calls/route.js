// Calls a method of the inventory service, as a shop's own code would.
exports.POST = async ({ body, scope }, response) => {
  response.json({ result: await scope.resolve("inventory")[body.method](...body.args) });
};
