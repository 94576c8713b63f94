package io.millrace.metadata.legacy;

import static org.apache.kafka.common.config.ConfigResource.Type.GROUP;
import static org.apache.kafka.common.config.ConfigResource.Type.TOPIC;

import io.millrace.metadata.SlowBrokers;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.standby.CopyLimits;
import io.millrace.metadata.standby.CopyRow;
import io.millrace.metadata.standby.InheritedKeys;
import io.millrace.metadata.state.DeadLetterLogin;
import io.millrace.metadata.state.GroupNames;
import io.millrace.metadata.state.PinnedPartitions;
import io.millrace.metadata.state.StatePart;
import io.millrace.metadata.state.StoreMarker;
import io.millrace.protocol.operation.RecordJson;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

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
                    (_, texts) -> new DeadLetterLogin(texts.get(0), texts.get(1))),
            json(StateParts.STANDBY_LINK, KeyPlace.ofCluster("millrace.standby.link")),
            json(StateParts.COPY_PROGRESS, KeyPlace.ofCluster("millrace.standby.progress")),
            HiddenKey.of(
                    StateParts.COPY_COUNTS,
                    KeyPlace.withSuffix("millrace.standby.count."),
                    String::valueOf,
                    Long::valueOf),
            json(StateParts.COPY_MARKS, KeyPlace.of(TOPIC, "millrace.standby.copy")),
            HiddenKey.of(
                    StateParts.COPY_ROWS,
                    KeyPlace.of(TOPIC, "millrace.standby.copy.row"),
                    RowJson::format,
                    RowJson::parse),
            HiddenKey.of(
                    StateParts.COPY_COMPLETE_MS,
                    KeyPlace.of(TOPIC, "millrace.standby.copy.complete.ms"),
                    String::valueOf,
                    Long::valueOf),
            HiddenKey.ofText(StateParts.COPY_STOPS, KeyPlace.withPartition("millrace.standby.copy.stop.")),
            HiddenKey.of(
                    StateParts.COPY_LIMITS,
                    KeyPlace.of(TOPIC, "millrace.standby.copy.cleanup.limits"),
                    limits -> limits.offsets().stream().map(String::valueOf).collect(Collectors.joining(",")),
                    text -> new CopyLimits(
                            split(text).stream().map(Long::valueOf).toList())),
            HiddenKey.of(
                    StateParts.COPY_INHERITED_KEYS,
                    KeyPlace.of(TOPIC, "millrace.standby.inherited"),
                    keys -> String.join(",", keys.names()),
                    text -> new InheritedKeys(split(text))));

    /** A {@link CopyRow} with its state in lower case. */
    private record RowJson(String name, String state, long lag, long atRisk, String problem, String heldBack) {
        static String format(CopyRow row) {
            return RecordJson.write(new RowJson(
                    row.name(), row.state().word(), row.lag(), row.atRisk(), row.problem(), row.heldBack()));
        }

        static CopyRow parse(String text) {
            RowJson row = RecordJson.read(RowJson.class, text);
            return new CopyRow(
                    row.name, CopyRow.State.ofWord(row.state), row.lag, row.atRisk, row.problem, row.heldBack);
        }
    }

    private HiddenKeys() {}

    private static <K, V> HiddenKey<K, V> json(StatePart<K, V> part, KeyPlace<K> place) {
        return HiddenKey.of(part, place, RecordJson::write, text -> RecordJson.read(part.valueType(), text));
    }

    private static List<String> split(String text) {
        return text.isEmpty() ? List.of() : List.of(text.split(",", -1));
    }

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
