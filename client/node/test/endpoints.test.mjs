import assert from "node:assert/strict";
import { test } from "node:test";
import { Endpoints } from "../dist/endpoints.js";

const nodes = (list = "a:1,b:2,c:3", dropped = []) => new Endpoints(list, 0, (address) => dropped.push(address));

/** An attempt at the chosen node that fails, and takes no time. */
function fail(endpoints, now) {
  const endpoint = endpoints.choose(now);
  endpoints.failed(endpoint, now, now);
  return endpoint.address;
}

/** A hint whose probe succeeds at once. */
function verifiedLeader(endpoints, address, now) {
  const leader = endpoints.leaderNamed(address, now);
  if (leader !== undefined) {
    endpoints.verified(leader, now);
  }
}

test("a list is a string or an array, and a repeated address counts once", () => {
  for (const list of ["a:1,b:2,a:1", ["a:1", "b:2"], " a:1, b:2"]) {
    const endpoints = nodes(list);
    assert.deepEqual([fail(endpoints, 1), fail(endpoints, 2), fail(endpoints, 103)], ["a:1", "b:2", "a:1"]);
  }
});

test("what is no address is refused, and named", () => {
  for (const wrong of ["", "a", "a:", ":1", "a:0", "a:65536", "::1:70", "http://a:1", "a:1,,b:2"]) {
    assert.throws(() => nodes(wrong), { kind: "invalid", message: /^endpoints: invalid address "/ });
  }
  nodes("[::1]:7070");
  const many = Array.from({ length: 17 }, (_, index) => `a:${index + 1}`);
  assert.throws(() => nodes(many), { kind: "invalid", message: /more than 16/ });
  assert.throws(() => nodes([]), { kind: "invalid" });
});

test("a node that fails is left alone for 0.1 s, doubled up to 10 s", () => {
  const endpoints = nodes("a:1,b:2");
  const a = endpoints.choose(0);
  let now = 1;
  for (const suspectMs of [100, 200, 400, 800, 1600, 3200, 6400, 10_000, 10_000]) {
    endpoints.failed(a, now, now);
    verifiedLeader(endpoints, "a:1", now + suspectMs - 1);
    assert.equal(endpoints.choose(now + suspectMs - 1).address, "b:2");
    verifiedLeader(endpoints, "a:1", now + suspectMs);
    assert.equal(endpoints.choose(now + suspectMs).address, "a:1");
    now += suspectMs;
  }
  endpoints.answered(a);
  endpoints.failed(a, now, now);
  assert.equal(a.suspectUntil, now + 100);
});

test("one failure counts once, however many calls it ended", () => {
  const endpoints = nodes();
  const a = endpoints.choose(0);
  for (let call = 0; call < 10; call++) {
    endpoints.failed(a, 5, 10);
  }
  assert.equal(a.suspectUntil, 110);
});

test("where all are suspect, the one whose time is over first is asked", () => {
  const endpoints = nodes();
  assert.deepEqual([fail(endpoints, 1), fail(endpoints, 2), fail(endpoints, 3), fail(endpoints, 4)], ["a:1", "b:2", "c:3", "a:1"]);
  assert.equal(endpoints.choose(5).address, "b:2");
});

test("leaders that are named find a place, in that of one that is not used", () => {
  const dropped = [];
  const endpoints = nodes("a:1", dropped);
  verifiedLeader(endpoints, "no address", 1);
  assert.equal(endpoints.choose(1).address, "a:1");
  verifiedLeader(endpoints, "busy:1", 1);
  endpoints.begin(endpoints.choose(1), 1);
  for (let port = 1; port <= 40; port++) {
    verifiedLeader(endpoints, `leader:${port}`, port + 1);
    assert.equal(endpoints.choose(port + 1).address, `leader:${port}`);
  }
  assert.deepEqual(dropped, Array.from({ length: 10 }, (_, index) => `leader:${index + 1}`)); // 32 stay: a, busy and the last 30
});
