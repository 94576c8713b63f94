package io.millrace.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.BrokerState;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.InternalTopics;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.MetadataLog.Applied;
import io.millrace.metadata.MetadataLog.ImageListener;
import io.millrace.metadata.command.AgreedBrokerKey;
import io.millrace.metadata.command.CommandProcessor;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.config.StaticConfig;
import io.millrace.metadata.remote.RestoreOrigin;
import io.millrace.metadata.remote.RestorePoints;
import io.millrace.remote.history.FolderOwnership;
import io.millrace.remote.restore.ObjectRange;
import io.millrace.remote.restore.PointKeys;
import io.millrace.remote.restore.PointStore;
import io.millrace.remote.restore.RestorePoint;
import io.millrace.remote.restore.SavedMetadata;
import io.millrace.remote.restore.SavedPartition;
import io.millrace.remote.restore.SavedSchemas;
import io.millrace.remote.restore.TailChunk;
import io.millrace.remote.store.FaultyObjectStore;
import io.millrace.remote.store.MemoryObjectStore;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Topic;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Takes points of two brokers that each lead one partition, and report one new record at each point. */
class PointTakerTest {
    private static final int CRC_OF_ZERO = 0x527d5351;
    private static final Uuid TOPIC = new Uuid(2, 2);
    private static final ConfigResource ALL_BROKERS = new ConfigResource(ConfigResource.Type.BROKER, "");

    private final MemoryObjectStore objects = new MemoryObjectStore(() -> 0);
    private final FaultyObjectStore store = new FaultyObjectStore(objects, 1);
    private final Cluster cluster = new Cluster(new Uuid(1, 1));

    private static final class Owner implements FolderOwnership {
        @Override
        public Optional<String> obstacle() {
            return Optional.empty();
        }

        @Override
        public Optional<String> lastObstacle() {
            return Optional.empty();
        }

        @Override
        public void takeOver() {
            // It owns the folder already.
        }
    }

    private final class Cluster implements MetadataLog {
        private final PointStore points;
        private final Map<Integer, List<SavedPartition>> prepared = new HashMap<>();
        private final List<String> steps = new ArrayList<>();
        private ClusterImage image = ClusterImage.EMPTY;
        private Consumer<String> beforeStep = _ -> {};
        private int unfinishedUploads;
        private boolean hasRegistryLeader = true;
        private PointTaker taker;

        Cluster(Uuid id) {
            points = new PointStore(objects, id);
            apply(new MetadataCommand.CreateCluster(id, FeatureLevel.LATEST));
            configure("remote.storage.restore.point.retention.ms", "0");
            taker = newTaker();
            for (int broker = 0; broker < 2; broker++) {
                apply(new MetadataCommand.RegisterBroker(
                        new BrokerRegistration(broker, Uuid.randomUuid(), 0, List.of(), null, false)));
            }
            apply(new MetadataCommand.CreateTopic(
                    "t", TOPIC, List.of(List.of(0), List.of(1)), Map.of("restore.point.enable", "true")));
        }

        PointTaker newTaker() {
            return new PointTaker(
                    this,
                    new EffectiveConfig(0, StaticConfig.EMPTY),
                    store,
                    new Owner(),
                    this::send,
                    this::exportSchemas);
        }

        Optional<SavedSchemas> exportSchemas(long knownRevision, SavedSchemas.Writer writer) throws IOException {
            steps.add("EXPORT");
            if (!hasRegistryLeader) {
                throw new IOException("no leader");
            }
            return knownRevision == 1
                    ? Optional.empty()
                    : Optional.of(new SavedSchemas(1, List.of(writer.add("schemas"))));
        }

        void configure(String key, String value) {
            apply(new MetadataCommand.ChangeConfigs(
                    List.of(new MetadataCommand.ConfigChange(ALL_BROKERS, Map.of(key, value), List.of()))));
        }

        void createRegistry() {
            apply(new MetadataCommand.CreateTopic(
                    InternalTopics.SCHEMAS, InternalTopics.schemasId(1), List.of(List.of(0)), Map.of()));
        }

        Applied apply(MetadataCommand command) {
            Applied applied = CommandProcessor.apply(image, command);
            image = applied.image();
            return applied;
        }

        void fence(int broker) {
            apply(new MetadataCommand.ChangeBrokerState(
                    broker, Objects.requireNonNull(image.brokers().get(broker)).epoch(), BrokerState.FENCED));
        }

