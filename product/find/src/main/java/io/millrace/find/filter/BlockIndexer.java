package io.millrace.find.filter;

import io.millrace.find.match.KeyReader;
import io.millrace.find.match.TraceHeader;
import io.millrace.formats.ShortPayloadGuess;
import io.millrace.formats.registry.RecordPart;
import io.millrace.formats.registry.SchemaId;
import io.millrace.protocol.RecordBatchFormat;
import io.millrace.protocol.records.BatchDecompressor;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.record.internal.CompressionType;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.ByteUtils;
import org.jspecify.annotations.Nullable;

/** Collects the terms of consecutive batches, and makes a block of them. For one thread, and one block at a time. */
public final class BlockIndexer {
    /** The objects of a smaller block would take 1 % of its size. */
    static final int LOG_BYTES_MIN = 100 * FilteredBlock.OBJECT_BYTES;

    private static final int TERMS_MAX = 256 << 10;
    private static final int RECENT_TERMS = 4 << 10;
    private static final int SCHEMAS_MAX = 64;

    /** With fewer bits, more than one block in twenty is read in vain. More bits gain nothing. */
    private static final int TERM_BITS_MIN = 6;

    private static final int TERM_BITS_MAX = 16;

    /** Leaves a margin below 1 % of the log. */
    private static final int LOG_BYTES_PER_FILTER_BYTE = 110;

    private static final ByteBuffer KEY_SCHEMA_HEADER = ByteBuffer.wrap(Utils.utf8(RecordPart.KEY.headerName()));

    private final WantedTerms wanted;

    /** One more than the index of a term, by its hash. It drops most repetitions, at less cost than a set. */
    private final int[] recent = new int[RECENT_TERMS];

    private long[] terms = new long[RECENT_TERMS];
    private int count;
    private boolean hasOverflowed;
    private long keyStarts;
    private boolean hasUnreadShortKeys;
    private long oldestMs;
    private long newestMs;
    private @Nullable Map<SchemaId, Long> keySchemas;

    public BlockIndexer(WantedTerms wanted) {
        this.wanted = wanted;
        start();
    }

    /** Starts another block. */
    public void start() {
        Arrays.fill(recent, 0);
        count = 0;
        hasOverflowed = false;
        keyStarts = 0;
        hasUnreadShortKeys = false;
        oldestMs = Long.MAX_VALUE;
        newestMs = Long.MIN_VALUE;
        keySchemas = new HashMap<>();
    }

    /**
     * Adds the records of a whole batch without creating objects, if none of them can match.
     *
     * @return false if the caller has to examine each record, and to {@linkplain #add(Record) add} it
     */
    public boolean addIfUnwanted(ByteBuffer batch) {
        if (RecordBatchFormat.compressionId(batch, 0) == CompressionType.NONE.id) {
            return addIfUnwanted(batch, batch.duplicate().position(RecordBatchFormat.RECORDS));
        }
        if (batch.limit() > BatchDecompressor.BATCH_BYTES_MAX) {
            return false;
        }
        try (BatchDecompressor decompressor = BatchDecompressor.borrow()) {
            ByteBuffer records = decompressor == null
                    ? null
                    : decompressor.decompress(batch, BatchDecompressor.DECOMPRESSED_BYTES_MAX);
            return records != null && addIfUnwanted(batch, records);
        }
    }

    /** {@link RecordStream} describes the fields. */
    private boolean addIfUnwanted(ByteBuffer batch, ByteBuffer in) {
        boolean isAppendTime = RecordBatchFormat.isLogAppendTime(batch, 0);
        long baseMs = RecordBatchFormat.baseTimestamp(batch, 0);
        try {
            for (int left = RecordBatchFormat.recordCount(batch, 0); left > 0; left--) {
                int size = ByteUtils.readVarint(in);
                int end = in.position() + size;
                skip(in, 1);
                long deltaMs = ByteUtils.readVarlong(in);
                addTime(isAppendTime ? RecordBatchFormat.maxTimestamp(batch, 0) : baseMs + deltaMs);
                ByteUtils.readVarint(in);
                if (!addKeyIfUnwanted(in) || !addHeadersIfUnwanted(in) || in.position() != end) {
                    return false;
                }
            }
            return !in.hasRemaining();
        } catch (IllegalArgumentException | BufferUnderflowException reportedByTheCaller) {
            return false;
        }
    }

