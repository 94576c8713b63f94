"""Prints the rows of tables as JSON, and compares filtered reads with full scans. Takes the catalogue, a login and the tables."""

import json
import math
import sys

from pyiceberg.catalog import load_catalog
from pyiceberg.expressions import EqualTo, IsNaN, IsNull

PLACE = ("kafka_time", "kafka_partition", "kafka_offset", "kafka_tombstone")


def places(rows):
    return sorted((row["kafka_partition"], row["kafka_offset"]) for row in rows)


def check_filters(table, rows):
    for column in table.schema().columns:
        name = column.name
        for value in {row[name] for row in rows} if column.field_type.is_primitive else []:
            if value is None:
                condition = IsNull(name)
            elif isinstance(value, float) and math.isnan(value):
                condition = IsNaN(name)
            else:
                condition = EqualTo(name, value)
            found = table.scan(row_filter=condition).to_arrow().to_pylist()
            expected = [row for row in rows if repr(row[name]) == repr(value)]
            assert places(found) == places(expected), f"{table.name()}: {condition}"


def connect(uri, user, password):
    return load_catalog("lake", uri=uri, auth={"type": "basic", "basic": {"username": user, "password": password}})


def main(uri, user, password, *names):
    catalog = connect(uri, user, password)
    assert catalog.list_namespaces() == [("millrace",)]
    assert set(names) <= {name for _, name in catalog.list_tables("millrace")}
    for name in names:
        table = catalog.load_table(("millrace", name))
        rows = table.scan().to_arrow().sort_by("kafka_offset").to_pylist()
        check_filters(table, rows)
        for row in rows:
            shown = {key: value for key, value in row.items() if key not in PLACE and value not in (None, [])}
            print(json.dumps(shown, separators=(",", ":"), default=lambda value: value.hex() if isinstance(value, bytes) else str(value)))


if __name__ == "__main__":
    main(*sys.argv[1:])
