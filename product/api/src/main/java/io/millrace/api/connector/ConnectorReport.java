package io.millrace.api.connector;

import io.millrace.protocol.operation.RecordJson;
import io.millrace.system.Amounts;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.apache.kafka.common.utils.Utils;

/**
 * The connectors of one group of workers, as its leader sees them. It has no passwords.
 *
 * @param worker the id of the leader
 */
public record ConnectorReport(String worker, List<Connector> connectors) {
    public static final long UNKNOWN = -1;

    private static final int JSON_BYTES_MAX = 8 << 20;

    /**
     * @param type source, sink or query; unknown if the leader lacks the plug-in
     * @param instance the part that divides the work into tasks
     * @param consumerGroup empty for a source
     * @param lag records that wait, or {@link #UNKNOWN}
     * @param topics those whose records its tasks have read or written
     */
    public record Connector(
            String name,
            String type,
            Map<String, String> config,
            Part instance,
            List<Part> tasks,
            String consumerGroup,
            long lag,
            Skipped skipped,
            History history,
            List<String> topics) {
        public Stream<Part> parts() {
            return Stream.concat(Stream.of(instance), tasks.stream());
        }
    }

    /**
     * A task, or the instance of a connector.
     *
     * @param state as in the REST API of Kafka Connect, or {@link #RETRYING} or {@link #STALLED} for a source task that is {@code RUNNING} there
     * @param hasWorker false if the worker has left the group
     * @param error empty unless it has failed, retries or is stalled
     */
    public record Part(int id, String state, String worker, boolean hasWorker, String error) {
        public static final String RETRYING = "RETRYING";
        public static final String STALLED = "STALLED";

        public boolean runs() {
            return hasWorker && state.equals("RUNNING");
        }

        public boolean hasFailed() {
            return state.equals("FAILED");
        }

        /** Whether a user has paused or stopped it. */
        public boolean rests() {
            return state.equals("PAUSED") || state.equals("STOPPED");
        }
    }

    /**
     * Counts what {@code errors.tolerance=all} has kept from the target since the tasks were last started.
     *
     * @param records those that a converter or a transformation has failed on
     * @param deadLetters those that a sink has written to its topic for dead letters, also because its target has refused them
     */
    public record Skipped(long records, long deadLetters) {
        public static final Skipped NONE = new Skipped(0, 0);

        public Skipped plus(Skipped other) {
            return new Skipped(records + other.records, deadLetters + other.deadLetters);
        }
    }

    /**
     * The observations of this leader. Times end at the report.
     *
     * @param configuredMs time since the configuration was changed; {@link #UNKNOWN} if that was before this leader
     * @param unchangedMs time since a part has changed its state or its worker
     * @param stalledMs the longest time for which records have waited in a partition without a commit
     * @param failedMs time since a part was last seen as failed, or {@link #UNKNOWN}
     * @param restarts automatic restarts with this configuration
     * @param restartRefusal the reason why the workers do not restart a failed part, as a clause; empty if they do
     */
    public record History(
            long configuredMs,
            long unchangedMs,
            long stalledMs,
            long failedMs,
            int restarts,
            String lastError,
            String restartRefusal) {}

    /** Returns JSON, compressed with gzip. */
    public byte[] encode() {
        var bytes = new ByteArrayOutputStream();
        try (var out = new GZIPOutputStream(bytes)) {
            out.write(Utils.utf8(RecordJson.write(this)));
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot compress in memory", e);
        }
        return bytes.toByteArray();
    }

    /** @throws IllegalArgumentException if the bytes are no report, or a too large one */
    public static ConnectorReport decode(byte[] bytes) {
        try (var in = new GZIPInputStream(new ByteArrayInputStream(bytes))) {
            byte[] json = in.readNBytes(JSON_BYTES_MAX);
            if (in.read() >= 0) {
                throw new IllegalArgumentException("It has more than " + Amounts.bytes(JSON_BYTES_MAX));
            }
            return RecordJson.read(ConnectorReport.class, Utils.utf8(json));
        } catch (IOException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }
}
