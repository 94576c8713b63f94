package io.millrace.compat.conversation;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.IsolationLevel;

/** Reads all batches of the topic, including markers and aborted records. */
record ReadStored() implements Step {
    private static final ConsumerSettings EVERYTHING =
            new ConsumerSettings((short) 12, 1, 50 << 20, 50 << 20, IsolationLevel.READ_UNCOMMITTED, false);

    @Override
    public void perform(Run run, String clientId) throws IOException {
        var positions = new ArrayList<>(run.startOffsets());
        List<Long> ends = run.endOffsets();
        var batches = Stream.generate(() -> new Digest(run)).limit(ends.size()).toList();
        var records = Stream.generate(() -> new Digest(run)).limit(ends.size()).toList();
        try (var consumer = new Consumer(run, EVERYTHING, clientId)) {
            while (CatchUp.isBehind(positions, ends)) {
                var before = List.copyOf(positions);
                for (var partition : Consumer.partitions(consumer.fetch(positions, 0))) {
                    int index = partition.partitionIndex();
                    for (var batch : Consumer.batches(partition)) {
                        batch.ensureValid();
                        batches.get(index).addHeader(batch);
                        batch.forEach(record -> records.get(index).addRecord(batch, record));
                        positions.set(index, batch.nextOffset());
                    }
                }
                assertThat(positions).as("positions on the way to %s", ends).isNotEqualTo(before);
            }
        }
        run.transcript().add("stored batches " + batches);
        run.transcript().add("stored records " + records);
    }
}
