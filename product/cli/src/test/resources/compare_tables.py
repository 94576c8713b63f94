"""Compares tables with a consumer row by row, and their filtered reads with full scans.

Takes the reader, the catalogue, a login, the number of filters for each table, and directories. The reader is 'pyiceberg', or a file with
the command that starts Spark. Each directory has the name of a table, and the output of 'millrace consume --json' for its topic and for
its dead letters.
"""

import base64
import json
import operator
import random
import subprocess
import sys
import tempfile
from datetime import date, datetime
from decimal import Decimal
from pathlib import Path

from pyiceberg import expressions, types
from read_tables import connect, places

READER = sys.argv[1]
COMPARISONS = {
    "=": (expressions.EqualTo, operator.eq),
    "<": (expressions.LessThan, operator.lt),
    "<=": (expressions.LessThanOrEqual, operator.le),
    ">": (expressions.GreaterThan, operator.gt),
    ">=": (expressions.GreaterThanOrEqual, operator.ge),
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


class Pyiceberg:
    def rows(self, table):
        return table.scan().to_arrow().to_pylist()

    def matches(self, table, path, sign, value):
        """Without a value, finds the NULLs."""
        condition = expressions.IsNull(".".join(path)) if value is None else COMPARISONS[sign][0](".".join(path), value)
        return table.scan(row_filter=condition, selected_fields=("kafka_partition", "kafka_offset")).to_arrow().to_pylist()


class Spark:
    """Asks one session, and gives its rows the form that pyiceberg has."""

    def __init__(self, command_file, *connection):
        self.directory = tempfile.TemporaryDirectory()
        command = [*Path(command_file).read_text().splitlines(), *connection]
        self.process = subprocess.Popen(command, cwd=self.directory.name, stdin=subprocess.PIPE, stdout=subprocess.PIPE)

    def select(self, table, columns, condition):
        query = f"SELECT {columns} FROM lake.millrace.{table.name()[-1]} WHERE {condition}\n"
        self.process.stdin.write(query.encode())
        self.process.stdin.flush()
        return parse(self.process.stdout.readline())

    def rows(self, table):
        return [self.cell(table.schema().as_struct(), row) for row in self.select(table, "*", "true")]

    def cell(self, kind, value):
        if value is None:
            return None
        if kind.is_struct:
            return {field.name: self.cell(field.field_type, value[field.name]) for field in kind.fields}
        if isinstance(kind, types.ListType):
            return [self.cell(kind.element_type, element) for element in value]
        if isinstance(kind, types.MapType):
            return [(key, self.cell(kind.value_type, element)) for key, element in value.items()]
        return scalar(kind, value)

    def matches(self, table, path, sign, value):
        column = ".".join(f"`{step}`" for step in path)
        return self.select(table, "kafka_partition, kafka_offset", f"{column} {'IS NULL' if value is None else sign + literal(value)}")


def literal(value):
    match value:
        case str():
            return f" CAST(X'{value.encode().hex()}' AS STRING)"
        case bytes():
            return f" X'{value.hex()}'"
        case float():
            return f" CAST('{value!r}' AS DOUBLE)"
        case datetime():
            return f" TIMESTAMP '{value.isoformat()}'"
        case date():
            return f" DATE '{value.isoformat()}'"
    return f" {value}"


def scalar(kind, value):
    return SCALARS.get(type(kind), lambda same: same)(value)


def is_null(kind, cell):
    # pyiceberg drops the NULLs of a list or map of objects when it copies the offsets of its array.
    element = getattr(kind, "element_type", getattr(kind, "value_type", None))
    return cell is None or (READER == "pyiceberg" and cell == [] and element is not None and element.is_struct)


def compare(kind, cell, value, path):
    """Fails unless the cell has the whole value, and nothing else."""
    if value is None:
        assert is_null(kind, cell), (path, cell)
    elif cell is None:
        raise AssertionError((path, value))
    elif kind.is_struct:
        fields = {(field.doc or field.name).removeprefix("Field: "): field for field in kind.fields}
        assert len(fields) == len(kind.fields), (path, "A field has one column")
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
        assert cell == scalar(kind, value), (path, cell, value)


def value_of(record):
    return parse(record["value"]) if isinstance(record["value"], str) else record["value"]


def exceeds_long(record):
    number = Decimal(value_of(record).get("widened") or 0)
    return number != int(number) or not -(2**63) <= number < 2**63


def compare_rows(table, rows, directory):
    records = [parse(line) for line in (directory / "records").read_text().split("\n") if line]
    letters = [parse(line)["key"] for line in (directory / "letters").read_text().split("\n") if line]
    if directory.name.startswith("untidy"):
        assert len(letters) < len(records) / 4
    elif directory.name.endswith("again"):
        assert not letters, "The table that a dead letter advises must take all versions"
    else:
        assert sorted(letters) == sorted(record["key"] for record in records if exceeds_long(record)), letters
    kept = {(record["partition"], record["offset"]): record for record in records if record["key"] not in letters}
    assert places(rows) == sorted(kept) and len(kept) + len(letters) == len(records)
    own = types.StructType(*(field for field in table.schema().columns if field.doc or not field.name.startswith("kafka_")))
    for row in rows:
        record = kept[row["kafka_partition"], row["kafka_offset"]]
        assert row["kafka_key"] == record["key"] and not row["kafka_other"]
        compare(own, row, value_of(record), [directory.name, record["key"]])


def leaves(struct, path=()):
    for field in struct.fields:
        if field.field_type.is_primitive:
            yield (*path, field.name)
        elif field.field_type.is_struct:
            yield from leaves(field.field_type, (*path, field.name))


def cell_at(row, path):
    return row if row is None or not path else cell_at(row[path[0]], path[1:])


def compare_filters(reader, table, rows, count):
    """Prefers the smallest and the largest value, at which a wrong bound loses rows."""
    columns = list(leaves(table.schema().as_struct()))
    random.shuffle(columns)
    for path in (columns * count)[:count]:
        cells = [(row, cell_at(row, path)) for row in rows]
        values = [cell for _, cell in cells if cell is not None]
        sign = random.choice(list(COMPARISONS))
        if not values or random.random() < 0.15:
            value, expected = None, [row for row, cell in cells if cell is None]
        else:
            value = random.choice([min, max, random.choice])(values)
            expected = [row for row, cell in cells if cell is not None and COMPARISONS[sign][1](cell, value)]
        assert places(reader.matches(table, path, sign, value)) == places(expected), (table.name(), path, sign, value)


def main(uri, user, password, filters, *directories):
    random.seed(0)
    catalog = connect(uri, user, password)
    reader = Pyiceberg() if READER == "pyiceberg" else Spark(READER, uri, user, password)
    for directory in map(Path, directories):
        table = catalog.load_table(("millrace", directory.name))
        rows = reader.rows(table)
        compare_rows(table, rows, directory)
        compare_filters(reader, table, rows, int(filters))
        print(directory.name, len(rows), "rows")
    if isinstance(reader, Spark):
        reader.process.communicate()


main(*sys.argv[2:])
