package io.millrace.sql.continuous;

import io.millrace.sql.QueryException;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;

/**
 * Stores checkpoints in the metadata of committed offsets, as in {@code millrace-sql/1 into=counts window=60000 query=1f0c22ab partitions=3
 * offset=7 time=0 written=0 counted=9 dropped=0}. An offset without its own metadata was reset by a user.
 */
final class GroupCheckpoints {
    private static final String PREFIX = "millrace-sql/";
    private static final Pattern FORMAT = Pattern.compile(PREFIX
            + "1 into=(?<into>\\S+) window=(?<window>\\d+) query=(?<query>\\w+) partitions=(?<partitions>\\d+) offset=(?<offset>\\d+)"
            + " time=(?<time>\\d+) written=(?<written>\\d+) counted=(?<counted>\\d+) dropped=(?<dropped>\\d+)");

    private final Pipeline pipeline;
    private final long windowMs;
    private final String queryHash;
    private final boolean isNew;
    private int firstPartitions;
    private boolean queryChanged;

    /**
     * @param committed all offsets of the group
     * @param partitions the number that the input has now
     * @throws QueryException if the group belongs to another pipeline
     */
    GroupCheckpoints(Pipeline pipeline, Map<TopicPartition, OffsetAndMetadata> committed, int partitions) {
        this.pipeline = pipeline;
        this.windowMs = pipeline.windows() == null ? 0 : pipeline.windows().sizeMs();
        this.queryHash = Integer.toHexString(pipeline.sql().hashCode());
        this.isNew = committed.isEmpty();
        this.firstPartitions = partitions;
        committed.forEach((partition, offset) -> {
            if (!partition.topic().equals(pipeline.input())) {
                throw conflict("reads the topic '" + partition.topic() + "'");
            }
            fields(offset).ifPresent(fields -> {
                firstPartitions = Math.min(firstPartitions, Integer.parseInt(fields.group("partitions")));
                queryChanged |= !fields.group("query").equals(queryHash);
            });
        });
    }

    boolean isNew() {
        return isNew;
    }

    boolean queryChanged() {
        return queryChanged;
    }

    /** A partition that was added after the group's first start is read from its beginning, whatever {@code --from} says. */
    boolean wasAdded(int partition) {
        return partition >= firstPartitions;
    }

    QueryCheckpoint decode(OffsetAndMetadata committed) {
        return fields(committed)
                .map(fields -> new QueryCheckpoint(
                        committed.offset(),
                        number(fields, "time"),
                        number(fields, "written"),
                        number(fields, "counted"),
                        number(fields, "dropped")))
                .orElseGet(() -> QueryCheckpoint.at(committed.offset()));
    }

    Map<TopicPartition, OffsetAndMetadata> encode(Map<Integer, QueryCheckpoint> checkpoints) {
        Map<TopicPartition, OffsetAndMetadata> offsets = new HashMap<>();
        checkpoints.forEach((partition, at) -> offsets.put(
                pipeline.partition(partition),
                new OffsetAndMetadata(
                        at.offset(),
                        PREFIX + "1 into=" + pipeline.output() + " window=" + windowMs + " query=" + queryHash
                                + " partitions=" + firstPartitions
                                + " offset=" + at.offset() + " time=" + at.timeMs() + " written=" + at.writtenUntilMs()
                                + " counted=" + at.countedUntil() + " dropped=" + at.dropped())));
        return offsets;
    }

    private Optional<Matcher> fields(OffsetAndMetadata committed) {
        if (!committed.metadata().startsWith(PREFIX)) {
            return Optional.empty();
        }
        Matcher fields = FORMAT.matcher(committed.metadata());
        if (!fields.matches()) {
            throw conflict("was used by a newer version of this command");
        }
        if (number(fields, "offset") != committed.offset()) {
            return Optional.empty();
        }
        if (!fields.group("into").equals(pipeline.output())) {
            throw conflict("writes into '" + fields.group("into") + "'");
        }
        long committedMs = number(fields, "window");
        if (committedMs != windowMs) {
            throw conflict(
                    committedMs == 0 ? "runs without --window" : "runs with --window " + committedMs / 1000 + 's');
        }
        return Optional.of(fields);
    }

    private static long number(Matcher fields, String name) {
        return Long.parseLong(fields.group(name));
    }

    private QueryException conflict(String fact) {
        return QueryException.invalid(
                "The group '" + pipeline.group() + "' " + fact + ". Choose another --group for this query.");
    }
}
