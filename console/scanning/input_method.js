// An input method, as for Chinese, reports the keys that it takes as "Process". Their positions tell what a scanner
// meant, because the keyboard under such an input method has the US layout.

/** Without and with Shift. @type {Record<string, string>} */
const CHARACTERS = {
  ...Object.fromEntries([...")!@#$%^&*("].map((shifted, digit) => [`Digit${digit}`, `${digit}${shifted}`])),
  Backquote: "`~",
  Minus: "-_",
  Equal: "=+",
  BracketLeft: "[{",
  BracketRight: "]}",
  Backslash: "\\|",
  Semicolon: ";:",
  Quote: "'\"",
  Comma: ",<",
  Period: ".>",
  Slash: "/?",
  Space: "  ",
};

/** What `event.key` would be without an input method. @param {KeyboardEvent} event */
export function plainKey(event) {
  const { key, code, shiftKey } = event;
  if (key !== "Process") {
    return key;
  }
  if (/^Key[A-Z]$/.test(code)) {
    return shiftKey === event.getModifierState("CapsLock") ? code[3].toLowerCase() : code[3];
  }
  return CHARACTERS[code]?.[Number(shiftKey)] ?? code.replace(/^Numpad|(Left|Right)$/, "");
}
