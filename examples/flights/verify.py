"""Checks every record of the data set. The exit code is 0 only if none is missing, duplicated, changed or out of order.

    verify.py DATASET ACKNOWLEDGED ACKNOWLEDGED_BEFORE_KILL CONSUMED...
"""
import collections
import hashlib
import json
import sys

failures = []


def check(name, passed, detail=""):
    print(f"  {'ok    ' if passed else 'FAILED'}  {name}{' ' + str(detail) if detail != '' else ''}", flush=True)
    if not passed:
        failures.append(name)


def digest(records):
    return hashlib.sha256("\n".join(json.dumps(r, sort_keys=True) for r in records).encode()).hexdigest()


def read_acknowledged(name):
    """Returns {line: (partition, offset)} from the output of the producer."""
    with open(name, encoding="utf-8") as lines:
        return {int(line): (int(partition), int(offset)) for line, partition, offset in map(str.split, lines)}


def read_consumed(names):
    """Returns {(partition, offset): (key, line, value)}, how many records were read again, and how many had changed then."""
    consumed, repeated, changed = {}, 0, 0
    for name in names:
        with open(name, encoding="utf-8") as lines:
            for partition, offset, key, line, value in map(json.loads, lines):
                entry = (key, line, json.loads(value))
                first = consumed.setdefault((partition, offset), entry)
                repeated += first is not entry
                changed += first != entry
    return consumed, repeated, changed


def check_order(consumed):
    """Returns whether each key is in one partition, in the order of the data set, and the number of keys."""
    positions = collections.defaultdict(list)
    for (partition, offset), (key, line, _) in sorted(consumed.items()):
        positions[key].append((partition, line))
    in_order = all(len({p for p, _ in of_key}) == 1 and of_key == sorted(of_key) for of_key in positions.values())
    return in_order, len(positions)


def main():
    dataset, acknowledged_file, before_kill_file, *consumed_files = sys.argv[1:]
    with open(dataset, encoding="utf-8") as file:
        source = json.load(file)
    acknowledged, before_kill = read_acknowledged(acknowledged_file), read_acknowledged(before_kill_file)
    consumed, repeated, changed = read_consumed(consumed_files)
    line_at = {position: line for position, (_, line, _) in consumed.items()}
    value_of_line = {line: value for _, line, value in consumed.values()}
    counts = collections.Counter(partition for partition, _ in consumed)

    def count_found(positions):
        return sum(line_at.get(position) == line for line, position in positions.items())

    check("records in the data set:", len(source) > 0, len(source))
    check("acknowledged before the kill:", 0 < len(before_kill) < len(source), len(before_kill))
    check("  of these, consumed from their offset:", count_found(before_kill) == len(before_kill), count_found(before_kill))
    check("acknowledged in total:", len(acknowledged) == len(source), len(acknowledged))
    check("  of these, consumed from their offset:", count_found(acknowledged) == len(acknowledged), count_found(acknowledged))
    check("stored without duplicates:", len(consumed) == len(value_of_line) == len(source), len(consumed))
    check(
        "no gaps in the offsets",
        all((partition, offset) in consumed for partition, count in counts.items() for offset in range(count)),
        f"({len(counts)} partitions)",
    )
    in_order, keys = check_order(consumed)
    check("each key in one partition, in order", in_order, f"({keys} keys)")
    check("consumed again after a rebalance or the kill, unchanged:", changed == 0, repeated)
    per_consumer = [sum(1 for _ in open(name, encoding="utf-8")) for name in consumed_files]
    check("records of each consumer:", all(per_consumer), per_consumer)
    sent, received = digest(source), digest([value_of_line[line] for line in sorted(value_of_line)])
    check("SHA-256 of the data set:", len(sent) == 64, sent)
    check("SHA-256 of the consumed records:", received == sent, received)
    return 1 if failures else 0


sys.exit(main())
