"""Writes random schemas and their records, and untidy JSON. Takes a directory, a seed, and the number of schemas for each format.

Each topic gets a directory FORMAT_NUMBER, with the files N.jsonl and N.schema for each run of its table. The second run adds a field,
and changes the type of another.
"""

import base64
import json
import random
import sys
from datetime import UTC, datetime, timedelta
from pathlib import Path

ROOT = Path(__file__).parents[5]
RUNS = 3
RECORDS = 12
TEXTS = ["", "a", "Z", "é", "\u0000", "😀", "\uffff", "\U0010ffff" * 20, 'q"\\\n', "z" * 300, "z" * 300 + "a", "null", "12"]


def moment():
    return datetime(1970, 1, 1, tzinfo=UTC) + timedelta(milliseconds=random.choice([-1, 0, random.randint(-(10**13), 10**13)]))


def whole(low, high):
    return lambda: random.choice([low, high, 0, random.randint(low, high), random.randint(0, 9)])


# A value, and the type in Avro, Protobuf and JSON Schema. None if the format lacks it.
SCALARS = [
    (lambda: random.random() < 0.5, "boolean", "bool", {"type": "boolean"}),
    (whole(-(2**31), 2**31 - 1), "int", "sint32", {"type": "integer"}),
    (whole(-(2**63), 2**63 - 1), "long", "int64", {"type": "integer"}),
    (whole(0, 2**64 - 1), None, "uint64", None),
    (lambda: random.choice([3, 12.5, -1e300, 5e-324, 0.1, random.uniform(-9, 9)]), "double", "double", {"type": "number"}),
    (lambda: random.choice([0.1, -2.5, 3e38]), "float", "float", None),
    (lambda: random.choice(TEXTS), "string", "string", {"type": "string"}),
    (lambda: base64.b64encode(random.choice([b"", b"\xff" * 40, random.randbytes(5)])).decode(), "bytes", "bytes", None),
    (lambda: random.randint(-(10**11), 10**11) / 100, {"type": "bytes", "logicalType": "decimal", "precision": 14, "scale": 2}, None, None),
    (lambda: moment().date().isoformat(), {"type": "int", "logicalType": "date"}, None, {"type": "string", "format": "date"}),
    (
        lambda: moment().isoformat().replace("+00:00", "Z"),
        {"type": "long", "logicalType": "timestamp-millis"},
        "google.protobuf.Timestamp",
        {"type": "string", "format": "date-time"},
    ),
]
WIDENED = [
    (whole(-(2**31), 2**31 - 1), "int", "int32", {"type": "integer"}),
    (lambda: random.choice([3, 12.5, -1e300]), "double", None, {"type": "number"}),
    (whole(0, 2**64 - 1), None, "uint64", None),
]
FORMATS = ["avro", "protobuf", "json"]
NAMES = ["id", "Id", "select", "kafka_time", "price", "_file", "a_b", "items", "o", "z9"]


def shape(form, depth, may_repeat=True):
    """Returns (kind, content). Protobuf has no list or map directly within another."""
    kind = random.choice(["scalar"] * 4 + ["struct"] + ["list", "map"] * may_repeat) if depth < 3 else "scalar"
    if kind == "scalar":
        return kind, random.choice([each for each in SCALARS if each[1 + FORMATS.index(form)]])
    if kind == "struct":
        return struct(form, depth + 1, random.randint(1, 3))
    return kind, shape(form, depth + 1, form != "protobuf")


def struct(form, depth, size):
    names = random.sample([name for name in NAMES if form != "protobuf" or name != "Id"], size)
    return "struct", {name: shape(form, depth) for name in names}


def value(of):
    kind, content = of
    if kind == "struct":
        return {name: value(field) for name, field in content.items() if random.random() < 0.85}
    if kind == "list":
        return [value(content) for _ in range(random.randint(0, 3))]
    return {key: value(content) for key in random.sample(TEXTS, random.randint(0, 2))} if kind == "map" else content[0]()


def avro(of, path="R"):
    kind, content = of
    if kind == "struct":
        fields = [{"name": name, "type": ["null", avro(field, f"{path}_{name}")], "default": None} for name, field in content.items()]
        return {"type": "record", "name": path, "fields": fields}
    if kind == "list":
        return {"type": "array", "items": avro(content, path)}
    return {"type": "map", "values": avro(content, path)} if kind == "map" else content[1]


def protobuf(of, name="R"):
    lines = []
    for number, (field, (kind, content)) in enumerate(of[1].items(), 1):
        element = content if kind in ("list", "map") else (kind, content)
        element_type = f"M{number}" if element[0] == "struct" else element[1][2]
        if element[0] == "struct":
            lines.append(protobuf(element, element_type))
        form = {"list": "repeated {}", "map": "map<string, {}>"}.get(kind, "optional {}" if number % 2 else "{}")
        lines.append(f"{form.format(element_type)} {field} = {number};")
    return f"message {name} {{ {' '.join(lines)} }}"


def json_schema(of):
    kind, content = of
    if kind == "struct":
        return {"type": "object", "properties": {name: json_schema(field) for name, field in content.items()}, "additionalProperties": False}
    if kind == "list":
        return {"type": "array", "items": json_schema(content)}
    return {"type": "object", "additionalProperties": json_schema(content)} if kind == "map" else content[3]


def schema(form, of):
    if form == "protobuf":
        return 'syntax = "proto3"; import "google/protobuf/timestamp.proto"; ' + protobuf(of)
    return json.dumps(avro(of) if form == "avro" else json_schema(of))


def write(topic, run, records):
    topic.mkdir(exist_ok=True)
    (topic / f"{run}.jsonl").write_text("".join(json.dumps(record) + "\n" for record in records))


def main(directory, seed, count):
    random.seed(int(seed))
    for form in FORMATS:
        for number in range(int(count)):
            topic = Path(directory, f"{form}_{number}")
            root = struct(form, 0, 8)
            before, after = (("scalar", each) for each in WIDENED if each[1 + FORMATS.index(form)])
            root[1]["widened"] = before
            for run in range(RUNS):
                if run == 1:
                    root[1]["widened"] = after
                    root[1]["added"] = shape(form, 0)
                write(topic, run, [value(root) for _ in range(RECORDS)])
                (topic / f"{run}.schema").write_text(schema(form, root))
    # What authors have published on npm: the same field is text in one package, and a list or an object in the next.
    packages = json.loads((ROOT / "tests/compatibility/src/test/node/package-lock.json").read_text())["packages"]
    records = [{"path": path, **package} for path, package in packages.items()]
    for number in range(int(count)):
        random.shuffle(records)
        for run in range(RUNS):
            write(Path(directory, f"untidy_{number}"), run, records[run::RUNS])


main(*sys.argv[1:])
