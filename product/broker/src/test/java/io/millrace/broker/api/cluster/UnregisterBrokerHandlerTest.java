package io.millrace.broker.api.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.api.TestCluster;
import io.millrace.metadata.BrokerState;
import java.nio.file.Path;
import org.apache.kafka.common.message.UnregisterBrokerRequestData;
import org.apache.kafka.common.message.UnregisterBrokerResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnregisterBrokerHandlerTest {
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

    private short unregister(int id) throws Exception {
        return TestCluster.send(
                        new UnregisterBrokerHandler(cluster.metadata),
                        0,
                        new UnregisterBrokerRequestData().setBrokerId(id),
                        UnregisterBrokerResponseData.class)
                .errorCode();
    }

    @Test
    void unregistersFencedBrokersOnly() throws Exception {
        assertThat(unregister(9)).isEqualTo(Errors.BROKER_ID_NOT_REGISTERED.code());
        assertThat(unregister(3)).isEqualTo(Errors.INVALID_REQUEST.code());
        cluster.changeState(3, BrokerState.FENCED);
        assertThat(unregister(3)).isZero();
        assertThat(cluster.metadata.image().brokers()).containsOnlyKeys(0, 1, 2);
    }
}
