package io.millrace.standby.machine;

import com.google.common.collect.Maps;
import io.millrace.api.standby.PromoteStandbyCall;
import io.millrace.api.standby.StandbyStatus;
import io.millrace.api.standby.StandbyStatus.Peer;
import io.millrace.api.standby.StandbyStatus.Refusal;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ReadOnly;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.TopicImage;
import io.millrace.metadata.standby.CopyGap;
import io.millrace.metadata.standby.CopyMark;
import io.millrace.metadata.standby.CopyRow;
import io.millrace.metadata.standby.PairRole;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.system.Amounts;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.PolicyViolationException;

/** Derives the status of a cluster, and the refusals of a promotion, from its metadata and the findings of its director. Pure. */
public final class StatusReport {
    /** Follows the reason for which a copy has stopped. */
    public static final String ADVICE_FOR_STOPS =
            " The copy is kept, also in a promotion. To copy the topic again, delete it here while the link is following."
                    + " If it has records that the primary lacks, then keep them with 'millrace topic undelete TOPIC --as NAME'.";

    /** A failure is shown when it has lasted so long. An election on either side ends earlier. */
    private static final long PATIENCE_MS = 5_000;

    /** A step that takes longer is waiting for a cluster. */
    private static final long SILENCE_MS = 15_000;

    /** With a larger lag, a planned switch would keep both clusters from taking records for too long. */
    private static final long SWITCH_LAG_MS_MAX = 30_000;

    private static final int NAMES_MAX = 20;

    /** The state of a topic that a rewind has emptied, because the primary lacks it. */
    private static final String REWOUND = "rewound";

    private StatusReport() {}

    /** Returns the status on the broker that directs. */
    public static StandbyStatus of(Moment now, Findings found) {
        return report(now, found, topics(now.image(), found));
    }

    /** Returns the status on another broker, which knows only the metadata and the topics that it cannot copy. */
    public static StandbyStatus withoutDirector(Moment now, List<StandbyStatus.Topic> stopped) {
        return report(now, new Findings(now.steadyMs()), stopped);
    }

    private static StandbyStatus report(Moment now, Findings found, List<StandbyStatus.Topic> topics) {
        ClusterImage image = now.image();
        String failure = failure(now, found);
        if (StandbyMarks.link(image).isEmpty()) {
            return StandbyMarks.linkOrFormer(image)
                    .map(former -> StandbyStatus.ofPrimary(
                            failure.isEmpty()
                                    ? new Peer(found.peerState, former.primaryAddress(), found.peerProblem)
                                    : new Peer(Peer.WAITING, former.primaryAddress(), failure),
                            hasRefusedLogin(now, found)))
                    .orElse(StandbyStatus.NO_STANDBY);
        }
        StandbyLink link = StandbyMarks.link(image).orElseThrow();
        PairRole role = StandbyMarks.role(image, link.primaryId());
        boolean hasGivenUpRole = role.kind() == PairRole.Kind.DEPOSED || (role.refusesClients() && !failure.isEmpty());
        String problem = hasGivenUpRole ? refusalOfClients(link, role) : failure;
        long lagMs = found.saved.timeMs() == StandbyStatus.UNKNOWN
                ? StandbyStatus.UNKNOWN
                : Math.max(0, now.timeMs() - found.saved.timeMs());
        List<Refusal> refusals = new ArrayList<>();
        if (link.phase() == StandbyLink.Phase.FOLLOWING) {
            refusals.addAll(
                    hasGivenUpRole
                            ? List.of(new Refusal(false, false, problem))
                            : refusalsOfSwitch(found, !problem.isEmpty(), lagMs));
        }
        if (!PairRules.hasBegun(link, role)) {
            refusals.addAll(refusalsOfAny(image, found));
        }
        return new StandbyStatus(
                state(link, found, problem),
                link.primaryId(),
                link.primaryAddress(),
                StandbyStatus.Selection.of(link),
                lagMs,
                problem,
                !hasGivenUpRole && hasRefusedLogin(now, found),
                hasGivenUpRole,
                topics,
                found.groupsBehind,
                schemaProblem(found.refusedVersions),
                refusals,
                StandbyStatus.NO_STANDBY.peer());
    }

