package io.millrace.cli.apply;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Objects;
import org.junit.jupiter.api.Test;

class QueuePlanTest {
    @Test
    void refusesOnlyANewQueueWithoutATopic() {
        ModelCluster cluster = ModelCluster.of("topics: {a: , b: }\nqueues: {old: {topic: [a, b]}}");

        assertThat(Objects.requireNonNull(cluster.resources.queues().get("old")).knownTopics())
                .containsExactly("a", "b");
        assertThat(cluster.plan("queues: {old: , q: }", false).problems())
                .singleElement()
                .asString()
                .contains("queue q", "Add 'topic: NAME'");
    }

    @Test
    void refusesANewQueueWhoseTopicDeletesUnfinishedJobs() {
        ModelCluster cluster = ModelCluster.of(
                "topics: {capped: {config: {retention.bytes: 5GB}}, plain: }\nqueues: {old: {topic: []}}");

        assertThat(cluster.plan("queues: {q: {topic: capped}}", false).problems())
                .singleElement()
                .asString()
                .contains("deletes unfinished jobs of group q");
        assertThat(cluster.plan("queues: {q: {topic: plain}, r: {topic: []}, old: {topic: capped}}", false)
                        .problems())
                .isEmpty();
    }
}
