package io.millrace.find.match;

import io.millrace.api.find.FindQuery;
import io.millrace.formats.Decoding;
import io.millrace.formats.KeySearch;
import io.millrace.formats.LiteralFilter;
import io.millrace.formats.RecordDecoding;
import io.millrace.formats.RecordFields;
import io.millrace.formats.RecordFilter;
import io.millrace.formats.TextFilter;
import io.millrace.formats.TimeRange;
import io.millrace.formats.registry.SchemaCache;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.record.internal.Record;

/** Tests records against the conditions of a query, the cheap ones first. */
public final class RecordCriteria implements RecordSelection {
    private static final int TEXT_LENGTH_MAX = 1_000;
    private static final int LIST_LENGTH_MAX = 100;
    private static final int FILTERED_COPIES = 10;

    private final RecordDecoding decoding;
    private final KeyReader keys;
    private final TimeRange times;
    private final Optional<KeySearch> key;
    private final Optional<String> trace;
    private final List<Header> headers;
    private final TextFilter text;
    private final Optional<RecordFilter> where;
    private boolean hasEvaluated;

    /** @throws InvalidRequestException with a message for the user */
    public static RecordCriteria of(FindQuery query, SchemaCache schemas) {
        try {
            requireBounded(query);
            return new RecordCriteria(query, schemas);
        } catch (IllegalArgumentException e) {
            throw new InvalidRequestException(e.getMessage() + '.', e);
        }
    }

    private RecordCriteria(FindQuery query, SchemaCache schemas) {
        decoding = new RecordDecoding(schemas, Decoding.AUTO, Decoding.AUTO);
        keys = new KeyReader(schemas);
        times = new TimeRange(
                query.fromMs().orElse(TimeRange.ALL.fromMs()), query.toMs().orElse(TimeRange.ALL.toMs()));
        key = given(query.key()).map(KeySearch::typed);
        trace = given(query.trace()).map(TraceHeader::parse);
        headers = query.headers().stream().map(LiteralFilter::header).toList();
        text = new TextFilter(query.text(), decoding);
        where = given(query.where()).map(expression -> RecordFilter.compile(expression, decoding));
        if (key.isEmpty() && trace.isEmpty() && headers.isEmpty() && text.isEmpty() && where.isEmpty()) {
            throw new IllegalArgumentException("Name what to find: a text, a key, a trace id, a header or a filter");
        }
        if (query.latest() && key.isEmpty()) {
            throw new IllegalArgumentException("A search for the latest record needs a key");
        }
        if (query.latest() && (trace.isPresent() || !headers.isEmpty() || !text.isEmpty() || where.isPresent())) {
            throw new IllegalArgumentException(
                    "A search for the latest record takes no text, trace id, header or filter, because it could return an outdated record."
                            + " Leave that condition out, or search for all records of the key");
        }
        if (times.toMs() < times.fromMs()) {
            throw new IllegalArgumentException("The range of time ends before it starts");
        }
    }

    private static Optional<String> given(String text) {
        return Optional.of(text).filter(each -> !each.isEmpty());
    }

    private static void requireBounded(FindQuery query) {
        if (query.limit() < 1 || query.limit() > FindQuery.LIMIT_MAX) {
            throw new IllegalArgumentException("The limit must be from 1 to " + FindQuery.LIMIT_MAX + ", not "
                    + query.limit() + ". For more records, use 'millrace consume' or 'millrace sql'");
        }
        if (query.headers().size() > LIST_LENGTH_MAX
                || query.topics().size() > LIST_LENGTH_MAX
                || Stream.concat(Stream.of(query.text(), query.key(), query.trace()), query.headers().stream())
                        .anyMatch(each -> each.length() > TEXT_LENGTH_MAX)) {
            throw new IllegalArgumentException("A search takes texts of up to " + TEXT_LENGTH_MAX
                    + " characters, and up to " + LIST_LENGTH_MAX + " headers and patterns of topics");
        }
    }

    @Override
    public boolean selects(TopicPartition partition, Record entry, Consumer<String> problems) {
        return times.contains(entry.timestamp())
                && (trace.isEmpty() || TraceHeader.idsOf(entry).contains(trace.get()))
                && Arrays.asList(entry.headers()).containsAll(headers)
                && (key.isEmpty() || hasKey(key.get(), entry, problems))
                && text.matches(entry, problems)
                && (where.isEmpty() || passes(where.get(), RecordFields.of(partition.partition(), entry), problems));
    }

    private boolean hasKey(KeySearch wanted, Record entry, Consumer<String> problems) {
        KeyReader.Key found = keys.read(entry);
        if ((entry.hasKey() && wanted.forms().contains(entry.key()))
                || !Collections.disjoint(found.texts(), wanted.texts())) {
            return true;
        }
        found.problem().ifPresent(problems);
        found.guess().filter(guess -> guess.mayMatch(wanted)).ifPresent(guess -> problems.accept(guess.problem()));
        return false;
    }

    /** A record without a result does not end the search, because other topics can have other fields of the same name. */
    private boolean passes(RecordFilter filter, RecordFields fields, Consumer<String> problems) {
        hasEvaluated = true;
        try {
            return filter.matches(fields, problems);
        } catch (IllegalArgumentException | UncheckedIOException e) {
            problems.accept(String.valueOf(e.getMessage()));
            return false;
        }
    }

    @Override
    public long heapBytes(long recordBytes, long headerBytes) {
        return text.isEmpty() && where.isEmpty()
                ? RecordSelection.super.heapBytes(recordBytes, headerBytes)
                : Math.max(decoding.treeBytes(recordBytes), FILTERED_COPIES * recordBytes);
    }

    /** Empty unless the filter was evaluated. Then it is a field of the filter that no record has had, or else an empty text. */
    public Optional<String> unknownField() {
        return where.filter(_ -> hasEvaluated)
                .map(filter -> filter.unknownField().orElse(""));
    }

    public KeyReader keys() {
        return keys;
    }

    public TimeRange times() {
        return times;
    }

    public Optional<KeySearch> key() {
        return key;
    }

    public Optional<String> trace() {
        return trace;
    }
}
