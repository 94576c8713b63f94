package io.millrace.restore.history;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.command.CommandProcessor;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.config.StaticConfig;
import io.millrace.metadata.remote.RestorePoints.KeptPoint;
import io.millrace.remote.restore.PackWriter;
import io.millrace.remote.restore.PointKeys;
import io.millrace.remote.restore.PointStore;
import io.millrace.remote.restore.PointSummary;
import io.millrace.remote.restore.RestorePoint;
import io.millrace.remote.restore.SavedMetadata;
import io.millrace.remote.restore.SavedPartition;
import io.millrace.remote.restore.SavedSchemas;
import io.millrace.remote.restore.StoredPoint;
import io.millrace.remote.restore.TailChunk;
import io.millrace.remote.store.FaultyObjectStore;
import io.millrace.remote.store.MemoryObjectStore;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.TopicIdPartition;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Takes points in which the only chunk of a topic is its name, and new topics share a pack. */
class PointCleanupTest {
    private static final Uuid CLUSTER = new Uuid(1, 1);
    private static final Uuid QUIET = new Uuid(2, 2);
    private static final Uuid SECRET = new Uuid(3, 3);
    private static final long DELAY_MS = 1_000;

    private final MemoryObjectStore objects = new MemoryObjectStore(() -> 0);
    private final PointStore points = new PointStore(objects, CLUSTER);
    private final Map<Uuid, SavedPartition> saved = new HashMap<>();
    private final List<KeptPoint> kept = new ArrayList<>();
    private ClusterImage image = ClusterImage.EMPTY;
    private long nowNanos;
    private PointCleanup cleanup = new PointCleanup(objects, CLUSTER, () -> nowNanos);

    @BeforeEach
    void takeFirstPoint() throws IOException {
        apply(new MetadataCommand.CreateCluster(CLUSTER, FeatureLevel.LATEST));
        apply(new MetadataCommand.RegisterBroker(
                new BrokerRegistration(0, Uuid.randomUuid(), 0, List.of(), null, false)));
        apply(new MetadataCommand.CreateTopic("quiet", QUIET, List.of(List.of(0)), Map.of()));
        apply(new MetadataCommand.CreateTopic("secret", SECRET, List.of(List.of(0)), Map.of()));
        take(1, 0);
    }

    private void apply(MetadataCommand command) {
        MetadataLog.Applied applied = CommandProcessor.apply(image, command);
        assertThat(applied.result()).isNotInstanceOf(CommandResult.Refused.class);
        image = applied.image();
    }

    private void take(int count, long intervalMs) throws IOException {
        for (int point = 0; point < count; point++) {
            nowNanos += TimeUnit.MILLISECONDS.toNanos(intervalMs);
            Map<String, Long> listed = points.objects();
            apply(new MetadataCommand.BeginRestorePoint());
            long number = image.version();
            cleanup.written(write(number), image, listed.keySet());
            kept.add(new KeptPoint(number, 0, true));
            apply(new MetadataCommand.KeepRestorePoints(number, kept));
            cleanup.run(image, listed, number, DELAY_MS);
        }
    }

    private StoredPoint write(long number) throws IOException {
        var packs = new PackWriter(objects, new PointKeys(CLUSTER), number, Runnable::run, bytes -> bytes);
        saved.keySet().retainAll(image.topicNames().keySet());
        for (TopicImage topic : image.topics().values()) {
            if (!saved.containsKey(topic.id())) {
                var chunk = new TailChunk(0, 1, packs.add(("records of " + topic.name()).getBytes(ISO_8859_1)));
                var id = new TopicIdPartition(topic.id(), 0, topic.name());
                saved.put(
                        topic.id(),
                        new SavedPartition(id, 0, 1, 0, Optional.empty(), List.of(chunk), Optional.empty()));
            }
        }
        packs.finish();
        var summary = new PointSummary(CLUSTER, number, 0, 0, Optional.empty(), saved.size(), true, List.of());
        var metadata = SavedMetadata.of(image, new EffectiveConfig(0, StaticConfig.EMPTY));
        return points.write(
                new RestorePoint(summary, metadata, List.copyOf(saved.values()), List.of(), SavedSchemas.NONE),
                Map.of());
    }

    private byte[] bytes(String key) throws IOException {
        try (InputStream in = objects.get(key, 0, Long.MAX_VALUE)) {
            return in.readAllBytes();
        }
    }

