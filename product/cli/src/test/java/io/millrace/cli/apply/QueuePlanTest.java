package io.millrace.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class QueuePlanTest {
    @Test
    void refusesANewQueueWhoseTopicDeletesUnfinishedJobs() {
        ModelCluster cluster =
                ModelCluster.of("topics: {capped: {config: {retention.bytes: 5GB}}, plain: }\nqueues: {old: }");

        assertThat(cluster.plan("queues: {q: {topic: capped}}", false).problems())
                .singleElement()
                .asString()
                .contains("deletes unfinished jobs of group q");
        assertThat(cluster.plan("queues: {q: {topic: plain}, r: , old: {topic: capped}}", false)
                        .problems())
                .isEmpty();
    }
}
