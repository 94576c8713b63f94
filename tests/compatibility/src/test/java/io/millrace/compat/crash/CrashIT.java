package io.millrace.compat.crash;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.BrokerUnderTest;
import io.millrace.compat.JavaClients;
import io.millrace.compat.Seed;
import io.millrace.compat.StartedBroker;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Kills a single broker repeatedly under load. {@code -Dcompat.crash.rounds} sets the number of kills, and
 * {@code -Dcompat.crash.seconds} limits the time. Without both, the limit is that of {@code -Dcompat.campaign.seconds}.
 */
final class CrashIT {
    private static final int PARTITIONS = 4;
    private static final int ROUNDS =
            Integer.getInteger("compat.crash.rounds", BrokerUnderTest.isApacheKafka() ? 10 : 100);
    private static final int DEFAULT_SECONDS =
            System.getProperty("compat.crash.rounds") == null ? Integer.getInteger("compat.campaign.seconds", 90) : 600;
    private static final long DURATION_MAX_NANOS =
            TimeUnit.SECONDS.toNanos(Integer.getInteger("compat.crash.seconds", DEFAULT_SECONDS));

    private final Random random = Seed.newRandom("CrashIT");

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void acknowledgedRecordsAreStoredOnceAndInOrderAfterEachKill() {
        var broker = StartedBroker.start("CrashIT", Map.of("group.initial.rebalance.delay.ms", "0"));
        var clients = new JavaClients(broker.bootstrap());
        var topic = clients.createTopic("crash", PARTITIONS, Map.of("segment.bytes", "1048576"));
        var group = BrokerUnderTest.unique("crash");
        var verifier = new LogVerifier(clients, topic, PARTITIONS);
        long end = System.nanoTime() + DURATION_MAX_NANOS;
        int rounds = 0;
        try (var load = new ClientLoad(clients, topic, PARTITIONS, group)) {
            load.start(random);
            for (; rounds < ROUNDS && System.nanoTime() < end; rounds++) {
                killAtRandomMoment(broker);
                broker.startAgain();
                verifier.verifyNewRecords(load.acknowledged());
                CommittedOffsets.assertNotLost(clients, topic, group, load.committed());
                assertThat(load.failures()).isEmpty();
            }
            load.finish();
            verifier.verifyNewRecords(load.acknowledged());
            verifier.assertUnchanged();
            assertThat(load.failures()).isEmpty();
        } finally {
            broker.killIfAlive();
        }
        System.out.println("CrashIT: " + rounds + " kills, " + verifier.recordsSeen() + " records, none lost");
        broker.close();
    }

    /** Kills the broker at a random moment, and sometimes again while it is starting. */
    private void killAtRandomMoment(StartedBroker broker) {
        pause(random.nextInt(600));
        broker.kill();
        if (random.nextInt(5) == 0) {
            broker.launch();
            pause(random.nextInt(300));
            broker.kill();
        }
    }

    private static void pause(int ms) {
        LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(ms));
    }
}
