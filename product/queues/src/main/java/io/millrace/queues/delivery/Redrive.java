package io.millrace.queues.delivery;

import io.millrace.api.queues.ListDeadLettersCall.Letter;
import io.millrace.api.queues.RedriveCounts;
import io.millrace.coordinator.share.Redrives;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.Uuid;

/**
 * Takes dead letters back into one share-partition, each at most once.
 *
 * @param topicId of the dead-letter topic
 * @param partition of the dead-letter topic
 * @param letters in the order of that partition
 * @param existing the offsets among those of the letters that still have a record
 */
public record Redrive(Uuid topicId, int partition, List<Letter> letters, Set<Long> existing, boolean isDryRun) {
    /** @param redrives has to be stored together with the deliveries */
    public record Result(RedriveCounts counts, Redrives redrives) {}

    /** Stops at the first record that cannot return now. */
    public Result applyTo(ShareDeliveries deliveries, Redrives before) {
        long start = before.offsetIn(topicId, partition);
        long next = start;
        Set<Long> returned = new HashSet<>();
        long skipped = 0;
        long deleted = 0;
        for (Letter letter : letters) {
            long offset = letter.recordOffset();
            if (letter.offset() < next || offset == Letter.NO_RECORD || returned.contains(offset)) {
                skipped++;
            } else if (!existing.contains(offset)) {
                deleted++;
            } else if (deliveries.isPending(offset)) {
                skipped++;
            } else if (isDryRun || deliveries.redrive(offset)) {
                returned.add(offset);
            } else {
                break;
            }
            next = Math.max(next, letter.offset() + 1);
        }
        return new Result(
                new RedriveCounts(
                        returned.size(), skipped, deleted, letters.size() - skipped - deleted - returned.size()),
                isDryRun || next == start
                        ? before
                        : before.advancedTo(new Redrives.Position(topicId, partition, next)));
    }
}
