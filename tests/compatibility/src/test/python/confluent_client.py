"""confluent-kafka, a Python client based on librdkafka."""
import functools
import sys
import time

import confluent_kafka
from confluent_kafka import OFFSET_BEGINNING, OFFSET_END, TIMESTAMP_CREATE_TIME, KafkaError, TopicPartition
from confluent_kafka import KafkaException as BrokerError
from confluent_kafka.admin import AdminClient, ConfigResource, NewPartitions, NewTopic

LIMIT = 30.0


def error_code(error):
    return error.args[0].code()


def text(data):
    return None if data is None else data.decode()


def results_of(futures):
    return [future.result(LIMIT) for future in futures.values()]


class Client:
    def __init__(self, bootstrap, login):
        self.connection = {"bootstrap.servers": bootstrap}
        if login:
            self.connection |= {
                "security.protocol": "SASL_SSL",
                "ssl.ca.location": login["ca_file"],
                "sasl.mechanism": "SCRAM-SHA-512",
                "sasl.username": login["user"],
                "sasl.password": login["password"],
            }

    @functools.cached_property
    def admin(self):
        return AdminClient(self.connection)

    # --- records

    def sender(self, topic):
        """Returns a function that produces pairs of partition and value, and waits for their acknowledgements."""
        producer = confluent_kafka.Producer(
            {**self.connection, "enable.idempotence": True, "compression.type": "lz4", "reconnect.backoff.max.ms": 1000}
        )

        def check(error, _):
            if error is not None:
                raise confluent_kafka.KafkaException(error)

        def send(records):
            for partition, value in records:
                producer.produce(topic, value=value, partition=partition, on_delivery=check)
            producer.flush()

        return send

    def produce(self, topic, records, partition=0, compression="none", acks=-1):
        producer = confluent_kafka.Producer(
            {**self.connection, "compression.type": compression, "acks": acks, "linger.ms": 5}
        )
        outcomes = []
        for r in records:
            optional = {"timestamp": r["timestamp"]} if "timestamp" in r else {}
            producer.produce(
                topic,
                key=r.get("key"),
                value=r["value"],
                headers=list(r.get("headers", {}).items()),
                partition=partition,
                on_delivery=lambda error, message: outcomes.append((error, message.offset())),
                **optional,
            )
        pending = producer.flush(LIMIT)
        errors = [str(error) for error, _ in outcomes if error is not None]
        if pending or errors:
            raise RuntimeError(f"{pending} not delivered, {errors}")
        return {"offsets": [offset for _, offset in outcomes]}

    def consume(self, topic, start, partition=0):
        consumer = confluent_kafka.Consumer({**self.connection, "group.id": "unused"})
        position = TopicPartition(topic, partition)
        low, end = consumer.get_watermark_offsets(position, LIMIT)
        if start == "earliest":
            first, position.offset = low, OFFSET_BEGINNING
        elif start == "latest":
            first, position.offset = end, OFFSET_END
        else:
            position = consumer.offsets_for_times([TopicPartition(topic, partition, start)], LIMIT)[0]
            first = position.offset
        consumer.assign([position])
        records = []
        deadline = time.monotonic() + LIMIT
        while first + len(records) < end:
            message = consumer.poll(max(0.0, deadline - time.monotonic()))
            if message is None or message.error():
                raise RuntimeError(f"read {len(records)} of {end - first}: {message and message.error()}")
            records.append(self.record(message))
        consumer.close()
        return {"start": first, "end": end, "records": records}

    @staticmethod
    def record(message):
        kind, timestamp = message.timestamp()
        assert kind == TIMESTAMP_CREATE_TIME, kind
        return {
            "offset": message.offset(),
            "key": text(message.key()),
            "value": text(message.value()),
            "headers": {k: text(v) for k, v in message.headers() or []},
            "timestamp": timestamp,
        }

    # --- groups

    def member(self, stopping, emit, group, topic, session, rack=""):
        consumer = confluent_kafka.Consumer(
            {
                **self.connection,
                "group.id": group,
                "auto.offset.reset": "earliest",
                "enable.auto.commit": False,
                "session.timeout.ms": session,
                "client.rack": rack,
                "heartbeat.interval.ms": 500,
                "reconnect.backoff.max.ms": 200,
            }
        )
        consumer.subscribe(
            [topic], on_assign=lambda _, assigned: emit({"assigned": sorted(p.partition for p in assigned)})
        )
        while not stopping.is_set():
            messages = [m for m in consumer.consume(500, 0.1) if self.is_record(m)]
            if messages:
                values = [text(m.value()) for m in messages]
                emit({"received": values})
                self.commit(consumer, stopping)
                emit({"committed": values})
        consumer.close()

    @staticmethod
    def is_temporary(error):
        """Returns whether librdkafka reconnects, or finds the new coordinator, by itself."""
        return error.retriable() or error.code() in (
            KafkaError._ALL_BROKERS_DOWN,
            KafkaError._TRANSPORT,
            KafkaError._TIMED_OUT,
            KafkaError._WAIT_COORD,
            KafkaError.REQUEST_TIMED_OUT,
            KafkaError.COORDINATOR_LOAD_IN_PROGRESS,
            KafkaError.COORDINATOR_NOT_AVAILABLE,
            KafkaError.NOT_COORDINATOR,
        )

    def is_record(self, message):
        """Returns whether this is a record. librdkafka also reports lost connections as messages."""
        error = message.error()
        if error is not None and not self.is_temporary(error):
            raise confluent_kafka.KafkaException(error)
        return error is None

    def commit(self, consumer, stopping):
        """Ignores commits that fail after a rebalance. The next owner of the partition reads the records again."""
        late = (
            KafkaError.ILLEGAL_GENERATION,
            KafkaError.REBALANCE_IN_PROGRESS,
            KafkaError.UNKNOWN_MEMBER_ID,
            KafkaError._ASSIGNMENT_LOST,
            KafkaError._NO_OFFSET,
        )
        while not stopping.is_set():
            try:
                consumer.commit(asynchronous=False)
                return
            except confluent_kafka.KafkaException as failure:
                print(failure, file=sys.stderr)
                if error_code(failure) in late:
                    return
                if not self.is_temporary(failure.args[0]):
                    raise

    def committed(self, group, topic, partitions):
        consumer = confluent_kafka.Consumer({**self.connection, "group.id": group})
        found = consumer.committed([TopicPartition(topic, p) for p in range(partitions)], LIMIT)
        return {"offsets": [p.offset for p in found]}

    def groups(self):
        return {"groups": [g.id for g in self.admin.list_groups(timeout=LIMIT)]}

    def transaction(self, id, topic, values, group, offset, commit):
        """Produces the values to partition 0, and commits the offset for the group."""
        producer = confluent_kafka.Producer({**self.connection, "transactional.id": id})
        consumer = confluent_kafka.Consumer({**self.connection, "group.id": group})
        producer.init_transactions(LIMIT)
        producer.begin_transaction()
        for value in values:
            producer.produce(topic, value=value, partition=0)
        offsets = [TopicPartition(topic, 0, offset)]
        producer.send_offsets_to_transaction(offsets, consumer.consumer_group_metadata(), LIMIT)
        producer.flush(LIMIT)
        if commit:
            producer.commit_transaction(LIMIT)
        else:
            producer.abort_transaction(LIMIT)
        consumer.close()
        return {}

    # --- administration

    def create(self, topic, partitions, config):
        results_of(self.admin.create_topics([NewTopic(topic, partitions, 1, config=config)]))
        return {}

    def grow(self, topic, partitions):
        results_of(self.admin.create_partitions([NewPartitions(topic, partitions)]))
        return {}

    def describe(self, topic):
        found = self.admin.list_topics(topic, LIMIT).topics[topic]
        if found.error is not None:
            raise confluent_kafka.KafkaException(found.error)
        return {"leaders": [p.leader for _, p in sorted(found.partitions.items())]}

    def configs(self, topic, names):
        entries = results_of(self.admin.describe_configs([ConfigResource("topic", topic)]))[0]
        return {"values": {name: entries[name].value for name in names}}

    def alter(self, topic, config):
        results_of(self.admin.alter_configs([ConfigResource("topic", topic, set_config=config)]))
        return {}

    def delete(self, topic):
        results_of(self.admin.delete_topics([topic]))
        return {}

    def topics(self):
        return {"topics": sorted(self.admin.list_topics(timeout=LIMIT).topics)}
