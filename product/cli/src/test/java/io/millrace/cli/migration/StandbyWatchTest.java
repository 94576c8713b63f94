package io.millrace.cli.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.standby.PromoteStandbyCall.Request;
import io.millrace.api.standby.StandbyStatus;
import io.millrace.api.standby.StandbyStatus.Peer;
import io.millrace.api.standby.StandbyStatus.Refusal;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class StandbyWatchTest {
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private final AtomicLong sleptMs = new AtomicLong();

    /** @param bySecond gives the status at each time */
    private StandbyWatch watch(LongFunction<StandbyStatus> bySecond) {
        return new StandbyWatch(() -> bySecond.apply(sleptMs.get() / 1_000), _ -> {}, sleptMs::get, sleptMs::addAndGet);
    }

    private static StandbyStatus standby(String state, Refusal... refusals) {
        StandbyStatus none = StandbyStatus.NO_STANDBY;
        return new StandbyStatus(
                state,
                "id",
                "east:9092",
                none.selection(),
                0,
                "",
                false,
                false,
                List.of(),
                List.of(),
                "",
                List.of(refusals),
                none.peer());
    }

    private static StandbyStatus promoted(String peer) {
        return StandbyStatus.ofPrimary(new Peer(peer, "east:9092", "The reason."));
    }

    private static StandbyStatus followingWith(String stateOfTopic) {
        return standby(StandbyStatus.FOLLOWING)
                .with(List.of(new StandbyStatus.Topic("orders", stateOfTopic, 0, 0, "", "")), List.of());
    }

    @Test
    void namesATopicThatStopsAfterALongComparison() {
        var watch = watch(second -> second < 20
                ? standby(StandbyStatus.STARTING)
                : followingWith(second < 40 ? StandbyStatus.READ_ONLY : StandbyStatus.STOPPED));

        assertThat(watch.awaitComparison(LIMIT).stoppedTopics())
                .extracting(StandbyStatus.Topic::name)
                .containsExactly("orders");
    }

    @Test
    void doesNotNameAStopThatTheNextComparisonEnds() {
        var watch = watch(second -> followingWith(second < 5 ? StandbyStatus.STOPPED : StandbyStatus.FOLLOWING));

        assertThat(watch.awaitComparison(LIMIT).stoppedTopics()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {StandbyStatus.STARTING, StandbyStatus.STOPPED})
    void failsIfTheLinkDoesNotCompareTheTopics(String state) {
        assertThatThrownBy(() -> watch(_ -> standby(state)).awaitComparison(LIMIT))
                .hasMessageContainingAll("The link is saved", "repeat this command");
    }

    @Test
    void waitsOnlyForRefusalsThatEndByThemselves() {
        var request = new Request(false);
        var catchingUp = new Refusal(false, true, "Behind.");
        var stopped = new Refusal(false, false, "Stopped.");

        assertThat(watch(_ -> standby(StandbyStatus.FOLLOWING, catchingUp, stopped))
                        .awaitReady(request)
                        .refusals())
                .hasSize(2);
        assertThat(sleptMs).hasValue(0);
        assertThat(watch(second -> second < 5
                                ? standby(StandbyStatus.FOLLOWING, catchingUp)
                                : standby(StandbyStatus.FOLLOWING))
                        .awaitReady(request)
                        .refusals())
                .isEmpty();
    }

    @Test
    void waitsForALongPromotionThatABrokerShowsLate() {
        watch(second -> second > 600
                        ? StandbyStatus.NO_STANDBY
                        : standby(second % 100 < 5 ? StandbyStatus.FOLLOWING : StandbyStatus.PROMOTING))
                .awaitEnd();

        assertThat(sleptMs).hasValueGreaterThan(600_000);
    }

    @Test
    void failsIfThePromotionIsAbandoned() {
        var watch = watch(second -> standby(second < 3 ? StandbyStatus.PROMOTING : StandbyStatus.FOLLOWING));

        assertThatThrownBy(watch::awaitEnd).hasMessageContaining("abandoned");
    }

    @Test
    void waitsUntilTheFormerPrimaryFollows() {
        assertThat(watch(second -> promoted(second < 50 ? Peer.WAITING : Peer.FOLLOWS))
                        .awaitFollower(LIMIT))
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {Peer.WAITING, Peer.STOPPED, Peer.READ_ONLY, Peer.PRIMARY})
    void failsIfTheFormerPrimaryDoesNotFollow(String state) {
        assertThatThrownBy(() -> watch(_ -> promoted(state)).awaitFollower(LIMIT))
                .hasMessageContainingAll("is promoted", "no working standby", "east:9092", "The reason.");
    }
}
