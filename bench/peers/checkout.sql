-- A checkout in PostgreSQL: two calls of stored functions, each one transaction. The variable skus is the size of the
-- catalogue.
create table stock (sku text collate "C" primary key, on_hand bigint not null, reserved bigint not null) with (fillfactor = 70);
create table orders (
    id uuid primary key, state text not null, skus text[] not null, quantities int[] not null, expires_at timestamptz not null,
    closed_at timestamptz
);
create index on orders (expires_at) where closed_at is null;
create index on orders (closed_at) where closed_at is not null;
create table history (
    sku text collate "C" not null, at timestamptz not null, order_id uuid not null, change text not null, on_hand bigint not null,
    reserved bigint not null
);
create index on history (sku, at);

-- Rows are locked in the order of their SKUs, which prevents deadlocks.
create function reserve(order_id uuid, skus text[], quantities int[], ttl interval) returns uuid language plpgsql as $$
declare
    line record;
begin
    insert into orders values (order_id, 'active', skus, quantities, now() + ttl) on conflict do nothing;
    if not found then
        return order_id;
    end if;
    for line in select * from unnest(skus, quantities) as lines (sku, quantity) order by sku loop
        with changed as (
            update stock set reserved = reserved + line.quantity where sku = line.sku and on_hand - reserved >= line.quantity returning *
        )
        insert into history select sku, now(), order_id, 'reserved', on_hand, reserved from changed;
        if not found then
            raise exception 'INSUFFICIENT_STOCK';
        end if;
    end loop;
    return order_id;
end $$;

create function close_order(order_id uuid, new_state text) returns void language plpgsql as $$
declare
    closed orders;
    line record;
begin
    update orders set state = new_state, closed_at = now() where id = order_id and closed_at is null returning * into closed;
    for line in select * from unnest(closed.skus, closed.quantities) as lines (sku, quantity) order by sku loop
        with changed as (
            update stock
            set reserved = reserved - line.quantity, on_hand = on_hand - case new_state when 'deducted' then line.quantity else 0 end
            where sku = line.sku returning *
        )
        insert into history select sku, now(), order_id, new_state, on_hand, reserved from changed;
    end loop;
end $$;

-- Runs until its connection ends. Each expiry is a transaction of its own, so that it keeps the lock order. They need no
-- sync, because a lost one is repeated.
create procedure sweep(retention interval) language plpgsql as $$
declare
    due uuid;
begin
    set synchronous_commit = off;
    set client_connection_check_interval = 100;
    loop
        for due in select id from orders where closed_at is null and expires_at < now() order by expires_at loop
            perform close_order(due, 'expired');
            commit;
        end loop;
        if retention > '0' then
            delete from orders where closed_at < now() - retention;
            delete from history where at < now() - retention;
        end if;
        commit;
        perform pg_sleep(0.5);
        commit;
    end loop;
end $$;

insert into stock select 'bench-' || lpad(sku::text, 7, '0'), 1000000000000, 0 from generate_series(1, :skus) sku;
vacuum analyze stock;
checkpoint;
