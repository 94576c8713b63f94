package io.millrace.compat.exactlyonce;

import io.millrace.compat.StartedBroker;
import io.millrace.compat.StartedCluster;
import io.millrace.compat.StartedProgram;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

/**
 * Kills, freezes and restarts client processes and brokers at random moments while records are processed. Each round injects every kind
 * of fault once, in random order. After half of the faults, the campaign waits until all results are there.
 */
record FaultCampaign(StartedCluster cluster, ClientProcesses clients, ExactlyOnceVerifier verifier, Random random) {
    private static final long DURATION_NANOS =
            TimeUnit.SECONDS.toNanos(Integer.getInteger("compat.exactlyonce.seconds", 0));

    private static final Duration RECOVERY_TIMEOUT = Duration.ofMinutes(4);

    private interface Fault {
        void inject(FaultCampaign campaign, StartedProgram client, StartedBroker broker);
    }

    private record Kind(String name, Fault fault) {}

    private static final List<Kind> KINDS = List.of(
            new Kind("client killed", (campaign, client, broker) -> {
                client.kill();
                campaign.processFor(1_000);
                client.start();
            }),
            new Kind("client frozen", (campaign, client, broker) -> {
                client.pause();
                campaign.processFor(2 * ClientProcesses.SESSION_MS);
                client.resume();
            }),
            new Kind("client restarted", (campaign, client, broker) -> {
                client.stop();
                client.start();
            }),
            new Kind("broker killed", (campaign, client, broker) -> {
                broker.kill();
                campaign.readFor(1_000);
                broker.startAgain();
            }),
            new Kind("all brokers killed", (campaign, client, broker) -> {
                var brokers = campaign.cluster().brokers();
                brokers.forEach(StartedBroker::kill);
                brokers.forEach(StartedBroker::launch);
                brokers.forEach(StartedBroker::awaitReady);
            }),
            new Kind("broker frozen", (campaign, client, broker) -> {
                broker.pause();
                campaign.readFor(2 * ClientProcesses.SESSION_MS);
                broker.resume();
            }),
            new Kind("broker restarted", (campaign, client, broker) -> {
                broker.stop();
                broker.startAgain();
            }));

    /** Returns when every input has its result. */
    void run() {
        verifier.processFor(1);
        verifier.awaitResults(1, RECOVERY_TIMEOUT);
        int faults = 0;
        long end = System.nanoTime() + DURATION_NANOS;
        do {
            var kinds = new ArrayList<>(KINDS);
            Collections.shuffle(kinds, random);
            for (var kind : kinds) {
                processFor(1_500);
                inject(kind);
                faults++;
            }
        } while (System.nanoTime() < end);
        verifier.awaitAllResults(RECOVERY_TIMEOUT);
        System.out.println(verifier.sent() + " inputs with one result each, after " + faults + " faults");
    }

    private void inject(Kind kind) {
        int client = random.nextInt(clients.count());
        int broker = random.nextInt(cluster.size());
        kind.fault().inject(this, clients.get(client), cluster.broker(broker));
        var message = kind.name() + " (" + client + ", " + broker + ")";
        long faultEnd = System.nanoTime();
        if (random.nextBoolean()) {
            verifier.awaitAllResults(RECOVERY_TIMEOUT);
            message += ", recovered " + (System.nanoTime() - faultEnd) / 1_000_000 + " ms later";
        }
        System.out.println(message);
    }

    private void readFor(int maxMs) {
        verifier.readFor(random.nextInt(maxMs));
    }

    private void processFor(int maxMs) {
        verifier.processFor(random.nextInt(maxMs));
    }
}
