"""Consumes a topic as a member of a group. Leaves the group and ends on SIGTERM.

    consume.py BOOTSTRAP TOPIC GROUP OUTPUT

Writes one line of JSON to OUTPUT for each record: [partition, offset, key, line, value]. Offsets are committed after
that, so a record may be read twice, but none is skipped.
"""
import json
import signal
import sys
import threading

STOPPING = threading.Event()


def print_assignment(partitions):
    print("assigned", *sorted(partitions), flush=True)


def with_confluent_kafka(bootstrap, topic, group, write):
    import confluent_kafka

    consumer = confluent_kafka.Consumer(
        {
            "bootstrap.servers": bootstrap,
            "group.id": group,
            "auto.offset.reset": "earliest",
            "enable.auto.commit": False,
            "session.timeout.ms": 10_000,
            "reconnect.backoff.max.ms": 500,
        }
    )
    consumer.subscribe([topic], on_assign=lambda _, partitions: print_assignment(p.partition for p in partitions))
    while not STOPPING.is_set():
        batch = [m for m in consumer.consume(200, 0.1) if m.error() is None]
        for m in batch:
            write(m.partition(), m.offset(), m.key(), m.headers(), m.value())
        if batch:
            try:
                consumer.commit(asynchronous=False)
            except confluent_kafka.KafkaException as failure:
                print(f"commit failed, so these records may be read again: {failure}", flush=True)
    consumer.close()


def with_kafka_python(bootstrap, topic, group, write):
    import kafka

    class Assignment(kafka.ConsumerRebalanceListener):
        def on_partitions_revoked(self, revoked):
            pass

        def on_partitions_assigned(self, assigned):
            print_assignment(p.partition for p in assigned)

    consumer = kafka.KafkaConsumer(
        bootstrap_servers=bootstrap,
        group_id=group,
        auto_offset_reset="earliest",
        enable_auto_commit=False,
        session_timeout_ms=10_000,
        reconnect_backoff_max_ms=500,
    )
    consumer.subscribe([topic], listener=Assignment())
    while not STOPPING.is_set():
        batch = [m for messages in consumer.poll(timeout_ms=100).values() for m in messages]
        for m in batch:
            write(m.partition, m.offset, m.key, m.headers, m.value)
        if batch:
            try:
                consumer.commit()
            except kafka.errors.KafkaError as failure:
                print(f"commit failed, so these records may be read again: {failure}", flush=True)
    consumer.close()


def main():
    bootstrap, topic, group, output_name = sys.argv[1:]
    signal.signal(signal.SIGTERM, lambda *_: STOPPING.set())
    with open(output_name, "w", encoding="utf-8") as output:

        def write(partition, offset, key, headers, value):
            entry = [partition, offset, key.decode(), int(dict(headers)["line"]), value.decode()]
            output.write(json.dumps(entry) + "\n")
            output.flush()

        try:
            import confluent_kafka  # noqa: F401
        except ImportError:
            with_kafka_python(bootstrap, topic, group, write)
        else:
            with_confluent_kafka(bootstrap, topic, group, write)


main()
