package io.millrace.standby.machine;

import io.millrace.api.standby.AnnounceRoleCall;
import io.millrace.api.standby.CreateStandbyCall;
import io.millrace.api.standby.PromoteStandbyCall;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.MarkChange;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.standby.CopyMark;
import io.millrace.metadata.standby.CopyMark.Role;
import io.millrace.metadata.standby.CopyProgress;
import io.millrace.metadata.standby.PairRole;
import io.millrace.metadata.standby.PairRole.Kind;
import io.millrace.metadata.standby.RoleEpoch;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.metadata.standby.StandbyLink.Phase;
import io.millrace.standby.link.LinkSettings;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.PolicyViolationException;

/** Decides the requests that change the link or the role of a cluster: those of operators, and those of the other cluster. Pure. */
public final class PairRules {
    private PairRules() {}

    /** Returns the commands that make a cluster a standby, replace the settings of its link, or let a primary yield in a planned switch. */
    public static List<MetadataCommand> create(ClusterImage image, CreateStandbyCall.Request request, long nowMs) {
        StandbyLink link = complete(image, request);
        requirePossible(image, link);
        PairRole own = StandbyMarks.role(image, link.primaryId());
        PairRole next = request.switchEpoch()
                .map(epoch -> yielding(own, epoch))
                .orElseGet(() -> following(image, link, own, nowMs));
        CopyProgress stored = StandbyMarks.progress(image, link.primaryId());
        boolean isFirst = StandbyMarks.link(image).isEmpty() && !link.rewinds();
        // The count stays, so that the director notices older disks also at a new address. A switch makes both clusters
        // equal.
        long count = request.switchEpoch().isPresent() ? 0 : stored.count();
        return List.of(
                StandbyMarks.store(
                        (isFirst ? stored.completeAt(nowMs) : stored).withMetadata(count, 0, stored.digests())),
                change(
                        image,
                        link.primaryId(),
                        Optional.of(link),
                        hold(image, link, request.heldTopicIds(), next.kind() == Kind.YIELDING),
                        next));
    }

    /** Returns the link of a request, with the present values for the settings that it omits. */
    public static StandbyLink complete(ClusterImage image, CreateStandbyCall.Request request) {
        StandbyLink given = request.link();
        Function<CreateStandbyCall.Setting, StandbyLink> source = setting ->
                request.omitted().contains(setting) ? StandbyMarks.link(image).orElse(given) : given;
        return new StandbyLink(
                given.primaryId(),
                given.primary(),
                given.own(),
                source.apply(CreateStandbyCall.Setting.INCLUDED).included(),
                source.apply(CreateStandbyCall.Setting.EXCLUDED).excluded(),
                ownGroups(image, given),
                source.apply(CreateStandbyCall.Setting.KEEP).keepMs(),
                given.rewinds(),
                Phase.FOLLOWING);
    }

    /** Brokers of version 1.2 would drop the patterns, so only feature level 12 stores them. */
    private static Optional<List<String>> ownGroups(ClusterImage image, StandbyLink given) {
        return given.ownGroups()
                .or(() -> StandbyMarks.link(image).flatMap(StandbyLink::ownGroups))
                .or(() -> Optional.of(List.of()))
                .filter(_ -> StandbyMarks.storesRoles(image));
    }

    private static void requireValid(ClusterImage image, StandbyLink link) {
        if (link.primaryId().equals(image.clusterId().toString())) {
            throw new InvalidRequestException(
                    "A cluster cannot be its own standby. Give the address of the other one with --from");
        }
        if (link.keepMs() < 0) {
            throw new InvalidRequestException("The time for which lost records are kept must not be negative");
        }
    }

    private static void requirePossible(ClusterImage image, StandbyLink link) {
        requireValid(image, link);
        requireNoOtherPrimary(image, link);
        if (StandbyMarks.link(image).filter(present -> !present.copies()).isPresent()) {
            throw new PolicyViolationException("This cluster is being promoted. See 'millrace standby status'");
        }
    }

    private static void requireNoOtherPrimary(ClusterImage image, StandbyLink link) {
        StandbyMarks.link(image)
                .filter(present -> !present.primaryId().equals(link.primaryId()))
                .ifPresent(present -> {
                    throw new PolicyViolationException("This cluster is the " + present
                            + ", and the given primary is another cluster. End that with 'millrace standby promote'");
                });
    }

    private static PairRole yielding(PairRole own, RoleEpoch epoch) {
        if (!own.epoch().equals(epoch) || (own.kind() != Kind.PRIMARY && own.kind() != Kind.YIELDING)) {
            throw new PolicyViolationException("The roles have changed since the planned switch began");
        }
        return own.as(Kind.YIELDING);
    }

