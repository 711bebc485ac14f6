// Stops the console in a browser that lacks what it needs. The page also loads this file by itself, because such a
// browser may be unable to parse the other scripts. It must therefore import nothing, and use no recent syntax.

const isSupported =
  typeof AbortSignal.any === "function" &&
  typeof Element.prototype.checkVisibility === "function" &&
  typeof HTMLElement.prototype.togglePopover === "function";

if (!isSupported) {
  const message = document.createElement("p");
  message.className = "trouble bad";
  message.textContent =
    "This browser is too old for the console. Use Chrome or Edge 116, Firefox 125, Safari or iOS 17.4, or a later version.";
  const main = /** @type {HTMLElement} */ (document.getElementById("main"));
  main.textContent = "";
  main.appendChild(message);
  throw new Error(message.textContent); // the modules that import this one do not run
}
