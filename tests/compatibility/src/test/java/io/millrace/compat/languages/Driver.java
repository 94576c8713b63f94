package io.millrace.compat.languages;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.millrace.compat.ForkedCommand;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Runs operations with a client library in its own language. The command takes the bootstrap address as its last argument. */
record Driver(List<String> command, Path directory, String bootstrap) {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration LIMIT = Duration.ofMinutes(2);

    /** An operation of a driver: its name under "op", and its arguments. */
    record Operation(Map<String, Object> fields) {}

    /** @param arguments names and values in turn */
    static Operation op(String name, Object... arguments) {
        var fields = new LinkedHashMap<String, Object>(Map.of("op", name));
        for (int i = 0; i < arguments.length; i += 2) {
            fields.put((String) arguments[i], arguments[i + 1]);
        }
        return new Operation(fields);
    }

    /** Runs the operations in order in one process, and returns their results. */
    List<JsonNode> run(Operation... operations) {
        var lines =
                fork(List.of(operations)).timeout(LIMIT).run().assertSucceeded().lines();
        assertThat(lines).hasSameSizeAs(operations);
        return lines.stream().map(Driver::parsed).toList();
    }

    /** Runs one operation that must succeed, and returns its result. */
    JsonNode runOne(String name, Object... arguments) {
        var result = run(op(name, arguments)).getFirst();
        assertThat(result.path("error").asInt()).as("error code of %s", name).isZero();
        return result;
    }

    /** Runs one operation, and returns the error code of the broker, or 0. */
    int errorCode(String name, Object... arguments) {
        return run(op(name, arguments)).getFirst().path("error").asInt();
    }

    /** Starts a group member that reads from the earliest offset and commits each batch. */
    Member member(String group, String topic, Duration session) {
        var operation = op("member", "group", group, "topic", topic, "session", session.toMillis());
        return new Member(fork(List.of(operation)).start());
    }

    /** Starts a {@link #member} that names its rack. Only confluent and kafkajs can. */
    Member memberInRack(String rack, String group, String topic, Duration session) {
        var operation = op("member", "group", group, "topic", topic, "session", session.toMillis(), "rack", rack);
        return new Member(fork(List.of(operation)).start());
    }

    /** Starts a producer and a group member in one process. The group has the name of the topic. */
    Member load(String topic, int partitions, Duration session, Login login) {
        var operation = op("load", "topic", topic, "partitions", partitions, "session", session.toMillis());
        return new Member(login.passTo(fork(List.of(operation))).start());
    }

    private ForkedCommand fork(List<Operation> operations) {
        var all = new ArrayList<>(command);
        all.add(bootstrap);
        var input = operations.stream().map(Driver::printed).collect(Collectors.joining("\n", "", "\n"));
        return ForkedCommand.of(all).directory(directory).input(input);
    }

    private static String printed(Operation operation) {
        try {
            return JSON.writeValueAsString(operation.fields());
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static JsonNode parsed(String line) {
        try {
            return JSON.readTree(line);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException("not JSON: " + line, e);
        }
    }

    /** A running member of a group. */
    record Member(ForkedCommand.Running running) implements AutoCloseable {
        private List<JsonNode> events() {
            var out = running.outSoFar();
            return out.substring(0, out.lastIndexOf('\n') + 1)
                    .lines()
                    .map(Driver::parsed)
                    .toList();
        }

        /** The partitions of the latest assignment. Empty before the first one. */
        List<Integer> assigned() {
            var partitions = new ArrayList<Integer>();
            events().stream()
                    .filter(e -> e.has("assigned"))
                    .reduce((_, last) -> last)
                    .ifPresent(e -> e.get("assigned").forEach(p -> partitions.add(p.asInt())));
            return partitions;
        }

        /** The values read and committed, in the order of reading. */
        List<String> read() {
            return values("committed");
        }

        /** The values of all events with this name. */
        List<String> values(String name) {
            var values = new ArrayList<String>();
            for (var event : events()) {
                event.path(name).forEach(value -> values.add(value.asText()));
            }
            return values;
        }

        void awaitAssigned(List<Integer> partitions) {
            await("assignment of " + partitions)
                    .untilAsserted(() -> assertThat(assigned()).isEqualTo(partitions));
        }

        void awaitAssigned(int count) {
            await("assignment of " + count + " partitions")
                    .untilAsserted(() -> assertThat(assigned()).hasSize(count));
        }

        private ConditionFactory await(String what) {
            return Awaitility.await(what)
                    .atMost(LIMIT)
                    .pollInterval(Duration.ofMillis(50))
                    .failFast(this::assertRunning);
        }

        boolean isRunning() {
            return running.process().isAlive();
        }

        /** Fails with the member's output if it has ended. */
        private void assertRunning() {
            if (!isRunning()) {
                var result = running.result(Duration.ofSeconds(1));
                throw new AssertionError("the member ended: " + result.describe());
            }
        }

        /** The last lines of the error output. */
        String recentErrors() {
            var lines = running.errSoFar().lines().toList();
            return String.join("\n", lines.subList(Math.max(0, lines.size() - 30), lines.size()));
        }

        /** Stops the member with SIGTERM, so that it leaves the group. */
        void leave() {
            running.process().destroy();
            running.result(LIMIT).assertSucceeded();
        }

        /** Kills the member with SIGKILL, so that its session times out. */
        void kill() {
            close();
        }

        @Override
        public void close() {
            if (isRunning()) {
                running.process().destroyForcibly();
                running.result(Duration.ofSeconds(10));
            }
        }
    }
}
