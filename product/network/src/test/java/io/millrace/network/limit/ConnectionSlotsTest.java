package io.millrace.network.limit;

import static io.millrace.security.admission.ConnectionShares.ADMINISTRATOR_CONNECTIONS;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.network.limit.ConnectionSlots.Slot;
import io.millrace.security.admission.Requester;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Users at one address compete for 20 connections. */
class ConnectionSlotsTest {
    private static final int LIMIT = 20;
    private static final Requester ADMIN = new Requester("admin", true);
    private static final Requester ANN = new Requester("ann", false);
    private static final Requester BOB = new Requester("bob", false);
    private static final Requester CAT = new Requester("cat", false);

    private final ConnectionCounts counts = new ConnectionCounts(new ConnectionQuota(LIMIT, 1_000));
    private final ConnectionSlots slots = new ConnectionSlots(counts);
    private final List<String> events = new ArrayList<>();
    private int connections;

    /** Earlier connections have been idle for longer. */
    private Slot accept(String listener) {
        int number = connections++;
        var slot = new Slot(
                listener, InetAddress.getLoopbackAddress(), () -> events.add("closed " + number), () -> -number);
        assertThat(slots.tryAdd(slot)).isTrue();
        return slot;
    }

    private Slot connect(String listener, Requester user) {
        Slot slot = accept(listener);
        slots.setOwner(slot, user);
        slots.tryServe(slot, () -> events.add("resumed " + user.name()));
        return slot;
    }

    /** Returns how many are served. */
    private long connect(String listener, Requester user, int count) {
        return Stream.generate(() -> connect(listener, user)).limit(count).toList().stream()
                .filter(Slot::isClient)
                .count();
    }

    @Test
    void userWithAllConnectionsLosesItsIdlestUntilItHasHalf() {
        assertThat(connect("A", ANN, LIMIT + 1)).isEqualTo(LIMIT);

        assertThat(connect("A", BOB).isClient()).isTrue();

        assertThat(events).containsExactly("closed 0");
        assertThat(connect("A", BOB, 15)).isEqualTo(LIMIT / 2 - 1);
        assertThat(counts.total()).isEqualTo(LIMIT);
    }

    @Test
    void administratorGetsAFewConnectionsWhereUsersWait() {
        connect("A", ANN, LIMIT / 2);
        connect("A", BOB, LIMIT / 2);
        assertThat(connect("A", CAT).isClient()).isFalse();

        assertThat(connect("A", ADMIN, LIMIT)).isEqualTo(ADMINISTRATOR_CONNECTIONS);
        assertThat(counts.total()).isEqualTo(LIMIT);
    }

    @Test
    void connectionsWithoutALoginYieldAsOneUser() {
        for (int i = 0; i < 5 * LIMIT; i++) {
            accept("A");
        }

        assertThat(connect("A", ANN, LIMIT)).isEqualTo(LIMIT / 2);
        assertThat(connect("A", ADMIN).isClient()).isTrue();
    }

    @Test
    void freePlaceGoesToTheUserWithTheFewest() {
        Slot first = connect("A", ANN);
        connect("A", ANN, LIMIT / 2 - 1);
        connect("A", BOB, LIMIT / 2 + 1);
        connect("A", CAT);

        slots.remove(first);

        assertThat(events).containsExactly("resumed cat");
    }

    @Test
    void fullListenerYieldsItsOwnConnectionsAndAClosedOneNone() {
        counts.updateQuota(new ConnectionQuota(LIMIT, Map.of("B", 2), 1_000, Map.of(), AcceptLimits.NONE));
        connect("A", BOB, 10);
        connect("B", ANN, 2);

        assertThat(connect("B", ADMIN).isClient()).isTrue();
        assertThat(events).containsExactly("closed 10");

        counts.updateQuota(new ConnectionQuota(LIMIT, Map.of("B", 0), 1_000, Map.of(), AcceptLimits.NONE));
        assertThat(connect("B", ADMIN).isClient()).isFalse();
    }

    @Test
    void firstListenerTakesFromOthersExceptFromAnAdministratorAndForAMajority() {
        counts.addListener("A");
        counts.addListener("B");
        connect("B", ADMIN);
        connect("B", BOB, 9);
        connect("B", CAT, 10);

        assertThat(connect("A", ANN, LIMIT)).isEqualTo(LIMIT / 2 + 1);

        assertThat(events).startsWith("closed 1").doesNotContain("closed 0");
        assertThat(counts.total()).isEqualTo(LIMIT);
    }
}
