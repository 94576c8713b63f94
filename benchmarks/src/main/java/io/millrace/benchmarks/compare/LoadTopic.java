package io.millrace.benchmarks.compare;

import java.util.List;

/**
 * A topic that exists for one measurement.
 *
 * @param leaderPorts the port of each partition's leader
 */
record LoadTopic(String name, int replicas, List<Integer> leaderPorts) {
    int partitions() {
        return leaderPorts.size();
    }
}
