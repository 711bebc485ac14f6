/** Access to Medusa's PostgreSQL database. */

export type Parameter = string | number | boolean | null | readonly string[];

export interface Database {
  /** Runs one statement. Each `?` stands for a parameter. */
  query<Row>(sql: string, ...parameters: Parameter[]): Promise<Row[]>;
  transaction<Result>(work: (transaction: Database) => Promise<Result>): Promise<Result>;
}

/** The value of the column raw_NAME, which Medusa keeps next to each quantity. */
export function rawQuantity(value: number): string {
  return JSON.stringify({ value: String(value), precision: 20 });
}

/** The number of rows that a pass over a table handles at a time. */
export const PAGE = 200;

/** Yields the results of `fetch` page by page. `fetch` returns up to PAGE rows after the given id, sorted by id. */
export async function* pages<Row extends { id: string }>(
  fetch: (after: string) => Promise<Row[]>,
): AsyncGenerator<Row[]> {
  for (let after: string | undefined = ""; after !== undefined;) {
    const rows: Row[] = await fetch(after);
    if (rows.length > 0) {
      yield rows;
    }
    after = rows.length === PAGE ? rows.at(-1)?.id : undefined;
  }
}
