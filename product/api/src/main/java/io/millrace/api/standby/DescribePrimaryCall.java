package io.millrace.api.standby;

import io.millrace.metadata.StoredScramCredential;
import io.millrace.metadata.standby.CopyProgress;
import io.millrace.metadata.standby.PairRole;
import io.millrace.metadata.standby.RoleEpoch;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.protocol.operation.OperationType;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.apache.kafka.clients.admin.ScramMechanism;

/** Tells a standby what Kafka's protocol does not: promotions, leader epochs, and the hashes of passwords. */
public final class DescribePrimaryCall {
    public static final OperationType<Request, Primary> TYPE =
            OperationType.json("DescribePrimary", Request.class, Primary.class);

    /**
     * @param withDetails whether the response has users and the offsets of promotions
     * @param standbyId the id of the cluster that asks
     * @param withProgress whether the response says what this cluster has once copied from that one
     */
    public record Request(boolean withDetails, String standbyId, boolean withProgress) {}

    /**
     * @param standbyOf the id of this cluster's own primary, or empty
     * @param count raised before each copy of its metadata, so a lower one shows that it has started from older disks
     * @param settings a hash of the configuration of topics, groups and brokers
     * @param progress of this cluster, when it was the standby of the one that asks
     * @param standing its role towards the one that asks. Empty below feature level 12
     */
    public record Primary(
            String clusterId,
            String standbyOf,
            Map<String, Source> topics,
            List<Credential> users,
            long count,
            long settings,
            Optional<CopyProgress> progress,
            Optional<Standing> standing) {
        /**
         * Whether this cluster has lost a state that the other one has copied, as after a start from older disks.
         *
         * @param other described with its progress, and before this one, because a standby raises both counts all the time
         */
        public boolean isOlderThanCopyIn(Primary other) {
            return other.hasCopiedBeyond(count);
        }

        /** Whether this cluster has copied a later state of the one that asks than the state with this count. */
        public boolean hasCopiedBeyond(long countOfOther) {
            return progress.filter(copied -> copied.isAheadOf(countOfOther)).isPresent();
        }

        /** Whether this cluster copies another one. A former primary does not, although it has a link. */
        public boolean isStandby() {
            return standing.map(present -> present.kind() == PairRole.Kind.STANDBY)
                    .orElse(!standbyOf.isEmpty());
        }

        /** Whether a topic of this cluster was promoted from the other one's topic of the same name, or that one from it. */
        public boolean sharesHistory(String name, Primary other) {
            Source own = topics.get(name);
            Source theirs = other.topics.get(name);
            return own != null
                    && theirs != null
                    && (theirs.promotedFrom().equals(own.id())
                            || own.promotedFrom().equals(theirs.id()));
        }

        /**
         * Returns the ids of the topics that a former primary has to make read-only if it becomes the standby before it has learned of the
         * promotion. They are those that it would have made read-only, without those that the new link would release at once.
         *
         * @param selection that of the new link
         */
        public List<String> topicIdsToHold(Primary promoted, Predicate<String> selection) {
            Predicate<String> wasLinked = promoted.standing
                    .filter(_ -> is(PairRole.Kind.PRIMARY))
                    .map(Standing::formerTopics)
                    .orElse(_ -> false);
            Predicate<String> isHeld = wasLinked.and(selection.or(name -> sharesHistory(name, promoted)));
            return topics.entrySet().stream()
                    .filter(topic -> isHeld.test(topic.getKey()))
                    .map(topic -> topic.getValue().id())
                    .sorted()
                    .toList();
        }

        /** Returns false below feature level 12, which stores no role. */
        public boolean is(PairRole.Kind kind) {
            return standing.filter(present -> present.kind() == kind).isPresent();
        }

        /**
         * Returns sentences if this cluster must not follow that one, because one of the two has started from older disks. Their records and
         * schemas can then differ anywhere. The older disks of a standby have nothing but copies.
         */
        public Optional<String> refusalToFollow(Primary other) {
            if (other.isOlderThanCopyIn(this)) {
                return Optional.of(StandbyStatus.LOST_HISTORY);
            }
            return !isStandby() && isOlderThanCopyIn(other)
                    ? Optional.of(
                            "This cluster has started from an older copy of its disks, so its records and schema ids can differ from the primary's anywhere."
                                    + " If it has records that you need, save them with 'millrace backup PATH'."
                                    + " Then start its brokers with empty data directories, and run 'millrace standby create --from HOST:PORT' there without --rewind.")
                    : Optional.empty();
        }
    }

    /**
     * @param formerSelection the topics that this cluster has copied from the one that asks, if it was promoted in its place
     * @param otherTopics see {@link PairRole}
     */
    public record Standing(
            RoleEpoch epoch,
            PairRole.Kind kind,
            Optional<StandbyStatus.Selection> formerSelection,
            List<String> otherTopics) {
        /** Returns the test for the names of the topics that were in the link at the promotion. */
        public Predicate<String> formerTopics() {
            Predicate<String> isOther = Set.copyOf(otherTopics)::contains;
            return formerSelection
                    .map(patterns -> isOther.or(StandbyLink.selection(patterns.included(), patterns.excluded())))
                    .orElse(isOther);
        }
    }

    /**
     * A topic of the primary.
     *
     * @param promotedFrom the id of the topic that it has copied, or empty
     * @param promotedAt the offsets up to which the two are equal
     */
    public record Source(String id, int partitions, int leaderEpoch, String promotedFrom, List<Long> promotedAt) {
        /** Returns the offset up to which a partition of another cluster's topic has the same records. */
        public long sharedEnd(String otherId, int partition) {
            return promotedFrom.equals(otherId) && partition < promotedAt.size() ? promotedAt.get(partition) : 0;
        }
    }

    /** The byte arrays of a {@link StoredScramCredential} are in Base64. */
    public record Credential(
            String user, ScramMechanism mechanism, int iterations, String salt, String storedKey, String serverKey) {
        public StoredScramCredential stored() {
            Base64.Decoder base64 = Base64.getDecoder();
            return new StoredScramCredential(
                    iterations, base64.decode(salt), base64.decode(storedKey), base64.decode(serverKey));
        }

        @Override
        public String toString() {
            return user + ' ' + mechanism;
        }
    }

    private DescribePrimaryCall() {}
}
