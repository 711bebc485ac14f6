-- PostgreSQL's side of the lists, exports and reports. It writes CSV with the columns of its own tables, which is less
-- than Holdfast writes.

-- query: count-show
copy (
    select sku, expected, counted, counted - expected as difference, counted_at, on_hand, reserved
    from count_lines join stock using (sku) where count_id = 'store-3' and warehouse = 3 order by sku
) to stdout csv header;

-- query: stock-list
copy (select *, on_hand - reserved as available from stock order by sku, warehouse) to stdout csv header;

-- query: stock-list-low
copy (select * from stock where on_hand - reserved <= low_stock_threshold order by sku, warehouse) to stdout csv header;

-- query: stock-list-past
copy (
    select sku, warehouse, on_hand - coalesce(moved, 0) as on_hand, created_at
    from stock left join moved_since(:'at') using (sku, warehouse) where created_at <= :'at' order by sku, warehouse
) to stdout csv header;

-- query: stock-movements
copy (
    select sku, warehouse, op, count(*), sum(units) as units, min(units), max(units),
        sum(units) / count(*)::float as mean,
        sum(on_hand_change) as on_hand_change, sum(reserved_change) as reserved_change
    from (select *, greatest(abs(on_hand_change), abs(reserved_change)) as units from history) as changes
    group by sku, warehouse, op order by sku, warehouse, op
) to stdout csv header;

-- query: history-actor
copy (select * from history where actor = :'actor' order by position) to stdout csv header;

-- query: watch
copy (select * from history order by position limit :events) to stdout csv header;

-- query: order-list
copy (
    select order_id, state, sku, warehouse, quantity as reserved, created_at, expires_at
    from orders join order_lines using (order_id) where closed_at is null order by expires_at, order_id
) to stdout csv header;

-- query: lot-list
copy (select * from lots order by sku, warehouse, expires) to stdout csv header;

-- query: transfer-list
copy (
    select transfer_id, from_warehouse, to_warehouse, created_at, count(*) as lines, sum(in_transit) as in_transit
    from transfer_lines group by 1, 2, 3, 4 order by 1
) to stdout csv header;

-- query: item-search
copy (
    select * from items where to_tsvector('simple', name) @@ to_tsquery('simple', 'red:* & tea:*') order by sku
) to stdout csv header;

-- query: export-stock
copy (
    select sku, warehouse, coalesce(quantity, on_hand) as on_hand, reserved, on_hand - reserved as available, version,
        low_stock_threshold, created_at, updated_at, safety_stock, backorder_limit, backordered, confirmed, damaged,
        inspection, retired, lot, expires
    from stock left join (
        select * from lots
        union all select distinct sku, warehouse, null::id, null::date, 0 from lots -- the unassigned units
    ) as lots using (sku, warehouse) order by sku, warehouse
) to stdout csv header;

-- query: export-history
copy (
    select *, on_hand - on_hand_change as on_hand_before, reserved - reserved_change as reserved_before,
        on_hand - reserved as available
    from history order by sku, warehouse, position
) to stdout csv header;

-- query: export-orders
copy (
    select *, case state when 'DEDUCTED' then quantity else 0 end as deducted
    from orders join order_lines using (order_id) order by order_id
) to stdout csv header;

-- query: export-items
copy (select * from items order by sku) to stdout csv header;

-- query: export-transfers
copy (select * from transfer_lines order by transfer_id, sku) to stdout csv header;

-- query: report-best-sellers
copy (
    select sku, net_sold, available, name from (select sku, sum(net_sold) as net_sold from sales group by sku) as sold
    join sku_stock using (sku) left join items using (sku) order by net_sold desc, sku
) to stdout csv header;

-- query: report-turnover
copy (
    select sku, net_sold, average, net_sold / nullif(average, 0) as turnover, on_hand,
        30 * on_hand / nullif(net_sold, 0) as days_of_cover, name
    from (
        select sku, coalesce(-sum(on_hand_change) filter (where op in ('DEDUCT', 'RETURN')), 0)::bigint as net_sold,
            sum(on_hand_change * date_part('epoch', time - (now() - interval '30 days'))) / (30 * 86400) as later
        from recent_history group by sku
    ) as moved right join sku_stock using (sku)
    left join items using (sku), lateral (select on_hand - later as average) as mean
    order by turnover desc, sku
) to stdout csv header;

-- query: report-abc
copy (
    select sku, case when share < 0.8 then 'A' when share < 0.95 then 'B' else 'C' end as abc_class, net_sold, on_hand,
        name
    from (
        select sku, on_hand, coalesce(net_sold, 0) as net_sold,
            (sum(net_sold) over (order by net_sold desc nulls last) - sum(net_sold) over (partition by net_sold))::float
                / sum(net_sold) over () as share
        from sku_stock left join (select sku, sum(net_sold) as net_sold from sales group by sku) as sold using (sku)
    ) as ranked left join items using (sku) order by net_sold desc, sku
) to stdout csv header;

