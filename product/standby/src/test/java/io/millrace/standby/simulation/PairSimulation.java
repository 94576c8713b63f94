package io.millrace.standby.simulation;

import io.millrace.api.standby.PromoteStandbyCall;
import io.millrace.coordinator.share.StateBatch;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.ReadOnly;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.standby.PairRole;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.standby.machine.GroupProgress;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.config.TopicConfig;
import org.apache.kafka.common.errors.ApiException;
import org.jspecify.annotations.Nullable;

/** One random history of a pair: clients on both clusters, faults, and an operator who gives any command on either side at any time. */
final class PairSimulation {
    private static final int EVENTS = 1_000;
    private static final List<String> GROUPS = List.of("billing", "audit", ModelSteps.QUEUE);
    private static final Map<String, Map<String, String>> TOPICS = new TreeMap<>(Map.of(
            "t.orders",
            Map.of(),
            "t.table",
            Map.of(TopicConfig.CLEANUP_POLICY_CONFIG, TopicConfig.CLEANUP_POLICY_COMPACT),
            "t.tiered",
            Map.of(TopicConfig.REMOTE_LOG_STORAGE_ENABLE_CONFIG, "true"),
            "t.late",
            Map.of(),
            ModelSteps.DEAD_LETTERS,
            Map.of()));

    private final Random random;
    private final SimulatedPair pair;
    private final List<String> included;
    private final boolean hasOlderDisks;
    private final boolean hasEpochs;

    /** Some histories have many commands and faults, and others have the time to catch up between them. */
    private final int unrest;

    private final Map<ModelCluster, ModelDisk> olderDisks = new HashMap<>();

    /** The transaction of each of a cluster's producers. */
    private final Map<String, Long> transactions = new HashMap<>();

    private final Set<Long> refused = new HashSet<>();

    PairSimulation(long seed, PairBug bug, @Nullable List<String> trace) {
        this.random = new Random(new SplittableRandom(seed).nextLong());
        this.hasEpochs = random.nextInt(8) > 0;
        this.pair = new SimulatedPair(bug, hasEpochs ? FeatureLevel.TYPED_STATE : FeatureLevel.OLDEST, trace);
        this.included = random.nextInt(4) == 0 ? List.of("t.*") : List.of();
        this.hasOlderDisks = random.nextInt(4) == 0 || bug == PairBug.RISK_IS_NOT_MEASURED_AFTER_OLDER_DISKS;
        this.unrest = 1 + random.nextInt(5);
        pair.isOneWay = random.nextInt(16) == 0;
    }

    void run() {
        TOPICS.forEach((name, configs) -> {
            if (!name.equals("t.late")) {
                pair.east.createTopic(name, 1 + random.nextInt(2), configs);
            }
        });
        IntStream.range(0, 10).forEach(_ -> produce(pair.east));
        pair.create(pair.west, included, 5_000, false);
        for (int event = 0; event < EVENTS; event++) {
            pair.nowMs += 1 + random.nextInt(100);
            ModelCluster cluster = pick(pair.clusters());
            try {
                next(cluster);
            } catch (ApiException refusal) {
                pair.trace(() -> cluster + " refuses: " + refusal.getMessage());
            }
            pair.checks.afterEvent();
        }
        if (!pair.isOneWay) {
            new PairRecovery(pair, included).run();
        }
    }

    private <T> T pick(Collection<T> choices) {
        return List.copyOf(choices).get(random.nextInt(choices.size()));
    }

