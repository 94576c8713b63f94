package io.millrace.security.admission;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.protocol.state.BudgetUsage;
import io.millrace.security.acl.Authorizer;
import io.millrace.security.acl.ClientAccess;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.Test;

class SharedBudgetTest {
    private static final int MB = 1 << 20;
    private static final Requester ANN = new Requester("User:ann", false);
    private static final Requester BOB = new Requester("User:bob", false);
    private static final Requester ADMIN = new Requester("User:admin", true);

    private final SharedBudget budget = new SharedBudget("memory", 48 * MB);

    private Charge charge(Requester requester) {
        return new Charge(budget, requester, 0);
    }

    private static void assertRefused(Charge charge, long bytes, int status) {
        assertThatThrownBy(() -> charge.use(bytes))
                .isInstanceOfSatisfying(
                        OverBudgetException.class,
                        e -> assertThat(e.httpStatus()).isEqualTo(status));
    }

    @Test
    void eachUserLeavesRoomForTheNext() throws Exception {
        List<Long> taken = new ArrayList<>();
        for (int user = 0; user < 4; user++) {
            var requester = new Requester("User:" + user, false);
            long room = charge(requester).room();
            taken.add(room / MB);
            charge(requester).resize(room / 2);
            charge(requester).resize(room - room / 2);
            assertRefused(charge(requester), 1, 503);
        }

        assertThat(taken).containsExactly(24L, 16L, 5L, 1L);
    }

    @Test
    void administratorHasRoomAfterUsersHaveExceededTheLimit() throws Exception {
        budget.account(ANN).take(100 * MB);

        assertRefused(charge(BOB), 1, 503);
        charge(ADMIN).use(4 * MB);
        assertRefused(charge(ADMIN), 1, 503);
    }

    @Test
    void asksForARetryOnlyIfTheRequestCanFitLater() throws Exception {
        Charge first = charge(ANN);
        first.use(20 * MB);
        Charge second = charge(ANN);

        assertRefused(second, 20 * MB, 503);
        assertRefused(second, 23 * MB, 413);
        first.close();
        second.use(22 * MB);
        assertRefused(first, MB, 503);
        second.close();
        assertThat(budget.usage()).isEqualTo(new BudgetUsage(0, 48 * MB, 0, 3));
    }

    @Test
    void bodiesWaitInOrderBehindThoseOfTheirOwnUserOnly() throws Exception {
        Charge first = charge(ANN);
        assertThat(first.reserve(5 * MB, 4)).isCompleted();
        Charge second = charge(ANN);
        var large = second.reserve(6 * MB, 4);
        var small = charge(ANN).reserve(MB / 2, 4);

        assertThat(charge(BOB).reserve(MB, 4)).isCompleted();
        charge(ANN).use(1_000);
        assertThat(large).isNotDone();
        assertThat(small).isNotDone();
        first.close();
        assertThat(large).isCompleted();
        assertThat(small).isNotDone();
        second.close();
        assertThat(small).isCompleted();
    }

    @Test
    void waiterThatLeavesTakesNothingAndDelaysNobody() {
        assertThat(charge(ANN).reserve(4 * MB, 4)).isCompleted();
        Charge gone = charge(ANN);
        var large = gone.reserve(6 * MB, 4);
        var small = charge(ANN).reserve(MB, 4);

        gone.stopWaiting();

        assertThat(large).isCompletedExceptionally();
        assertThat(small).isCompleted();
        assertThat(budget.used()).isEqualTo(5 * MB);
        assertThat(budget.hasWaiters()).isFalse();
    }

    @Test
    void freedRoomGoesToTheUserWhoHoldsLeast() {
        var turns = new SharedBudget("turns", 4);
        List<Charge> running = Stream.of(ANN, ANN, BOB, BOB)
                .map(user -> new Charge(turns, user, 0))
                .toList();
        running.forEach(turn -> assertThat(turn.reserve(1, 1)).isCompleted());
        var ann = new Charge(turns, ANN, 0).reserve(1, 1);
        var eve = new Charge(turns, new Requester("User:eve", false), 0).reserve(1, 1);

        running.getFirst().close();

        assertThat(eve).isCompleted();
        assertThat(ann).isNotDone();
    }

    @Test
    void streamsLeaveHalfOfTheShareToOtherRequests() throws Exception {
        charge(ANN).leavingHalf().use(13 * MB);

        assertRefused(charge(ANN).leavingHalf(), MB, 503);
        new Charge(budget, ANN, 4_000).leavingHalf().use(4_000);
        charge(ANN).use(10 * MB);
    }

    @Test
    void clientsWithoutANameShareByAddressOrIpv6Network() {
        Function<String, Requester> at =
                host -> Requester.of(new ClientAccess(new Authorizer(), KafkaPrincipal.ANONYMOUS, host));

        assertThat(at.apply("10.0.0.1")).isNotEqualTo(at.apply("10.0.0.2"));
        assertThat(at.apply("fd00::1")).isEqualTo(at.apply("fd00::2")).isNotEqualTo(at.apply("fd00:0:0:1::1"));
    }

    @Test
    void costOfJsonFollowsItsValuesAndNotTheTextOfItsStrings() {
        String values = "{},".repeat(1_000);

        assertThat(JsonCost.ofTree("[\"\\\\\"," + values + "0]")).isGreaterThan(50L * values.length());
        assertThat(JsonCost.ofTree("[\"\\\"" + values + "\"]")).isLessThan(7L * values.length());
    }
}
