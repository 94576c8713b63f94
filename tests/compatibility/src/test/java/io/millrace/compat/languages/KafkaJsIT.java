package io.millrace.compat.languages;

/** kafkajs, a client in pure JavaScript. */
final class KafkaJsIT extends TransactionalSuite {
    @Override
    void requireLibrary() {
        Node.requirePackages(20, 0);
    }

    @Override
    Driver driver(String bootstrap) {
        return Node.driver("kafkajs", bootstrap);
    }
}
