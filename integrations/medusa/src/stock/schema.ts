/** The module's own tables in Medusa's database. */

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
