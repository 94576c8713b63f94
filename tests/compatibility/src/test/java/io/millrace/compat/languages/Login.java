package io.millrace.compat.languages;

import io.millrace.compat.ForkedCommand;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A user of a listener with SASL_SSL, and the PEM file of the authority that has signed the brokers' certificates. */
public record Login(String user, String password, Path caFile) {
    /** Sets the environment variables that the drivers read. */
    ForkedCommand passTo(ForkedCommand driver) {
        environment().forEach(driver::environment);
        return driver;
    }

    Map<String, String> environment() {
        return Map.of("KAFKA_USER", user, "KAFKA_PASSWORD", password, "KAFKA_CA_FILE", caFile.toString());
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
