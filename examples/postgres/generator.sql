-- Generates tables in the schema public, and changes them. After setseed(), the tables and their changes depend only on the seed.
CREATE TYPE mood AS ENUM ('sad', 'fine', 'very happy');
CREATE SCHEMA generator;
SET search_path = generator, public;

CREATE FUNCTION pick(VARIADIC choices text[]) RETURNS text LANGUAGE sql
  AS $$ SELECT choices[1 + floor(random() * cardinality(choices))] $$;

CREATE FUNCTION number(low numeric, high numeric) RETURNS numeric LANGUAGE sql
  AS $$ SELECT low + floor(random()::numeric * (high - low)) $$;

-- Random hexadecimal digits do not compress. PostgreSQL stores more than about 2,000 of them outside the row (TOAST).
CREATE FUNCTION digits(size int) RETURNS text LANGUAGE sql
  AS $$ SELECT left(string_agg(md5(random()::text), ''), size) FROM generate_series(0, size / 32) $$;

CREATE FUNCTION words() RETURNS text LANGUAGE sql
  AS $$ SELECT pick('', ' ', 'NULL', 'Zoë 水車 🌾', E'it''s "a\\b",\n\t{c}', digits(12)) $$;

CREATE FUNCTION long_or_short() RETURNS text LANGUAGE sql
  AS $$ SELECT CASE WHEN random() < 0.3 THEN digits(6000) ELSE words() END $$;

CREATE FUNCTION moment() RETURNS timestamp LANGUAGE sql
  AS $$ SELECT timestamp '1900-01-01' + number(0, 73000)::int * interval '1 day' + number(0, 864e8)::float8 * interval '1 microsecond' $$;

-- value is an expression for a random value. added marks the types that the sink gives to a column that it adds to the copy.
-- The two fixed timestamps do not exist in the time zones of Central Europe and of the United States, whose clocks skip that hour.
CREATE TABLE types (name text PRIMARY KEY, value text NOT NULL, default_value text NOT NULL, added boolean NOT NULL);
INSERT INTO types VALUES
  ('boolean',        $$random() < 0.5$$, 'true', true),
  ('smallint',       $$pick('-32768', '32767', number(-99, 99)::text)$$, '3', true),
  ('integer',        $$pick('-2147483648', '2147483647', '0', number(-1e9, 1e9)::text)$$, '5', true),
  ('bigint',         $$pick('-9223372036854775808', '9223372036854775807', number(-1e15, 1e15)::text)$$, '7', true),
  ('real',           $$pick('NaN', 'Infinity', '1e-30', random()::text, random()::text)$$, '1.5', true),
  ('float8',         $$pick('NaN', '-Infinity', '1.7976931348623157e308', random()::text, random()::text)$$, '2.25', true),
  ('numeric(12,2)',  $$number(-1e11, 1e11) / 100$$, '9.90', true),
  ('numeric(38,10)', $$number(-1e27, 1e27) + number(0, 1e10) / 1e10$$, '0.0000000001', true),
  ('numeric',        $$trim_scale(number(-1e30, 1e30) * 10::numeric ^ number(-16, 3))$$, '1.1', false),
  ('money',          $$number(-1e9, 1e9) / 100$$, '1.25', false),
  ('text',           $$long_or_short()$$, 'none', true),
  ('varchar(40)',    $$words()$$, 'n/a', true),
  ('char(20)',       $$words()$$, 'x', true),
  ('bytea',          $$'\x' || pick('', '00ff', digits(16), digits(8000))$$, '\x01', false),
  ('date',           $$pick('0001-01-01', '9999-12-31', moment()::text, moment()::text)$$, '2020-02-29', true),
  ('time',           $$moment()$$, '12:30:00', false),
  ('timestamp',      $$pick('2021-03-28 02:30', '2021-03-14 02:30', moment()::text, moment()::text)$$, '2020-02-29 12:30:00', true),
  ('timestamp(3)',   $$moment()$$, '2020-02-29 12:30:00', true),
  ('timestamptz',    $$moment() || pick('+00', '+05:30', '-08')$$, '2020-02-29 12:30:00+00', true),
  ('interval',       $$make_interval(0, number(-30, 30)::int, 0, number(-40, 40)::int, 0, 0, number(-1e11, 1e11) / 1e6)$$, '1 day', false),
  ('uuid',           $$digits(32)$$, 'a0eebc99-9c0b-4ef8-bb6d-6bb9bd380a11', true),
  ('json',           $$json_build_object('b', long_or_short(), 'a', number(0, 99))$$, '{}', true),
  ('jsonb',          $$jsonb_build_array(long_or_short(), NULL, number(0, 1e20) / 100)$$, '[]', true),
  ('mood',           $$pick('sad', 'fine', 'very happy')$$, 'fine', false),
  ('inet',           $$pick('192.0.2.1', '198.51.100.0/24', '2001:db8::1')$$, '192.0.2.9', false),
  ('int4range',      $$pick('empty', '(,5)', int4range(0, number(1, 99)::int)::text)$$, '[1,2)', false),
  ('integer[]',      $$pick('{}', ARRAY[number(0, 99), NULL, -1]::text)$$, '{1}', false),
  ('text[]',         $$pick('{}', ARRAY[words(), NULL, long_or_short()]::text)$$, '{a}', false);

-- key is an expression for the columns of a new primary key.
CREATE SEQUENCE keys;
CREATE TABLE tables (name text PRIMARY KEY, key_columns text NOT NULL, key text NOT NULL);

