package io.millrace.compat.crash;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.StartedBroker;
import java.util.List;

/** Compares the segment files of stopped brokers. Replicas are equal byte for byte, including offsets and leader epochs. */
final class ReplicaFiles {
    private ReplicaFiles() {}

    /** Checks a topic that has a replica on each of the brokers. Retention and compaction must not have changed it. */
    static void assertEqual(List<StartedBroker> brokers, String topic, int partitions) {
        var first = checksums(brokers.getFirst(), topic, partitions);
        assertThat(first.lines()).as(first).hasSize(partitions).noneMatch(line -> line.contains(" 0 "));
        for (StartedBroker other : brokers.subList(1, brokers.size())) {
            assertThat(checksums(other, topic, partitions))
                    .as("checksum, length and name of each partition in %s, and on the first broker", other.home())
                    .isEqualTo(first);
        }
    }

    /** Runs on the broker's host, because only that has its disk mounted. */
    private static String checksums(StartedBroker broker, String topic, int partitions) {
        var script = "for i in $(seq 0 $2); do echo $(cat data/topics/$1-$i/*.log | cksum) $1-$i; done";
        return broker.run("sh", "-c", script, "sh", topic, Integer.toString(partitions - 1))
                .assertSucceeded()
                .out();
    }
}