    /** An operator who makes the primary of a pair its standby forces a new epoch. */
    private static PairRole following(ClusterImage image, StandbyLink link, PairRole own, long nowMs) {
        if (own.kind() == Kind.YIELDING) {
            throw new PolicyViolationException(
                    "A planned switch to " + link.primaryAddress()
                            + " is in progress. To let this cluster take records again, run 'millrace standby promote --force'");
        }
        RoleEpoch epoch = own.epoch();
        if (epoch.primaryId().equals(image.clusterId().toString())) {
            epoch = epoch.number() == 0 ? RoleEpoch.first(link.primaryId()) : epoch.next(link.primaryId(), nowMs);
        }
        return new PairRole(epoch, Kind.STANDBY);
    }

    /** Returns the command that begins a promotion, unless that has begun. The caller has checked the refusals of the status. */
    public static Optional<MetadataCommand> promote(
            ClusterImage image, PromoteStandbyCall.Request request, long nowMs) {
        boolean detaches = request.isForced() && request.detaches();
        StandbyLink stored = (detaches ? StandbyMarks.linkOrFormer(image) : StandbyMarks.link(image))
                .orElseThrow(() -> new InvalidRequestException("This cluster is no standby"));
        StandbyLink link = request.isForced() && !request.ownLogin().isEmpty()
                ? stored.between(stored.primary(), request.ownLogin())
                : stored;
        PairRole own = StandbyMarks.role(image, link.primaryId());
        if (StandbyMarks.link(image).isEmpty() || hasBegun(link, own)) {
            PairRole next = detaches ? new PairRole(own.epoch(), Kind.DETACHED) : own;
            return Optional.of(change(
                            image, link.primaryId(), StandbyMarks.link(image).map(_ -> link), List.of(), next))
                    .filter(_ -> detaches || !link.equals(stored));
        }
        if (request.isForced()) {
            PairRole next = detaches
                    ? new PairRole(own.epoch(), Kind.DETACHED)
                    : primary(image, link, own.epoch().next(image.clusterId().toString(), nowMs));
            return Optional.of(change(
                    image,
                    link.primaryId(),
                    Optional.of(link.in(Phase.FORCED)),
                    remark(image, Role.COPY, Role.STOPPED),
                    next));
        }
        return link.phase() == Phase.FOLLOWING
                ? Optional.of(change(image, link.primaryId(), Optional.of(link.in(Phase.SWITCHING)), List.of(), own))
                : Optional.empty();
    }

    /** Whether a promotion needs nothing more from the primary. */
    static boolean hasBegun(StandbyLink link, PairRole role) {
        return !link.copies() && (link.phase() != Phase.STOPPED || role.kind() != Kind.STANDBY);
    }

    static PairRole primary(ClusterImage image, StandbyLink link, RoleEpoch epoch) {
        List<String> otherTopics = CopyQueries.marked(image, CopyMark::isReadOnly).stream()
                .map(TopicImage::name)
                .filter(link.selection().negate())
                .toList();
        return new PairRole(epoch, Kind.PRIMARY, Optional.of(peerLink(image, link)), otherTopics);
    }

    static StandbyLink peerLink(ClusterImage image, StandbyLink link) {
        return link.reversed(image.clusterId().toString(), LinkSettings.own(image, link));
    }

    /** Returns the command with which a cluster accepts the other one's epoch, unless its own is higher. With the same epoch, it takes only the addresses. */
    public static Optional<MetadataCommand> announced(ClusterImage image, AnnounceRoleCall.Request request) {
        StandbyLink link = request.link();
        requireValid(image, link);
        PairRole own = StandbyMarks.role(image, link.primaryId());
        if (own.epoch().equals(request.epoch())) {
            return withNewAddresses(image, link, own);
        }
        if (!request.isHandover()) {
            return learn(image, link, request.epoch(), request.topicIds());
        }
        Set<String> copied = Set.copyOf(request.topicIds());
        Predicate<String> selection = link.selection();
        boolean isComplete = CopyQueries.marked(image, _ -> true).stream()
                .allMatch(topic -> copied.contains(topic.id().toString())
                        ? StandbyMarks.of(image, topic.name()).isReadOnly()
                        : !selection.test(topic.name()));
        if (own.kind() != Kind.YIELDING
                || request.epoch().number() != own.epoch().number() + 1
                || !isComplete) {
            throw new PolicyViolationException("The primary has changed during the planned switch");
        }
        return Optional.of(change(
                image,
                link.primaryId(),
                StandbyMarks.link(image),
                List.of(),
                new PairRole(request.epoch(), Kind.STANDBY)));
    }

    /** A former primary can return at another address, or with another login. The promoted cluster then watches it there. */
    private static Optional<MetadataCommand> withNewAddresses(ClusterImage image, StandbyLink link, PairRole own) {
        return own.peerLink()
                .map(stored -> stored.between(link.own(), link.primary()))
                .filter(next -> !own.peerLink().equals(Optional.of(next)))
                .map(next -> change(
                        image,
                        link.primaryId(),
                        StandbyMarks.link(image),
                        List.of(),
                        new PairRole(own.epoch(), own.kind(), Optional.of(next), own.otherTopics())));
    }

