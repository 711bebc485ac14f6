// Runs before each document. It gives the console's calls and notifications the patience that harness.seconds gives a
// test's own limits, and provides whenSettled(work): that waits until no call is in flight and the page is drawn, and
// holds back further calls and live updates until `work` has finished. While `scannerIsTyping`, no pause ends a scan.
/* global window, requestAnimationFrame */
(() => {
  const PATIENCE = 5;
  const NOTIFICATION_MS = 15000;
  const SCANNER_IDLE_MS = 160;
  const NEVER_MS = 2 ** 30;
  const real = { fetch, setTimeout, timeout: AbortSignal.timeout, json: Response.prototype.json };
  let inFlight = 0;
  let hold;
  const counted = (promise) => (inFlight++, promise.finally(() => inFlight--));
  AbortSignal.timeout = (ms) => real.timeout.call(AbortSignal, ms * PATIENCE);
  window.setTimeout = (work, ms) => {
    const isHeld = ms === SCANNER_IDLE_MS && window.scannerIsTyping;
    const patient = ms === NOTIFICATION_MS ? ms * PATIENCE : ms;
    return real.setTimeout.call(window, work, isHeld ? NEVER_MS : patient);
  };
  window.fetch = async (url, options) => {
    if (options?.headers?.["Connect-Timeout-Ms"]) {
      options.headers["Connect-Timeout-Ms"] *= PATIENCE;
    }
    while (hold) {
      await hold;
    }
    return counted(real.fetch.call(window, url, options));
  };
  Response.prototype.json = function () {
    return counted(real.json.call(this));
  };
  BroadcastChannel.prototype.addEventListener = function (type, listener) {
    EventTarget.prototype.addEventListener.call(this, type, (event) =>
      hold ? hold.then(() => listener(event)) : listener(event),
    );
  };
  window.whenSettled = async (work) => {
    do {
      await new Promise((done) => setTimeout(done, 10));
    } while (inFlight > 0);
    let release;
    hold = new Promise((done) => (release = done));
    try {
      for (let frames = 0; frames < 3; frames++) {
        // a chart is redrawn in the frame after the one that resized it
        await new Promise(requestAnimationFrame);
      }
      return await work();
    } finally {
      hold = undefined;
      release();
    }
  };
})();
