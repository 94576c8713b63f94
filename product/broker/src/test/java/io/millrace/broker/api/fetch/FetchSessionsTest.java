package io.millrace.broker.api.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.api.FetchRequests;
import io.millrace.protocol.state.StateBudget;
import io.millrace.protocol.state.StateKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class FetchSessionsTest {
    private static final long NOW = 1_000_000;
    private static final long LATER = NOW + FetchSessions.EVICTION_MS + 1;

    private FetchSessions sessions = new FetchSessions(2, StateBudget.unlimited(StateKind.FETCH_SESSIONS));

    @Test
    void createsNoMoreSessionsThanSlots() {
        assertThat(create(1, NOW)).isNotNull();
        assertThat(create(1, NOW)).isNotNull();
        assertThat(create(100, NOW)).isNull();
        assertThat(sessions.size()).isEqualTo(2);
    }

    @Test
    void evictsStaleSession() {
        FetchSession stale = created(5, NOW);
        FetchSession used = created(5, NOW);
        assertThat(used.update(FetchRequests.request().setSessionEpoch(1), false, LATER))
                .isEqualTo(Errors.NONE);

        assertThat(create(1, LATER)).isNotNull();
        assertThat(sessions.session(stale.id())).isNull();
        assertThat(sessions.session(used.id())).isSameAs(used);
    }

    @Test
    void evictsSmallerOldSessionForLargerOne() {
        FetchSession small = created(2, NOW);
        FetchSession large = created(9, NOW);
        use(small, LATER);
        use(large, LATER);

        assertThat(create(2, LATER)).isNull();
        assertThat(create(3, LATER)).isNotNull();
        assertThat(sessions.session(small.id())).isNull();
        assertThat(sessions.session(large.id())).isSameAs(large);
    }

    @Test
    void limitsPartitionsOfNewSession() {
        assertThat(create(0, NOW)).isNotNull();
        assertThat(create(FetchSessions.PARTITIONS_MAX + 1, NOW)).isNull();
    }

    @Test
    void replacesStaleSessionsWhenTheirBudgetIsFull() {
        var budget = new StateBudget(StateKind.FETCH_SESSIONS, 13_000);
        sessions = new FetchSessions(100, budget);
        created(15, NOW);
        created(15, NOW);

        assertThat(create(30, NOW)).isNull();
        assertThat(budget.limitedCount()).isEqualTo(1);
        FetchSession large = created(30, LATER);
        assertThat(sessions.size()).isEqualTo(1);
        assertThat(budget.usedBytes()).isEqualTo(large.heapBytes());
    }

    @Test
    void endsASessionThatOutgrowsTheBudget() {
        var budget = new StateBudget(StateKind.FETCH_SESSIONS, 10_000);
        sessions = new FetchSessions(100, budget);
        FetchSession session = created(1, NOW);

        Errors error = Errors.NONE;
        for (int epoch = 1; epoch < 100 && error == Errors.NONE; epoch++) {
            error = sessions.update(session, FetchRequests.of("new", epoch, 0).setSessionEpoch(epoch), false, NOW);
        }

        assertThat(error).isEqualTo(Errors.FETCH_SESSION_ID_NOT_FOUND);
        assertThat(session.size()).isGreaterThan(30);
        assertThat(sessions.session(session.id())).isNull();
        assertThat(budget.usedBytes()).isZero();
    }

    @Test
    void epochsWrapAroundToOne() {
        assertThat(FetchSession.nextEpoch(1)).isEqualTo(2);
        assertThat(FetchSession.nextEpoch(Integer.MAX_VALUE)).isEqualTo(1);
    }

    @Test
    void wrongEpochLeavesSessionUnchanged() {
        FetchSession session = created(1, NOW);

        assertThat(session.update(FetchRequests.of("new", 0, 0).setSessionEpoch(2), false, NOW))
                .isEqualTo(Errors.INVALID_FETCH_SESSION_EPOCH);
        assertThat(session.update(FetchRequests.of("new", 0, 0).setSessionEpoch(1), true, NOW))
                .isEqualTo(Errors.FETCH_SESSION_TOPIC_ID_ERROR);
        assertThat(session.size()).isEqualTo(1);
        assertThat(session.update(FetchRequests.of("new", 0, 0).setSessionEpoch(1), false, NOW))
                .isEqualTo(Errors.NONE);
        assertThat(session.size()).isEqualTo(2);
    }

    private static void use(FetchSession session, long nowMs) {
        assertThat(session.update(FetchRequests.request().setSessionEpoch(1), false, nowMs))
                .isEqualTo(Errors.NONE);
    }

    private FetchSession created(int partitions, long nowMs) {
        return Objects.requireNonNull(create(partitions, nowMs));
    }

    private @Nullable FetchSession create(int partitions, long nowMs) {
        List<FetchedPartition> fetched = new ArrayList<>();
        for (int i = 0; i < partitions; i++) {
            fetched.add(new FetchedPartition(new FetchTopic().setTopic("t"), new FetchPartition().setPartition(i)));
        }
        return sessions.create(fetched, false, nowMs);
    }
}
