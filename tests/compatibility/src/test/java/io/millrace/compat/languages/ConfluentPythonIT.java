package io.millrace.compat.languages;

/** confluent-kafka, a Python client based on librdkafka. */
final class ConfluentPythonIT extends TransactionalSuite {
    @Override
    void requireLibrary() {
        Python.requireModules("python3-confluent-kafka", "confluent_kafka");
    }

    @Override
    Driver driver(String bootstrap) {
        return Python.driver("confluent", bootstrap);
    }
}
