package io.millrace.compat.languages;

import io.millrace.compat.ForkedCommand;
import java.nio.file.Path;
import java.util.List;

/** A user of a listener with SASL_SSL, and the PEM file of the authority that has signed the brokers' certificates. */
record Login(String user, String password, Path caFile) {
    /** Sets the environment variables that the drivers read. */
    ForkedCommand passTo(ForkedCommand driver) {
        return driver.environment("KAFKA_USER", user)
                .environment("KAFKA_PASSWORD", password)
                .environment("KAFKA_CA_FILE", caFile.toString());
    }

    List<String> librdkafkaProperties() {
        return List.of(
                "security.protocol=SASL_SSL",
                "ssl.ca.location=" + caFile,
                "sasl.mechanism=SCRAM-SHA-256",
                "sasl.username=" + user,
                "sasl.password=" + password);
    }
}
