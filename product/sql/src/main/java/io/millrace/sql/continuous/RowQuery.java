package io.millrace.sql.continuous;

import io.millrace.sql.Query;
import io.millrace.sql.ResultColumn;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeaders;
import org.jspecify.annotations.Nullable;

/** A continuous query without windows whose rows go to another destination than a topic. The caller polls, and keeps the offsets. */
public final class RowQuery {
    private final RecordEvaluator evaluator;
    private final Notices notices;

    /** One row of the result as it would be written to a topic, with the partition and the offset of its source. */
    public static final class Output extends ConsumerRecord<byte[], byte[]> {
        private final ConsumerRecord<byte[], byte[]> source;

        private Output(
                ConsumerRecord<byte[], byte[]> source,
                byte @Nullable [] key,
                byte @Nullable [] value,
                Iterable<Header> headers) {
            super(
                    source.topic(),
                    source.partition(),
                    source.offset(),
                    source.timestamp(),
                    source.timestampType(),
                    NULL_SIZE,
                    NULL_SIZE,
                    key,
                    value,
                    new RecordHeaders(headers),
                    source.leaderEpoch());
            this.source = source;
        }

        public ConsumerRecord<byte[], byte[]> source() {
            return source;
        }
    }

    /** @throws QueryException if the query cannot run continuously */
    public RowQuery(Evaluation evaluation, Query query) {
        this.evaluator = new RecordEvaluator(evaluation, query);
        this.notices = evaluation.notices();
    }

    /** Estimates the memory that a record takes while it waits for a run. */
    public static long heapBytes(ConsumerRecord<byte[], byte[]> entry) {
        return Stage.heapBytes(entry);
    }

    /** The rows of one record follow each other. */
    public List<Output> run(List<ConsumerRecord<byte[], byte[]>> records, Consumer<DeadLetter> deadLetters) {
        List<Output> rows = new ArrayList<>();
        evaluator.runBySource(
                records,
                source -> (_, _, key, value, headers) -> rows.add(new Output(source, key, value, headers)),
                deadLetters);
        notices.tellDue();
        return rows;
    }

    /** The SQL types that the selected fields have had so far, by name. A field has several if its type depends on the record. */
    public Map<String, Set<String>> fieldTypes() {
        return evaluator.fieldTypes();
    }

    /** The selected fields that may be BLOBs or have some, which the rows have in base64. Only the query can make a BLOB. */
    public Collection<ResultColumn> byteFields() {
        return evaluator.byteFields();
    }

    /** The names of the selected casts, whose types do not depend on the record. */
    public Set<String> castFields() {
        return evaluator.plan().castFields();
    }

    public CopiedFields copiedFields() {
        return evaluator.plan().copiedFields();
    }
}
