-- PostgreSQL's side of the imports, feeds and counts. Each query is one transaction, and its file is psql's input.
-- A feed writes only the rows that change, although Holdfast also stores the time of each observation.

-- query: import-warehouses
\copy warehouses from pstdin csv header
select count(*) as created from warehouses;

-- query: import-dry
create temporary table file (sku id, warehouse int, on_hand bigint);
\copy file from pstdin csv header
select count(*) as created from (select distinct sku, warehouse from file) as levels
where not exists (select from stock where (sku, warehouse) = (levels.sku, levels.warehouse));

-- query: import
create temporary table file (sku id, warehouse int, on_hand bigint);
\copy file from pstdin csv header
insert into imports default values;
with created as (
    insert into stock (sku, warehouse, on_hand) select * from file order by sku, warehouse
    returning sku, warehouse, on_hand
)
insert into history select sku, warehouse, 'SET', on_hand, on_hand, 0, 0, null, null, 'IMPORT', pg_current_xact_id()
from created;
select :ROW_COUNT as created;

-- query: feed-dry
create temporary table file (sku id, warehouse int, on_hand bigint);
\copy file from pstdin csv header
select count(*) as changed
from file join stock using (sku, warehouse) left join moved_since(now()) using (sku, warehouse)
where stock.on_hand <> file.on_hand + coalesce(moved, 0);

-- query: feed
create temporary table file (sku id, warehouse int, on_hand bigint);
\copy file from pstdin csv header
insert into imports default values;
\if :complete
insert into file select sku, warehouse, 0 from stock
where not exists (select from file where (sku, warehouse) = (stock.sku, stock.warehouse));
\set result zeroed
\else
\set result changed
\endif
with changed as (
    update stock set on_hand = file.on_hand + coalesce(moved, 0), version = version + 1, updated_at = now()
    from file left join moved_since(now()) using (sku, warehouse)
    where (stock.sku, stock.warehouse) = (file.sku, file.warehouse)
        and stock.on_hand <> file.on_hand + coalesce(moved, 0)
    returning new.sku, new.warehouse, 'SET', new.on_hand - old.on_hand, new.on_hand, 0, new.reserved
)
insert into history select *, null, null, 'IMPORT', pg_current_xact_id() from changed;
select :ROW_COUNT as :result;

-- query: undo-dry
copy (select sku, warehouse, -change as change from undoable order by sku, warehouse) to stdout csv header;

-- query: undo
copy (
    with changed as (
        update stock set on_hand = on_hand - change, version = version + 1, updated_at = now() from undoable
        where (stock.sku, stock.warehouse) = (undoable.sku, undoable.warehouse)
        returning stock.sku, stock.warehouse, 'CORRECTION', -change, on_hand, 0, reserved
    )
    insert into history select *, null, null, 'UNDO' from changed returning sku, warehouse, on_hand_change as change
) to stdout csv header;

-- query: count-open
insert into counts values ('store-2', 2), ('store-3', 3)
returning warehouse, (select count(*) from stock where warehouse = counts.warehouse) as skus;

-- query: import-items
\copy items (sku, name, barcode) from pstdin csv header
select :ROW_COUNT as created;

-- query: import-holds
create temporary table file (order_id id, sku id, warehouse int, quantity bigint);
\copy file from pstdin csv header
insert into order_lines select * from file;
insert into history
select sku, warehouse, 'RESERVE', 0, on_hand, quantity,
    reserved + sum(quantity) over (partition by sku, warehouse order by order_id), order_id, null, 'IMPORT'
from file join stock using (sku, warehouse);
update stock set reserved = reserved + held, version = version + 1, updated_at = now()
from (select sku, warehouse, sum(quantity) as held from file group by sku, warehouse) as holds
where (stock.sku, stock.warehouse) = (holds.sku, holds.warehouse) and on_hand - reserved >= held;
insert into orders select distinct order_id, 'ACTIVE', now() + interval '12 hours' from file;
select :ROW_COUNT as held;

-- query: import-transfers
\copy transfer_lines from pstdin csv header
select count(distinct transfer_id) as created from transfer_lines;

