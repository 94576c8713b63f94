package io.millrace.broker.api.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.api.TestCluster;
import io.millrace.metadata.FeatureLevelRange;
import io.millrace.metadata.MetadataCommand.AdmitBroker;
import java.nio.file.Path;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.DescribeClusterRequestData;
import org.apache.kafka.common.message.DescribeClusterResponseData;
import org.apache.kafka.common.message.DescribeClusterResponseData.DescribeClusterBroker;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DescribeClusterHandlerTest {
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
    void describesClusterInAllVersions() throws Exception {
        for (int version = 0; version <= 2; version++) {
            DescribeClusterResponseData response =
                    cluster(version, new DescribeClusterRequestData().setIncludeClusterAuthorizedOperations(true));
            assertThat(response.clusterId()).isEqualTo(cluster.clusterId.toString());
            assertThat(response.controllerId()).isZero();
            assertThat(response.brokers().find(0).port()).isEqualTo(9092);
            assertThat(response.clusterAuthorizedOperations()).isEqualTo(8096);
        }
    }

    @Test
    void includesFencedBrokersOnlyIfRequested() throws Exception {
        cluster.register(1, true, TestCluster.LISTENER);
        assertThat(cluster(2, new DescribeClusterRequestData()).brokers())
                .extracting(DescribeClusterBroker::brokerId)
                .containsExactly(0);
        DescribeClusterResponseData all = cluster(2, new DescribeClusterRequestData().setIncludeFencedBrokers(true));
        assertThat(all.brokers().find(1).isFenced()).isTrue();
        assertThat(all.brokers().find(0).isFenced()).isFalse();
    }

    @Test
    void reportsUnregisteredMemberAsFencedBroker() throws Exception {
        cluster.apply(new AdmitBroker(3, Uuid.randomUuid(), "[::1]:9", "r", FeatureLevelRange.KNOWN));
        assertThat(cluster(2, new DescribeClusterRequestData()).brokers()).hasSize(1);
        DescribeClusterBroker expected = cluster(2, new DescribeClusterRequestData().setIncludeFencedBrokers(true))
                .brokers()
                .find(3);
        assertThat(expected.isFenced()).isTrue();
        assertThat(expected.host()).isEqualTo("::1");
        assertThat(expected.port()).isEqualTo(9);
    }

    @Test
    void rejectsControllerEndpointType() throws Exception {
        assertThat(cluster(1, new DescribeClusterRequestData().setEndpointType((byte) 2))
                        .errorCode())
                .isEqualTo(Errors.MISMATCHED_ENDPOINT_TYPE.code());
        assertThat(cluster(1, new DescribeClusterRequestData().setEndpointType((byte) 7))
                        .errorCode())
                .isEqualTo(Errors.UNSUPPORTED_ENDPOINT_TYPE.code());
    }

    private DescribeClusterResponseData cluster(int version, DescribeClusterRequestData request) throws Exception {
        return TestCluster.send(
                new DescribeClusterHandler(cluster.metadata), version, request, DescribeClusterResponseData.class);
    }
}