    private void next(ModelCluster cluster) {
        int choice = random.nextInt(200);
        if (!cluster.isUp || (pair.isLinkCut && choice % 20 == 0)) {
            heal(cluster);
        } else if (choice < unrest) {
            fault(cluster);
        } else if (choice < 3 * unrest) {
            operate(cluster);
        } else if (choice < 120) {
            direct(cluster);
        } else if (cluster.disk.logs.isEmpty()) {
            changeTopics(cluster);
        } else if (choice < 140) {
            cluster.disk.logs.keySet().stream()
                    .filter(_ -> random.nextInt(4) > 0)
                    .toList()
                    .forEach(partition -> cluster.copyRecords(partition, 1 + random.nextInt(8)));
        } else if (choice < 175) {
            produce(cluster);
        } else if (choice < 182) {
            cluster.writeMarkers(1);
        } else if (choice < 194) {
            consume(cluster);
        } else if (choice < 197) {
            cluster.cleanUp(pick(cluster.disk.logs.keySet()));
        } else {
            changeTopics(cluster);
        }
    }

    private void direct(ModelCluster cluster) {
        for (int steps = 1 + random.nextInt(24); steps > 0; steps--) {
            boolean losesResponse = random.nextInt(400) < unrest;
            if (losesResponse) {
                pair.checks.disturbed();
            }
            if (cluster.director.advance(losesResponse)) {
                pair.checks.roundEnded(cluster);
                return;
            }
        }
    }

    private void heal(ModelCluster cluster) {
        if (cluster.isUp) {
            pair.trace(() -> "the link works");
            pair.isLinkCut = false;
        } else if (random.nextInt(10) == 0) {
            pair.trace(() -> cluster + " starts");
            cluster.start();
        }
    }

    private void fault(ModelCluster cluster) {
        pair.checks.disturbed();
        switch (random.nextInt(hasOlderDisks ? 5 : 2)) {
            case 0 -> {
                pair.trace(() -> cluster + " crashes");
                cluster.crash();
            }
            case 1 -> {
                pair.trace(() -> "the link is cut");
                pair.isLinkCut = true;
            }
            case 2 -> olderDisks.put(cluster, cluster.disk.copy());
            case 3 -> loseLastSetting(cluster);
            default ->
                Optional.ofNullable(olderDisks.putIfAbsent(cluster, cluster.disk.copy()))
                        .ifPresent(older -> {
                            pair.trace(() -> cluster + " starts from older disks");
                            pair.startFromOlderDisks(cluster, older);
                        });
        }
    }

    /** The older disks of a primary have all its records. */
    private void loseLastSetting(ModelCluster cluster) {
        if (cluster.link().isEmpty() && pair.reaches(cluster) && !cluster.disk.logs.isEmpty()) {
            pair.trace(() -> cluster + " starts from disks that lack its last setting");
            ModelDisk older = cluster.disk.copy();
            cluster.configure(
                    cluster.disk.logs.firstKey().topic(),
                    Map.of(TopicConfig.SEGMENT_MS_CONFIG, Long.toString(pair.nowMs)));
            pair.nowMs += 5_000;
            cluster.other().director.finishRound();
            cluster.other().director.finishRound();
            pair.startFromOlderDisks(cluster, older);
        }
    }

    private void operate(ModelCluster cluster) {
        int choice = random.nextInt(20);
        if (choice < 9) {
            pair.trace(() -> "promote " + cluster);
            pair.promote(cluster, new PromoteStandbyCall.Request(false));
        } else if (choice < 12) {
            var request = new PromoteStandbyCall.Request(true, random.nextInt(3) == 0, false);
            pair.trace(() -> "promote " + cluster + " " + request);
            pair.promote(cluster, request);
        } else if (choice < 19 && (choice < 14 || cluster.role().kind() == PairRole.Kind.DEPOSED)) {
            boolean rewinds = random.nextInt(4) > 0;
            pair.trace(() -> "create on " + cluster + (rewinds ? " with a rewind" : ""));
            pair.create(cluster, included, random.nextBoolean() ? 0 : 5_000, rewinds);
        } else if (choice == 19 && !StandbyMarks.storesRoles(cluster.image())) {
            pair.trace(() -> "upgrade " + cluster);
            cluster.apply(new MetadataCommand.RaiseFeatureLevel(FeatureLevel.TYPED_STATE));
        }
    }

