package io.millrace.sql.continuous;

import io.millrace.sql.QueryException;
import io.millrace.sql.continuous.chain.UpstreamQuery;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/**
 * Stores checkpoints in the metadata of committed offsets, as in {@code millrace-sql/1 into=counts window=60000 query=1f0c22ab partitions=0
 * offset=7 time=0 written=0 counted=9 dropped=0}. An offset without its own metadata was reset by a user. The field
 * {@code partitions} is unused, but version 1.2 requires it.
 */
final class GroupCheckpoints {
    private static final String PREFIX = "millrace-sql/";
    private static final Pattern FORMAT = Pattern.compile(
            PREFIX
                    + "1 into=(?<into>\\S+) window=(?<window>\\d{1,18}) query=(?<query>\\w+) partitions=\\d+ offset=(?<offset>\\d{1,18})"
                    + " time=(?<time>\\d{1,18}) written=(?<written>\\d{1,18}) counted=(?<counted>\\d{1,18}) dropped=(?<dropped>\\d{1,18})");

    /** Stands for the hash of a query whose fields have not been compared with records yet. */
    private static final String UNCHECKED = "unchecked";

    private final Pipeline pipeline;
    private final long windowMs;
    private final String queryHash;
    private final boolean isNew;
    private boolean hasState;
    private boolean queryChanged;
    private boolean isQueryChecked;

    /**
     * @param committed all offsets of the group
     * @throws QueryException if the group belongs to another pipeline
     */
    GroupCheckpoints(Pipeline pipeline, Map<TopicPartition, OffsetAndMetadata> committed) {
        this.pipeline = pipeline;
        this.windowMs = pipeline.windows() == null ? 0 : pipeline.windows().sizeMs();
        this.queryHash = pipeline.queryHash();
        this.isNew = committed.isEmpty();
        committed.forEach((partition, offset) -> {
            if (!partition.topic().equals(pipeline.input())) {
                throw conflict("reads the topic '" + partition.topic() + "'");
            }
            fields(offset).ifPresent(fields -> {
                hasState = true;
                String hash = fields.group("query");
                isQueryChecked |= hash.equals(queryHash);
                queryChanged |= !hash.equals(queryHash) && !hash.equals(UNCHECKED);
            });
        });
    }

    boolean isNew() {
        return isNew;
    }

    boolean queryChanged() {
        return queryChanged;
    }

    /** Returns false for a new or changed query until it has met records with its fields, and after a reset of the whole group. */
    boolean isQueryChecked() {
        return isQueryChecked;
    }

    /** The following checkpoints store that. */
    void markQueryChecked() {
        isQueryChecked = true;
    }

    /** Returns false if no offset has its checkpoint, as after a reset of the whole group. */
    boolean hasState() {
        return hasState;
    }

    /**
     * Describes the query of any group. The result is empty for a group of another kind.
     *
     * @param known an earlier description, which outlasts a reset of the group
     */
    static Optional<UpstreamQuery> describe(
            String group, Map<TopicPartition, OffsetAndMetadata> committed, @Nullable UpstreamQuery known) {
        Map<Integer, Long> offsets = new HashMap<>();
        Map<Integer, Long> timesMs = new HashMap<>();
        String input = "";
        String output = known == null ? null : known.output();
        long sizeMs = known == null ? 0 : known.windowMs();
        long writtenUntilMs = 0;
        for (var each : committed.entrySet()) {
            input = each.getKey().topic();
            offsets.put(each.getKey().partition(), each.getValue().offset());
            Matcher fields = FORMAT.matcher(each.getValue().metadata());
            if (fields.matches() && isCurrent(fields, each.getValue())) {
                output = fields.group("into");
                sizeMs = number(fields, "window");
                writtenUntilMs = Math.max(writtenUntilMs, number(fields, "written"));
                timesMs.put(each.getKey().partition(), number(fields, "time"));
            }
        }
        return output == null || offsets.isEmpty()
                ? Optional.empty()
                : Optional.of(new UpstreamQuery(group, input, output, sizeMs, writtenUntilMs, offsets, timesMs));
    }

    /** A checkpoint remains valid if its offset was moved forward past deleted records. */
    private static boolean isCurrent(Matcher fields, OffsetAndMetadata committed) {
        return number(fields, "offset") <= committed.offset();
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
                        PREFIX + "1 into=" + pipeline.output() + " window=" + windowMs + " query="
                                + (isQueryChecked ? queryHash : UNCHECKED)
                                + " partitions=0 offset=" + at.offset() + " time=" + at.timeMs() + " written="
                                + at.writtenUntilMs()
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
        if (!isCurrent(fields, committed)) {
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
