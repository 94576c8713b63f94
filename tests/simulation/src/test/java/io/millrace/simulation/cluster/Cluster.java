package io.millrace.simulation.cluster;

import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.simulation.runtime.SimulatedNetwork;
import io.millrace.simulation.runtime.Timeline;
import io.millrace.simulation.runtime.Trace;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/** The hosts with their brokers, the network and the metadata quorum. */
public final class Cluster {
    private final Timeline timeline;
    private final Trace trace;
    private final SimulatedNetwork network;
    private final MetadataQuorum quorum;
    private final List<SimulatedHost> hosts;
    private final PlantedBug bug;
    private final BuggyCoordinators coordinators;
    private final Map<Integer, Long> failedShareWriteNanos = new HashMap<>();
    private final Optional<SimulatedBucket> bucket;
    private final SimulatedDeadLetters deadLetters;
    private final boolean hasShareGroups;
    private final int segmentBytes;
    private int memberIds;
    private boolean hasRacks;
    private Optional<SimulatedBucket> transportBucket = Optional.empty();

    /** @param bug the bug that all brokers have, or NONE */
    public Cluster(
            Timeline timeline,
            Trace trace,
            int size,
            PlantedBug bug,
            boolean isTiered,
            boolean hasShareGroups,
            int segmentBytes) {
        this.segmentBytes = segmentBytes;
        bucket = isTiered ? Optional.of(SimulatedBucket.on(timeline)) : Optional.empty();
        deadLetters = new SimulatedDeadLetters(timeline);
        this.hasShareGroups = hasShareGroups;
        this.bug = bug;
        coordinators = new BuggyCoordinators(bug);
        this.timeline = timeline;
        this.trace = trace;
        network = new SimulatedNetwork(timeline);
        quorum = new MetadataQuorum(timeline, network, size, new MetadataTracer(trace));
        hosts = IntStream.range(0, size)
                .mapToObj(id -> new SimulatedHost(this, id))
                .toList();
    }

    /** Before the start, puts the brokers into three racks, and gives them a bucket for replication. */
    public SimulatedBucket addTransportBucket() {
        addRacks();
        transportBucket = Optional.of(SimulatedBucket.on(timeline));
        return transportBucket.get();
    }

    /** Before the start, puts the brokers into three racks. */
    public void addRacks() {
        hasRacks = true;
    }

    /** Empty if the brokers have no racks. */
    public Optional<String> rackOf(int broker) {
        return hasRacks ? Optional.of("rack" + broker % 3) : Optional.empty();
    }

    Optional<SimulatedBucket> transportBucket() {
        return transportBucket;
    }

    /** Writes the first metadata command and starts all brokers. */
    public void start() {
        quorum.append(new CreateCluster(new Uuid(1, 1), FeatureLevel.LATEST));
        hosts.forEach(SimulatedHost::start);
    }

    public Timeline timeline() {
        return timeline;
    }

    public Trace trace() {
        return trace;
    }

    public SimulatedNetwork network() {
        return network;
    }

    public MetadataQuorum quorum() {
        return quorum;
    }

    public List<SimulatedHost> hosts() {
        return hosts;
    }

    /** Empty without tiered storage. */
    public Optional<SimulatedBucket> bucket() {
        return bucket;
    }

    public SimulatedDeadLetters deadLetters() {
        return deadLetters;
    }

    public PlantedBug bug() {
        return bug;
    }

    boolean hasShareGroups() {
        return hasShareGroups;
    }

    int segmentBytes() {
        return segmentBytes;
    }

    BuggyCoordinators coordinators() {
        return coordinators;
    }

    /** The last injected failure to store the state of the share group, by partition. Its leader then loads the state again, without locks. */
    public Map<Integer, Long> failedShareWriteNanos() {
        return failedShareWriteNanos;
    }

    /** The usual duration of a flush on one host's disk. One in three disks is slow. */
    long randomFlushNanos() {
        long maxNanos = (timeline.oneIn(3) ? 30 : 2) * Timeline.MILLIS;
        return timeline.between(100 * Timeline.MICROS, maxNanos);
    }

    /** The broker that runs on a host; null if none does. */
    @Nullable
    Broker broker(int host) {
        return host < 0 || host >= hosts.size() ? null : hosts.get(host).broker();
    }

    /** Replaces the random member ids of a real group coordinator. */
    String nextMemberId() {
        return "name" + ++memberIds;
    }
}
