package io.millrace.broker.api.topics;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.api.TestCluster;
import io.millrace.broker.api.configs.DescribeConfigsHandler;
import io.millrace.broker.topics.DeletedTopicRetention;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.DeleteTopic;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.config.ConfigChangePlanner;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.config.StaticConfig;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData.CreatePartitionsTopic;
import org.apache.kafka.common.message.CreatePartitionsResponseData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopic;
import org.apache.kafka.common.message.CreateTopicsRequestData.CreatableTopicCollection;
import org.apache.kafka.common.message.CreateTopicsResponseData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DeleteTopicsResponseData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData.DescribeConfigsResource;
import org.apache.kafka.common.message.DescribeConfigsResponseData;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A client creates or deletes a topic through one broker, and continues at another one that does not know that yet.
 */
class StaleMetadataTest {
    private TestCluster cluster;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        cluster = TestCluster.start(directory);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    @Test
    void addsPartitionsToTopicThatThisBrokerDoesNotKnowYet() throws Exception {
        MetadataLog staleLog = new StaleLog(cluster.metadata);
        cluster.create("new", 1);
        CreatePartitionsRequestData request = new CreatePartitionsRequestData();
        request.topics()
                .add(new CreatePartitionsTopic().setName("new").setCount(3).setAssignments(null));

        CreatePartitionsResponseData response = TestCluster.send(
                new CreatePartitionsHandler(staleLog, TestCluster.DEFAULTS),
                3,
                request,
                CreatePartitionsResponseData.class);

        assertThat(response.results().getFirst().errorCode()).isZero();
    }

    @Test
    void deletesTopicThatThisBrokerDoesNotKnowYet() throws Exception {
        MetadataLog staleLog = new StaleLog(cluster.metadata);
        cluster.create("new", 1);

        DeleteTopicsResponseData response = TestCluster.send(
                new DeleteTopicsHandler(staleLog, true, new DeletedTopicRetention(_ -> 0, 0)),
                5,
                new DeleteTopicsRequestData().setTopicNames(List.of("new")),
                DeleteTopicsResponseData.class);

        assertThat(response.responses().find("new").errorCode()).isZero();
    }

    @Test
    void describesTopicThatThisBrokerDoesNotKnowYet() throws Exception {
        MetadataLog staleLog = new StaleLog(cluster.metadata);
        cluster.create("new", 1);
        DescribeConfigsResource topic = new DescribeConfigsResource()
                .setResourceType(ConfigResource.Type.TOPIC.id())
                .setResourceName("new");

        DescribeConfigsResponseData response = TestCluster.send(
                new DescribeConfigsHandler(0, staleLog, new EffectiveConfig(0, StaticConfig.EMPTY)),
                4,
                new DescribeConfigsRequestData().setResources(List.of(topic)),
                DescribeConfigsResponseData.class);

        assertThat(response.results().getFirst().errorCode()).isZero();
    }

    @Test
    void recreatesTopicWhoseDeletionThisBrokerDoesNotKnowYet() throws Exception {
        Uuid id = cluster.create("again", 1);
        MetadataLog staleLog = new StaleLog(cluster.metadata);
        cluster.apply(new DeleteTopic(id));
        EffectiveConfig effective = new EffectiveConfig(0, StaticConfig.EMPTY);
        CreatableTopic topic =
                new CreatableTopic().setName("again").setNumPartitions(1).setReplicationFactor((short) 1);

        CreateTopicsResponseData response = TestCluster.send(
                new CreateTopicsHandler(staleLog, TestCluster.DEFAULTS, effective, new ConfigChangePlanner(effective)),
                7,
                new CreateTopicsRequestData()
                        .setTopics(new CreatableTopicCollection(List.of(topic).iterator())),
                CreateTopicsResponseData.class);

        assertThat(response.topics().find("again").errorCode()).isZero();
    }

    /** A metadata log whose image stays as it was at creation until the latest one is requested. */
    private static final class StaleLog implements MetadataLog {
        private final MetadataLog log;
        private ClusterImage image;

        StaleLog(MetadataLog log) {
            this.log = log;
            image = log.image();
        }

        @Override
        public ClusterImage image() {
            return image;
        }

        @Override
        public CompletableFuture<ClusterImage> latest() {
            image = log.image();
            return CompletableFuture.completedFuture(image);
        }

        @Override
        public CompletableFuture<Applied> submit(MetadataCommand command) {
            return log.submit(command);
        }

        @Override
        public void subscribe(ImageListener listener) {
            log.subscribe(listener);
        }

        @Override
        public CompletableFuture<Throwable> failure() {
            return log.failure();
        }

        @Override
        public void close() {
            // The cluster closes its log.
        }
    }
}
