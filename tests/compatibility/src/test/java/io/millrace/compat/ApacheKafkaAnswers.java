package io.millrace.compat;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/**
 * The answers of Apache Kafka to the questions of one test class. They come from a recording, because Apache Kafka needs more processor time
 * than the test. {@code -Dcompat.kafka=live} asks a running Apache Kafka instead, and {@code -Dcompat.record=true} also updates the recording.
 * Used by one thread at a time.
 *
 * @param <K> the running Apache Kafka
 */
public final class ApacheKafkaAnswers<K extends AutoCloseable> {
    public static final boolean RECORDS = Boolean.getBoolean("compat.record");

    private static final ObjectMapper JSON = new ObjectMapper();

    private final Path file;
    private final ObjectNode recorded;
    private final @Nullable K kafka;

    /** Sends requests to a broker, and returns what is compared. Jackson has to be able to write it. */
    public interface Question<K> {
        Object ask(K broker) throws IOException;
    }

    /** @param start starts Apache Kafka, if its answers are not to come from the recording */
    public ApacheKafkaAnswers(String name, Callable<K> start) throws Exception {
        file = Checkout.module().resolve("src/test/resources/apache-kafka/" + name + ".json.gz");
        recorded = Files.exists(file) ? read(file) : JSON.createObjectNode();
        kafka = isLive() ? start.call() : null;
    }

    public static boolean isLive() {
        return RECORDS || "live".equals(System.getProperty("compat.kafka"));
    }

    private static ObjectNode read(Path file) throws IOException {
        try (var in = new GZIPInputStream(Files.newInputStream(file))) {
            return (ObjectNode) JSON.readTree(in);
        }
    }

    /** Returns a value as it would come from a recording, which does not tell a short from an int. */
    public static JsonNode asRecorded(Object answer) throws IOException {
        return JSON.readTree(JSON.writeValueAsString(answer));
    }

    /** @param key names the question in the recording */
    public JsonNode answer(String key, Question<K> question) throws IOException {
        if (kafka != null) {
            recorded.set(key, asRecorded(question.ask(kafka)));
        }
        assertThat(recorded.has(key))
                .as("%s has an answer to '%s'. Record it with -Dcompat.record=true", file.getFileName(), key)
                .isTrue();
        return recorded.path(key);
    }

    /** Fails unless the broker under test gives the same answer as Apache Kafka. */
    public void assertSameAnswer(K broker, String key, Question<K> question) throws IOException {
        assertThat(asRecorded(question.ask(broker))).as(key).isEqualTo(answer(key, question));
    }

    /** Stops Apache Kafka, and saves its answers if they are to be recorded. */
    public void finish() throws Exception {
        if (kafka != null) {
            kafka.close();
        }
        if (RECORDS) {
            Files.createDirectories(file.getParent());
            try (var out = new GZIPOutputStream(Files.newOutputStream(file))) {
                JSON.writerWithDefaultPrettyPrinter().writeValue(out, recorded);
            }
        }
    }
}
