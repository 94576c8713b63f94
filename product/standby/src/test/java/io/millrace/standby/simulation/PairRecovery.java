package io.millrace.standby.simulation;

import io.millrace.api.standby.PromoteStandbyCall;
import io.millrace.api.standby.StandbyStatus;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.standby.machine.Step;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.common.TopicPartition;

/** Ends the faults of a history, follows the advice of the status, and requires that one cluster then copies the other. */
record PairRecovery(SimulatedPair pair, List<String> included) {
    private static final int ATTEMPTS = 8;
    private static final long LAG_MS_MAX = 6_000;

    void run() {
        pair.trace(() -> "the faults end");
        pair.isLinkCut = false;
        for (ModelCluster cluster : pair.clusters()) {
            cluster.running.clear();
            cluster.start();
            List.copyOf(cluster.disk.transactions.keySet())
                    .forEach(transaction -> cluster.end(transaction, ModelLog.Type.ABORT));
            cluster.writeMarkers(Integer.MAX_VALUE);
        }
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            rounds(attempt == 0 ? 10 : 6, () -> {});
            Optional<ModelCluster> standby =
                    pair.clusters().stream().filter(this::follows).findFirst();
            if (standby.isPresent()) {
                requireCutsDespiteNewTopics(standby.get());
                pair.checks.checkGroups(standby.get().other());
                return;
            }
            if (pair.clusters().stream()
                    .allMatch(cluster -> SimulatedPair.refusalToFollow(cluster).isPresent())) {
                return; // after older disks, one has to start empty, as a new cluster
            }
            repair();
        }
        PairInvariant.STANDBY_CATCHES_UP.require(
                false, () -> pair.east.director.status() + " and " + pair.west.director.status());
    }

    /** @param beforeCut runs before each cut of the primary */
    private void rounds(int count, Runnable beforeCut) {
        for (int round = 0; round < count; round++) {
            pair.nowMs += 2_000;
            for (ModelCluster cluster : pair.clusters()) {
                cluster.copyAllRecords();
                Step seen = Step.End.AGAIN;
                while (!cluster.director.advance(false)) {
                    Step next = cluster.director.nextStep();
                    if (!next.equals(seen) && next instanceof Step.TakeCut cut && cut.side() == Step.Side.OTHER) {
                        beforeCut.run();
                    }
                    seen = next;
                }
                pair.checks.roundEnded(cluster);
                pair.checks.afterEvent();
            }
        }
    }

    private boolean follows(ModelCluster standby) {
        StandbyStatus status = standby.director.status();
        return status.state().equals(StandbyStatus.FOLLOWING)
                && status.stoppedTopics().isEmpty()
                && standby.other().link().isEmpty()
                && (status.topics().isEmpty() || status.atRisk() == 0)
                && standby.other().disk.logs.entrySet().stream()
                        .filter(log -> standby.link()
                                .orElseThrow()
                                .selection()
                                .test(log.getKey().topic()))
                        .allMatch(log -> standby.disk.logs.containsKey(log.getKey())
                                && standby.log(log.getKey()).entries.equals(log.getValue().entries));
    }

    private void repair() {
        pair.trace(() -> "the operator repairs");
        if (pair.clusters().stream().allMatch(cluster -> cluster.link().isPresent())) {
            pair.promote(pair.east, new PromoteStandbyCall.Request(true, true, false));
            return;
        }
        ModelCluster standby =
                pair.east.link().isPresent() || (pair.west.link().isEmpty() && SimulatedPair.hasOlderPrimary(pair.west))
                        ? pair.east
                        : pair.west;
        if (SimulatedPair.hasOlderPrimary(standby)) {
            pair.promote(standby, new PromoteStandbyCall.Request(true, true, false));
            return;
        }
        if (standby.link().filter(StandbyLink::rewinds).isPresent()) {
            for (StandbyStatus.Topic topic : standby.director.status().stoppedTopics()) {
                pair.checks.deleting(standby, topic.name());
                standby.deleteTopic(topic.name());
            }
        }
        for (StandbyStatus.Topic topic : standby.director.status().topics()) {
            if (topic.problem().contains("This cluster has deleted the offsets")) {
                standby.deleteTopic(topic.name());
            }
        }
        pair.create(standby, included, 0, true);
    }

    private void requireCutsDespiteNewTopics(ModelCluster standby) {
        ModelCluster primary = standby.other();
        rounds(7, () -> {
            String name = "t.new" + pair.nextId();
            primary.createTopic(name, 1, Map.of());
            var _ = primary.write(new TopicPartition(name, 0), ModelLog.NO_TRANSACTION);
        });
        StandbyStatus status = standby.director.status();
        PairInvariant.STANDBY_CATCHES_UP.require(status.lagMs() >= 0 && status.lagMs() <= LAG_MS_MAX, status::toString);
    }
}
