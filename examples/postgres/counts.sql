SELECT value.payload.after.product, count(*) AS n
FROM "shop.public.orders"
WHERE value.payload.op IN ('r', 'c') AND value.payload.after.product <> 'sample'
GROUP BY ALL
