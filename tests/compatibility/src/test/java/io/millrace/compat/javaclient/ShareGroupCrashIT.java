package io.millrace.compat.javaclient;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.millrace.compat.BrokerUnderTest;
import io.millrace.compat.JavaClients;
import io.millrace.compat.Seed;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A share group whose broker is killed at random times while its members accept records. */
class ShareGroupCrashIT {
    private static final int KILLS = 5;
    private static final int RECORDS_PER_KILL = 500;

    @RegisterExtension
    static final BrokerUnderTest BROKER = BrokerUnderTest.withDefaults();

    private final JavaClients clients = new JavaClients(BROKER.bootstrap());
    private final Random random = Seed.newRandom("ShareGroupCrashIT");

    @Test
    void confirmedRecordsDoNotComeBackAndAllRecordsAreDelivered() {
        // Each kill ends a delivery without a result, so it must not exhaust the limit.
        var share = ShareConsumers.create(clients, Map.of("share.delivery.count.limit", "10"));

        try (var members = new AcceptingMembers(share, 2)) {
            for (int kill = 0; kill < KILLS; kill++) {
                members.produceWithFault(RECORDS_PER_KILL, () -> {
                    LockSupport.parkNanos(MILLISECONDS.toNanos(1 + random.nextInt(20)));
                    BROKER.broker().kill();
                    BROKER.broker().startAgain();
                });
            }
            members.produce(RECORDS_PER_KILL);
            members.assertAllDeliveredAndNoneAcceptedTwice();
        }
    }
}
