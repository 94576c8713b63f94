SELECT value.after.product, count(*) AS n
FROM "shop.public.orders"
WHERE value.op IN ('r', 'c') AND value.after.product <> 'sample'
GROUP BY ALL
