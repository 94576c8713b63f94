package io.millrace.find.filter;

import io.millrace.find.match.KeyReader;
import io.millrace.find.match.RecordCriteria;
import io.millrace.formats.KeySearch;
import io.millrace.formats.TimeRange;
import io.millrace.formats.registry.SchemaId;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/** The terms of a query, which decide whether a block or a batch can have a match. For one thread. */
public final class WantedTerms {
    private final RecordCriteria criteria;
    private final long[] keys;
    private final long[] keyStarts;
    private final OptionalLong trace;

    private WantedTerms(RecordCriteria criteria) {
        List<ByteBuffer> forms = criteria.key().map(KeySearch::forms).orElse(List.of());
        this.criteria = criteria;
        this.keys = forms.stream().mapToLong(Terms::ofKey).toArray();
        this.keyStarts = forms.stream()
                .mapToLong(form -> Terms.startBit(form, form.position(), form.remaining()))
                .toArray();
        this.trace = criteria.trace().stream().mapToLong(Terms::ofTrace).findFirst();
    }

    /** Empty if the query has neither a key nor a trace id. */
    public static Optional<WantedTerms> of(RecordCriteria criteria) {
        return criteria.key().isEmpty() && criteria.trace().isEmpty()
                ? Optional.empty()
                : Optional.of(new WantedTerms(criteria));
    }

    /** Whether the block has the keys as this user would decode them now. Blocks while a schema is fetched. */
    public boolean canUse(FilteredBlock block) {
        Map<SchemaId, Long> schemas = block.keySchemas();
        boolean mayMatchUnreadKeys = block.hasUnreadShortKeys()
                && criteria.key().filter(KeySearch::mayFitInThreeBytes).isPresent();
        return keys.length == 0
                || (schemas != null && !mayMatchUnreadKeys && criteria.keys().hasSchemas(schemas));
    }

    /** @param block one that {@link #canUse} accepts */
    public boolean mayBeIn(FilteredBlock block) {
        TimeRange times = criteria.times();
        if (block.newestMs() < times.fromMs()
                || times.endsBefore(block.oldestMs())
                || (trace.isPresent() && !block.terms().mayContain(trace.getAsLong()))) {
            return false;
        }
        for (int i = 0; i < keys.length; i++) {
            if ((block.keyStarts() & keyStarts[i]) != 0 && block.terms().mayContain(keys[i])) {
                return true;
            }
        }
        return keys.length == 0;
    }

    boolean includes(long term) {
        for (long key : keys) {
            if (key == term) {
                return true;
            }
        }
        return trace.isPresent() && trace.getAsLong() == term;
    }

    KeyReader keyReader() {
        return criteria.keys();
    }
}
