package io.millrace.standby.machine;

import io.millrace.api.standby.AnnounceRoleCall;
import io.millrace.api.standby.DescribePrimaryCall;
import io.millrace.api.standby.DescribePrimaryCall.Primary;
import io.millrace.api.standby.StandbyStatus;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.standby.CopyProgress;
import io.millrace.metadata.standby.PairRole;
import io.millrace.metadata.standby.RoleEpoch;
import io.millrace.metadata.standby.StandbyLink;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Asks the other cluster for its state, and lets the higher epoch win before anything else is decided. */
final class PeerContact {
    private PeerContact() {}

    /** Continues only if the address leads to the right cluster, and both have the same epoch. */
    static Step describe(Situation at, boolean withDetails, Function<Primary, Step> then) {
        var request = new DescribePrimaryCall.Request(withDetails, at.ownId(), withDetails);
        return new Step.Describe(request, peer -> {
            if (!peer.clusterId().equals(at.link.primaryId())) {
                return StandbyMarks.link(at.image()).isEmpty()
                                && peer.standbyOf().equals(at.ownId())
                        ? PeerWatch.end(at) // the former primary has started empty, and is the new standby
                        : Step.End.blocked(otherCluster(at, peer));
            }
            return at.hasEpochs(peer) ? agree(at, peer, then) : then.apply(peer);
        });
    }

    private static String otherCluster(Situation at, Primary peer) {
        return at.link.primaryAddress() + " is now the cluster " + peer.clusterId() + ", not the primary "
                + at.link.primaryId()
                + (StandbyMarks.link(at.image()).isEmpty()
                        ? "."
                        : ". Nothing is copied or deleted. If the primary is lost, run 'millrace standby promote --force'");
    }

    private static Step agree(Situation at, Primary peer, Function<Primary, Step> then) {
        DescribePrimaryCall.Standing theirs = peer.standing().orElseThrow();
        RoleEpoch own = at.role.epoch();
        if (theirs.epoch().replaces(own)) {
            return learn(at, theirs);
        }
        if (own.replaces(theirs.epoch())
                && (theirs.kind() != PairRole.Kind.DETACHED || own.primaryId().equals(peer.clusterId()))) {
            Predicate<String> wasLinked = Descriptions.standing(at.role).formerTopics();
            List<String> ids = topicIds(CopyQueries.marked(at.image(), _ -> true).stream()
                    .filter(topic -> wasLinked.test(topic.name()))
                    .flatMap(topic -> Stream.of(
                            topic.id().toString(),
                            StandbyMarks.of(at.image(), topic.name()).sourceId())));
            return new Step.Announce(
                    new AnnounceRoleCall.Request(at.peerLink(), own, ids, false), () -> Step.End.AGAIN);
        }
        return then.apply(peer);
    }

    /** The patterns that a primary has are from the last switch, so it takes those of the promoted cluster. A standby has chosen its topics. */
    private static Step learn(Situation at, DescribePrimaryCall.Standing theirs) {
        StandbyLink link = theirs.formerSelection()
                .map(former -> at.link.withPatterns(former.included(), former.excluded()))
                .orElse(at.link);
        List<String> ids = topicIds(theirs.otherTopics().stream()
                .filter(_ -> at.role.kind() != PairRole.Kind.STANDBY)
                .flatMap(name -> at.image().topic(name).stream())
                .map(topic -> topic.id().toString()));
        return at.submit(
                PairRules.learn(at.image(), link, theirs.epoch(), ids).stream().toList(), () -> Step.End.AGAIN);
    }

    private static List<String> topicIds(Stream<String> ids) {
        return ids.filter(id -> !id.isEmpty()).sorted().toList();
    }

    /**
     * Raises the count in both clusters, so that older disks of the primary are recognised from now on. Ends the round if a planned switch has reset
     * the count, because the metadata is then copied first.
     *
     * @param then gets the primary's count, which stays as it is if the primary has lost metadata
     */
    static Step raiseCount(Situation at, Function<Long, Step> then) {
        long known = at.progress().count();
        return new Step.Count(known, count -> {
            CopyProgress stored = at.progress();
            if (stored.count() == 0) {
                return Step.End.AGAIN;
            }
            return count < known
                    ? then.apply(count)
                    : at.submit(
                            List.of(StandbyMarks.store(stored.withMetadata(count, stored.state(), stored.digests()))),
                            () -> then.apply(count));
        });
    }

    /** Continues unless the primary has lost metadata that this cluster has copied. */
    static Step requireHistory(Situation at, long primaryCount, Supplier<Step> then) {
        return at.progress().isAheadOf(primaryCount) ? Step.End.blocked(StandbyStatus.LOST_HISTORY) : then.get();
    }
}