    private boolean storeHasSecret() throws IOException {
        for (String key : objects.keys()) {
            if (new String(bytes(key), ISO_8859_1).contains("records of secret")) {
                return true;
            }
        }
        return false;
    }

    /** Reads all chunks of the oldest point, which checks them. */
    private List<String> oldestTopics() throws IOException {
        List<String> topics = new ArrayList<>();
        for (SavedPartition partition :
                points.read(kept.getFirst().number()).contents().partitions()) {
            var _ = partition.chunks().getFirst().bytes().read(objects);
            topics.add(partition.id().topic());
        }
        return topics;
    }

    @Test
    void erasesADeletedTopicFromOlderPointsAfterTheDelay() throws IOException {
        apply(new MetadataCommand.DeleteTopic(SECRET));
        take(5, 1);
        assertThat(oldestTopics()).containsExactly("quiet", "secret");

        take(1, DELAY_MS);
        assertThat(storeHasSecret()).isFalse();
        take(1, 1);
        assertThat(oldestTopics()).containsExactly("quiet");

        kept.removeFirst();
        take(1, 1);
        assertThat(objects.keys()).allMatch(key -> key.contains("/roots/") || key.contains("/packs/"));
    }

    @Test
    void anotherBrokerErasesATopicThatNoKeptPointNames() throws IOException {
        apply(new MetadataCommand.KeepDeletedTopic(SECRET, 1, Long.MAX_VALUE));
        kept.clear();
        take(5, DELAY_MS);
        assertThat(storeHasSecret()).isTrue();

        cleanup = new PointCleanup(objects, CLUSTER, () -> nowNanos);
        apply(new MetadataCommand.ExpireDeletedTopics(2));
        take(2, DELAY_MS);

        assertThat(storeHasSecret()).isFalse();
        assertThat(oldestTopics()).containsExactly("quiet");
    }

    @Test
    void keepsATopicThatCanBeUndeletedOrHasAnotherIdNow() throws IOException {
        apply(new MetadataCommand.KeepDeletedTopic(SECRET, 1, Long.MAX_VALUE));
        take(4, DELAY_MS);
        apply(new MetadataCommand.RestoreTopic(SECRET, "renamed", new Uuid(4, 4)));
        take(4, DELAY_MS);

        assertThat(oldestTopics()).containsExactly("quiet", "secret");
    }

    @Test
    void damagedPointKeepsItsPacksAndLetsLaterPointsBeDeleted() throws IOException {
        String root = new PointKeys(CLUSTER).root(kept.getFirst().number());
        byte[] intact = bytes(root);
        objects.put(root, new byte[1]);
        cleanup = new PointCleanup(objects, CLUSTER, () -> nowNanos);
        saved.clear();
        take(1, 1);
        long dropped = kept.removeLast().number();
        take(1, 1);

        assertThat(points.numbers()).doesNotContain(dropped);
        objects.put(root, intact);
        assertThat(oldestTopics()).containsExactly("quiet", "secret");
    }

    @Test
    void noFaultOfTheStoreMakesAnErasureDamageOtherTopics() throws IOException {
        apply(new MetadataCommand.DeleteTopic(SECRET));
        take(1, 1);
        Map<String, byte[]> before = new HashMap<>();
        for (String key : objects.keys()) {
            before.put(key, bytes(key));
        }
        int failures = 0;
        for (int seed = 0; seed < 100; seed++) {
            objects.delete(objects.keys());
            for (var object : before.entrySet()) {
                objects.put(object.getKey(), object.getValue());
            }
            FaultyObjectStore faulty = new FaultyObjectStore(objects, seed);
            faulty.fail(0.15, FaultyObjectStore.Fault.FLIPPED_BYTE, FaultyObjectStore.Fault.LOST_RESPONSE);
            cleanup = new PointCleanup(faulty, CLUSTER, () -> nowNanos);
            for (int run = 0; run < 200 && storeHasSecret(); run++) {
                try {
                    cleanup.run(image, points.objects(), kept.getLast().number(), 0);
                } catch (IOException e) {
                    failures++;
                }
                assertThat(oldestTopics()).as("seed %d", seed).contains("quiet");
            }
            assertThat(storeHasSecret()).as("seed %d", seed).isFalse();
        }
        assertThat(failures).isPositive();
    }
}