    private static String schemaProblem(List<String> refusedVersions) {
        return refusedVersions.isEmpty()
                ? ""
                : "The primary has not taken these schemas, which only this cluster has, so it cannot decode their records: "
                        + names(refusedVersions.stream())
                        + ". The log of this cluster has the reason. Restart the producers that use them, so that they register their schemas again."
                        + " If no record needs such a version, run 'millrace schema delete SUBJECT --version N --permanent' here.";
    }

    private static String state(StandbyLink link, Findings found, String problem) {
        if (link.phase() != StandbyLink.Phase.FOLLOWING) {
            return StandbyStatus.PROMOTING;
        }
        if (!problem.isEmpty()) {
            return StandbyStatus.STOPPED;
        }
        return found.hasSucceeded ? StandbyStatus.FOLLOWING : StandbyStatus.STARTING;
    }

    /** Returns the failure that has lasted long enough to be shown, or empty text. */
    public static String failure(Moment now, Findings found) {
        String ofRounds = failureOfRounds(now, found);
        return failsAtLogin(now, found) ? ofRounds : (ofRounds + ' ' + found.refusedLogin).strip();
    }

    private static boolean hasRefusedLogin(Moment now, Findings found) {
        return failsAtLogin(now, found) || !found.refusedLogin.isEmpty();
    }

    private static boolean failsAtLogin(Moment now, Findings found) {
        return found.isFailureOfLogin && hasLastingFailure(now, found);
    }

    private static boolean hasLastingFailure(Moment now, Findings found) {
        return !found.failure.isEmpty() && now.steadyMs() - found.succeededMs > PATIENCE_MS;
    }

    private static String failureOfRounds(Moment now, Findings found) {
        if (hasLastingFailure(now, found)) {
            return found.failure;
        }
        return now.steadyMs() - found.activeMs > SILENCE_MS
                ? "The other cluster or this one has not answered for " + Amounts.duration(SILENCE_MS)
                        + ". Check both, and the network between them. The copy of a very large schema registry can also take that long."
                : "";
    }

    static String refusalOfClients(StandbyLink link, PairRole role) {
        return (role.kind() == PairRole.Kind.DEPOSED
                        ? link.primaryAddress()
                                + " was promoted by force, so this cluster takes no records in the topics of the link. To follow it, run 'millrace standby create --from "
                                + link.primaryAddress()
                                + (StandbyLink.isSecured(link.primary()) ? " --from-config FILE" : "")
                                + " --rewind'."
                        : "This cluster takes no records, because a planned switch to " + link.primaryAddress()
                                + " is in progress.")
                + " To make this cluster the primary again, run 'millrace standby promote --force'.";
    }

    private static List<Refusal> refusalsOfSwitch(Findings found, boolean hasProblem, long lagMs) {
        List<Refusal> refusals = new ArrayList<>();
        if (!found.refusedLogin.isEmpty()) {
            refusals.add(new Refusal(false, false, found.refusedLogin));
        } else if (hasProblem || !found.stopped.isEmpty()) {
            refusals.add(
                    new Refusal(
                            false,
                            false,
                            "The copy has stopped, so a planned switch would lose records. See 'millrace standby status', or add --force."));
        } else if (lagMs == StandbyStatus.UNKNOWN || lagMs > SWITCH_LAG_MS_MAX || !found.hasSucceeded) {
            refusals.add(new Refusal(
                    false,
                    true,
                    "This cluster has not caught up, and neither cluster would take records until it has. Wait until 'millrace standby status' shows less than "
                            + Amounts.duration(SWITCH_LAG_MS_MAX) + '.'));
        }
        if (!found.groupsBehind.isEmpty()) {
            refusals.add(
                    new Refusal(
                            false,
                            true,
                            "These groups do not get the primary's offsets, and would repeat or skip records after a promotion: "
                                    + names(found.groupsBehind.stream())
                                    + ". Stop their members in this cluster. If one has the name of a group of the other type, delete it here, or add it to --exclude-group."));
        }
        if (!found.purged.isEmpty()) {
            refusals.add(
                    new Refusal(
                            false,
                            false,
                            "A switch would lose records that this cluster has deleted while it was the primary, and that the present primary has: "
                                    + names(found.purged.keySet().stream()
                                            .map(TopicPartition::topic)
                                            .distinct())
                                    + ". To copy them, delete these topics here. To give them up, run 'millrace topic purge TOPIC' on the primary."));
        }
        return refusals;
    }

