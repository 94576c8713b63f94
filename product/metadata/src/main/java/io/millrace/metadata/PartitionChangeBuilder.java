package io.millrace.metadata;

import static io.millrace.metadata.PartitionImage.NO_LEADER;

import io.millrace.metadata.PartitionImage.Reassignment;
import io.millrace.metadata.PartitionImage.Recovery;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.pcollections.PMap;

/**
 * Computes the next state of one partition. The caller sets what has changed, and {@link #build} derives the rest, in this order:
 *
 * <ol>
 *   <li>It completes the reassignment if all target replicas are in sync.
 *   <li>It updates the eligible leader replicas (KIP-966).
 *   <li>It elects a leader: an in-sync replica; if there is none, an eligible one; if there is none, the last leader; and any other
 *       replica only if unclean elections are allowed.
 *   <li>It raises the epochs.
 * </ol>
 *
 * <p>Relies on leaders not to advance the high watermark while fewer than min.insync.replicas are in sync. Single use, not thread-safe.
 */
public final class PartitionChangeBuilder {
    private final PartitionImage before;
    private final ElectionSettings settings;
    private final PMap<Integer, BrokerRegistration> brokers;
    private final Set<Integer> withLostRecords = new HashSet<>();
    private List<Integer> replicas;
    private List<Integer> inSync;
    private Reassignment reassignment;
    private List<Integer> eligible;
    private List<Integer> lastLeader;
    private List<Uuid> directories;
    private final Set<Integer> damaged;
    private boolean recovering;
    private boolean electPreferred;
    private boolean allowUnclean;
    private boolean leaderRestarted;

    /** @param brokers the registered brokers after the change */
    public PartitionChangeBuilder(
            PartitionImage before, ElectionSettings settings, PMap<Integer, BrokerRegistration> brokers) {
        this.before = before;
        this.settings = settings;
        this.brokers = brokers;
        replicas = before.replicas();
        inSync = before.inSync();
        reassignment = before.reassignment();
        eligible = before.recovery().eligible();
        lastLeader = before.hasLeader()
                ? List.of(before.leader())
                : before.recovery().lastLeader();
        directories = before.directories();
        damaged = new HashSet<>(before.recovery().damaged());
        recovering = before.recovery().recovering();
        allowUnclean = settings.uncleanElections();
    }

    public PartitionChangeBuilder inSync(List<Integer> newInSync) {
        inSync = newInSync;
        return this;
    }

    public PartitionChangeBuilder recovering(boolean isRecovering) {
        recovering = isRecovering;
        return this;
    }

    /** Sets whether a replica has damaged records. */
    public PartitionChangeBuilder damaged(int brokerId, boolean isDamaged) {
        if (isDamaged) {
            damaged.add(brokerId);
        } else {
            damaged.remove(brokerId);
        }
        return this;
    }

    /** Removes a replica from the in-sync replicas. It keeps its records, so it can stay eligible. */
    public PartitionChangeBuilder removeFromInSync(int brokerId) {
        inSync = without(inSync, List.of(brokerId));
        return this;
    }

    /** Marks a replica that may have lost its last records, some of them committed. */
    public PartitionChangeBuilder lostLastRecords(int brokerId) {
        withLostRecords.add(brokerId);
        return removeFromInSync(brokerId);
    }

    /** Marks a replica that has lost all its records. */
    public PartitionChangeBuilder lostAllRecords(int brokerId) {
        lastLeader = without(lastLeader, List.of(brokerId));
        damaged.remove(brokerId);
        return directory(brokerId, PartitionImage.LOST).lostLastRecords(brokerId);
    }

    public PartitionChangeBuilder directory(int brokerId, Uuid directory) {
        directories = replicas.stream()
                .map(id -> id == brokerId ? directory : directory(id))
                .toList();
        return this;
    }

    public PartitionChangeBuilder reassign(List<Integer> newReplicas, Reassignment newReassignment) {
        directories = newReplicas.stream().map(this::directory).toList();
        replicas = newReplicas;
        reassignment = newReassignment;
        return this;
    }

    /** @param newDirectories log directory of each replica */
    public PartitionChangeBuilder directories(List<Uuid> newDirectories) {
        directories = newDirectories;
        return this;
    }

    /** Elects the preferred leader if possible, even if the current leader could stay. */
    public PartitionChangeBuilder electPreferred() {
        electPreferred = true;
        return this;
    }

    /** Allows an unclean election, whatever the configuration of the topic. */
    public PartitionChangeBuilder allowUnclean() {
        allowUnclean = true;
        return this;
    }

    /** Raises the leader epoch even if the leader stays, to separate its new records from those of its previous run. */
    public PartitionChangeBuilder leaderRestarted() {
        leaderRestarted = true;
        return this;
    }