    /** Producers also write to a cluster that is no longer the primary. One aborts its transaction if a record was refused. */
    private void produce(ModelCluster cluster) {
        TopicPartition partition = pick(cluster.disk.logs.keySet());
        int producer = random.nextInt(3);
        if (producer == 0) {
            var _ = cluster.write(partition, ModelLog.NO_TRANSACTION);
            return;
        }
        long transaction = Objects.requireNonNull(transactions.compute(
                cluster.name + producer, (_, old) -> old != null && cluster.isOngoing(old) ? old : pair.nextId()));
        if (cluster.isOngoing(transaction) && random.nextInt(producer == 1 ? 2 : 6) == 0) {
            ModelLog.Type outcome = refused.contains(transaction) || random.nextInt(6) == 0
                    ? ModelLog.Type.ABORT
                    : ModelLog.Type.COMMIT;
            if (cluster.end(transaction, outcome)) {
                pair.trace(() -> cluster + " ends " + transaction + " with " + outcome);
            }
        } else if (!cluster.write(partition, transaction)) {
            refused.add(transaction);
        }
    }

    private void consume(ModelCluster cluster) {
        String group = pick(GROUPS);
        TopicPartition partition = pick(cluster.disk.logs.keySet());
        ModelLog log = cluster.log(partition);
        if (cluster.mark(partition.topic()).isCopy()) {
            tryOut(cluster, group, partition);
        } else if (random.nextInt(4) == 0 && (hasEpochs || cluster.link().isEmpty())) {
            consumeInTransaction(cluster, partition);
        } else if (random.nextInt(16) == 0 && cluster.link().isEmpty()) {
            commitForTheFirstTime(cluster, partition);
        } else if (random.nextInt(cluster.role().kind() == PairRole.Kind.YIELDING ? 2 : 12) == 0) {
            if ((hasEpochs || cluster.link().isEmpty()) && cluster.deleteGroup(group)) {
                pair.trace(() -> cluster + " deletes the group " + group);
            }
        } else {
            GroupProgress.Position position =
                    cluster.disk.groups.getOrDefault(group, Map.of()).get(partition);
            long from = Math.min(log.stable(), position == null ? 0 : position.offset());
            long to = from + random.nextLong(log.stable() - from + 1);
            boolean finishesLast = group.equals(ModelSteps.QUEUE) && to + 1 < log.stable();
            long last = log.stable() - 1;
            pair.checks.consumed(group, log.visible(from, to));
            pair.checks.consumed(group, finishesLast ? log.visible(last, last + 1) : List.of());
            var _ = cluster.commit(
                    group,
                    partition,
                    new GroupProgress.Position(
                            to,
                            position == null ? "" : position.metadata(),
                            finishesLast
                                    ? List.of(new StateBatch(last, last, StateBatch.ACKNOWLEDGED, (short) 1))
                                    : List.of()));
        }
    }

    /** An application writes its results to a topic outside the link, so its transaction has only an offset here. The next call ends it. */
    private void consumeInTransaction(ModelCluster cluster, TopicPartition partition) {
        if (!cluster.disk.pendingOffsets.isEmpty()) {
            long transaction = cluster.disk.pendingOffsets.firstKey();
            pair.trace(() -> cluster + " commits the offset of " + transaction);
            var _ = cluster.end(transaction, ModelLog.Type.COMMIT);
            return;
        }
        ModelLog log = cluster.log(partition);
        pair.checks.consumed("etl", log.visible(0, log.stable()));
        var _ = cluster.sendOffset(
                pair.nextId(),
                new ModelDisk.PendingOffset("etl", partition, new GroupProgress.Position(log.stable(), "", List.of())));
    }