-- query: lots-dry
create temporary table file (sku id, warehouse int, lot id, expires date, quantity bigint);
\copy file from pstdin csv header
select count(*) as changed from (
    select distinct sku, warehouse from file
    full join (select * from lots where (sku, warehouse) in (select sku, warehouse from file)) as lots
        using (sku, warehouse, lot)
    left join moved_since(now()) using (sku, warehouse)
    where lots.quantity is distinct from file.quantity + coalesce(moved, 0)
) as levels;

-- query: lots
create temporary table file (sku id, warehouse int, lot id, expires date, quantity bigint);
\copy file from pstdin csv header
insert into imports default values;
delete from lots where (sku, warehouse) in (select sku, warehouse from file)
    and not exists (select from file where (sku, warehouse, lot) = (lots.sku, lots.warehouse, lots.lot));
insert into lots select * from file
on conflict (sku, warehouse, lot) do update set quantity = excluded.quantity where lots.quantity <> excluded.quantity;
with changed as (
    insert into stock (sku, warehouse, on_hand)
    select sku, warehouse, sum(quantity) + coalesce(max(moved), 0)
    from file left join moved_since(now()) using (sku, warehouse) group by sku, warehouse
    on conflict (sku, warehouse) do update
    set on_hand = excluded.on_hand, version = stock.version + 1, updated_at = now()
    returning new.sku, new.warehouse, 'SET', new.on_hand - coalesce(old.on_hand, 0), new.on_hand, 0, new.reserved
)
insert into history select *, null, null, 'IMPORT', pg_current_xact_id() from changed;
select :ROW_COUNT as :result;

-- query: replay
create temporary table file (order_id id, sku id, quantity bigint);
\copy file from pstdin csv header
insert into order_lines select order_id, sku, 1, quantity from file;
with changed as (
    update stock set on_hand = 1000 - sold, version = version + 1, updated_at = now()
    from (select sku, sum(quantity) as sold from file group by sku) as sales
    where stock.sku = sales.sku and warehouse = 1
    returning new.sku, 1, 'SET', 1000 - old.on_hand, 1000, 0, new.reserved
)
insert into history select * from changed;
insert into history
select sku, 1, op, sold, remaining + quantity + sold, held, reserved + greatest(held, 0), order_id
from (
    select *, 1000 - sum(quantity) over (partition by sku order by order_id) as remaining
    from file join (select sku, reserved from stock where warehouse = 1) as stock using (sku)
) as lines, lateral (values ('RESERVE', 0, quantity), ('DEDUCT', -quantity, -quantity)) as steps (op, sold, held);
insert into orders select distinct order_id, 'DEDUCTED', null::timestamptz, now() from file;
select :ROW_COUNT as orders;

-- query: count-submit
create temporary table file (sku id, counted bigint);
\copy file from pstdin csv header
insert into count_lines select 'store-2', sku, counted, on_hand, now() from file join stock using (sku)
where warehouse = 2
on conflict (count_id, sku) do update
set counted = excluded.counted, expected = excluded.expected, counted_at = excluded.counted_at;
select :ROW_COUNT as submitted;

-- query: count-submit-timed
create temporary table file (sku id, counted bigint, counted_at timestamptz);
\copy file from pstdin csv header
insert into count_lines
select 'store-3', sku, counted, on_hand - coalesce(
    (
        select sum(on_hand_change) from history
        where updated_at > counted_at and (sku, warehouse) = (file.sku, 3) and time > counted_at
    ), 0
), counted_at
from file join stock using (sku) where warehouse = 3
on conflict (count_id, sku) do update
set counted = excluded.counted, expected = excluded.expected, counted_at = excluded.counted_at;
select :ROW_COUNT as submitted;

-- query: count-post
with changed as (
    update stock set on_hand = on_hand + counted - expected, version = version + 1, updated_at = now() from count_lines
    where count_id = 'store-2' and (stock.sku, warehouse) = (count_lines.sku, 2) and counted <> expected
    returning stock.sku, warehouse, 'COUNT', counted - expected, on_hand, 0, reserved
)
insert into history select *, null, 'ann' from changed;
update counts set posted_at = now() where count_id = 'store-2';
select count(*) as posted from count_lines where count_id = 'store-2';
