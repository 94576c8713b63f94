"""Runs the operations of a test with one of the Python clients.

    driver.py CLIENT BOOTSTRAP     CLIENT: kafka_python or confluent

Reads one operation per line of standard input, as JSON with its name under "op", and prints one line of JSON for each.
An error code from the broker is a result ({"error": CODE}). Any other error ends the program with a stack trace.
The operations "member" and "load" print one line per event and run until SIGTERM.
With KAFKA_USER, KAFKA_PASSWORD and KAFKA_CA_FILE in the environment, the client logs in over TLS.
"""
import importlib
import itertools
import json
import os
import signal
import sys
import threading
import traceback

OUTPUT = threading.Lock()


def emit(result):
    with OUTPUT:
        print(json.dumps(result), flush=True)


def produce_rounds(broker, stopping, topic, partitions):
    """Produces two records to each partition, waits for their acknowledgements, and repeats that."""
    try:
        send = broker.sender(topic)
        for first in itertools.count(0, 2 * partitions):
            records = [(n % partitions, str(n)) for n in range(first, first + 2 * partitions)]
            send(records)
            emit({"acknowledged": [value for _, value in records]})
            if stopping.wait(0.5):
                return
    except Exception:
        traceback.print_exc()
        os._exit(1)  # sys.exit would end only this thread


def load(broker, stopping, topic, partitions, session):
    threading.Thread(target=produce_rounds, args=(broker, stopping, topic, partitions), daemon=True).start()
    broker.member(stopping, emit, topic, topic, session)


def login():
    if "KAFKA_USER" not in os.environ:
        return None
    return {name: os.environ["KAFKA_" + name.upper()] for name in ("user", "password", "ca_file")}


def main():
    client = importlib.import_module(sys.argv[1] + "_client")
    broker = client.Client(sys.argv[2], login())
    stopping = threading.Event()
    signal.signal(signal.SIGTERM, lambda *_: stopping.set())
    for line in sys.stdin:
        operation = json.loads(line)
        name = operation.pop("op")
        if name == "member":
            broker.member(stopping, emit, **operation)
        elif name == "load":
            load(broker, stopping, **operation)
        else:
            try:
                emit(getattr(broker, name)(**operation))
            except client.BrokerError as error:
                emit({"error": client.error_code(error)})


main()
