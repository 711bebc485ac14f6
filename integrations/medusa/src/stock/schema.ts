/** The module's own tables in Medusa's database. */
import type { Database } from "./database";
import { StockError } from "./shop";

export const CREATE_TABLES = [
  // One row. The id distinguishes this shop's orders from those of other shops in the same ledger.
  "create table holdfast_shop (id text primary key)",
  "insert into holdfast_shop values (substr(md5(random()::text), 1, 8))",
  "create table holdfast_location (location_id text primary key, warehouse bigint not null unique)",
  `create table holdfast_level (
    inventory_item_id text not null,
    location_id text not null,
    sku text not null,
    warehouse bigint not null,
    primary key (inventory_item_id, location_id)
  )`,
  "create index on holdfast_level (sku)",
  // See Hold in holds.ts. The rows with a due_at are the outbox.
  `create table holdfast_hold (
    id bigserial primary key,
    order_id text not null unique,
    reservation_id text not null,
    sku text not null,
    warehouse bigint not null,
    quantity bigint not null,
    shipped bigint not null,
    restock bigint not null,
    restock_warehouse bigint not null,
    allow_backorder boolean not null,
    checkout_id text,
    created_at timestamptz not null default now(),
    due_at timestamptz default now(),
    refusals integer not null default 0,
    problem text
  )`,
  "create index on holdfast_hold (reservation_id)",
  "create index on holdfast_hold (due_at) where due_at is not null",
  "create index on holdfast_hold (created_at) where checkout_id is not null",
];

export const DROP_TABLES = "drop table holdfast_hold, holdfast_level, holdfast_location, holdfast_shop";

export const ADD_FULFILLMENTS = [
  // The version of the stock level when this link created it. Null if the link adopted an existing one.
  "alter table holdfast_level add created_version bigint",
  `alter table holdfast_hold
    add packed bigint not null default 0,
    add restock_order_id text,
    add restock_at timestamptz,
    add closed_deducted bigint not null default 0,
    add closed_returnable bigint not null default 0,
    add checked_at timestamptz,
    add promised boolean not null default false`,
  "create index on holdfast_hold (sku, warehouse) where packed > 0 or (shipped > 0 and due_at is not null)",
  // See parcels.ts.
  `create table holdfast_parcel (
    id bigserial primary key,
    fulfillment_id text not null,
    line_item_id text not null,
    inventory_item_id text not null,
    order_id text,
    sku text not null,
    warehouse bigint not null,
    units bigint not null,
    packed boolean not null,
    cancelled boolean not null default false,
    return_undone boolean not null default false,
    created_at timestamptz not null default now(),
    left_at timestamptz,
    shipped_total bigint
  )`,
  "create index on holdfast_parcel (line_item_id)",
  "create index on holdfast_parcel (order_id)",
  "create index on holdfast_parcel (inventory_item_id) where packed and not cancelled",
  // The earlier orders of an order's hold, with their totals when they were replaced. See sales.ts.
  `create table holdfast_predecessor (
    successor_id text not null,
    order_id text not null,
    sku text not null,
    warehouse bigint not null,
    deducted bigint not null,
    returnable bigint not null,
    primary key (successor_id, order_id)
  )`,
  // See unanswered.ts.
  "create table holdfast_unanswered (id text primary key, requested_at timestamptz not null, commands jsonb not null)",
];

export const DROP_FULFILLMENTS = [
  // Packed units that were forgotten would go on sale again. They are deducted instead.
  "update holdfast_hold set shipped = shipped + packed, due_at = now() where packed > 0",
  "drop table holdfast_parcel, holdfast_predecessor, holdfast_unanswered",
  "alter table holdfast_hold drop packed, drop restock_order_id, drop restock_at, drop promised",
  "alter table holdfast_hold drop closed_deducted, drop closed_returnable, drop checked_at",
  "alter table holdfast_level drop created_version",
];

export const CURRENT_DATABASE =
  "select system_identifier::text, current_database()::text as database_name from pg_control_system()";

// At most one row. See identity.ts. A database that already uses the ledger may be a copy on which the upgrade is
// rehearsed, so it is not recorded.
export const ADD_IDENTITY = `create table holdfast_database as ${CURRENT_DATABASE}
  where not exists (table holdfast_location)`;

export const DROP_IDENTITY = "drop table holdfast_database";

/** Throws unless the newest migration has run. */
export async function checkTables(db: Database): Promise<void> {
  if ((await db.query("select 1 where to_regclass('holdfast_database') is not null")).length === 0) {
    const problem = "The tables of @holdfast/medusa are missing or out of date";
    throw new StockError("setup", `${problem}. Add the module to medusa-config, and run medusa db:migrate.`);
  }
}
