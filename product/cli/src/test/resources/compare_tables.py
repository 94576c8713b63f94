"""Compares tables with a consumer row by row, and their filtered reads with full scans.

Takes the catalogue, a login, the number of filters for each table, and directories. Each has the name of a table, and the output of
'millrace consume --json' for its topic and for its dead letters.
"""

import base64
import json
import operator
import random
import sys
from datetime import date, datetime
from decimal import Decimal
from pathlib import Path

from pyiceberg import expressions, types
from read_tables import connect, places

COMPARISONS = {
    expressions.EqualTo: operator.eq,
    expressions.LessThan: operator.lt,
    expressions.LessThanOrEqual: operator.le,
    expressions.GreaterThan: operator.gt,
    expressions.GreaterThanOrEqual: operator.ge,
}
SCALARS = {
    types.DoubleType: float,
    types.DecimalType: Decimal,
    types.LongType: Decimal,
    types.BinaryType: base64.b64decode,
    types.DateType: date.fromisoformat,
    types.TimestamptzType: datetime.fromisoformat,
}


def parse(text):
    return json.loads(text, parse_float=Decimal)


def compare(kind, cell, value, path):
    """Fails unless the cell has the whole value, and nothing else."""
    if value is None:
        # pyiceberg drops the NULLs of a list or map of objects when it copies the offsets of its array.
        element = getattr(kind, "element_type", getattr(kind, "value_type", None))
        assert cell is None or (cell == [] and element is not None and element.is_struct), (path, cell)
    elif cell is None:
        raise AssertionError((path, value))
    elif kind.is_struct:
        fields = {(field.doc or field.name).removeprefix("Field: "): field for field in kind.fields}
        assert {name for name in value if value[name] is not None} <= fields.keys(), (path, value)
        for name, field in fields.items():
            compare(field.field_type, cell[field.name], value.get(name), [*path, name])
    elif isinstance(kind, types.ListType):
        for element, expected in zip(cell, value, strict=True):
            compare(kind.element_type, element, expected, path)
    elif isinstance(kind, types.MapType):
        assert sorted(key for key, _ in cell) == sorted(value), (path, cell, value)
        for key, element in cell:
            compare(kind.value_type, element, value[key], [*path, key])
    elif isinstance(kind, types.StringType) and not isinstance(value, str):
        assert parse(cell) == value, (path, cell, value)
    else:
        assert cell == SCALARS.get(type(kind), lambda same: same)(value), (path, cell, value)


def compare_rows(table, rows, directory):
    records = [parse(line) for line in (directory / "records").read_text().split("\n") if line]
    letters = [parse(line)["key"] for line in (directory / "letters").read_text().split("\n") if line]
    assert not letters or directory.name.startswith("untidy"), "A record that fits its schema must fit the table"
    assert len(letters) < len(records) / 4
    kept = {(record["partition"], record["offset"]): record for record in records if record["key"] not in letters}
    assert places(rows) == sorted(kept) and len(kept) + len(letters) == len(records)
    own = types.StructType(*(field for field in table.schema().columns if field.doc or not field.name.startswith("kafka_")))
    for row in rows:
        record = kept[row["kafka_partition"], row["kafka_offset"]]
        assert row["kafka_key"] == record["key"] and not row["kafka_other"]
        value = parse(record["value"]) if isinstance(record["value"], str) else record["value"]
        compare(own, row, value, [directory.name, record["key"]])


def leaves(struct, path=()):
    for field in struct.fields:
        if field.field_type.is_primitive:
            yield (*path, field.name)
        elif field.field_type.is_struct:
            yield from leaves(field.field_type, (*path, field.name))


def cell_at(row, path):
    return row if row is None or not path else cell_at(row[path[0]], path[1:])


def compare_filters(table, rows, count):
    """Prefers the smallest and the largest value, at which a wrong bound loses rows."""
    columns = list(leaves(table.schema().as_struct()))
    random.shuffle(columns)
    for path in (columns * count)[:count]:
        cells = [(row, cell_at(row, path)) for row in rows]
        values = [cell for _, cell in cells if cell is not None]
        if not values or random.random() < 0.15:
            condition, expected = expressions.IsNull(".".join(path)), [row for row, cell in cells if cell is None]
        else:
            value = random.choice([min, max, random.choice])(values)
            expression, holds = random.choice(list(COMPARISONS.items()))
            condition, expected = expression(".".join(path), value), [row for row, cell in cells if cell is not None and holds(cell, value)]
        found = table.scan(row_filter=condition, selected_fields=("kafka_partition", "kafka_offset")).to_arrow().to_pylist()
        assert places(found) == places(expected), f"{table.name()}: {condition}"


def main(uri, user, password, filters, *directories):
    random.seed(0)
    catalog = connect(uri, user, password)
    for directory in map(Path, directories):
        table = catalog.load_table(("millrace", directory.name))
        rows = table.scan().to_arrow().to_pylist()
        compare_rows(table, rows, directory)
        compare_filters(table, rows, int(filters))
        print(directory.name, len(rows), "rows")


main(*sys.argv[1:])
