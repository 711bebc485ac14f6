/**
 * A copy of the shop's database has the shop's order ids, but not its later changes, so its repairs would release the
 * shop's orders. The table holdfast_database names the database that may repair. A physical clone is not detected.
 */
import type { Database } from "./database";
import { CURRENT_DATABASE } from "./schema";
import { StockError } from "./shop";

const DESCRIPTION = "database_name || ' on server ' || system_identifier";

/** Describes the problem if this database is not the recorded one. */
export async function findMove(db: Database): Promise<string | undefined> {
  const [moved] = await db.query<{ recorded: string | null; actual: string }>(
    `select (select ${DESCRIPTION} from holdfast_database) as recorded, ${DESCRIPTION} as actual
     from (${CURRENT_DATABASE}) current where not exists (table holdfast_database intersect ${CURRENT_DATABASE})`,
  );
  if (moved === undefined) {
    return undefined;
  }
  const problem = `the shop's database is ${moved.recorded ?? "not recorded yet"}, and this is ${moved.actual}`;
  const effect = "Checkout works, but repairs and background releases and shipments wait";
  const fix = "If this is the live shop, run holdfast-medusa adopt. If it is a copy, give it its own ledger";
  return `${problem}. ${effect}. ${fix}`;
}

/** Throws unless this database is the recorded one. */
export async function checkIdentity(db: Database): Promise<void> {
  const problem = await findMove(db);
  if (problem !== undefined) {
    throw new StockError("setup", problem);
  }
}

/** Records this database as the shop's, and returns its description. */
export function adoptDatabase(db: Database): Promise<string> {
  return db.transaction(async (transaction) => {
    // The table has no key, so PostgreSQL refuses a delete if it is published for logical replication.
    await transaction.query("truncate holdfast_database");
    const rows = await transaction.query<{ name: string }>(
      `insert into holdfast_database ${CURRENT_DATABASE} returning ${DESCRIPTION} as name`,
    );
    return rows.map(({ name }) => name).join();
  });
}
