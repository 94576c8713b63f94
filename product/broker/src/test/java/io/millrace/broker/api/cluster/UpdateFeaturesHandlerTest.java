package io.millrace.broker.api.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.api.ApiHandler;
import io.millrace.broker.api.RequestContext;
import io.millrace.broker.api.TestCluster;
import io.millrace.metadata.FeatureLevel;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.FinalizedFeatureKey;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData;
import org.apache.kafka.common.message.UpdateFeaturesRequestData.FeatureUpdateKey;
import org.apache.kafka.common.message.UpdateFeaturesResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UpdateFeaturesHandlerTest {
    private TestCluster cluster;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        cluster = TestCluster.start(directory);
        for (int id = 1; id < 4; id++) {
            cluster.register(id, false, TestCluster.LISTENER);
        }
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private UpdateFeaturesResponseData update(int version, String feature, int level, boolean validateOnly)
            throws Exception {
        UpdateFeaturesRequestData request = new UpdateFeaturesRequestData().setValidateOnly(validateOnly);
        request.featureUpdates()
                .add(new FeatureUpdateKey()
                        .setFeature(feature)
                        .setMaxVersionLevel((short) level)
                        .setAllowDowngrade(version == 0 && level == 0));
        return TestCluster.send(
                new UpdateFeaturesHandler(cluster.metadata), version, request, UpdateFeaturesResponseData.class);
    }

    private short level(String feature) throws Exception {
        ApiVersionsResponseData response = TestCluster.send(
                new ApiVersionsHandler(0, List.of(), cluster.metadata::image),
                4,
                new ApiVersionsRequestData().setClientSoftwareName("x").setClientSoftwareVersion("1"),
                ApiVersionsResponseData.class);
        FinalizedFeatureKey found = response.finalizedFeatures().find(feature);
        return found == null ? 0 : found.maxVersionLevel();
    }

    @Test
    void featuresOfKafkaHaveTheLevelsOfANewKafkaCluster() throws Exception {
        assertThat(level("metadata.version")).isEqualTo((short) 33);
        assertThat(level("kraft.version")).isEqualTo((short) 1);
        assertThat(level("share.version")).isEqualTo((short) 2);
        assertThat(level("eligible.leader.replicas.version")).isEqualTo((short) 1);
        assertThat(update(0, "metadata.version", 33, false).errorCode()).isZero();
        for (String feature : List.of("metadata.version", "kraft.version")) {
            assertThat(update(0, feature, 0, false).errorCode()).isEqualTo(Errors.INVALID_UPDATE_VERSION.code());
        }
    }

    @Test
    void refusesTheRequestsOfAFeatureThatIsTurnedOff() throws Exception {
        ApiHandler<ConsumerGroupHeartbeatRequestData> gate =
                FeatureGate.before(new Heartbeats(), cluster.metadata::image);
        ConsumerGroupHeartbeatRequestData heartbeat = new ConsumerGroupHeartbeatRequestData();
        assertThat(TestCluster.send(gate, 1, heartbeat, ConsumerGroupHeartbeatResponseData.class))
                .isNotNull();

        assertThat(update(0, "group.version", 0, false).errorCode()).isZero();
        assertThat(level("group.version")).isZero();
        assertThatThrownBy(() -> TestCluster.send(gate, 1, heartbeat, ConsumerGroupHeartbeatResponseData.class))
                .hasStackTraceContaining("UnsupportedVersionException")
                .hasStackTraceContaining("Set group.version=1");

        assertThat(update(0, "group.version", 1, false).errorCode()).isZero();
        assertThat(TestCluster.send(gate, 1, heartbeat, ConsumerGroupHeartbeatResponseData.class))
                .isNotNull();
    }

    /** Answers every heartbeat. */
    private static final class Heartbeats implements ApiHandler<ConsumerGroupHeartbeatRequestData> {
        @Override
        public ApiKeys key() {
            return ApiKeys.CONSUMER_GROUP_HEARTBEAT;
        }

        @Override
        public Class<ConsumerGroupHeartbeatRequestData> requestType() {
            return ConsumerGroupHeartbeatRequestData.class;
        }

        @Override
        public CompletionStage<ConsumerGroupHeartbeatResponseData> handle(
                RequestContext context, ConsumerGroupHeartbeatRequestData request) {
            return CompletableFuture.completedFuture(new ConsumerGroupHeartbeatResponseData());
        }
    }

    @Test
    void raisesButNeverLowersFeatureLevel(@TempDir Path directory) throws Exception {
        cluster.close();
        cluster = TestCluster.start(directory, FeatureLevel.LATEST - 1);
        String feature = ApiVersionsHandler.FEATURE;
        assertThat(update(2, "metadata.version", 20, false).errorCode())
                .isEqualTo(Errors.INVALID_UPDATE_VERSION.code());
        assertThat(update(2, feature, FeatureLevel.LATEST + 1, true).errorCode())
                .isEqualTo(Errors.INVALID_UPDATE_VERSION.code());
        assertThat(update(2, feature, FeatureLevel.LATEST, true).errorCode()).isZero();
        assertThat(cluster.metadata.image().featureLevel()).isEqualTo(FeatureLevel.LATEST - 1);
        UpdateFeaturesResponseData raised = update(1, feature, FeatureLevel.LATEST, false);
        assertThat(raised.errorCode()).isZero();
        assertThat(raised.results()).hasSize(1);
        assertThat(cluster.metadata.image().featureLevel()).isEqualTo(FeatureLevel.LATEST);
        assertThat(update(2, feature, FeatureLevel.LATEST - 1, false).errorCode())
                .isEqualTo(Errors.INVALID_UPDATE_VERSION.code());
    }
}
