// The Holdfast node and command-line tool, for tests and local development.
"use strict";

const fs = require("node:fs");
const path = require("node:path");

/** Returns the path of `holdfastd` or `holdfast`. */
exports.program = function program(name = "holdfastd") {
  const file = path.join(__dirname, "bin", name);
  if (!fs.existsSync(file)) {
    throw new RangeError(`@holdfast/server has no program "${name}". Use "holdfastd" or "holdfast".`);
  }
  return file;
};
