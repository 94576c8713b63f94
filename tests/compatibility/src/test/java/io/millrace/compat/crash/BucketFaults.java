package io.millrace.compat.crash;

import static io.millrace.compat.JavaClients.done;

import io.millrace.compat.JavaClients;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Deletes from the bucket what a broker still has, and waits until it is uploaded again without any command.
 *
 * @param topic the only tiered topic, with the configuration {@link #TIERED}
 */
record BucketFaults(CampaignCluster cluster, String topic, Random random) {
    static final String LOST_OBJECT = "lost object";
    private static final String LOCAL_RETENTION = "local.retention.ms";
    static final Map<String, String> TIERED = Map.of(
            "remote.storage.enable",
            "true",
            LOCAL_RETENTION,
            "15000",
            "segment.ms",
            "8000",
            "min.insync.replicas",
            "2");

    /** Hits the next remote segment of the first partition, or its index. Eviction pauses, because it would leave no second copy. */
    void loseObject() {
        try (var admin = cluster.brokers().clients().admin()) {
            setLocalRetention(admin, "-2");
            long next = offset(admin, OffsetSpec.latest());
            long last = CampaignCluster.await("the upload of offset " + next)
                    .until(() -> offset(admin, OffsetSpec.latestTiered()), offset -> offset >= next);
            List<Path> lost = objects(last + 1, random.nextBoolean() ? ".log" : ".index");
            for (Path object : lost) {
                Files.deleteIfExists(object);
            }
            CampaignCluster.await("a new upload of " + lost)
                    .until(() -> lost.stream().anyMatch(Files::exists));
            setLocalRetention(admin, JavaClients.at(TIERED, LOCAL_RETENTION));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns several objects if an upload was repeated. Lists again if a file vanishes meanwhile. */
    private List<Path> objects(long endOffset, String suffix) {
        String name = ".*/topics/.*/0/0*" + endOffset + "-[^/]*\\" + suffix;
        return CampaignCluster.await("an object " + name)
                .ignoreException(UncheckedIOException.class)
                .until(
                        () -> {
                            try (Stream<Path> all = Files.walk(cluster.bucket())) {
                                return all.filter(file -> file.toString().matches(name))
                                        .toList();
                            }
                        },
                        found -> !found.isEmpty());
    }

    private long offset(Admin admin, OffsetSpec spec) {
        var partition = new TopicPartition(topic, 0);
        return done(admin.listOffsets(Map.of(partition, spec)).partitionResult(partition))
                .offset();
    }

    private void setLocalRetention(Admin admin, String ms) {
        var change = new AlterConfigOp(new ConfigEntry(LOCAL_RETENTION, ms), AlterConfigOp.OpType.SET);
        CampaignCluster.await("a local retention of " + ms)
                .ignoreExceptions()
                .untilAsserted(() -> done(admin.incrementalAlterConfigs(
                                Map.of(new ConfigResource(ConfigResource.Type.TOPIC, topic), List.of(change)))
                        .all()));
    }
}
