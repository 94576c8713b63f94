package io.millrace.standby.simulation;

import io.millrace.api.standby.CreateStandbyCall;
import io.millrace.api.standby.DescribePrimaryCall;
import io.millrace.api.standby.PromoteStandbyCall;
import io.millrace.api.standby.StandbyStatus;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.standby.machine.Descriptions;
import io.millrace.standby.machine.PairRules;
import io.millrace.standby.machine.StatusReport;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.kafka.clients.CommonClientConfigs;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.jspecify.annotations.Nullable;

/** Two clusters, the network between them, the clock, and the commands of their operator. */
final class SimulatedPair {
    final PairBug bug;
    final ModelCluster east;
    final ModelCluster west;
    final PairChecks checks;
    /** Whether an id has two meanings, until the standby replaces its schema. */
    boolean hasSchemaConflict;

    long nowMs = 1_000_000;
    boolean isLinkCut;

    /** Whether east has no way to west, as with an address that only one region knows. */
    boolean isOneWay;

    /** Null unless the events are wanted. */
    private final @Nullable List<String> trace;

    private final Map<String, String> origins = new HashMap<>();
    private long lastId;

    SimulatedPair(PairBug bug, int featureLevel, @Nullable List<String> trace) {
        this.bug = bug;
        this.trace = trace;
        this.east = new ModelCluster("east", this, featureLevel);
        this.west = new ModelCluster("west", this, featureLevel);
        this.checks = new PairChecks(this, featureLevel >= FeatureLevel.TYPED_STATE);
    }

    List<ModelCluster> clusters() {
        return List.of(east, west);
    }

    long nextId() {
        return ++lastId;
    }

    Uuid newUuid() {
        return new Uuid(7, nextId());
    }

    void noteCopy(String topicId, String sourceId) {
        origins.put(topicId, originOf(sourceId));
    }

    String originOf(String topicId) {
        return origins.getOrDefault(topicId, topicId);
    }

    /** Whether a cluster reaches the other. */
    boolean reaches(ModelCluster from) {
        return east.isUp && west.isUp && !isLinkCut && !(isOneWay && from == east);
    }

    /** Whether a standby can tell that its primary has started from older disks. */
    boolean hasLostHistory(ModelCluster standby) {
        return standby.link().isPresent() && hasOlderPrimary(standby);
    }

    static boolean hasOlderPrimary(ModelCluster standby) {
        return describe(standby.other()).isOlderThanCopyIn(describe(standby));
    }

    static Optional<String> refusalToFollow(ModelCluster standby) {
        return describe(standby).refusalToFollow(describe(standby.other()));
    }

    private static DescribePrimaryCall.Primary describe(ModelCluster cluster) {
        return Descriptions.of(cluster.image(), new DescribePrimaryCall.Request(true, cluster.other().id, true));
    }

    void trace(Supplier<String> event) {
        if (trace != null && !event.get().isEmpty()) {
            trace.add(event.get());
        }
    }

    /** Runs {@code standby create}, and throws the refusal of the command or of the broker. */
    void create(ModelCluster standby, List<String> included, long keepMs, boolean rewinds) {
        create(standby, included, Optional.empty(), keepMs, rewinds);
    }

    void create(
            ModelCluster standby,
            List<String> included,
            Optional<List<String>> ownGroups,
            long keepMs,
            boolean rewinds) {
        if (!reaches(standby)
                || (standby.other().link().isPresent() && standby.link().isEmpty())) {
            throw new PolicyViolationException("The other cluster does not answer, or is the standby of this one.");
        }
        refusalToFollow(standby).ifPresent(reason -> {
            throw new PolicyViolationException(reason);
        });
        String key = CommonClientConfigs.BOOTSTRAP_SERVERS_CONFIG;
        var link = new StandbyLink(
                standby.other().id,
                Map.of(key, standby.other().name),
                Map.of(key, standby.name),
                included,
                List.of(),
                ownGroups,
                keepMs,
                rewinds,
                StandbyLink.Phase.FOLLOWING);
        List<String> held = describe(standby).topicIdsToHold(describe(standby.other()), link.selection());
        List<MetadataCommand> commands =
                PairRules.create(standby.image(), new CreateStandbyCall.Request(link, held, List.of()), nowMs);
        checks.creating(standby, link);
        commands.forEach(standby::apply);
    }

    /** Runs {@code standby promote}, and throws the refusal of the broker. */
    void promote(ModelCluster standby, PromoteStandbyCall.Request request) {
        StandbyStatus status = standby.director.status();
        StatusReport.requirePossible(status, request);
        PairRules.promote(standby.image(), request, nowMs).ifPresent(command -> {
            if (request.isForced()) {
                checks.forcing(standby, status, request);
            }
            standby.apply(command);
        });
    }

    void startFromOlderDisks(ModelCluster cluster, ModelDisk older) {
        ModelDisk lost = cluster.disk;
        cluster.crash();
        cluster.disk = older.copy();
        cluster.start();
        checks.disksReplaced(cluster, lost);
    }
}
