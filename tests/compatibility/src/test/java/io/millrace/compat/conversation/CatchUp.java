package io.millrace.compat.conversation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.message.FetchResponseData.AbortedTransaction;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.record.internal.ControlRecordType;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.ListOffsetsRequest;

/**
 * A consumer reads the whole topic. The records that its application gets are compared.
 *
 * @param byteRate its quota; 0 for none
 * @param restarts whether an earlier instance has closed its connection in the middle of a response
 */
record CatchUp(ConsumerSettings settings, int byteRate, boolean restarts) implements Step {
    private static final Duration LIMIT = Duration.ofMinutes(3);

    static CatchUp draw(Draw draw) {
        // Apache Kafka never sends a batch that is larger than the burst of the quota.
        return new CatchUp(ConsumerSettings.draw(draw), draw.percent(25) ? 6 << 20 : 0, draw.percent(30));
    }

    @Override
    public Map<String, Integer> quotas() {
        return byteRate == 0 ? Map.of() : Map.of("consumer_byte_rate", byteRate);
    }

    @Override
    public void perform(Run run, String clientId) throws IOException {
        var positions = new ArrayList<>(run.startOffsets());
        List<Long> ends = run.offsets(
                ListOffsetsRequest.LATEST_TIMESTAMP, settings.isolation().id());
        run.transcript().add("reads from " + positions + " to " + ends);
        if (restarts) {
            try (var earlier = new Consumer(run, settings, clientId)) {
                earlier.send(positions, 0);
                earlier.connection().skip(Integer.BYTES);
            }
        }
        var delivered =
                Stream.generate(() -> new Digest(run)).limit(ends.size()).toList();
        long deadline = System.nanoTime() + LIMIT.toNanos();
        try (var consumer = new Consumer(run, settings, clientId)) {
            while (isBehind(positions, ends)) {
                assertThat(deadline - System.nanoTime())
                        .as("time to get from %s to %s", positions, ends)
                        .isPositive();
                var response = consumer.fetch(positions, 0);
                if (!Consumer.errors(response).isEmpty()) {
                    run.transcript().add("errors " + Consumer.errors(response));
                    return;
                }
                for (var partition : Consumer.partitions(response)) {
                    int index = partition.partitionIndex();
                    positions.set(index, deliver(partition, positions.get(index), delivered.get(index)));
                }
            }
        }
        run.transcript().add("delivered " + delivered);
    }

    static boolean isBehind(List<Long> positions, List<Long> ends) {
        for (int index = 0; index < ends.size(); index++) {
            if (positions.get(index) < ends.get(index)) {
                return true;
            }
        }
        return false;
    }

    /** Skips markers and aborted transactions, and returns the next position. */
    private static long deliver(PartitionData partition, long position, Digest delivered) {
        var aborted = new PriorityQueue<>(Comparator.comparingLong(AbortedTransaction::firstOffset));
        if (partition.abortedTransactions() != null) {
            aborted.addAll(partition.abortedTransactions());
        }
        Set<Long> abortedProducers = new HashSet<>();
        long next = position;
        for (RecordBatch batch : Consumer.batches(partition)) {
            while (!aborted.isEmpty() && aborted.element().firstOffset() <= batch.lastOffset()) {
                abortedProducers.add(aborted.remove().producerId());
            }
            for (var record : batch) {
                if (batch.isControlBatch()) {
                    if (ControlRecordType.parse(record.key()) == ControlRecordType.ABORT) {
                        abortedProducers.remove(batch.producerId());
                    }
                } else if (record.offset() >= position && !abortedProducers.contains(batch.producerId())) {
                    delivered.addRecord(batch, record);
                }
            }
            next = batch.nextOffset();
        }
        return next;
    }
}
