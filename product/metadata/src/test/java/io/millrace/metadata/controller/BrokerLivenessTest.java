package io.millrace.metadata.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.BrokerState;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.FeatureLevelRange;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.ChangeBrokerState;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataCommand.CreateTopic;
import io.millrace.metadata.MetadataCommand.MarkDirectoriesOffline;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.metadata.MetadataCommand.UnregisterBroker;
import io.millrace.metadata.MetadataLog.Applied;
import io.millrace.metadata.RandomCommands;
import io.millrace.metadata.command.CommandProcessor;
import io.millrace.metadata.controller.BrokerLiveness.Heartbeat;
import io.millrace.metadata.controller.BrokerLiveness.HeartbeatResponse;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BrokerLivenessTest {
    private static final long SESSION = 9_000;

    private final BrokerLiveness liveness = new BrokerLiveness(SESSION);
    private ClusterImage image = ClusterImage.EMPTY;

    BrokerLivenessTest() {
        apply(new CreateCluster(new Uuid(1, 1), FeatureLevel.LATEST));
        apply(new RegisterBroker(RandomCommands.broker(0, null, false)));
        apply(new RegisterBroker(RandomCommands.broker(1, null, true)));
        liveness.reset(image, 0);
    }

    private void apply(MetadataCommand command) {
        Applied applied = CommandProcessor.apply(image, command);
        assertThat(applied.result()).isNotInstanceOf(CommandResult.Refused.class);
        image = applied.image();
    }

    private BrokerRegistration broker(int id) {
        return Objects.requireNonNull(image.brokers().get(id));
    }

    private HeartbeatResponse heartbeat(int id, long version, long now, boolean wantShutdown) {
        HeartbeatResponse response = liveness.heartbeat(
                new Heartbeat(id, broker(id).epoch(), version, false, wantShutdown, List.of(), 0), image, now);
        response.commands().forEach(this::apply);
        return response;
    }

    /** Registers an unfenced broker, with a new epoch. */
    private void register(int id) {
        apply(new RegisterBroker(RandomCommands.broker(id, null, false)));
    }

    private void changeState(int id, BrokerState state) {
        apply(new ChangeBrokerState(id, broker(id).epoch(), state));
    }

    private boolean mayShutDown(int id, long now) {
        return heartbeat(id, image.version(), now, true).shouldShutDown();
    }

    private void check(long now) {
        liveness.fenceExpired(image, now).forEach(this::apply);
    }

    @Test
    void checksMayPauseOnlyWhileNoBrokerCanBecomeOverdue() {
        assertThat(liveness.nanosUntilOverdue(image, 0)).isEqualTo(SESSION / 8);
        assertThat(liveness.nanosUntilOverdue(image, SESSION / 2 - 100)).isEqualTo(100);
        assertThat(liveness.nanosUntilOverdue(image, SESSION / 2)).isZero();

        heartbeat(0, image.version(), SESSION / 2, false);
        assertThat(liveness.nanosUntilOverdue(image, SESSION / 2)).isEqualTo(SESSION / 8);

        liveness.setRefusedSince(Map.of(0, SESSION / 2));
        assertThat(liveness.nanosUntilOverdue(image, SESSION / 2)).isZero();
    }

    /** Checks as often as the controller does. */
    private void checkUntil(long from, long to) {
        for (long now = from; now <= to; now += SESSION / 9) {
            check(now);
        }
    }

    @Test
    void fencesABrokerEarlyWhenItsAddressRefusesConnections() {
        heartbeat(0, 5, 1_000, false);
        heartbeat(1, broker(1).epoch(), 1_000, false);
        liveness.setRefusedSince(Map.of(1, 1_200L));
        check(1_400);
        assertThat(broker(1).state()).isEqualTo(BrokerState.UNFENCED);
        check(1_500);
        assertThat(broker(1).state()).isEqualTo(BrokerState.FENCED);
        assertThat(broker(0).state()).isEqualTo(BrokerState.UNFENCED);
        assertThat(liveness.mayRegister(1, new Uuid(9, 9), image, 1_500)).isEqualTo(Errors.NONE);
    }

    @Test
    void fencesObserversThatCannotBeReachedUnlessTheyAreHalfOfTheBrokers() {
        apply(new RegisterBroker(RandomCommands.broker(2, null, false)));
        liveness.setUnreachable(Set.of(1, 2), image);
        assertThat(heartbeat(2, broker(2).epoch(), 100, false).fenced()).isFalse();

        liveness.setUnreachable(Set.of(2), image);
        assertThat(heartbeat(2, broker(2).epoch(), 200, false).fenced()).isTrue();
        assertThat(heartbeat(2, broker(2).epoch(), 300, false).fenced()).isTrue();

        liveness.setUnreachable(Set.of(), image);
        assertThat(heartbeat(2, broker(2).epoch(), 400, false).fenced()).isFalse();
    }

    @Test
    void keepsAnUnreachableBrokerThatSendsHeartbeats() {
        liveness.setRefusedSince(Map.of(1, 100L));
        for (long now = 500; now < 3 * SESSION; now += 2_000) {
            heartbeat(0, 5, now, false);
            heartbeat(1, broker(1).epoch(), now, false);
            checkUntil(now + 1, now + 2_000);
            assertThat(broker(1).state()).isEqualTo(BrokerState.UNFENCED);
        }
    }

    @Test
    void waitsForNoHeartbeatOfAFormerControllerThatRefusesConnections() {
        heartbeat(0, 5, 100, false);
        heartbeat(1, broker(1).epoch(), 100, false);
        liveness.setFormerController(broker(1));
        liveness.reset(image, 1_000);
        liveness.setRefusedSince(Map.of(0, 800L, 1, 800L));
        check(1_300);
        assertThat(broker(1).state()).isEqualTo(BrokerState.FENCED);
        assertThat(broker(0).state()).isEqualTo(BrokerState.UNFENCED);
    }

    @Test
    void waitsForAFirstHeartbeatBeforeItFencesEarly() {
        heartbeat(1, broker(1).epoch(), 100, false);
        liveness.reset(image, 1_000);
        liveness.setRefusedSince(Map.of(1, 900L));
        checkUntil(1_000, 1_900);
        assertThat(broker(1).state()).isEqualTo(BrokerState.UNFENCED);
        check(2_000);
        assertThat(broker(1).state()).isEqualTo(BrokerState.FENCED);
    }

    @Test
    void unfencesABrokerThatHasAppliedItsRegistration() {
        assertThat(heartbeat(1, broker(1).epoch() - 1, 1, false))
                .isEqualTo(new HeartbeatResponse(Errors.NONE, false, true, false, List.of()));
        HeartbeatResponse unfenced = heartbeat(1, broker(1).epoch(), 2, false);
        assertThat(unfenced.caughtUp()).isTrue();
        assertThat(unfenced.fenced()).isFalse();
        assertThat(broker(1).state()).isEqualTo(BrokerState.UNFENCED);
    }

    @Test
    void fencesABrokerOnRequestUnlessItIsTheLastActiveOne() {
        Heartbeat notReady = new Heartbeat(1, broker(1).epoch(), image.version(), true, false, List.of(), 0);
        assertThat(liveness.heartbeat(notReady, image, 1).commands()).isEmpty();
        Heartbeat wantsFence = new Heartbeat(0, broker(0).epoch(), image.version(), true, false, List.of(), 0);
        assertThat(liveness.heartbeat(wantsFence, image, 1).fenced()).isFalse();
        assertThat(heartbeat(1, broker(1).epoch(), 1, false).fenced()).isFalse();
        assertThat(liveness.heartbeat(wantsFence, image, 1).commands())
                .containsExactly(new ChangeBrokerState(0, broker(0).epoch(), BrokerState.FENCED));
    }

    @Test
    void fencesABrokerWhenItsSessionExpires() {
        heartbeat(1, image.version(), 5_000, false);
        checkUntil(0, SESSION - 1);
        assertThat(broker(0).fenced()).isFalse();
        check(SESSION);
        assertThat(broker(0).fenced()).isTrue();
        assertThat(broker(1).fenced()).isFalse();
    }

    @Test
    void startsNewSessionsAfterTheControllerWasSuspended() {
        checkUntil(0, SESSION - 1);
        assertThat(liveness.fenceExpired(image, 10 * SESSION)).isEmpty();
        checkUntil(10 * SESSION, 11 * SESSION - 1);
        assertThat(broker(0).fenced()).isFalse();
        check(11 * SESSION);
        assertThat(broker(0).fenced()).isTrue();
    }

    @Test
    void startsNewSessionsOnANewController() {
        checkUntil(0, SESSION - 1_000);
        liveness.reset(image, SESSION - 1_000);
        checkUntil(SESSION - 1_000, 2 * SESSION - 1_001);
        assertThat(broker(0).fenced()).isFalse();
    }

    @Test
    void rejectsHeartbeatsOfEarlierRegistrations() {
        Heartbeat stale = new Heartbeat(0, broker(0).epoch() - 1, image.version(), false, false, List.of(), 0);
        assertThat(liveness.heartbeat(stale, image, 1).error()).isEqualTo(Errors.STALE_BROKER_EPOCH);
        Heartbeat unknown = new Heartbeat(5, 1, image.version(), false, false, List.of(), 0);
        assertThat(liveness.heartbeat(unknown, image, 1).error()).isEqualTo(Errors.STALE_BROKER_EPOCH);
    }

    @Test
    void allowsShutdownWhenAllBrokersHaveAppliedTheNewLeaders() {
        heartbeat(1, image.version(), 1, false);
        apply(new CreateTopic("t", new Uuid(2, 2), List.of(List.of(0, 1)), Map.of()));
        long before = image.version();
        assertThat(heartbeat(0, image.version(), 2, true).shouldShutDown()).isFalse();
        assertThat(broker(0).state()).isEqualTo(BrokerState.CONTROLLED_SHUTDOWN);
        assertThat(image.topic("t").orElseThrow().partitions().getFirst().leader())
                .isEqualTo(1);
        heartbeat(1, before, 3, false);
        assertThat(heartbeat(0, image.version(), 4, true).shouldShutDown())
                .as("broker 1 has not applied the new leader")
                .isFalse();
        heartbeat(1, image.version(), 5, false);
        HeartbeatResponse last = heartbeat(0, image.version(), 6, true);
        assertThat(last.shouldShutDown()).isTrue();
        assertThat(last.fenced()).isTrue();
        assertThat(broker(0).fenced()).isTrue();
        assertThat(heartbeat(0, image.version(), 7, true).shouldShutDown())
                .as("repeated request")
                .isTrue();
    }

    @Test
    void ignoresExpiredBrokersDuringAControlledShutdown() {
        heartbeat(1, 0, 1, false);
        heartbeat(1, image.version(), 2, false);
        heartbeat(0, image.version(), 3, true);
        assertThat(heartbeat(0, image.version(), 4, true).shouldShutDown()).isFalse();
        assertThat(heartbeat(0, image.version(), 2 + SESSION, true).shouldShutDown())
                .isTrue();
    }

    @Test
    void rejectsASecondBrokerWithTheSameIdUntilTheFirstExpires() {
        heartbeat(0, image.version(), 100, false);
        Uuid other = new Uuid(7, 7);
        assertThat(liveness.mayRegister(0, other, image, 101)).isEqualTo(Errors.DUPLICATE_BROKER_REGISTRATION);
        assertThat(liveness.mayRegister(0, broker(0).incarnation(), image, 101)).isEqualTo(Errors.NONE);
        assertThat(liveness.mayRegister(0, other, image, 100 + SESSION)).isEqualTo(Errors.NONE);
        assertThat(liveness.mayRegister(1, other, image, 101)).as("fenced").isEqualTo(Errors.NONE);
        assertThat(liveness.mayRegister(9, other, image, 101)).isEqualTo(Errors.NONE);
    }

    @Test
    void reportsFailedDirectoriesOnce() {
        Uuid one = new Uuid(8, 1);
        Uuid two = new Uuid(8, 2);
        apply(new RegisterBroker(new BrokerRegistration(
                0,
                new Uuid(3, 3),
                0,
                List.of(),
                null,
                FeatureLevelRange.KNOWN,
                List.of(one, two),
                BrokerState.UNFENCED)));
        Heartbeat failed =
                new Heartbeat(0, broker(0).epoch(), image.version(), false, false, List.of(two, new Uuid(9, 9)), 0);
        List<MetadataCommand> commands = liveness.heartbeat(failed, image, 1).commands();
        assertThat(commands)
                .containsExactly(new MarkDirectoriesOffline(0, broker(0).epoch(), List.of(two)));
        commands.forEach(this::apply);
        assertThat(liveness.heartbeat(failed, image, 2).commands()).isEmpty();

        Heartbeat allFailed = new Heartbeat(0, broker(0).epoch(), image.version(), false, false, List.of(one, two), 0);
        assertThat(liveness.heartbeat(allFailed, image, 3).commands())
                .as("the broker stops by itself after its last directory has failed")
                .isEmpty();
    }

    @Test
    void reportsOverdueHeartbeatsAfterHalfASessionOrTwoIntervals() {
        heartbeat(0, 5, 1_000, false);

        assertThat(liveness.overdue(image, 2_000, 5_400)).isEmpty();
        assertThat(liveness.overdue(image, 2_000, 5_500)).containsExactly(0);
        assertThat(liveness.overdue(image, 3_000, 6_900)).isEmpty();
        assertThat(liveness.overdue(image, 8_000, 9_000))
                .as("before the session expires")
                .containsExactly(0);
    }

    @Test
    void waitsLongerForTheFirstHeartbeatAndNeverForAFencedBroker() {
        assertThat(liveness.overdue(image, 2_000, 7_900)).isEmpty();
        assertThat(liveness.overdue(image, 2_000, 8_000)).containsExactly(0);
    }

    @Test
    void doesNotFenceABrokerWhoseSessionWasExtended() {
        checkUntil(0, 8_000);
        liveness.extendSessions(Set.of(0), 8_000);

        checkUntil(8_000, 16_000);
        assertThat(broker(0).state()).isEqualTo(BrokerState.UNFENCED);
        check(17_000);
        assertThat(broker(0).state()).isEqualTo(BrokerState.FENCED);
    }

    @Test
    void keepsAnUnreachableBrokerThatIsOneOfTwo() {
        liveness.setUnreachable(Set.of(1), image);

        assertThat(heartbeat(1, image.version(), 1, false).fenced()).isFalse();
    }

    @Test
    void keepsABrokerFencedThatIsShuttingDown() {
        assertThat(heartbeat(1, image.version(), 1, true))
                .isEqualTo(new HeartbeatResponse(Errors.NONE, true, true, true, List.of()));
    }

    /** Leaves broker 0 in controlled shutdown, waiting for broker 1 to apply the current image. */
    private void beginShutdown(long now) {
        heartbeat(1, image.version(), now, false);
        assertThat(mayShutDown(0, now)).isFalse();
        assertThat(mayShutDown(0, now)).isFalse();
        assertThat(broker(0).state()).isEqualTo(BrokerState.CONTROLLED_SHUTDOWN);
    }

    @Test
    void doesNotDelayAShutdownForLaterMetadataChanges() {
        beginShutdown(1);
        heartbeat(1, image.version(), 2, false);
        apply(new CreateTopic("t", new Uuid(2, 2), List.of(List.of(1)), Map.of()));

        assertThat(mayShutDown(0, 3)).isTrue();
    }

    @Test
    void waitsForTheOtherBrokersAgainInASecondShutdown() {
        beginShutdown(1);
        heartbeat(1, image.version(), 2, false);
        assertThat(mayShutDown(0, 3)).isTrue();

        register(0);
        beginShutdown(4);
    }

    /** The broker may have restarted and begun another shutdown under the controller in between. */
    @Test
    void waitsForTheCurrentImageInAShutdownAfterAControllerChange() {
        beginShutdown(1);
        long firstShutdown = image.version();
        register(0);
        changeState(0, BrokerState.CONTROLLED_SHUTDOWN);
        liveness.reset(image, 2);

        heartbeat(1, firstShutdown, 3, false);
        assertThat(mayShutDown(0, 4)).isFalse();
    }

    @Test
    void doesNotDelayAShutdownForFencedBrokersOrThoseWithoutASession() {
        register(2);
        heartbeat(1, 0, 1, false);

        assertThat(mayShutDown(0, 2)).isFalse();
        assertThat(mayShutDown(0, 3)).isTrue();
    }

    @Test
    void forgetsTheSessionOfARemovedBrokerAfterAControllerChange() {
        apply(new UnregisterBroker(1));
        liveness.reset(image, SESSION);
        register(1);

        assertThat(liveness.overdue(image, 2_000, SESSION)).isEmpty();
    }

    @Test
    void doesNotTakeAPauseOfHalfASessionForASuspension() {
        check(SESSION / 2);
        check(SESSION);

        assertThat(broker(0).fenced()).isTrue();
    }

    @Test
    void startsASessionAtTheFirstCheckAfterARegistration() {
        checkUntil(0, 4_000);
        register(0);
        register(2);

        checkUntil(5_000, 4_000 + SESSION);
        assertThat(List.of(broker(0), broker(2))).noneMatch(BrokerRegistration::fenced);
        check(5_000 + SESSION);
        assertThat(List.of(broker(0), broker(2))).allMatch(BrokerRegistration::fenced);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void checksAtOnceAfterARegistration(int id) {
        register(id);

        assertThat(liveness.nanosUntilOverdue(image, 0)).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void acceptsAnotherProcessWhileARegistrationHasNoSession(int id) {
        register(id);

        assertThat(liveness.mayRegister(id, new Uuid(7, 7), image, 1)).isEqualTo(Errors.NONE);
    }

    @Test
    void fencesTheBrokerWithTheOldestHeartbeatFirstAndNoBrokerTwice() {
        register(2);
        register(3);
        heartbeat(2, image.version(), 100, false);
        heartbeat(0, image.version(), 200, false);
        heartbeat(3, image.version(), 300, false);
        checkUntil(1_000, SESSION);

        assertThat(liveness.fenceExpired(image, SESSION + 300))
                .extracting(ChangeBrokerState::brokerId)
                .containsExactly(2, 0, 3);
    }

    @Test
    void fencesEarlyOnlyIfConnectionsWereFirstRefusedAfterTheLastHeartbeat() {
        heartbeat(0, image.version(), 1_000, false);
        liveness.setRefusedSince(Map.of(0, 1_000L));
        check(1_001 + SESSION / 40);
        assertThat(broker(0).fenced()).isFalse();

        liveness.setRefusedSince(Map.of(0, 1_001L));
        check(1_001 + SESSION / 40);
        assertThat(broker(0).fenced()).isTrue();
    }
}
