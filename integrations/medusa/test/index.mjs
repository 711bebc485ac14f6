// One process runs all files, so that they share a database and a node.
import "./levels.mjs";
import "./reservations.mjs";
import "./fulfillments.mjs";
import "./commands.mjs";
import "./workflows.mjs";
