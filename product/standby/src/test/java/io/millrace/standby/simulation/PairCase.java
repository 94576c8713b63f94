package io.millrace.standby.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.standby.PromoteStandbyCall;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.standby.machine.GroupProgress;
import io.millrace.standby.machine.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.BeforeEach;

/** Base of the tests that move a pair step by step. West is the new standby of east, which has one record in one topic. */
abstract class PairCase {
    static final TopicPartition ORDERS = new TopicPartition("orders", 0);

    final SimulatedPair pair = new SimulatedPair(PairBug.NONE, FeatureLevel.TYPED_STATE, null);
    final ModelCluster east = pair.east;
    final ModelCluster west = pair.west;

    @BeforeEach
    void createStandby() {
        east.createTopic(ORDERS.topic(), 1, Map.of());
        assertThat(east.write(ORDERS, ModelLog.NO_TRANSACTION)).isTrue();
        pair.create(west, List.of(), 60_000, false);
    }

    /** Runs a round of west in which no time passes, and returns its steps. */
    List<Step> round() {
        west.copyAllRecords();
        List<Step> steps = new ArrayList<>();
        boolean hasEnded;
        do {
            hasEnded = west.director.advance(false);
            steps.add(west.director.nextStep());
        } while (!hasEnded);
        pair.checks.afterEvent();
        return steps;
    }

    List<Step> rounds() {
        List<Step> steps = new ArrayList<>();
        for (int count = 0; count < 10; count++) {
            steps.addAll(round());
        }
        return steps;
    }

    /** Runs west until it is about to execute such a step. */
    void runUntil(Predicate<Step> isNext) {
        for (int steps = 0; !isNext.test(west.director.nextStep()); steps++) {
            assertThat(steps).isLessThan(2_000);
            if (west.director.advance(false)) {
                west.copyAllRecords();
            }
        }
    }

    void run(ModelCluster standby) {
        for (int count = 0; count < 10; count++) {
            pair.nowMs += 1_000;
            standby.copyAllRecords();
            standby.director.finishRound();
        }
    }

    void commit(String group, long offset) {
        assertThat(east.commit(group, ORDERS, new GroupProgress.Position(offset, "", List.of())))
                .isTrue();
    }

    long offsetInWest(String group) {
        return Objects.requireNonNull(
                        west.disk.groups.getOrDefault(group, Map.of()).get(ORDERS))
                .offset();
    }

    void beginSwitch() {
        var _ = rounds();
        pair.promote(west, new PromoteStandbyCall.Request(false));
    }

    StandbyLink.Phase phase() {
        return west.link().orElseThrow().phase();
    }
}