-- query: report-reorder
copy (
    select sku, warehouse, forecast, on_hand - reserved as available, coalesce(incoming, 0) as incoming,
        greatest(ceil(forecast + 1.645 * error) - on_hand + reserved - coalesce(incoming, 0), 0) as order_quantity,
        safety_stock, ceil(1.645 * error) as suggested_safety_stock, low_stock_threshold,
        ceil(forecast) as suggested_threshold, name
    from stock join (
        select sku, warehouse, sum(sold * 0.3 * 0.7::float ^ week) as forecast, stddev_pop(sold) as error
        from (
            select sku, warehouse, floor(date_part('epoch', now() - time) / 604800) as week,
                -sum(on_hand_change)::float as sold
            from history where op = 'DEDUCT' and time > now() - interval '26 weeks' group by 1, 2, 3
        ) as weeks group by sku, warehouse
    ) as demand using (sku, warehouse) left join incoming using (sku, warehouse) left join items using (sku)
    order by order_quantity desc, sku, warehouse
) to stdout csv header;

-- query: report-accuracy
copy (
    select count_id, warehouse, count(*) as lines, count(*) filter (where counted = expected) as exact_lines,
        sum(greatest(counted - expected, 0)) as units_over, sum(greatest(expected - counted, 0)) as units_short
    from counts join count_lines using (count_id) where posted_at > now() - interval '30 days'
    group by count_id, warehouse
) to stdout csv header;

-- query: report-rates
copy (
    select sku, sold_out / (30 * 86400) as stock_out_rate, ended_hold_units, expired_units, name
    from (
        select sku, coalesce(-sum(reserved_change) filter (where reserved_change < 0), 0) as ended_hold_units,
            coalesce(-sum(reserved_change) filter (where op = 'EXPIRE'), 0) as expired_units,
            sum(sign(reserved_change - on_hand_change) * date_part('epoch', now() - time))
                filter (where (on_hand <= reserved) <> (on_hand - on_hand_change <= reserved - reserved_change)
                    and on_hand <> on_hand_change) as sold_out
        from recent_history group by sku
    ) as rates left join items using (sku) where expired_units > 0 or sold_out > 0
    order by sold_out desc nulls last, sku
) to stdout csv header;

-- query: report-movements
copy (
    select sku, warehouse, on_hand - coalesce(moved, 0) as opening, receipts, sales, returns, adjustments, counts, sets,
        offsets,
        on_hand as closing, name
    from stock left join (
        select sku, warehouse, sum(on_hand_change) as moved,
            sum(on_hand_change) filter (where op = 'RECEIVE') as receipts,
            sum(on_hand_change) filter (where op = 'DEDUCT') as sales,
            sum(on_hand_change) filter (where op = 'RETURN') as returns,
            sum(on_hand_change) filter (where op = 'ADJUST') as adjustments,
            sum(on_hand_change) filter (where op = 'COUNT') as counts,
            sum(on_hand_change) filter (where op = 'SET') as sets,
            sum(on_hand_change) filter (where op = 'CORRECTION') as offsets
        from recent_history group by sku, warehouse
    ) as movements using (sku, warehouse) left join items using (sku) order by sku, warehouse
) to stdout csv header;

-- query: report-value
create temporary table costs (sku id, unit_cost numeric);
\copy costs from pstdin csv header
copy (
    select sku, warehouse, on_hand, unit_cost, on_hand * unit_cost as value, incoming,
        incoming * unit_cost as incoming_value
    from stock left join costs using (sku) left join incoming using (sku, warehouse) where on_hand <> 0
    order by sku, warehouse
) to stdout csv header;

-- query: value-past
create temporary table costs (sku id, unit_cost numeric);
\copy costs from pstdin csv header
copy (
    select sku, warehouse, on_hand - coalesce(moved, 0) as on_hand, unit_cost,
        (on_hand - coalesce(moved, 0)) * unit_cost as value
    from stock left join moved_since(:'at') using (sku, warehouse) left join costs using (sku)
    where created_at <= :'at' order by sku, warehouse
) to stdout csv header;

-- query: report-expiring
copy (
    select expires, expires - current_date as days_left, sku, lot, warehouse, quantity from lots
    where expires < current_date + 30 and quantity > 0 order by expires, sku, lot, warehouse
) to stdout csv header;

-- query: count-due
copy (
    select sku, warehouse, case when share < 0.8 then 'A' when share < 0.95 then 'B' else 'C' end as abc_class, on_hand
    from (
        select sku, warehouse, on_hand, row_number() over ranking as rank,
            (sum(net_sold) over ranking)::float / sum(net_sold) over (partition by warehouse) as share
        from stock left join sales using (sku, warehouse)
        where warehouse not in (select warehouse from counts where posted_at is null) and not exists (
            select from counts join count_lines using (count_id) where (sku, warehouse) = (stock.sku, stock.warehouse)
        )
        window ranking as (partition by warehouse order by net_sold desc nulls last, sku)
    ) as ranked where rank <= 50
) to stdout csv header;

-- query: history-rows
select count(*) as history_rows from history;
