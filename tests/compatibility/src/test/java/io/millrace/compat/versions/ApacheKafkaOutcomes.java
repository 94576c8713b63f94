package io.millrace.compat.versions;

import io.millrace.compat.ApacheKafkaAnswers;
import io.millrace.compat.Checkout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.ApiKeys;

/**
 * The answers of an Apache Kafka cluster to all attempts. They are kept in a file, because that cluster needs minutes
 * for them. {@code -Dcompat.kafka=live} starts one and uses its answers. {@code -Dcompat.record=true} also writes the file again.
 */
final class ApacheKafkaOutcomes {
    private static final Path FILE = Checkout.module().resolve("src/test/resources/versions/apache-kafka.txt");
    private static final String HEADER =
            "# API key, situation, versions, and the error codes of Apache Kafka. Written by ApacheKafkaOutcomes.";

    private ApacheKafkaOutcomes() {}

    static Map<Attempt, Outcome> load() throws IOException {
        var lines = ApacheKafkaAnswers.isLive() ? askApacheKafka() : Files.readAllLines(FILE);
        if (ApacheKafkaAnswers.RECORDS) {
            Files.write(FILE, lines);
        }
        var outcomes = new LinkedHashMap<Attempt, Outcome>();
        for (var line : lines.subList(1, lines.size())) {
            var words = List.of(line.split(" ", -1));
            for (var version : words.get(2).split(",", -1)) {
                var attempt = new Attempt(
                        ApiKeys.valueOf(words.get(0)), Short.parseShort(version), Situation.valueOf(words.get(1)));
                outcomes.put(attempt, Outcome.parse(words.subList(3, words.size())));
            }
        }
        return outcomes;
    }

    /** Attempts that share a line of the file. */
    private record Line(ApiKeys key, Situation situation, Outcome outcome) {}

    private static List<String> askApacheKafka() throws IOException {
        var versions = new LinkedHashMap<Line, List<Short>>();
        try (var kafka = new ComparedCluster()) {
            kafka.startApacheKafka();
            for (var attempt : Attempt.all()) {
                var line = new Line(
                        attempt.key(), attempt.situation(), attempt.run(kafka).outcome());
                versions.computeIfAbsent(line, _ -> new ArrayList<>()).add(attempt.version());
            }
        }
        var lines = new ArrayList<>(List.of(HEADER));
        versions.forEach((line, numbers) -> lines.add("%s %s %s %s"
                .formatted(
                        line.key(),
                        line.situation(),
                        numbers.stream().map(Object::toString).collect(Collectors.joining(",")),
                        line.outcome())));
        return lines;
    }
}
