package io.millrace.tables.run;

import com.google.common.collect.Lists;
import io.millrace.formats.RecordDecoding;
import io.millrace.sql.continuous.CopiedFields;
import io.millrace.sql.continuous.DeadLetter;
import io.millrace.sql.continuous.RowQuery;
import io.millrace.tables.TableException;
import io.millrace.tables.column.MisfitException;
import io.millrace.tables.column.QueryColumns;
import io.millrace.tables.column.RowEncoder;
import io.millrace.tables.commit.TableCommits;
import io.millrace.tables.commit.TableProgress;
import io.millrace.tables.file.ParquetFiles;
import io.millrace.tables.file.RowSpool;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;
import org.apache.iceberg.Schema;
import org.apache.iceberg.types.Type;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;

/** The records of one commit. It converts them in chunks, and the new fields of a chunk are the sample for their columns. For one thread. */
final class RowBatch implements AutoCloseable {
    private static final long CHUNK_BYTES = 16 << 20;

    private final TableCommits commits;
    private final Conversion conversion;
    private final Schema base;
    private final RowEncoder encoder;
    private final RecordValues values;
    private final RowSpool spool;
    private final Map<Integer, TableProgress.Mark> marks;
    private final List<ConsumerRecord<byte[], byte[]>> chunk = new ArrayList<>();
    private final List<DeadLetter> letters = new ArrayList<>();
    private Optional<Type> byteFields = Optional.empty();
    private long chunkBytes;
    private boolean hasAdvanced;

    /**
     * The parts that turn records into rows.
     *
     * @param deadLetters gets the records that have no row
     */
    record Conversion(
            RecordDecoding decoding,
            Optional<RowQuery> query,
            Map<String, Type> columns,
            Consumer<DeadLetter> deadLetters,
            boolean acceptsUndecodable) {}

    /** @param starts the marks of all partitions */
    RowBatch(
            TableCommits commits,
            ParquetFiles parquet,
            Conversion conversion,
            Map<Integer, TableProgress.Mark> starts) {
        this.commits = commits;
        this.conversion = conversion;
        this.base = commits.current().schema();
        this.encoder = new RowEncoder(base, commits.current().lastColumnId());
        this.values = new RecordValues(conversion.decoding());
        this.marks = new HashMap<>(starts);
        conversion.columns().forEach(encoder::choose);
        if (conversion.query().isPresent()) {
            encoder.refuseRounding();
        }
        this.spool = new RowSpool(parquet, commits.current().spec());
    }

    void add(ConsumerRecords<byte[], byte[]> records) {
        for (TopicPartition partition : records.partitions()) {
            for (ConsumerRecord<byte[], byte[]> entry : records.records(partition)) {
                chunk.add(entry);
                chunkBytes += RowQuery.heapBytes(entry);
            }
            marks.put(partition.partition(), TableProgress.Mark.after(chunk.getLast()));
        }
        records.nextOffsets()
                .forEach((partition, next) ->
                        marks.computeIfPresent(partition.partition(), (_, mark) -> mark.movedTo(next.offset())));
        hasAdvanced |= !records.nextOffsets().isEmpty();
        if (chunkBytes >= CHUNK_BYTES) {
            convert();
        }
    }

    /** Returns true if an offset has moved, if only past aborted records. */
    boolean hasAdvanced() {
        return hasAdvanced;
    }

    boolean isFull() {
        return spool.isFull();
    }

    Map<Integer, TableProgress.Mark> marks() {
        return marks;
    }

    private void convert() {
        List<List<? extends ConsumerRecord<byte[], byte[]>>> sampled = new ArrayList<>();
        for (var rows : rowsByRecord()) {
            if (!write(rows, true)) {
                sampled.add(rows);
            }
        }
        encoder.grow();
        sampled.forEach(rows -> write(rows, false));
        requireDecodable();
        letters.forEach(conversion.deadLetters());
        letters.clear();
        chunk.clear();
        chunkBytes = 0;
    }

