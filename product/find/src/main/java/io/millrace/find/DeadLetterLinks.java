package io.millrace.find;

import io.millrace.api.queues.DeadLetterOrigin;
import io.millrace.find.scan.FoundRecord;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Decides which records with the headers of a dead letter are letters of a present record. Pure. */
final class DeadLetterLinks {
    private final TopicScope scope;
    private final Map<FoundRecord.Position, Long> timestamps = new HashMap<>();

    DeadLetterLinks(TopicScope scope, List<FoundRecord> timeline) {
        this.scope = scope;
        timeline.forEach(each -> timestamps.put(each.position(), each.timestampMs()));
    }

    Optional<DeadLetterOrigin> origin(FoundRecord letter) {
        return letter.origin()
                .filter(origin -> !isCopy(letter, origin) && scope.isCurrent(origin) && fitsInTime(letter, origin));
    }

    /** A letter that was sent again keeps its headers. Only share groups name a topic id, and they write only to topics for letters. */
    private boolean isCopy(FoundRecord letter, DeadLetterOrigin origin) {
        return letter.topic().equals(origin.topic())
                || (!origin.topicId().isEmpty() && !scope.hasLetters(letter.topic()));
    }

    private boolean fitsInTime(FoundRecord letter, DeadLetterOrigin origin) {
        Long timestampMs = timestamps.get(FoundRecord.Position.of(origin));
        return timestampMs == null || letter.originTimes().contains(timestampMs);
    }
}
