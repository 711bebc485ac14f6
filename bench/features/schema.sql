-- PostgreSQL's ledger. It has the keys and indexes that the queries need, and no foreign keys or triggers.

-- Parallel workers and compilation would only add processor time. The benchmark vacuums between measurements.
alter system set max_parallel_workers_per_gather = 0;
alter system set jit = off;
alter system set autovacuum = off;
alter system set work_mem = '256MB';
alter system set temp_buffers = '256MB';
alter system set random_page_cost = 1.1;
select pg_reload_conf();

create domain id as text collate "C";
create table warehouses (warehouse int primary key, name text not null, enabled boolean not null);
create table stock (
    sku id, warehouse int, on_hand bigint not null, reserved bigint default 0, version bigint default 1,
    low_stock_threshold bigint default 0, safety_stock bigint default 0, backorder_limit bigint default 0,
    backordered bigint default 0, confirmed bigint default 0, damaged bigint default 0, inspection bigint default 0,
    retired boolean default false,
    created_at timestamptz not null default now(), updated_at timestamptz not null default now(),
    primary key (sku, warehouse)
) with (fillfactor = 70);
create table history (
    sku id not null, warehouse int not null, op text not null, on_hand_change bigint not null, on_hand bigint not null,
    reserved_change bigint not null, reserved bigint not null, order_id id, actor text, reason text, import_id xid8,
    time timestamptz not null default now(), position bigint generated always as identity (cache 1000) primary key
);
create index on history (sku, warehouse, position);
create index on history using brin (time);
create table items (sku id primary key, name text not null, barcode id, updated_at timestamptz not null default now());
create index on items (barcode);
create index on items using gin (to_tsvector('simple', name));
create table orders (
    order_id id primary key, state text not null, expires_at timestamptz, closed_at timestamptz,
    created_at timestamptz not null default now()
);
create index on orders (expires_at) where closed_at is null;
create table order_lines (
    order_id id, sku id, warehouse int, quantity bigint not null, primary key (order_id, sku, warehouse)
);
create table transfer_lines (
    transfer_id id, sku id, from_warehouse int not null, to_warehouse int not null, in_transit bigint not null,
    created_at timestamptz not null default now(), primary key (transfer_id, sku)
);
create table lots (
    sku id, warehouse int, lot id, expires date, quantity bigint not null, primary key (sku, warehouse, lot)
);
create table counts (
    count_id id primary key, warehouse int not null, opened_at timestamptz not null default now(), posted_at timestamptz
);
create table count_lines (
    count_id id, sku id, counted bigint not null, expected bigint not null, counted_at timestamptz not null,
    primary key (count_id, sku)
);
create table imports (import_id xid8 primary key default pg_current_xact_id(), time timestamptz not null default now());

-- The movements of each stock level after a time.
create function moved_since(timestamptz) returns table (sku id, warehouse int, moved bigint) language sql stable as $$
    select sku, warehouse, sum(on_hand_change)::bigint from history where time > $1 group by sku, warehouse
$$;
create view sku_stock as
    select sku, sum(on_hand) as on_hand, sum(on_hand - reserved) as available from stock group by sku;
create view incoming as
    select sku, to_warehouse as warehouse, sum(in_transit) as incoming from transfer_lines group by sku, to_warehouse;
create view recent_history as select * from history where time > now() - interval '30 days';
create view sales as
    select sku, warehouse, -sum(on_hand_change) as net_sold from recent_history where op in ('DEDUCT', 'RETURN')
    group by sku, warehouse;
-- What an undo of the latest import would take back, unless the stock level was set or counted since.
create view undoable as
    select sku, warehouse, on_hand_change as change from history as made
    where import_id = (select import_id from imports order by time desc limit 1) and not exists (
        select from history where (sku, warehouse) = (made.sku, made.warehouse) and position > made.position
            and op in ('SET', 'COUNT')
    );
