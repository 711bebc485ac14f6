#!lua name=checkout
-- A checkout in Redis. A stock level is the hash stock:SKU, an order is the hash order:ID, and open orders are listed by
-- expiry time in the sorted set holds. The history is one stream, which cannot be read by SKU.

local function now_ms()
  local time = redis.call('TIME')
  return time[1] * 1000 + math.floor(time[2] / 1000)
end

local function record(sku, order, change)
  redis.call('XADD', 'history', '*', 'sku', sku, 'order', order, 'change', change)
end

-- Arguments: the order id, the TTL in milliseconds, and the SKUs. One unit of each is reserved.
redis.register_function('reserve', function(_, args)
  local order = args[1]
  if redis.call('EXISTS', 'order:' .. order) == 1 then
    return 0
  end
  for i = 3, #args do
    local available = tonumber(redis.call('HGET', 'stock:' .. args[i], 'available'))
    if not available or available < 1 then
      return redis.error_reply('INSUFFICIENT_STOCK')
    end
  end
  for i = 3, #args do
    redis.call('HINCRBY', 'stock:' .. args[i], 'available', -1)
    record(args[i], order, 'reserved')
  end
  redis.call('HSET', 'order:' .. order, 'state', 'active', 'skus', table.concat(args, ' ', 3))
  redis.call('ZADD', 'holds', now_ms() + args[2], order)
  return 1
end)

local function close(order, state, retention_ms)
  local stored = redis.call('HMGET', 'order:' .. order, 'state', 'skus')
  if not stored[1] then
    return redis.error_reply('ORDER_NOT_FOUND')
  elseif stored[1] ~= 'active' then
    return 0
  end
  for sku in string.gmatch(stored[2], '%S+') do
    if state == 'deducted' then
      redis.call('HINCRBY', 'stock:' .. sku, 'on_hand', -1)
    else
      redis.call('HINCRBY', 'stock:' .. sku, 'available', 1)
    end
    record(sku, order, state)
  end
  redis.call('HSET', 'order:' .. order, 'state', state)
  redis.call('ZREM', 'holds', order)
  if retention_ms ~= '0' then
    redis.call('PEXPIRE', 'order:' .. order, retention_ms)
  end
  return 1
end

-- Arguments: the order id, its new state, and the retention in milliseconds (0: forever).
redis.register_function('close', function(_, args)
  return close(args[1], args[2], args[3])
end)

-- Argument: the retention.
redis.register_function('sweep', function(_, args)
  local now = now_ms()
  for _, order in ipairs(redis.call('ZRANGEBYSCORE', 'holds', 0, now, 'LIMIT', 0, 1000)) do
    close(order, 'expired', args[1])
  end
  if args[1] ~= '0' then
    redis.call('XTRIM', 'history', 'MINID', '~', now - args[1], 'LIMIT', 0)
  end
  return 1
end)
