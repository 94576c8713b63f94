package io.millrace.insight.activity;

import io.millrace.protocol.ErrorMapping;
import io.millrace.storage.LogStore;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * A finding about the files of a broker's logs. Its component names are JSON fields. Lost segments are {@link DamageRow}s instead.
 *
 * @param kind one of the constants, which determines the {@code detail}
 */
public record LogFileRow(int broker, String kind, String detail) {
    /** A partition whose log has lost its last records. */
    public static final String LOST_END = "lost_end";

    /** The path of a log in the directory {@code returned}. */
    public static final String RETURNED = "returned";

    /** A partition whose log cannot be compacted. */
    public static final String UNCLEANABLE = "uncleanable";

    /** The search continues. There is no detail. */
    public static final String SEARCHING = "searching";

    /** The reason why the search has failed. */
    public static final String FAILED = "failed";

    /** Shorter than the time for which brokers wait for each other's reports. */
    private static final long WAIT_SECONDS = 2;

    static Stream<LogFileRow> search(int broker, LogStore logs) throws IOException {
        Stream<LogFileRow> lost = logs.checks()
                .findLostFiles()
                .thenApply(ends -> ends.stream()
                        .map(log -> new LogFileRow(
                                broker, LOST_END, log.topicPartition().toString())))
                .exceptionally(failure -> Stream.of(new LogFileRow(
                        broker,
                        FAILED,
                        String.valueOf(ErrorMapping.cause(failure).getMessage()))))
                .completeOnTimeout(Stream.of(new LogFileRow(broker, SEARCHING, "")), WAIT_SECONDS, TimeUnit.SECONDS)
                .join();
        Stream<LogFileRow> returned =
                logs.kept().returned().stream().map(path -> new LogFileRow(broker, RETURNED, path.toString()));
        Stream<LogFileRow> uncleanable = logs.uncleanable().stream()
                .map(log ->
                        new LogFileRow(broker, UNCLEANABLE, log.topicPartition().toString()));
        return Stream.of(lost, returned, uncleanable).flatMap(rows -> rows);
    }
}