    /** With the wrong registry or decoder, a new table would turn its whole topic into dead letters. */
    private void requireDecodable() {
        if (!conversion.acceptsUndecodable()
                && !commits.progress().hasLastRecord()
                && !chunk.isEmpty()
                && spool.isEmpty()
                && letters.stream()
                                .filter(letter -> letter.cause().reason() == DeadLetter.Reason.UNDECODABLE)
                                .count()
                        == chunk.size()) {
            throw TableException.stopped("None of the first records can be decoded. "
                    + letters.getFirst().cause().message()
                    + ". Name their registry with --registry, or their decoder with --key-decoder or --value-decoder. To leave such records out,"
                    + " add --dead-letters TOPIC.");
        }
    }

    private List<List<? extends ConsumerRecord<byte[], byte[]>>> rowsByRecord() {
        if (conversion.query().isEmpty() || chunk.isEmpty()) {
            return Lists.transform(chunk, List::of);
        }
        RowQuery query = conversion.query().get();
        Map<ConsumerRecord<byte[], byte[]>, List<RowQuery.Output>> bySource = query.run(chunk, letters::add).stream()
                .collect(Collectors.groupingBy(RowQuery.Output::source, LinkedHashMap::new, Collectors.toList()));
        encoder.declare(QueryColumns.ofSql(query.fieldTypes(), query.castFields()));
        byteFields = QueryColumns.ofBytes(query.byteFields());
        byteFields.ifPresent(encoder::declare);
        CopiedFields copied = query.copiedFields();
        if (!copied.equals(CopiedFields.NONE)) {
            Consumer<Type> declaresCopies =
                    schema -> QueryColumns.ofCopies(copied, schema).ifPresent(encoder::declare);
            bySource.keySet().forEach(source -> values.declare(source, declaresCopies));
        }
        return List.copyOf(bySource.values());
    }

    /** Writes all rows of a record, or none. Returns false if they have become part of the sample, and wait for their columns. */
    private boolean write(List<? extends ConsumerRecord<byte[], byte[]>> rows, boolean maySample) {
        List<byte[]> lines = new ArrayList<>(rows.size());
        try {
            for (ConsumerRecord<byte[], byte[]> row : rows) {
                byte[] line = line(row, maySample);
                if (line != null) {
                    lines.add(line);
                }
            }
        } catch (MisfitException e) {
            ConsumerRecord<byte[], byte[]> source =
                    rows.getFirst() instanceof RowQuery.Output output ? output.source() : rows.getFirst();
            letters.add(new DeadLetter(
                    source,
                    new DeadLetter.Cause(
                            e.isUndecodable() ? DeadLetter.Reason.UNDECODABLE : DeadLetter.Reason.FAILED,
                            String.valueOf(e.getMessage()))));
            return true;
        }
        if (lines.size() < rows.size()) {
            return false;
        }
        lines.forEach(line -> spool.add(rows.getFirst().timestamp(), line));
        return true;
    }

    private byte @Nullable [] line(ConsumerRecord<byte[], byte[]> row, boolean maySample) throws MisfitException {
        String key = values.key(row);
        byte[] copy = values.isPlainObject(row) ? encoder.copy(row, key) : null;
        if (copy != null) {
            return copy;
        }
        Object value = values.value(row, encoder::declare);
        if (byteFields.isPresent()) {
            value = QueryColumns.withBytes(byteFields.get(), value);
        }
        return maySample ? encoder.encodeOrSample(row, key, value) : encoder.encode(row, key, value);
    }

    /**
     * Adds the rows to the table.
     *
     * @param flushLetters waits until the dead letters are stored, and returns their number
     */
    void commit(LongSupplier flushLetters) {
        convert();
        TableProgress before = commits.progress();
        var reached = new TableProgress(
                before.clusterId(),
                before.topicId(),
                Map.copyOf(marks),
                before.deadLetters() + flushLetters.getAsLong());
        commits.addColumns(base, encoder.schema());
        commits.append(spool.store(commits.current()), reached);
    }

    @Override
    public void close() {
        spool.close();
    }
}
