package io.millrace.metadata.command;

import static io.millrace.metadata.SinglePartitionCluster.TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.BrokerState;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ImageDelta;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.ChangeConfigs;
import io.millrace.metadata.MetadataCommand.CommitRemoteLogs;
import io.millrace.metadata.MetadataCommand.ConfigChange;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataCommand.CreateTopic;
import io.millrace.metadata.MetadataCommand.DeleteTopic;
import io.millrace.metadata.MetadataCommand.ForgetRemoteFolder;
import io.millrace.metadata.MetadataCommand.InheritRemoteLogs;
import io.millrace.metadata.MetadataCommand.InheritedLog;
import io.millrace.metadata.MetadataCommand.KeepDeletedTopic;
import io.millrace.metadata.MetadataCommand.RaiseFeatureLevel;
import io.millrace.metadata.MetadataCommand.RecordRemoteSweeps;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.metadata.MetadataCommand.RemoteLogChange;
import io.millrace.metadata.MetadataCommand.RemoteSweep;
import io.millrace.metadata.MetadataLog.Applied;
import io.millrace.metadata.RandomCommands;
import io.millrace.metadata.SinglePartitionCluster;
import io.millrace.metadata.codec.CommandCodec;
import io.millrace.metadata.codec.ImageCodec;
import io.millrace.metadata.legacy.LegacyLevel;
import io.millrace.metadata.remote.RemoteImage;
import io.millrace.metadata.remote.RemoteLog;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class RemoteLogCommandsTest {
    private static final Map<String, String> TIERED = Map.of("remote.storage.enable", "true");
    private static final Map<String, String> OFF_WITH_DELETION =
            Map.of("remote.storage.enable", "false", "remote.log.delete.on.disable", "true");

    private final SinglePartitionCluster cluster =
            SinglePartitionCluster.withBrokers(2).topic(List.of(0, 1), TIERED);

    private static RemoteLog log(long start, long end) {
        return new RemoteLog("m", start, end, 3, 4, 0, 6, 7, new RemoteLog.OldestSegment(8, 9, 10));
    }

    private long version() {
        return cluster.image().remote().topic(TOPIC).orElseThrow().versionOf(0);
    }

    private CommitRemoteLogs commit(RemoteLog log) {
        return new CommitRemoteLogs(
                cluster.partition().leader(),
                List.of(new RemoteLogChange(TOPIC, 0, cluster.partition().leaderEpoch(), version(), log)));
    }

    private static ChangeConfigs configure(Map<String, String> values) {
        return new ChangeConfigs(
                List.of(new ConfigChange(new ConfigResource(ConfigResource.Type.TOPIC, "t"), values, List.of())));
    }

    @Test
    void refusesAStaleLeaderAChangedPredecessorAndAShorterRange() {
        CommitRemoteLogs first = commit(log(2, 10));
        assertThat(cluster.applyToPartition(first)).isEqualTo(Errors.NONE);
        assertThat(cluster.applyToPartition(first)).isEqualTo(Errors.INVALID_UPDATE_VERSION);
        assertThat(cluster.applyToPartition(commit(log(2, 9)))).isEqualTo(Errors.INVALID_REQUEST);
        assertThat(cluster.applyToPartition(commit(log(1, 10)))).isEqualTo(Errors.INVALID_REQUEST);

        CommitRemoteLogs stale = commit(log(2, 20));
        cluster.changeState(0, BrokerState.FENCED);
        assertThat(cluster.applyToPartition(stale)).isEqualTo(Errors.FENCED_LEADER_EPOCH);
        assertThat(cluster.image().remote().log(TOPIC, 0)).contains(log(2, 10));
    }

    @Test
    void refusesACommitFromBeforeTieringWasTurnedOffAndOn() {
        CommitRemoteLogs old = commit(log(0, 10));
        cluster.apply(configure(OFF_WITH_DELETION));
        cluster.apply(configure(TIERED));

        assertThat(cluster.applyToPartition(old)).isEqualTo(Errors.INVALID_UPDATE_VERSION);
    }

    @Test
    void deltaNamesOnlyThePartitionsWhosePointerHasChanged() {
        ClusterImage before = cluster.image();
        Applied applied = CommandProcessor.apply(before, commit(log(0, 10)));
        assertThat(applied.delta())
                .isEqualTo(new ImageDelta(Set.of(), Map.of(), Set.of(), List.of(), Set.of(), Map.of("t", Set.of(0))))
                .isEqualTo(ImageDelta.between(before, applied.image()));
        assertThat(applied.image().topics()).isSameAs(before.topics());

        assertThat(CommandProcessor.apply(applied.image(), configure(OFF_WITH_DELETION))
                        .delta()
                        .remoteLogs())
                .isEqualTo(Map.of("t", Set.of(0)));
    }

    @Test
    void keepsThePointersIfTieringIsTurnedOffWithoutDeletion() {
        cluster.apply(commit(log(0, 10)));
        cluster.apply(configure(Map.of("remote.storage.enable", "false")));

        assertThat(cluster.image().remote().log(TOPIC, 0)).isPresent();
        assertThat(cluster.image().remote().discarded()).isEmpty();
    }

    @Test
    void discardsTheFolderOfADeletedTopicThatALaterOneDisplaces() {
        String folder = cluster.image().remote().topic(TOPIC).orElseThrow().folder();
        cluster.apply(new KeepDeletedTopic(TOPIC, 1, 0));
        assertThat(cluster.image().remote().discarded()).isEmpty();

        cluster.apply(new CreateTopic("t", new Uuid(3, 3), List.of(List.of(0)), Map.of()));
        cluster.apply(new KeepDeletedTopic(new Uuid(3, 3), 2, 0));
        assertThat(cluster.image().remote().discarded()).containsOnlyKeys(folder);

        cluster.apply(new ForgetRemoteFolder(folder));
        assertThat(cluster.image().remote()).isEqualTo(RemoteImage.EMPTY);
    }

    @Test
    void inheritsOnlyIntoAnEmptyPartitionAndRaisesItsLeaderEpoch() {
        InheritRemoteLogs inherit = new InheritRemoteLogs(List.of(new InheritedLog(TOPIC, 0, log(0, 10))));
        cluster.apply(inherit);
        cluster.apply(inherit);

        assertThat(cluster.partition().leaderEpoch()).isEqualTo(4);
        assertThat(cluster.image().remote().log(TOPIC, 0).orElseThrow().inheritedBytes())
                .isEqualTo(4);
        cluster.assertRefused(
                new InheritRemoteLogs(List.of(new InheritedLog(TOPIC, 0, log(0, 11)))), Errors.INVALID_REQUEST);
    }

    @Test
    void writesNothingNewBelowItsFeatureLevel() {
        SinglePartitionCluster older = new SinglePartitionCluster();
        older.apply(new CreateCluster(new Uuid(1, 1), LegacyLevel.SELF_REPAIR));
        older.apply(new RegisterBroker(RandomCommands.broker(0, null, false)));
        older.topic(List.of(0), TIERED);
        older.assertRefused(commit(log(0, 10)), Errors.UNSUPPORTED_VERSION);
        assertThat(ImageCodec.encode(older.image())[0]).isLessThan((byte) 6);

        older.apply(new RaiseFeatureLevel(LegacyLevel.TIERED_STORAGE));
        assertThat(older.image().remote().topic(TOPIC)).isPresent();
    }

    @Test
    void commandsAndImagesSurviveTheirEncoding() {
        applyEncoded(commit(log(0, 10)));
        long first = version();
        applyEncoded(commit(log(5, 20)));
        applyEncoded(new RecordRemoteSweeps(List.of(new RemoteSweep(TOPIC, 0, first))));
        applyEncoded(new RecordRemoteSweeps(List.of(new RemoteSweep(TOPIC, 0, version()))));
        applyEncoded(configure(OFF_WITH_DELETION));
        applyEncoded(configure(TIERED));
        applyEncoded(new InheritRemoteLogs(List.of(new InheritedLog(TOPIC, 0, log(0, 10)))));
        applyEncoded(new DeleteTopic(TOPIC));
        cluster.image().remote().discarded().keySet().forEach(folder -> applyEncoded(new ForgetRemoteFolder(folder)));
    }

    private void applyEncoded(MetadataCommand command) {
        assertThat(CommandCodec.decode(ByteBuffer.wrap(CommandCodec.encode(command))))
                .isEqualTo(command);
        long before = cluster.image().version();
        cluster.apply(command);
        assertThat(cluster.image().version()).isEqualTo(before + 1);
        assertThat(ImageCodec.decode(ByteBuffer.wrap(ImageCodec.encode(cluster.image()))))
                .isEqualTo(cluster.image());
    }

    @Test
    void commitHasFixedBytes() {
        var command = new CommitRemoteLogs(1, List.of(new RemoteLogChange(TOPIC, 3, 4, 5, log(1, 2))));
        assertThat(HexFormat.of().formatHex(CommandCodec.encode(command)))
                .matches("2301" + "0{7}1" + "0{7}1" + "0{15}20{15}2" + "0{7}3" + "0{7}4" + "0{15}5" + "0{7}16d"
                        + "0{15}1" + "0{15}2" + "0{7}3" + "0{15}4" + "0{16}" + "0{15}6" + "0{15}7" + "0{15}8" + "0{15}9"
                        + "0{15}a");
    }
}
