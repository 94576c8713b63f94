package io.millrace.compat.standby;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.compat.JavaClients;
import io.millrace.compat.StartedBroker;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIf;

/** A planned switch, a forced failover and the way back, under a load of transactions. */
@DisabledIf("io.millrace.compat.BrokerUnderTest#isApacheKafka")
class StandbyIT {
    private static final long SEED = Long.getLong("compat.seed", 1);

    /** Only the former primary has it. */
    private static final String LOCAL_GROUP = "local";

    private final Random random = new Random(SEED);

    @Test
    void singleBrokersSwitchFailOverAndComeBack() {
        try (var east = Region.single("standby-east");
                var west = Region.single("standby-west")) {
            switchFailOverAndComeBack(east, west);
        }
    }

    @Test
    void clustersWithLoginsSwitchFailOverAndComeBackWhileBrokersAreKilled() throws IOException {
        try (var east = Region.secured("standby-east");
                var west = Region.secured("standby-west")) {
            switchFailOverAndComeBack(east, west);
        }
    }

    private void switchFailOverAndComeBack(Region east, Region west) {
        System.out.println("Seed " + SEED);
        Ledger.create(east);
        try (var ledger = new Ledger(SEED)) {
            ledger.start(east);
            ledger.await(20);
            west.follow(east);
            west.awaitCut();
            assertRefusesRecords(west);
            restartABroker(east, ledger);
            restartABroker(west, ledger);
            west.awaitCut();

            west.millrace("standby", "promote").assertSucceeded();
            ledger.stop();
            ledger.check(west, Long.MAX_VALUE);
            assertRefusesRecords(east);

            ledger.start(west);
            ledger.await(20);
            east.awaitCut();
            ConsumerRecord<String, String> seen =
                    west.clients().readAll(Ledger.EVENTS, 1).getFirst();
            failOver(west, east, ledger);
            assertContinuesAfter(east, seen);

            ledger.start(east);
            comeBack(west, east, ledger);
        }
    }

    private void restartABroker(Region region, Ledger ledger) {
        StartedBroker broker =
                region.cluster().broker(random.nextInt(region.cluster().size()));
        broker.kill();
        broker.startAgain();
        ledger.await(10);
    }

    /** The standby's brokers stand still at different times, so that they have different parts of the last transactions. */
    private void failOver(Region lost, Region standby, Ledger ledger) {
        long keptUntilMs =
                System.currentTimeMillis() - standby.status().path("lagMs").asLong();
        for (StartedBroker broker : standby.cluster().brokers()) {
            broker.pause();
            ledger.await(5 + random.nextInt(20));
        }
        commitAtEnd(lost, new TopicPartition(Ledger.EVENTS, 0));
        lost.kill();
        standby.cluster().brokers().forEach(StartedBroker::resume);
        ledger.stop();

        standby.millrace("standby", "promote", "--force").assertSucceeded();

        assertThat(ledger.check(standby, keptUntilMs)).as("lost transactions").isPositive();
    }

    private static void comeBack(Region returned, Region primary, Ledger ledger) {
        returned.startAgain();
        returned.awaitStatus("was promoted by force");
        assertRefusesRecords(returned);
        assertThatThrownBy(() -> commitAtEnd(returned, new TopicPartition(Ledger.EVENTS, 0)))
                .hasMessageContaining("policy");
        returned.createLink(primary).assertFailed();
        returned.awaitStatus("ledger: Offsets here that the primary lacks", "--rewind");
        assertThat(returned.millrace("doctor").assertFailed().out()).contains("Topic ledger is not copied");

        assertThat(returned.follow(primary, "--rewind").err()).contains("Offsets that only this cluster has in ledger");
        ledger.await(10);
        ledger.stop();
        returned.awaitCut();

        assertThat(Ledger.records(returned)).isEqualTo(Ledger.records(primary));
        ledger.check(returned, Long.MAX_VALUE);
        try (Admin admin = returned.clients().admin()) {
            assertThat(JavaClients.done(
                            admin.listConsumerGroupOffsets(LOCAL_GROUP).partitionsToOffsetAndMetadata()))
                    .isEmpty();
        }
        assertThat(returned.millrace("topic", "unknown").assertSucceeded().out())
                .contains(Ledger.TOPIC, Ledger.EVENTS);
    }

    private static void commitAtEnd(Region region, TopicPartition partition) {
        try (var consumer = region.clients().consumer(Map.of("group.id", LOCAL_GROUP))) {
            long end = JavaClients.at(consumer.endOffsets(List.of(partition)), partition);
            consumer.commitSync(Map.of(partition, new OffsetAndMetadata(end)));
        }
    }

    private static void assertRefusesRecords(Region standby) {
        try (var producer = standby.clients().producer()) {
            assertThatThrownBy(() -> producer.send(new ProducerRecord<>(Ledger.EVENTS, "-1"))
                            .get())
                    .hasCauseInstanceOf(PolicyViolationException.class)
                    .hasMessageContaining("standby");
        }
    }

    /** The consumer has a leader epoch of the other cluster, and must not take that for a truncation. */
    private static void assertContinuesAfter(Region promoted, ConsumerRecord<String, String> seen) {
        var partition = new TopicPartition(Ledger.EVENTS, 0);
        try (var consumer = promoted.clients().consumer(Map.of("auto.offset.reset", "none"))) {
            consumer.assign(List.of(partition));
            long last = JavaClients.at(consumer.endOffsets(List.of(partition)), partition) - 1;
            consumer.seek(partition, new OffsetAndMetadata(last, seen.leaderEpoch(), ""));
            assertThat(JavaClients.poll(consumer, 1).getFirst().offset()).isEqualTo(last);
        }
    }
}