        CompletableFuture<PointReport> send(int broker, PointRequest request) {
            try {
                steps.add(request.step() + " " + broker);
                beforeStep.accept(steps.getLast());
                if (request.step() == PointRequest.Step.PREPARE) {
                    prepared.put(
                            broker,
                            PointRequest.decode(ByteBuffer.wrap(request.encode()))
                                    .previous());
                }
                if (request.step() == PointRequest.Step.UPLOAD && unfinishedUploads > 0) {
                    unfinishedUploads--;
                    return CompletableFuture.completedFuture(PointReport.RUNNING);
                }
                List<SavedPartition> saved = request.step() == PointRequest.Step.UPLOAD
                        ? List.of(upload(
                                Objects.requireNonNull(prepared.get(broker)).getFirst(), request.number()))
                        : List.of();
                return CompletableFuture.completedFuture(new PointReport(true, Map.of(), saved, List.of()));
            } catch (IOException | KafkaException e) {
                return CompletableFuture.failedFuture(e);
            }
        }

        /** Replaces all but the first chunk. */
        SavedPartition upload(SavedPartition previous, long number) throws IOException {
            String key = new PointKeys(image.clusterId()).root(number).replace("roots", "packs") + "-"
                    + previous.id().partition();
            store.put(key, new byte[1]);
            List<TailChunk> chunks =
                    new ArrayList<>(previous.chunks().stream().limit(1).toList());
            long end = previous.endOffset() + 1;
            chunks.add(new TailChunk(
                    chunks.isEmpty() ? 0 : chunks.getFirst().endOffset(),
                    end,
                    new ObjectRange(key, 0, 1, CRC_OF_ZERO)));
            return new SavedPartition(previous.id(), 0, end, 0, Optional.empty(), chunks, Optional.empty());
        }

        RestorePoint newest() throws IOException {
            return points.read(points.numbers().getFirst()).contents();
        }

        /** Returns the keys that the points in the store need. */
        Set<String> neededKeys() throws IOException {
            Set<String> keys = new HashSet<>();
            for (long number : points.numbers()) {
                keys.addAll(points.read(number).keys());
            }
            return keys;
        }

        @Override
        public ClusterImage image() {
            return image;
        }

        @Override
        public CompletableFuture<Applied> submit(MetadataCommand command) {
            return CompletableFuture.completedFuture(apply(command));
        }

        @Override
        public void subscribe(ImageListener listener) {}

        @Override
        public CompletableFuture<Throwable> failure() {
            return new CompletableFuture<>();
        }

        @Override
        public void close() {}
    }

    @Test
    void finishesEachStepOnAllBrokersBeforeTheNext() throws IOException {
        assertThat(cluster.taker.take(false)).isEmpty();

        assertThat(cluster.steps.stream().map(step -> step.split(" ", -1)[0]))
                .containsExactly(
                        "PREPARE",
                        "PREPARE",
                        "HOLD",
                        "HOLD",
                        "READ_GROUPS",
                        "READ_GROUPS",
                        "READ_ENDS",
                        "READ_ENDS",
                        "RELEASE",
                        "RELEASE",
                        "UPLOAD",
                        "UPLOAD");
    }

    @Test
    void waitsForUploadsAsLongAsTheLeadersRespond() throws IOException {
        cluster.unfinishedUploads = 10_000;

        assertThat(cluster.taker.take(false)).isEmpty();

        assertThat(cluster.newest().partitions())
                .extracting(SavedPartition::endOffset)
                .containsExactly(1L, 1L);
    }

    @Test
    void everyRootHasItsObjectsAfterFailuresAndCrashesAndNothingElseRemains() throws IOException {
        cluster.taker.take(false);
        store.fail(0.04, FaultyObjectStore.Fault.UNAVAILABLE, FaultyObjectStore.Fault.LOST_RESPONSE);
        int failures = 0;
        for (int attempt = 0; attempt < 200; attempt++) {
            try {
                cluster.taker.take(false);
            } catch (IOException | KafkaException e) {
                failures++;
                cluster.taker = cluster.newTaker();
            }
            assertThat(objects.keys()).containsAll(cluster.neededKeys());
            assertThat(cluster.points.numbers())
                    .contains(cluster.image
                            .remote()
                            .restorePoints()
                            .latest()
                            .orElseThrow()
                            .number());
        }
        store.heal();
        cluster.taker.take(false);

        assertThat(failures).isBetween(20, 180);
        assertThat(cluster.points.numbers()).hasSize(3);
        assertThat(objects.keys()).containsExactlyInAnyOrderElementsOf(cluster.neededKeys());
    }

    @Test
    void partitionWithoutLeaderKeepsItsOlderRecordsInAnIncompletePoint() throws IOException {
        cluster.taker.take(false);
        cluster.fence(1);

        assertThatThrownBy(() -> cluster.taker.take(false)).hasMessage("t-1: it has no leader");
        assertThat(cluster.taker.take(true)).contains("t-1: it has no leader");

        RestorePoint point = cluster.newest();
        assertThat(point.summary().complete()).isFalse();
        assertThat(point.partitions()).extracting(SavedPartition::endOffset).containsExactly(2L, 1L);
        assertThat(point.partitions().getLast().omission())
                .contains("may lack records from offset 1 on, because it has no leader");
    }

