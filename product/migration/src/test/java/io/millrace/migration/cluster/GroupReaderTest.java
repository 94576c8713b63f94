package io.millrace.migration.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.migration.SilentListener;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.RetriableException;
import org.junit.jupiter.api.Test;

class GroupReaderTest {
    private final TransferWarnings warnings = new TransferWarnings(new SilentListener());

    private long shareStart(long reported, Optional<Long> lag, long end) {
        return GroupReader.shareStart(
                "workers", new SharePartitionOffsetInfo(reported, Optional.empty(), lag), end, warnings);
    }

    @Test
    void shareGroupContinuesAtTheEndOnlyWithoutLag() {
        assertThat(shareStart(2, Optional.of(0L), 8)).isEqualTo(8);
        assertThat(shareStart(9, Optional.of(0L), 8)).isEqualTo(9);
        assertThat(shareStart(2, Optional.of(6L), 8)).isEqualTo(2);
        assertThat(shareStart(2, Optional.empty(), 8)).isEqualTo(2);
        assertThat(warnings.all()).isEmpty();
    }

    @Test
    void warnsIfAShareGroupHasAcknowledgedRecordsBehindItsStartOffset() {
        assertThat(shareStart(0, Optional.of(3L), 8)).isZero();
        assertThat(warnings.all()).singleElement().asString().contains("workers gets some acknowledged records again");
    }

    @Test
    void retriesWhileACoordinatorIsOffline() {
        var offline = new TopicPartitionInfo(7, null, List.of(new Node(3, "", -1)), List.of());

        assertThatThrownBy(() -> GroupReader.coordinator(offline))
                .isInstanceOf(RetriableException.class)
                .hasMessageContainingAll("__consumer_offsets-7 has no leader", "replicas: 3");
    }
}
