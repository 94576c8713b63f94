package io.millrace.coordinator.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.Timer;
import io.millrace.coordinator.transaction.TransactionShardChange.Logged;
import io.millrace.coordinator.transaction.TransactionShardCommand.Loaded;
import io.millrace.coordinator.transaction.TransactionShardCommand.MarkersDue;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A broker may load a shard that it no longer leads. It finds that out only when it appends. */
class MarkersAfterLoadTest {
    private final SingleTransactionShard shard = new SingleTransactionShard();

    @ParameterizedTest
    @CsvSource({"0, true", "1, true", "2, false"})
    void markersWaitForAnAppendIfTheNextTransactionHasTheSameEpoch(int version, boolean appends) {
        var client = shard.init(null).producer();
        shard.add(client, version);
        shard.end(client, false, version);
        MarkersDue due = new MarkersDue(SingleTransactionShard.ID);

        var loaded = shard.execute(new Loaded());
        assertThat(loaded.replies()).isEmpty();
        assertThat(loaded.timers()).extracting(Timer::command).contains(due);

        var markers = shard.execute(due);
        assertThat(markers.replies()).hasSize(1);
        assertThat(markers.changes()).isEqualTo(appends ? List.of(new Logged(shard.state())) : List.of());
    }
}