    /** Also passes the value. */
    private boolean addKeyIfUnwanted(ByteBuffer in) {
        int length = ByteUtils.readVarint(in);
        int at = skip(in, length);
        skip(in, ByteUtils.readVarint(in));
        return length < 0 || (KeyReader.isPlain(in, at, length) && !wanted.includes(addKey(in, at, length)));
    }

    private boolean addHeadersIfUnwanted(ByteBuffer in) {
        for (int left = ByteUtils.readVarint(in); left > 0; left--) {
            int nameLength = ByteUtils.readVarint(in);
            int name = skip(in, nameLength);
            int valueLength = ByteUtils.readVarint(in);
            int id = TraceHeader.idStart(in, skip(in, valueLength), valueLength);
            if (nameLength == KEY_SCHEMA_HEADER.limit()
                    && in.slice(name, nameLength).equals(KEY_SCHEMA_HEADER)) {
                return false;
            }
            if (id >= 0 && TraceHeader.isName(in, name, nameLength) && wanted.includes(add(Terms.ofTrace(in, id)))) {
                return false;
            }
        }
        return true;
    }

    /** Passes a field, and returns its index. */
    private static int skip(ByteBuffer in, int length) {
        int at = in.position();
        in.position(at + Math.max(0, length));
        return at;
    }

    /** Blocks while a schema is fetched. */
    public void add(Record entry) {
        addTime(entry.timestamp());
        KeyReader.Key key = wanted.keyReader().read(entry);
        key.texts().forEach(text -> addKey(text, text.position(), text.remaining()));
        hasUnreadShortKeys |=
                key.guess().filter(ShortPayloadGuess::hasUnreadSchema).isPresent();
        key.guess().flatMap(ShortPayloadGuess::text).ifPresent(text -> addKey(text, text.position(), text.remaining()));
        if (keySchemas != null) {
            keySchemas.putAll(key.schema());
            keySchemas = key.problem().isPresent() || keySchemas.size() > SCHEMAS_MAX ? null : keySchemas;
        }
        TraceHeader.idsOf(entry).forEach(id -> add(Terms.ofTrace(id)));
    }

    private void addTime(long timestampMs) {
        oldestMs = Math.min(oldestMs, timestampMs);
        newestMs = Math.max(newestMs, timestampMs);
    }

    private long addKey(ByteBuffer bytes, int at, int length) {
        keyStarts |= Terms.startBit(bytes, at, length);
        return add(Terms.ofKey(bytes, at, length));
    }

    private long add(long term) {
        int slot = (int) (term >>> 40) % RECENT_TERMS;
        if (recent[slot] > 0 && terms[recent[slot] - 1] == term) {
            return term;
        }
        if (count == TERMS_MAX) {
            hasOverflowed = true;
            return term;
        }
        terms = count < terms.length ? terms : Arrays.copyOf(terms, 2 * count);
        terms[count++] = term;
        recent[slot] = count;
        return term;
    }

    /** Returns the block of the records since {@link #start}. Empty if it is too small to be worth its memory, or has too many terms. */
    public Optional<FilteredBlock> finish(long startOffset, long endOffset, int logBytes) {
        if (hasOverflowed || logBytes < LOG_BYTES_MIN || endOffset <= startOffset) {
            return Optional.empty();
        }
        long budgetBits = (long) Byte.SIZE * (logBytes / LOG_BYTES_PER_FILTER_BYTE - FilteredBlock.OBJECT_BYTES);
        long bits = Math.clamp(budgetBits, (long) TERM_BITS_MIN * count, (long) TERM_BITS_MAX * count);
        return Optional.of(new FilteredBlock(
                startOffset,
                endOffset,
                logBytes,
                oldestMs,
                newestMs,
                new TermFilter(terms, count, bits),
                keyStarts,
                hasUnreadShortKeys,
                keySchemas == null ? null : Map.copyOf(keySchemas)));
    }
}
