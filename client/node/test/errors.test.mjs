/** `instanceof` on the package's errors, when a bundler has loaded the package twice. */
import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { dirname } from "node:path";
import { test } from "node:test";

const require = createRequire(import.meta.url);

function loadCopy() {
  const directory = dirname(require.resolve("@holdfast/client"));
  for (const file of Object.keys(require.cache).filter((each) => each.startsWith(directory))) {
    Reflect.deleteProperty(require.cache, file);
  }
  return require("@holdfast/client");
}

const [route, page] = [loadCopy(), loadCopy()];

test("each copy recognizes the errors of another", async () => {
  assert.notEqual(route.HoldfastError, page.HoldfastError);
  const client = new route.Client();
  client.close();
  const failure = await client.getStock({ sku: "A" }).catch((error) => error);
  const refusal = new route.VerdictError({ verdict: "INSUFFICIENT_STOCK" });
  for (const { HoldfastError, VerdictError } of [route, page]) {
    const kindsOf = (error) => [HoldfastError, VerdictError, Error].map((type) => error instanceof type);
    assert.deepEqual(kindsOf(failure), [true, false, true]);
    assert.deepEqual(kindsOf(refusal), [false, true, true]);
  }
});

test("other values are not its errors", () => {
  const lookalike = Object.assign(new Error(), { name: "HoldfastError", kind: "unknown" });
  for (const value of [undefined, null, 0, "HoldfastError", {}, lookalike]) {
    assert.equal(value instanceof page.HoldfastError || value instanceof page.VerdictError, false);
  }
});

test("a subclass recognizes only its own instances", () => {
  for (const [name, argument] of Object.entries({ HoldfastError: "unknown", VerdictError: {} })) {
    class Own extends route[name] {}
    class Other extends route[name] {}
    const kindsOf = (error) => [Own, Other, route[name], page[name]].map((type) => error instanceof type);
    assert.deepEqual(kindsOf(new Own(argument)), [true, false, true, true]);
    assert.deepEqual(kindsOf(new route[name](argument)), [false, false, true, true]);
  }
});
