package io.millrace.cli.doctor;

import static io.millrace.client.AdminResponses.await;

import io.millrace.client.OffsetReader;
import io.millrace.client.Pieces;
import io.millrace.insight.verdict.ClusterFacts;
import io.millrace.insight.verdict.ClusterFacts.PartitionFacts;
import io.millrace.insight.verdict.Diagnosis;
import io.millrace.protocol.RecordImport;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.jspecify.annotations.Nullable;

/** Finds open transactions that a migration has copied. No coordinator knows them, and no broker aborts them. */
final class CopiedTransactionCheck {
    private static final int NAMED_MAX = 20;

    private CopiedTransactionCheck() {}

    private record OpenTransaction(TopicPartition partition, long producerId, long startOffset) {}

    /** @param broker the only one whose partitions are checked; null for all */
    static String run(Diagnosis diagnosis, Admin admin, ClusterFacts facts, @Nullable Integer broker) {
        // Other checks report the partitions that do not answer.
        List<TopicPartition> partitions = facts.partitions()
                .filter(each -> each.hasLeader() && !each.isInternal())
                .filter(each -> Collections.disjoint(each.inSync(), facts.unreachable()))
                .filter(each -> broker == null || each.replicas().contains(broker))
                .map(PartitionFacts::id)
                .sorted(Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition))
                .toList();
        List<OpenTransaction> open;
        try {
            open = Pieces.of(partitions).stream()
                    .flatMap(piece -> find(admin, unstable(admin, piece)))
                    .toList();
        } catch (RetriableException e) {
            throw new Diagnosis.NotChecked("Cannot look for open transactions: " + e.getMessage());
        }
        open.stream().limit(NAMED_MAX).forEach(each -> report(diagnosis, each));
        if (open.size() > NAMED_MAX) {
            diagnosis.warning(
                    "Further copied transactions that are open: " + (open.size() - NAMED_MAX) + '.',
                    "'millrace transaction list --hung' shows all.");
        }
        return "";
    }

    /** Returns the partitions with any open transaction. The producers of all partitions would make a large response. */
    private static List<TopicPartition> unstable(Admin admin, List<TopicPartition> partitions) {
        var reader = new OffsetReader(admin);
        var stable = reader.list(partitions, OffsetSpec.latest(), IsolationLevel.READ_COMMITTED);
        var ends = reader.list(partitions, OffsetSpec.latest());
        return partitions.stream()
                .filter(each -> Objects.requireNonNull(stable.get(each)) < Objects.requireNonNull(ends.get(each)))
                .toList();
    }

    private static Stream<OpenTransaction> find(Admin admin, List<TopicPartition> partitions) {
        var producers = admin.describeProducers(partitions);
        return partitions.stream()
                .flatMap(partition -> await(producers.partitionResult(partition)).activeProducers().stream()
                        .filter(producer -> RecordImport.isImported(producer.producerId()))
                        .flatMap(producer -> producer.currentTransactionStartOffset().stream()
                                .mapToObj(start -> new OpenTransaction(partition, producer.producerId(), start))));
    }

    private static void report(Diagnosis diagnosis, OpenTransaction open) {
        diagnosis.warning(
                "A transaction that was copied from another cluster is open in " + open.partition()
                        + ". Consumers with read_committed stop at offset " + open.startOffset() + '.',
                "'millrace migrate --from HOST:PORT' copies its end. If the source is lost, abort it: millrace transaction abort --topic "
                        + open.partition().topic() + " --partition "
                        + open.partition().partition() + " --producer "
                        + open.producerId());
    }
}
