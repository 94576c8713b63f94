package io.millrace.metadata.legacy;

import static org.apache.kafka.common.config.ConfigResource.Type.GROUP;
import static org.apache.kafka.common.config.ConfigResource.Type.TOPIC;

import io.millrace.metadata.SlowBrokers;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.state.DeadLetterLogin;
import io.millrace.metadata.state.GroupNames;
import io.millrace.metadata.state.PinnedPartitions;
import io.millrace.metadata.state.StoreMarker;
import java.util.List;
import java.util.Set;

/** The configuration keys and texts in which feature levels up to 11 store each part of the state. Newer parts have none. */
final class HiddenKeys {
    static final List<HiddenKey<?, ?>> ALL = List.of(
            HiddenKey.ofText(StateParts.BROKER_KEY, KeyPlace.ofCluster("millrace.broker.key")),
            HiddenKey.ofMark(StateParts.FULL_DISKS, KeyPlace.withBrokerId("millrace.disk.full.on.broker.")),
            new HiddenKey<>(
                    StateParts.SLOW_BROKERS,
                    KeyPlace.withBrokerId("millrace.slow.broker."),
                    List.of(),
                    mark -> List.of(format(mark)),
                    (brokerId, texts) -> slowMark(brokerId, texts.getFirst())),
            HiddenKey.ofMark(StateParts.MIN_IN_SYNC_BY_REPLICAS, KeyPlace.ofCluster("millrace.min.insync.by.replicas")),
            HiddenKey.ofMark(
                    StateParts.MIN_IN_SYNC_ONE_IN_FILE, KeyPlace.withBrokerId("millrace.min.insync.one.on.broker.")),
            HiddenKey.ofMark(StateParts.READS_IN_RACK, KeyPlace.ofCluster("millrace.reads.in.rack")),
            HiddenKey.of(
                    StateParts.SUPER_GROUPS_IN_FILE,
                    KeyPlace.withBrokerId("millrace.super.groups.on.broker."),
                    groups -> String.join(";", groups.names()),
                    text -> new GroupNames(List.of(text.split(";", -1)))),
            HiddenKey.ofText(StateParts.STORE_URLS, KeyPlace.ofBroker("millrace.remote.url")),
            HiddenKey.of(
                    StateParts.STORE_MARKER,
                    KeyPlace.ofCluster("millrace.remote.marker"),
                    marker -> marker.url() + ' ' + marker.key(),
                    text -> new StoreMarker(
                            text.substring(0, text.indexOf(' ')), text.substring(text.indexOf(' ') + 1))),
            HiddenKey.of(
                    StateParts.KAFKA_FEATURES,
                    KeyPlace.ofClusterNamed(Set.of(
                            "metadata.version",
                            "kraft.version",
                            "transaction.version",
                            "group.version",
                            "eligible.leader.replicas.version",
                            "share.version",
                            "streams.version")),
                    String::valueOf,
                    Integer::valueOf),
            HiddenKey.of(
                    StateParts.CHOSEN_REPLICATION_FACTORS,
                    KeyPlace.of(TOPIC, "millrace.replicas.chosen"),
                    factor -> factor == 0 ? "true" : factor.toString(),
                    text -> text.equals("true") ? 0 : Integer.parseInt(text)),
            HiddenKey.of(
                    StateParts.PINNED_PARTITIONS,
                    KeyPlace.of(TOPIC, "millrace.replicas.pinned"),
                    PinnedPartitions::text,
                    PinnedPartitions::parse),
            new HiddenKey<>(
                    StateParts.DEAD_LETTER_USERS,
                    KeyPlace.of(GROUP, "millrace.dead.letter.user"),
                    List.of("millrace.dead.letter.claims"),
                    login -> List.of(login.user(), login.claims()),
                    (_, texts) -> new DeadLetterLogin(texts.get(0), texts.get(1))));

    private HiddenKeys() {}

    private static String format(SlowBrokers.Mark mark) {
        SlowBrokers.Evidence evidence = mark.evidence();
        return evidence.symptom() + "," + evidence.waitMs() + ',' + evidence.othersMs() + ',' + mark.returnAfterMs();
    }

    private static SlowBrokers.Mark slowMark(int brokerId, String text) {
        String[] fields = text.split(",", -1);
        var evidence = new SlowBrokers.Evidence(
                SlowBrokers.Symptom.valueOf(fields[0]), Long.parseLong(fields[1]), Long.parseLong(fields[2]));
        return new SlowBrokers.Mark(brokerId, evidence, Long.parseLong(fields[3]));
    }
}