-- value is an expression for a random value of the column, which can be NULL if the column allows that.
CREATE TABLE columns (id serial PRIMARY KEY, table_name text NOT NULL, name text NOT NULL, value text NOT NULL);

CREATE PROCEDURE add_column(target text, type types, has_default boolean, nullable boolean) LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
DECLARE
  column_name text := format('%s_%s', btrim(regexp_replace(replace(type.name, '[]', 's'), '\W', '_', 'g'), '_'), nextval('keys'));
BEGIN
  EXECUTE format('ALTER TABLE public.%I ADD COLUMN %I %s %s %s', target, column_name, type.name,
    CASE WHEN has_default THEN 'DEFAULT ' || quote_literal(type.default_value) END, CASE WHEN NOT nullable THEN 'NOT NULL' END);
  INSERT INTO columns (table_name, name, value)
    VALUES (target, column_name, format('CASE WHEN random() >= %s THEN (%s)::%s END', 0.25 * nullable::int, type.value, type.name));
END $$;

-- Each type is in the table with the probability share, as a column with a default that allows NULL, and as a column of another kind.
CREATE PROCEDURE create_table(target text, key_types text, key_columns text, key text, share float8) LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
DECLARE
  type types;
  nullable boolean;
BEGIN
  EXECUTE format('CREATE TABLE public.%I (%s, revision integer NOT NULL DEFAULT 0, PRIMARY KEY (%s))', target, key_types, key_columns);
  INSERT INTO tables VALUES (target, key_columns, key);
  FOR type IN SELECT * FROM types WHERE random() < share ORDER BY random() LOOP
    CALL add_column(target, type, true, true);
    nullable := random() < 0.5;
    CALL add_column(target, type, NOT nullable AND random() < 0.5, nullable);
  END LOOP;
END $$;

-- A quarter of the inserts leave out the columns that have a default.
CREATE PROCEDURE insert_rows(target tables, count int) LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
DECLARE
  use_defaults boolean := random() < 0.25;
BEGIN
  EXECUTE (
    SELECT format('INSERT INTO public.%I (%s) SELECT %s FROM generate_series(1, %s)', target.name,
      concat_ws(', ', target.key_columns, string_agg(quote_ident(name), ', ' ORDER BY id)), concat_ws(', ', target.key, string_agg(value, ', ' ORDER BY id)), count)
    FROM columns JOIN pg_attribute ON attrelid = target.name::regclass AND attname = name
    WHERE table_name = target.name AND NOT (use_defaults AND atthasdef));
END $$;

-- Changes random rows in each way. The statement that sets only revision, and the one that sets the key, leave the long values unchanged.
CREATE PROCEDURE change_rows(target tables) LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
DECLARE
  some_rows text := format('(%s) IN (SELECT %1$s FROM public.%I ORDER BY random() LIMIT 2)', target.key_columns, target.name);
  changed columns;
BEGIN
  CALL insert_rows(target, 4);
  FOR changed IN SELECT * FROM columns WHERE table_name = target.name ORDER BY random() LIMIT 1 LOOP
    EXECUTE format('UPDATE public.%I SET %I = %s WHERE %s', target.name, changed.name, changed.value, some_rows);
  END LOOP;
  EXECUTE format('UPDATE public.%I SET revision = revision + 1 WHERE %s', target.name, some_rows);
  EXECUTE format('UPDATE public.%I SET (%s) = ROW(%s) WHERE %s', target.name, target.key_columns, target.key, some_rows);
  EXECUTE format('DELETE FROM public.%I WHERE %s', target.name, some_rows);
END $$;

CREATE PROCEDURE create_tables() LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
DECLARE
  target tables;
BEGIN
  CALL create_table('generated_wide', 'id bigint', 'id', $e$nextval('keys')$e$, 1);
  CALL create_table('generated_pairs', '"Region" text, day date', '"Region", day', $e$words(), date '1969-06-01' + nextval('keys')::int$e$, 0.3);
  CALL create_table('generated_truncated', 'id uuid', 'id', 'digits(32)::uuid', 0.3);
  FOR target IN SELECT * FROM tables ORDER BY name LOOP
    FOR batch IN 1..5 LOOP
      CALL insert_rows(target, 10);
    END LOOP;
  END LOOP;
END $$;

-- Changes all tables. Each tenth round also adds a column to each, truncates a table between two changes, and stores a value of 1.5 MB.
CREATE PROCEDURE change_tables(round int) LANGUAGE plpgsql SET search_path FROM CURRENT AS $$
DECLARE
  target tables;
  type types;
  has_default boolean;
BEGIN
  FOR target IN SELECT * FROM tables ORDER BY name LOOP
    IF round % 10 = 3 THEN
      SELECT * INTO type FROM types WHERE added ORDER BY random() LIMIT 1;
      has_default := random() < 0.7;
      CALL add_column(target.name, type, has_default, NOT has_default OR random() < 0.7);
    END IF;
    CALL change_rows(target);
    IF round % 10 = 5 AND target.name = 'generated_truncated' THEN
      TRUNCATE generated_truncated;
      CALL change_rows(target);
    END IF;
  END LOOP;
  IF round % 10 = 7 THEN
    EXECUTE format('UPDATE generated_wide SET %I = digits(1500000) WHERE id = (SELECT min(id) FROM generated_wide)',
      (SELECT min(name) FROM columns WHERE table_name = 'generated_wide' AND name LIKE 'text\_%'));
    UPDATE generated_wide SET revision = revision + 1 WHERE id = (SELECT min(id) FROM generated_wide);
  END IF;
END $$;
