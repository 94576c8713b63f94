package io.millrace.queues.redrive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.api.BrokerFixture;
import io.millrace.metadata.BrokerState;
import java.nio.file.Path;
import org.apache.kafka.common.errors.OffsetNotAvailableException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LedLogTest {
    @Test
    void newLeaderReportsNoEndWhileItWaitsForAFollower(@TempDir Path directory) throws Exception {
        try (var broker = new BrokerFixture(directory)) {
            broker.createBehindEarlierLeader("t");
            LedLog log = LedLog.of(broker.replicas, "t", 0);
            assertThatThrownBy(log::committedEnd).isInstanceOf(OffsetNotAvailableException.class);

            broker.cluster.changeState(1, BrokerState.FENCED);

            assertThat(log.committedEnd()).isOne();
        }
    }
}
