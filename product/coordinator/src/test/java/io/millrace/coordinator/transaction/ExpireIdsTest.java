package io.millrace.coordinator.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.ReplyHandle;
import io.millrace.coordinator.ShardRouter.ShardList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ExpireIdsTest {
    private final SingleTransactionShard shard = new SingleTransactionShard();

    private List<?> expire(String prefix, long idleMs, boolean onlyCounts) {
        var handle = new ReplyHandle<ShardList<String>>(error -> new ShardList<>(error, List.of()));
        Object response = shard.execute(new TransactionShardCommand.Expire(prefix, idleMs, onlyCounts, handle))
                .replies()
                .getFirst()
                .response();
        return ((ShardList<?>) response).entries();
    }

    @Test
    void removesOnlyIdsWithThePrefixThatWereIdleForLongEnough() {
        var _ = shard.init(null);
        shard.advance(999);
        assertThat(expire("t", 1_000, false)).isEmpty();

        shard.advance(1);
        assertThat(expire("other", 1_000, false)).isEmpty();
        assertThat(expire("t", 1_000, true)).hasSize(1);
        assertThat(shard.exists()).isTrue();
        assertThat(expire("t", 1_000, false)).hasSize(1);
        assertThat(shard.exists()).isFalse();
    }

    @Test
    void withoutAnIdleTimeAlsoRemovesAnIdFromBeforeTheClockWentBack() {
        var _ = shard.init(null);
        shard.advance(-1);

        assertThat(expire("t", 0, false)).hasSize(1);
    }
}
