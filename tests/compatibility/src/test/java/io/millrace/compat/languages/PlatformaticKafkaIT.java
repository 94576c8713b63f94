package io.millrace.compat.languages;

/** The npm package @platformatic/kafka, a JavaScript client that uses the latest versions of the protocol. */
final class PlatformaticKafkaIT extends LanguageSuite {
    @Override
    void requireLibrary() {
        Node.requirePackages(22, 22);
    }

    @Override
    Driver driver(String bootstrap) {
        return Node.driver("platformatic", bootstrap);
    }
}
