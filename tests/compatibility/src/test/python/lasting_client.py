"""Runs one client of librdkafka until its first fatal error: lasting_client.py KIND NAME BOOTSTRAP.

A producer writes to the topic NAME. A consumer prints the values of the topic 'input', in the group NAME.
"""

import sys
import time

from confluent_kafka import Consumer, KafkaException, Producer

kind, name, bootstrap = sys.argv[1:]
settings = {"bootstrap.servers": bootstrap}


def write() -> None:
    producer = Producer({**settings, "enable.idempotence": True})
    while True:
        producer.produce(name, "x")
        producer.flush()
        time.sleep(0.2)


def transact() -> None:
    producer = Producer({**settings, "transactional.id": name})
    producer.init_transactions()
    while True:
        producer.begin_transaction()
        try:
            producer.produce(name, "x")
            producer.commit_transaction()
        except KafkaException as failure:
            if not failure.args[0].txn_requires_abort():
                raise
            producer.abort_transaction()
        time.sleep(0.2)


def read() -> None:
    protocol = {"group.protocol": kind} if kind == "consumer" else {}
    consumer = Consumer({**settings, **protocol, "group.id": name, "auto.offset.reset": "earliest"})
    consumer.subscribe(["input"])
    while True:
        record = consumer.poll(1)
        if record is not None:
            print(record.error() or record.value().decode(), flush=True)


{"idempotent": write, "transactional": transact}.get(kind, read)()