    /** Returns the given partition itself if nothing has changed. */
    public PartitionImage build() {
        completeReassignment();
        updateEligible();
        int leader = elect();
        completeReassignment();
        if (hasEnoughInSync()) {
            // A newly elected leader can commit alone if min.insync.replicas is 1.
            eligible = List.of();
        }
        inSync.stream().filter(this::isEmpty).toList().forEach(id -> directory(id, PartitionImage.UNASSIGNED));
        boolean raisesLeaderEpoch =
                leader != before.leader() || leaderRestarted || !replicas.containsAll(before.replicas());
        PartitionImage after = new PartitionImage(
                replicas,
                inSync,
                leader,
                before.leaderEpoch() + (raisesLeaderEpoch ? 1 : 0),
                before.partitionEpoch(),
                new Recovery(
                        eligible,
                        lastLeader(leader),
                        recovering,
                        replicas.stream().filter(damaged::contains).toList()),
                reassignment,
                directories);
        return after.equals(before) ? before : withNextEpoch(after);
    }

    private static PartitionImage withNextEpoch(PartitionImage partition) {
        return new PartitionImage(
                partition.replicas(),
                partition.inSync(),
                partition.leader(),
                partition.leaderEpoch(),
                partition.partitionEpoch() + 1,
                partition.recovery(),
                partition.reassignment(),
                partition.directories());
    }

    /** Called again after the election, which may have reduced the in-sync replicas to the target replicas. */
    private void completeReassignment() {
        if (reassignment.equals(Reassignment.NONE)) {
            return;
        }
        List<Integer> targets = without(replicas, reassignment.removing());
        if (!targets.isEmpty() && inSync.containsAll(targets)) {
            inSync = without(inSync, reassignment.removing());
            eligible = without(eligible, reassignment.removing());
            reassign(targets, Reassignment.NONE);
        }
    }

    private void updateEligible() {
        if (hasEnoughInSync()) {
            eligible = List.of();
            return;
        }
        Set<Integer> candidates = new HashSet<>(eligible);
        candidates.addAll(before.inSync());
        eligible = replicas.stream()
                .filter(id -> candidates.contains(id) && !inSync.contains(id) && !withLostRecords.contains(id))
                .toList();
    }

    private boolean hasEnoughInSync() {
        return inSync.size() >= MinInSyncDefault.resolve(settings.minInSync(), replicas, reassignment);
    }

    private int elect() {
        int cleanLeader = cleanLeader();
        if (cleanLeader != NO_LEADER) {
            if (!inSync.contains(cleanLeader)) {
                inSync = List.of(cleanLeader);
                eligible = without(eligible, inSync);
            }
            return cleanLeader;
        }
        int uncleanLeader = uncleanLeader();
        if (uncleanLeader != NO_LEADER) {
            inSync = List.of(uncleanLeader);
            eligible = List.of();
            recovering = true;
        }
        return uncleanLeader;
    }

    private int cleanLeader() {
        Stream<Integer> first =
                electPreferred ? Stream.of(replicas.getFirst(), before.leader()) : Stream.of(before.leader());
        return Stream.concat(first, replicas.stream())
                .filter(this::canLeadCleanly)
                .sorted(Comparator.<Integer, Boolean>comparing(damaged::contains)
                        .thenComparing(settings.leaderPreference()))
                .findFirst()
                .orElse(NO_LEADER);
    }

    private boolean canLeadCleanly(int brokerId) {
        return isAvailable(brokerId)
                && (inSync.contains(brokerId) || (inSync.isEmpty() && eligible.contains(brokerId)));
    }

    private int uncleanLeader() {
        Stream<Integer> last = inSync.isEmpty() && eligible.isEmpty() ? lastLeader(NO_LEADER).stream() : Stream.empty();
        Stream<Integer> emptyOnesLast = replicas.stream().sorted(Comparator.comparing(this::isEmpty));
        return Stream.concat(last, allowUnclean ? emptyOnesLast : Stream.empty())
                .filter(id -> replicas.contains(id) && isAvailable(id))
                .findFirst()
                .orElse(NO_LEADER);
    }

    private boolean isEmpty(int brokerId) {
        return directory(brokerId).equals(PartitionImage.LOST);
    }

    private boolean isAvailable(int brokerId) {
        BrokerRegistration broker = brokers.get(brokerId);
        return broker != null && broker.active() && broker.hasOnlineDir(directory(brokerId));
    }

    private Uuid directory(int brokerId) {
        int index = replicas.indexOf(brokerId);
        return index < 0 || directories.isEmpty() ? PartitionImage.UNASSIGNED : directories.get(index);
    }

    /** The last leader is only stored while there is no current one. */
    private List<Integer> lastLeader(int leader) {
        return leader == NO_LEADER ? lastLeader : List.of();
    }

    /** The ids without the ones to remove, in the same order. */
    public static List<Integer> without(List<Integer> ids, List<Integer> removed) {
        return ids.stream().filter(id -> !removed.contains(id)).toList();
    }
}