    private static List<Refusal> refusalsOfAny(ClusterImage image, Findings found) {
        List<Refusal> refusals = new ArrayList<>();
        Set<String> incomplete = found.state(image).keys(StateParts.INCOMPLETE_COPIES);
        if (!incomplete.isEmpty()) {
            refusals.add(new Refusal(
                    true,
                    false,
                    "These topics are not complete up to the same moment as the others, because their copies have stopped, began late, or were deleted here: "
                            + names(incomplete.stream())
                            + ". They would lack records, and transactions could be visible in part. See 'millrace standby status'. If the primary is lost, add --force "
                            + Refusal.PARTIAL_OPTION + '.'));
        }
        List<String> undecided = image.state().keys(StateParts.COPY_DELAYS).stream()
                .filter(name -> ReadOnly.awaitsCleanupPolicy(image, name))
                .toList();
        if (!undecided.isEmpty()) {
            refusals.add(
                    new Refusal(
                            true,
                            false,
                            "These topics have no cleanup policy here, because the primary has changed it within the delay: "
                                    + names(undecided.stream())
                                    + ". Choose it in this cluster with 'millrace config set --topic NAME cleanup.policy=POLICY'."));
        }
        return refusals;
    }

    private static String names(Stream<String> all) {
        return Amounts.firstOf(all.sorted().toList(), NAMES_MAX);
    }

    private static List<StandbyStatus.Topic> topics(ClusterImage image, Findings found) {
        if (StandbyMarks.link(image).isEmpty()) {
            return List.of();
        }
        Map<String, TopicNote> notes = new HashMap<>(found.notes.orElseGet(() -> StoredRows.read(image)));
        StoredRows.lastingStops(image)
                .forEach((name, stop) ->
                        notes.merge(name, stop, (known, _) -> known.state() == CopyRow.State.FOLLOWING ? stop : known));
        Map<String, StandbyStatus.Topic> rows = new TreeMap<>();
        CopyQueries.marked(image, CopyMark::isReadOnly)
                .forEach(topic -> rows.put(
                        topic.name(), row(image, found, topic, notes.getOrDefault(topic.name(), TopicNote.NONE))));
        found.state(image).keys(StateParts.INCOMPLETE_COPIES).stream()
                .filter(name -> image.topic(name).isEmpty())
                .forEach(name -> rows.put(name, UncopiedTopic.row(name, StandbyStatus.UNKNOWN)));
        Maps.filterEntries(found.uncopied, each -> each.getValue().needsRow(StandbyMarks.of(image, each.getKey())))
                .forEach((name, topic) -> rows.put(name, UncopiedTopic.row(name, topic.records())));
        Maps.filterValues(notes, TopicNote::isStopped)
                .forEach((name, note) -> rows.put(name, StandbyStatus.Topic.stopped(name, note.problem())));
        return List.copyOf(rows.values());
    }