    /**
     * @param link the one with which this cluster would follow the other
     * @param topicIds see {@link AnnounceRoleCall.Request}
     */
    static Optional<MetadataCommand> learn(
            ClusterImage image, StandbyLink link, RoleEpoch epoch, List<String> topicIds) {
        PairRole own = StandbyMarks.role(image, link.primaryId());
        if (!epoch.replaces(own.epoch())) {
            return Optional.empty();
        }
        if (!epoch.primaryId().equals(link.primaryId())) {
            return Optional.of(confirmAsPrimary(image, link, own, epoch));
        }
        if (own.kind() == Kind.DETACHED) {
            return Optional.empty();
        }
        requireNoOtherPrimary(image, link);
        StandbyLink next = StandbyMarks.link(image).orElse(link).in(Phase.FOLLOWING);
        return Optional.of(change(
                image,
                link.primaryId(),
                Optional.of(next),
                hold(image, next, topicIds, own.kind() != Kind.STANDBY),
                new PairRole(epoch, own.kind() == Kind.STANDBY ? Kind.STANDBY : Kind.DEPOSED)));
    }

    /** A standby is promoted only by the handover that it has asked for. Otherwise it has lost metadata, and may lack records. */
    private static MetadataCommand confirmAsPrimary(
            ClusterImage image, StandbyLink link, PairRole own, RoleEpoch epoch) {
        Optional<StandbyLink> present = StandbyMarks.link(image);
        var confirmed = new PairRole(epoch, Kind.PRIMARY, own.peerLink(), own.otherTopics());
        return switch (own.kind()) {
            case PRIMARY, DETACHED -> change(image, link.primaryId(), present, List.of(), confirmed);
            case YIELDING ->
                change(image, link.primaryId(), Optional.empty(), remark(image, Role.HELD, Role.WRITABLE), confirmed);
            case STANDBY, DEPOSED -> {
                StandbyLink stored = present.orElseThrow();
                boolean isHandover = stored.phase() == Phase.STOPPED
                        && epoch.number() == own.epoch().number() + 1;
                yield isHandover
                        ? change(image, link.primaryId(), present, List.of(), primary(image, stored, epoch))
                        : change(
                                image,
                                link.primaryId(),
                                Optional.of(stored.in(Phase.FOLLOWING)),
                                List.of(),
                                new PairRole(epoch, own.kind()));
            }
        };
    }

    /** Returns a command that makes the topics with these ids read-only, unless they are. */
    public static Optional<MetadataCommand> holdTopics(ClusterImage image, StandbyLink link, List<String> topicIds) {
        return Optional.of(hold(image, link, topicIds, false))
                .filter(marks -> !marks.isEmpty())
                .map(marks -> change(
                        image,
                        link.primaryId(),
                        StandbyMarks.link(image),
                        marks,
                        StandbyMarks.role(image, link.primaryId())));
    }

    /** Returns the changes that make topics read-only: those with these ids, those that have copied them, and perhaps all that the link selects. */
    private static List<MarkChange> hold(
            ClusterImage image, StandbyLink link, List<String> topicIds, boolean holdsSelection) {
        Set<String> ids = Set.copyOf(topicIds);
        Predicate<String> selection = link.selection();
        return CopyQueries.marked(image, mark -> !mark.isReadOnly()).stream()
                .filter(topic -> ids.contains(topic.id().toString())
                        || ids.contains(StandbyMarks.of(image, topic.name()).sourceId())
                        || (holdsSelection && selection.test(topic.name())))
                .map(topic -> remark(image, topic, Role.HELD))
                .toList();
    }

    static List<MarkChange> remark(ClusterImage image, Role present, Role next) {
        return CopyQueries.marked(image, mark -> mark.role() == present).stream()
                .map(topic -> remark(image, topic, next))
                .toList();
    }

    static MarkChange remark(ClusterImage image, TopicImage topic, Role next) {
        CopyMark mark = StandbyMarks.of(image, topic.name());
        return new MarkChange(topic.id(), mark, mark.as(next));
    }

    /** Returns a command that holds only while the cluster has the link and the role of this image. */
    static MetadataCommand change(
            ClusterImage image, String peerId, Optional<StandbyLink> link, List<MarkChange> marks, PairRole role) {
        return new MetadataCommand.ChangeStandby(
                StandbyMarks.link(image),
                link,
                marks,
                Optional.of(new MetadataCommand.PairRoleChange(peerId, StandbyMarks.role(image, peerId), role))
                        .filter(_ -> StandbyMarks.storesRoles(image)));
    }
}