    @Test
    void brokerThatFailsDuringTheHoldReleasesTheOthers() throws IOException {
        cluster.beforeStep = step -> {
            if (step.equals("READ_GROUPS 1")) {
                throw new KafkaException("connection refused");
            }
        };

        assertThatThrownBy(() -> cluster.taker.take(false))
                .hasMessageContaining("broker 1, has failed: connection refused");
        assertThat(cluster.steps).contains("RELEASE 0");
        assertThat(objects.keys()).isEmpty();
        assertThat(cluster.taker.take(true)).isPresent();
    }

    @Test
    void coordinatorThatAppearsDuringTheCutFailsTheAttempt() {
        cluster.beforeStep = step -> {
            if (step.equals("READ_ENDS 0")) {
                cluster.apply(new MetadataCommand.CreateTopic(
                        Topic.TRANSACTION_STATE_TOPIC_NAME, new Uuid(3, 3), List.of(List.of(0)), Map.of()));
            }
        };

        assertThatThrownBy(() -> cluster.taker.take(false)).hasMessageContaining("__transaction_state-0");
    }

    @Test
    void leaderChangeDuringTheCutFailsTheAttempt() {
        cluster.beforeStep = step -> {
            if (step.equals("RELEASE 0")) {
                cluster.fence(1);
            }
        };

        assertThatThrownBy(() -> cluster.taker.take(false)).hasMessage("t-1: its leader changed during the point");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void pointsAreIncompleteUntilOneBeginsAfterTheEndOfARestore(boolean wholeCluster) throws IOException {
        Uuid original = new Uuid(9, 9);
        RestoreOrigin running = new RestoreOrigin(original, 7, 1, 100, false, true);
        RestoreOrigin ended = new RestoreOrigin(original, 7, 2, 100, wholeCluster, false);
        for (RestoreOrigin duringTheCut : List.of(running, running, ended)) {
            cluster.beforeStep = _ -> cluster.apply(new MetadataCommand.RecordOrigin(duringTheCut));

            assertThat(cluster.taker.take(false)).contains("an unfinished restore from cluster " + original);
            assertThat(cluster.newest().summary().complete()).isFalse();
            assertThat(cluster.newest().summary().origin().filter(RestoreOrigin::complete))
                    .isEmpty();
        }

        assertThat(cluster.taker.take(false)).isEmpty();
        assertThat(cluster.newest().summary().origin()).contains(ended);
    }

    @Test
    void doesNotBuildOnADamagedPoint() throws IOException {
        cluster.taker.take(false);
        objects.delete(
                objects.keys().stream().filter(key -> key.contains("/packs/")).toList());

        cluster.taker.take(false);

        assertThat(objects.keys())
                .containsAll(
                        cluster.points.read(cluster.points.numbers().getFirst()).keys());
    }

    @ParameterizedTest
    @ValueSource(strings = {"missing", "shortened", "changed"})
    void replacesOnlyTheChunksOfABadPack(String fault) throws IOException {
        cluster.taker.take(false);
        List<SavedPartition> first = cluster.newest().partitions();
        String bad = first.getFirst().chunks().getFirst().bytes().key();
        objects.delete(List.of(bad));
        if (!fault.equals("missing")) {
            objects.put(bad, fault.equals("changed") ? new byte[] {1} : new byte[0]);
        }

        cluster.taker.take(false);
        cluster.taker.take(false);

        List<SavedPartition> healed = cluster.newest().partitions();
        assertThat(healed.getFirst().chunks())
                .noneMatch(chunk -> chunk.bytes().key().equals(bad));
        assertThat(healed.getLast().chunks()).containsAll(first.getLast().chunks());
    }

    @Test
    void unavailableRegistryLeavesTheEarlierSchemasInAnIncompletePoint() throws IOException {
        cluster.createRegistry();
        cluster.taker.take(false);
        assertThat(cluster.steps).last().isEqualTo("EXPORT");
        cluster.hasRegistryLeader = false;

        assertThatThrownBy(() -> cluster.taker.take(false)).hasMessageContaining("no leader");
        for (int point = 0; point < 5; point++) {
            assertThat(cluster.taker.take(true)).contains("a failed export of the schemas: no leader");
        }

        assertThat(cluster.newest().summary().complete()).isFalse();
        assertThat(cluster.newest().schemas().pages().getFirst().read(objects)).isEqualTo("schemas");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void uploadsSchemasAgainIfTheirPackIsMissingOrDamaged(boolean isMissing) throws IOException {
        cluster.apply(new MetadataCommand.DeleteTopic(TOPIC));
        cluster.createRegistry();
        cluster.taker.take(false);
        String pack = cluster.newest().schemas().pages().getFirst().bytes().key();
        objects.delete(List.of(pack));
        if (!isMissing) {
            objects.put(pack, new byte[100]);
        }

        cluster.taker.take(false);

        assertThat(cluster.newest().schemas().pages().getFirst().read(objects)).isEqualTo("schemas");
    }

    @Test
    void leavesTheObjectsOfAnotherClusterAlone() throws IOException {
        Cluster other = new Cluster(new Uuid(9, 9));
        other.taker.take(false);
        List<String> before = objects.keys();

        for (int point = 0; point < 5; point++) {
            cluster.taker.take(false);
        }
        cluster.taker.deleteAll();

        assertThat(objects.keys()).isEqualTo(before);
        assertThat(cluster.image.remote().restorePoints()).isEqualTo(RestorePoints.NONE);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void olderMetadataChangesNothingUntilTheUnknownHistoryIsDiscarded(int knownPoints) throws IOException {
        for (int point = 0; point < knownPoints; point++) {
            cluster.taker.take(false);
        }
        ClusterImage older = cluster.image;
        cluster.taker.take(false);
        cluster.taker.take(false);
        List<String> before = objects.keys();
        cluster.image = older;

        for (int change = 0; change < 20; change++) {
            cluster.configure("remote.storage.discard.history", "another-" + change);
            cluster.taker = cluster.newTaker();
            assertThatThrownBy(() -> cluster.taker.take(true)).hasMessageContaining("millrace restore");
            assertThatThrownBy(cluster.taker::deleteAll).hasMessageContaining("millrace restore");
        }
        assertThat(objects.keys()).containsAll(before).hasSize(before.size() + (knownPoints == 0 ? 0 : 1));

        cluster.configure(
                "remote.storage.discard.history",
                cluster.taker.unknownHistory().orElseThrow().id());
        assertThat(cluster.taker.take(false)).isEmpty();
        assertThat(objects.keys()).containsAll(cluster.neededKeys());
        assertThat(cluster.taker.secondCluster()).isEmpty();
    }

    @Test
    void cloneThatIsAheadTakesPointsButDeletesNoneUntilTheOriginalIsGivenUp() throws IOException {
        cluster.taker.take(false);
        var clone = new Cluster(cluster.image.clusterId());
        clone.image = cluster.image;
        clone.taker.take(false);
        assertThatThrownBy(() -> cluster.taker.take(false)).hasMessageContaining("does not know");
        List<String> before = objects.keys();

        for (int point = 0; point < 5; point++) {
            assertThat(clone.taker.take(false)).isEmpty();
        }
        assertThatThrownBy(clone.taker::deleteAll).hasMessageContaining("A second cluster");
        assertThat(objects.keys()).containsAll(before);

        clone.configure(
                "remote.storage.discard.history",
                clone.taker.secondCluster().orElseThrow().id());
        clone.taker.take(false);
        assertThat(clone.points.numbers()).hasSize(3);

        assertThatThrownBy(() -> cluster.taker.take(false)).hasMessageContaining("does not know");
        assertThat(clone.taker.secondCluster()).as("the original still runs").isPresent();
    }

    @Test
    void keepsAPointWhoseEndTheMetadataLacks() throws IOException {
        List<ClusterImage> during = new ArrayList<>();
        cluster.beforeStep = _ -> during.add(cluster.image);
        cluster.taker.take(false);
        cluster.image = during.getFirst();

        cluster.newTaker().take(false);

        assertThat(cluster.points.numbers()).hasSize(2);
    }

    @Test
    void savesNoSecretsAndWritesUnchangedMetadataOnce() throws IOException {
        String secret = "listener.name.outside.ssl.key.password";
        cluster.apply(new MetadataCommand.ChangeConfigs(List.of(new MetadataCommand.ConfigChange(
                ALL_BROKERS, Map.of(secret, "secret", "log.retention.ms", "5"), List.of()))));
        cluster.apply(AgreedBrokerKey.propose("cluster key"));
        cluster.apply(new MetadataCommand.DeleteTopic(TOPIC));
        cluster.taker.take(false);
        cluster.taker.take(false);

        SavedMetadata saved = cluster.newest().metadata();
        assertThat(saved.configs())
                .isEqualTo(Map.of(
                        ALL_BROKERS,
                        Map.of("log.retention.ms", "5", "remote.storage.restore.point.retention.ms", "0")));
        assertThat(saved.secretKeys()).containsExactly(secret);
        assertThat(saved.topicDefaults()).containsEntry("retention.ms", "5");
        assertThat(objects.keys()).as("two roots and one pack").hasSize(3);
    }
}