    /**
     * A forced promotion removes no record before the saved cut, and aborts no transaction that had ended in it. So at most the offsets from that
     * cut's stable one to the end of either log are lost.
     */
    private static StandbyStatus.Topic row(ClusterImage image, Findings found, TopicImage topic, TopicNote note) {
        CopyMark mark = StandbyMarks.of(image, topic.name());
        long lag = 0;
        long atRisk = 0;
        boolean isLagKnown = true;
        boolean isRiskKnown = true;
        StringJoiner problem = new StringJoiner(" ").add(note.problem());
        for (TopicPartition partition : CopyQueries.partitions(topic)) {
            SavedCut.Point saved = found.saved.of(partition, mark);
            long own = found.ownEnds.getOrDefault(partition, saved.end());
            long end = found.primaryEnds.getOrDefault(partition, 0L);
            lag += Math.max(0, end - own);
            atRisk += Math.max(0, Math.max(end, own) - saved.stable());
            CopyGap purged = found.purged.get(partition);
            if (purged != null) {
                atRisk += purged.last() - purged.first() + 1;
                problem.add("Partition " + partition.partition() + ": This cluster has deleted the offsets "
                        + purged.first() + " to " + purged.last() + ", which the primary has.");
            }
            isLagKnown &= found.primaryEnds.containsKey(partition);
            isRiskKnown &= saved.stable() != StandbyStatus.UNKNOWN;
            image.state()
                    .get(StateParts.COPY_GAPS, partition)
                    .ifPresent(gap ->
                            problem.add("Partition " + partition.partition() + ": The primary has deleted the offsets "
                                    + gap.first() + " to " + gap.last() + " before they were copied."));
        }
        return new StandbyStatus.Topic(
                topic.name(),
                state(image, topic, note),
                isLagKnown ? lag : StandbyStatus.UNKNOWN,
                isLagKnown && isRiskKnown ? atRisk : StandbyStatus.UNKNOWN,
                problem.toString().strip(),
                note.heldBack(true));
    }

    private static String state(ClusterImage image, TopicImage topic, TopicNote note) {
        if (note.state() == CopyRow.State.DELETED && CopyQueries.hasNoSource(image, topic)) {
            return REWOUND;
        }
        boolean isHeld = StandbyMarks.of(image, topic.name()).role() == CopyMark.Role.HELD;
        return isHeld && !note.isStopped()
                ? StandbyStatus.READ_ONLY
                : note.state().word();
    }

    /** Joins the parts of all brokers: the director's, and the topics that leaders have stopped. */
    public static StandbyStatus merge(List<StandbyStatus> parts) {
        StandbyStatus directed = parts.stream()
                .max(Comparator.comparingInt(StatusReport::knowledge))
                .orElse(StandbyStatus.NO_STANDBY);
        Map<String, StandbyStatus.Topic> topics = new TreeMap<>();
        directed.topics().forEach(topic -> topics.put(topic.name(), topic));
        parts.stream()
                .flatMap(part -> part.stoppedTopics().stream())
                .forEach(stopped -> topics.merge(
                        stopped.name(),
                        stopped,
                        (known, _) -> known.state().equals(StandbyStatus.FOLLOWING) ? stopped : known));
        return directed.with(List.copyOf(topics.values()), directed.groupsBehind());
    }

    /** A promotion counts as long as any broker shows it, because brokers learn of its start and its end at different times. */
    private static int knowledge(StandbyStatus part) {
        int ofState = switch (part.state()) {
            case StandbyStatus.NONE -> part.peer().state().equals(Peer.NONE) ? 0 : 2;
            case StandbyStatus.PROMOTING -> 6;
            default -> 4;
        };
        boolean isDirected = part.lagMs() != StandbyStatus.UNKNOWN
                || !part.problem().isEmpty()
                || part.state().equals(StandbyStatus.FOLLOWING)
                || part.topics().size() > part.stoppedTopics().size()
                || !part.peer().problem().isEmpty()
                || !List.of(Peer.NONE, Peer.WAITING).contains(part.peer().state());
        return ofState + (isDirected ? 1 : 0);
    }

    /** @throws PolicyViolationException if the status has a refusal for this request */
    public static void requirePossible(StandbyStatus status, PromoteStandbyCall.Request request) {
        List<Refusal> refusals = status.refusals(request);
        if (!refusals.isEmpty()) {
            throw new PolicyViolationException(
                    refusals.stream().map(Refusal::reason).collect(Collectors.joining(" ")));
        }
    }
}