    /** A group lives for two rounds of the standby, in which no record arrives there. It is then deleted, or lost with the disks. */
    private void commitForTheFirstTime(ModelCluster primary, TopicPartition partition) {
        ModelCluster standby = primary.other();
        ModelDisk older = primary.disk.copy();
        String group = "new" + pair.nextId();
        if (!pair.reaches(standby) || !primary.commit(group, partition, new GroupProgress.Position(0, "", List.of()))) {
            return;
        }
        pair.trace(() -> group + " commits in " + partition + " of " + primary);
        if (random.nextBoolean() && hasEpochs) {
            standby.running.add(group); // its members there read another topic
        }
        standby.director.finishRound();
        standby.director.finishRound();
        standby.running.remove(group);
        pair.checks.roundAfterFirstCommit(standby, group, partition);
        if (hasOlderDisks && standby.disk.groups.containsKey(group) && random.nextInt(4) == 0) {
            pair.trace(() -> primary + " starts from disks that lack " + group);
            pair.startFromOlderDisks(primary, older);
            PairInvariant.NO_GROUP_SKIPS.require(
                    pair.hasLostHistory(standby), () -> standby + " does not notice the loss of " + group);
            if (random.nextBoolean()) {
                failOverAfterMoreRecords(primary, standby);
            }
        } else {
            var _ = primary.deleteGroup(group); // a switch may have begun meanwhile
        }
    }

    /** The operator follows the advice of a link that has stopped, while the producers of the primary go on. */
    private void failOverAfterMoreRecords(ModelCluster primary, ModelCluster standby) {
        IntStream.range(0, 10).forEach(_ -> produce(primary));
        primary.writeMarkers(Integer.MAX_VALUE);
        standby.copyAllRecords();
        standby.director.finishRound();
        standby.director.finishRound();
        pair.trace(() -> "promote " + standby + " by force");
        pair.promote(standby, new PromoteStandbyCall.Request(true));
    }

    /** Somebody runs a group in the standby for a while. Its commit must fail. An offset that has moved all the same must go back. */
    private void tryOut(ModelCluster cluster, String group, TopicPartition partition) {
        if (hasEpochs) {
            var _ = cluster.commit(
                    group,
                    partition,
                    new GroupProgress.Position(cluster.log(partition).stable(), "", List.of()));
        }
        if (!cluster.running.remove(group)
                && hasEpochs
                && cluster.link().orElseThrow().phase() == StandbyLink.Phase.FOLLOWING) {
            pair.trace(() -> group + " is tried out in " + cluster);
            var _ = cluster.move(
                    group,
                    partition,
                    new GroupProgress.Position(cluster.log(partition).stable(), "tried", List.of()));
            if (random.nextInt(6) == 0) {
                cluster.running.add(group);
            }
        }
    }

    private void changeTopics(ModelCluster cluster) {
        String name = pick(TOPICS.keySet());
        int choice = random.nextInt(8);
        if (cluster.image().topic(name).isEmpty()) {
            if (cluster.link().isEmpty() || cluster.role().refusesClients() || choice == 0) {
                pair.trace(() -> cluster + " creates " + name);
                cluster.createTopic(name, 1, TOPICS.getOrDefault(name, Map.of()));
            }
        } else if (choice == 0 && cluster.link().isEmpty()) {
            pair.trace(() -> cluster + " deletes " + name);
            pair.checks.deleting(cluster, name);
            cluster.deleteTopic(name);
        } else if (ReadOnly.topic(cluster.image(), name).isEmpty()) {
            changeTopic(cluster, name, choice);
        }
    }

    private void changeTopic(ModelCluster cluster, String name, int choice) {
        ModelLog first = cluster.log(new TopicPartition(name, 0));
        switch (choice) {
            case 1 ->
                cluster.addPartitions(
                        name,
                        cluster.image().topic(name).orElseThrow().partitions().size() + 1);
            case 2 ->
                cluster.configure(
                        name, Map.of(TopicConfig.RETENTION_MS_CONFIG, Integer.toString(1 + random.nextInt(1_000_000))));
            case 3 -> first.start = first.stable();
            default -> cluster.disk.schemas += ReadOnly.schemas(cluster.image()).isEmpty() ? 1 : 0;
        }
    }
}
