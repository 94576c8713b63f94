package io.millrace.standby.machine;

import com.google.common.collect.Sets;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.standby.CopyMark;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.kafka.clients.admin.AbortTransactionSpec;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.common.TopicPartition;

/** Asks about the transactions in partitions, and ends them. */
final class Transactions {
    private Transactions() {}

    /** Finds the topics in which these partitions have had a transaction. */
    static Step findTopics(Step.Side side, List<TopicPartition> partitions, Function<Set<String>, Step> then) {
        return read(
                side,
                partitions,
                producers -> then.apply(producers.entrySet().stream()
                        .filter(each -> each.getValue().stream()
                                .anyMatch(producer -> isOpen(producer)
                                        || producer.coordinatorEpoch().isPresent()))
                        .map(each -> each.getKey().topic())
                        .collect(Collectors.toCollection(TreeSet::new))));
    }

    /** Finds the ids of the producers that have an open transaction in these partitions. */
    static Step findOpen(Step.Side side, List<TopicPartition> partitions, Function<Set<Long>, Step> then) {
        return read(
                side,
                partitions,
                producers -> then.apply(producers.values().stream()
                        .flatMap(List::stream)
                        .filter(Transactions::isOpen)
                        .map(ProducerState::producerId)
                        .collect(Collectors.toSet())));
    }

    /**
     * Fences all producers of this cluster. If the link has only some topics, the others go on, unless a transaction of theirs has records or
     * offsets in a read-only topic.
     */
    static Step fenceOwn(Situation at, Supplier<Step> then) {
        if (at.link.hasAllTopics()) {
            return new Step.Fence(Step.Side.OWN, Optional.empty(), then);
        }
        List<TopicImage> held = CopyQueries.marked(at.image(), mark -> mark.role() == CopyMark.Role.HELD);
        return findOpen(
                Step.Side.OWN,
                CopyQueries.partitions(held),
                open -> new Step.FindOffsetTransactions(
                        Step.Side.OWN,
                        (_, topic) -> StandbyMarks.of(at.image(), topic).isReadOnly(),
                        withOffsets -> fence(Sets.union(open, withOffsets), then)));
    }

    private static Step fence(Set<Long> producerIds, Supplier<Step> then) {
        return producerIds.isEmpty() ? then.get() : new Step.Fence(Step.Side.OWN, Optional.of(producerIds), then);
    }

    /** Aborts the transactions that the primary had left open when this cluster was promoted. */
    static Step abortCopied(Situation at, Supplier<Step> then) {
        List<TopicImage> promoted =
                CopyQueries.marked(at.image(), mark -> mark.rewind().isPromotion());
        return at.afterMarks(promoted, () -> abortOpen(at, promoted, then));
    }

    private static Step abortOpen(Situation at, List<TopicImage> promoted, Supplier<Step> then) {
        return read(Step.Side.OWN, CopyQueries.partitions(promoted), producers -> {
            List<AbortTransactionSpec> open = new ArrayList<>();
            for (TopicPartition partition : CopyQueries.partitions(promoted)) {
                long promotedAt = StandbyMarks.of(at.image(), partition.topic())
                        .rewind()
                        .endOf(partition.partition(), -1)
                        .orElse(0);
                producers.getOrDefault(partition, List.of()).stream()
                        .filter(producer ->
                                producer.currentTransactionStartOffset().orElse(Long.MAX_VALUE) < promotedAt)
                        .forEach(producer -> open.add(new AbortTransactionSpec(
                                partition,
                                producer.producerId(),
                                (short) producer.producerEpoch(),
                                producer.coordinatorEpoch().orElse(0))));
            }
            return open.isEmpty() ? then.get() : new Step.Abort(open, then);
        });
    }

    private static Step read(
            Step.Side side,
            List<TopicPartition> partitions,
            Function<Map<TopicPartition, List<ProducerState>>, Step> then) {
        return partitions.isEmpty() ? then.apply(Map.of()) : new Step.ReadProducers(side, partitions, then);
    }

    private static boolean isOpen(ProducerState producer) {
        return producer.currentTransactionStartOffset().isPresent();
    }
}
