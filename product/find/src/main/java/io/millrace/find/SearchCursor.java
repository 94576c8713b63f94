package io.millrace.find;

import io.millrace.api.find.FindCall;
import io.millrace.api.find.FindQuery;
import io.millrace.find.scan.FoundRecord;
import io.millrace.find.scan.OffsetSpan;
import io.millrace.find.scan.ScanCall;
import io.millrace.find.scan.SearchGap;
import io.millrace.metadata.TopicImage;
import io.millrace.protocol.operation.RecordJson;
import io.millrace.security.admission.Charge;
import io.millrace.security.admission.JsonCost;
import io.millrace.security.admission.OverBudgetException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.utils.Utils;

/**
 * The state of a search between two steps. The client carries it as text.
 *
 * @param lastListed the last partition of the phase that has got a span
 * @param spans the partitions that are being read
 * @param records the matches. While they are loaded, the whole timeline
 * @param letters the dead letters of the matches, until they join the timeline
 * @param loaded the number of records that earlier pages have covered
 * @param stalledMs the time since the search has last got on
 * @param unknownField see {@link io.millrace.find.match.RecordCriteria#unknownField}
 */
record SearchCursor(
        FindQuery query,
        ScanCall.Phase phase,
        TopicPartition lastListed,
        List<OffsetSpan> spans,
        List<FoundRecord> records,
        List<FoundRecord> letters,
        int loaded,
        long stalledMs,
        Totals totals,
        SearchGaps.Saved gaps,
        List<String> notes,
        Optional<String> unknownField) {
    static final TopicPartition BEFORE_ALL = new TopicPartition("", -1);
    static final int NOTES_MAX = 20;

    /** See {@link FindCall.Summary}. */
    record Totals(
            int topics, int partitions, int searchedPartitions, ScanCall.ByteCounts bytes, int matches, long omitted) {}

    SearchCursor {
        if (spans.size() > ScanCall.SPANS_MAX
                || records.size() + letters.size() > 2 * FindQuery.LIMIT_MAX
                || notes.size() > NOTES_MAX
                || loaded < 0
                || loaded > records.size()) {
            throw new IllegalArgumentException("a size is out of range");
        }
    }

    static SearchCursor first(FindQuery query, TopicScope scope) {
        List<TopicImage> topics = scope.topics(ScanCall.Phase.MATCH);
        int partitions =
                topics.stream().mapToInt(topic -> topic.partitions().size()).sum();
        var gaps = new SearchGaps(new SearchGaps.Saved(List.of(), 0));
        scope.forbidden().forEach(topic -> gaps.add(SearchGap.ofTopic(topic, scope.forbiddenReason())));
        return new SearchCursor(
                query,
                ScanCall.Phase.MATCH,
                BEFORE_ALL,
                List.of(),
                List.of(),
                List.of(),
                0,
                0,
                new Totals(topics.size(), partitions, 0, ScanCall.ByteCounts.NONE, 0, 0),
                gaps.save(),
                List.of(),
                Optional.empty());
    }

    /** Charges the memory for the cursor, and for that of the response. */
    static SearchCursor parse(String text, Charge memory) throws OverBudgetException {
        try {
            if (text.length() > FindCall.CURSOR_CHARACTERS_MAX) {
                throw new IllegalArgumentException("it is too long");
            }
            memory.use(4L * text.length());
            ByteBuffer json = ByteBuffer.wrap(Base64.getUrlDecoder().decode(text.strip()));
            memory.use(JsonCost.ofTree(json));
            return RecordJson.decode(SearchCursor.class, json);
        } catch (IllegalArgumentException e) {
            throw new InvalidRequestException(
                    "The cursor is not that of a search. Send it unchanged, or search again.", e);
        }
    }

    String text() {
        return Base64.getUrlEncoder().withoutPadding().encodeToString(Utils.utf8(RecordJson.write(this)));
    }
}
