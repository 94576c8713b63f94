package io.millrace.standby.machine;

import com.google.common.collect.Maps;
import io.millrace.api.standby.DescribePrimaryCall;
import io.millrace.api.standby.DescribePrimaryCall.Primary;
import io.millrace.metadata.ElectionSettings;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.standby.CopiedEntries;
import io.millrace.metadata.standby.CopyProgress;
import io.millrace.migration.cluster.ClusterPolicies;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.config.ConfigResource;

/**
 * Copies the users, ACLs, quotas and dynamic configuration of the primary, and their removal. A link with only some topics copies just the
 * settings of their queues. Before anything changes here, it raises the count by which a primary from older disks is recognised.
 */
final class PolicyFollowing {

    /** The count also rises without a change of the metadata, so that older disks are noticed if they lack only the progress of groups. */
    private static final long COUNT_INTERVAL_MS = 60_000;

    private final Situation at;

    // read at the start of each copy
    private ClusterPolicies ofPrimary = ClusterPolicies.NONE;
    private ClusterPolicies own = ClusterPolicies.NONE;

    PolicyFollowing(Situation at) {
        this.at = at;
    }

    private boolean isWholeCluster() {
        return at.link.included().isEmpty();
    }

    /** @param queues gets the configuration of the chosen topics' share groups, if the link has only some topics */
    Step read(Primary primary, Consumer<Map<ConfigResource, Map<String, String>>> queues, Supplier<Step> then) {
        if (at.link.hasAllTopics()) {
            return readAll(_ -> true, then);
        }
        if (isWholeCluster()) {
            return new Step.ReadGroups(
                    Step.Side.OTHER,
                    theirs -> new Step.ReadGroups(Step.Side.OWN, present -> {
                        Set<String> local = localGroups(theirs, present);
                        return readAll(name -> !local.contains(name), then);
                    }));
        }
        return new Step.ReadQueues(
                primary.topics().keySet().stream().filter(at::selects).collect(Collectors.toSet()), all -> {
                    Map<ConfigResource, Map<String, String>> configs = ofLink(all, _ -> true);
                    queues.accept(configs);
                    ofPrimary = ClusterPolicies.NONE.withConfigs(configs);
                    own = ClusterPolicies.NONE.withConfigs(Maps.toMap(configs.keySet(), at.image()::configs));
                    return then.get();
                });
    }

    /** Returns the groups that read only topics outside the link. Both clusters may run such a group, each with its own settings. */
    private Set<String> localGroups(List<GroupProgress> theirs, List<GroupProgress> present) {
        Set<String> ofLink = theirs.stream()
                .filter(group -> group.hasOffsetIn(at::selects))
                .map(GroupProgress::name)
                .collect(Collectors.toSet());
        return Stream.concat(theirs.stream(), present.stream())
                .filter(group -> group.hasOffsetIn(topic -> !at.selects(topic)) && !ofLink.contains(group.name()))
                .map(GroupProgress::name)
                .collect(Collectors.toSet());
    }

    /** @param isCopiedGroup chooses the groups whose settings are copied, unless the link leaves them out */
    private Step readAll(Predicate<String> isCopiedGroup, Supplier<Step> then) {
        return new Step.ReadPolicies(
                Step.Side.OTHER,
                theirs -> new Step.ReadPolicies(Step.Side.OWN, present -> {
                    ofPrimary = theirs.withConfigs(ofLink(theirs.configs(), isCopiedGroup));
                    own = present.withConfigs(ofLink(present.configs(), isCopiedGroup));
                    return then.get();
                }));
    }

    private Map<ConfigResource, Map<String, String>> ofLink(
            Map<ConfigResource, Map<String, String>> configs, Predicate<String> isCopiedGroup) {
        return Map.copyOf(Maps.filterKeys(
                configs,
                resource -> resource.type() != ConfigResource.Type.GROUP
                        || (isCopiedGroup.test(resource.name()) && !at.link.isOwnGroup(resource.name()))));
    }

    /** Stores the names of the entries before they are copied, so that none can outlast its removal from the primary. */
    Step count(Primary primary, Supplier<Step> then) {
        CopyProgress stored = at.progress();
        long state = state(primary);
        if (!stored.isNew() && state == stored.state()) {
            return then.get();
        }
        // A former primary has all that its standby had copied, and removes what that has removed since.
        Optional<CopyProgress> handedOver = primary.progress().filter(_ -> stored.isNew());
        List<Long> digests = Stream.of(
                        stored.digests().stream(),
                        digests(primary).stream(),
                        handedOver.stream().flatMap(ofFormerStandby -> ofFormerStandby.digests().stream()),
                        divergedAccess(primary).map(CopiedEntries::digest))
                .flatMap(part -> part)
                .distinct()
                .toList();
        long completeMs = Math.max(
                stored.completeMs(), handedOver.map(CopyProgress::completeMs).orElse(0L));
        return new Step.Count(
                stored.count(),
                count -> PeerContact.requireHistory(
                        at,
                        count,
                        () -> at.submit(
                                List.of(StandbyMarks.store(stored.withMetadata(count, state, digests)
                                        .completeAt(completeMs))),
                                then)));
    }

    /** A rewind also ends the access that this cluster gave after the other had last copied it. */
    private Stream<String> divergedAccess(Primary primary) {
        boolean hadAll = primary.standing()
                .flatMap(DescribePrimaryCall.Standing::formerSelection)
                .filter(former -> former.included().isEmpty())
                .isPresent();
        return at.link.rewinds() && hadAll && at.progress().isNew()
                ? names(own, Descriptions.credentials(at.image())).filter(CopiedEntries::givesAccess)
                : Stream.empty();
    }

    Step copy(Primary primary, Supplier<Step> then) {
        Set<Long> known = Set.copyOf(at.progress().digests());
        Predicate<String> wasCopied = name -> known.contains(CopiedEntries.digest(name));
        ClusterPolicies wanted = withOwnRetention();
        ClusterPolicies replaced = withGroupsOfPrimary(own.only(wasCopied));
        if (!isWholeCluster()) {
            return wanted.equals(replaced) ? then.get() : new Step.CopyPolicies(wanted, replaced, then);
        }
        return at.submit(
                UserCopy.commands(at.image(), at.link, primary.users(), user -> wasCopied.test(name(user))),
                () -> new Step.CopyPolicies(wanted, replaced, () -> {
                    CopyProgress stored = at.progress();
                    List<Long> digests = digests(primary);
                    return known.equals(Set.copyOf(digests))
                            ? then.get()
                            : at.submit(
                                    List.of(StandbyMarks.store(
                                            stored.withMetadata(stored.count(), stored.state(), digests))),
                                    then);
                }));
    }

    /** The settings of a queue belong together, so a group that has some on the primary keeps none from this cluster. */
    private ClusterPolicies withGroupsOfPrimary(ClusterPolicies copied) {
        Map<ConfigResource, Map<String, String>> configs = new HashMap<>(copied.configs());
        configs.putAll(Maps.filterKeys(
                own.configs(),
                resource -> resource.type() == ConfigResource.Type.GROUP
                        && at.link.ownGroups().isPresent()
                        && !ofPrimary.configs().getOrDefault(resource, Map.of()).isEmpty()));
        return copied.withConfigs(configs);
    }

    /** Topics that are no copies keep the defaults that decide when their records are deleted. The copies get the primary's values one by one. */
    private ClusterPolicies withOwnRetention() {
        if (!isWholeCluster() || !StandbyMarks.hasOwnTopics(at.image())) {
            return ofPrimary;
        }
        Map<String, String> defaults =
                new HashMap<>(ofPrimary.configs().getOrDefault(ElectionSettings.ALL_BROKERS, Map.of()));
        defaults.keySet().removeIf(CopiedEntries::isDeletingKey);
        defaults.putAll(
                Maps.filterKeys(at.image().configs(ElectionSettings.ALL_BROKERS), CopiedEntries::isDeletingKey));
        Map<ConfigResource, Map<String, String>> configs = new HashMap<>(ofPrimary.configs());
        configs.put(ElectionSettings.ALL_BROKERS, defaults);
        return ofPrimary.withConfigs(configs);
    }

    private List<Long> digests(Primary primary) {
        return names(ofPrimary, isWholeCluster() ? primary.users() : List.of())
                .map(CopiedEntries::digest)
                .sorted()
                .toList();
    }

    private static Stream<String> names(ClusterPolicies policies, List<DescribePrimaryCall.Credential> users) {
        return Stream.concat(policies.entryNames(), users.stream().map(PolicyFollowing::name));
    }

    private static String name(DescribePrimaryCall.Credential credential) {
        return CopiedEntries.password(credential.user(), credential.mechanism());
    }

    /** A sum does not depend on the order. */
    private long state(Primary primary) {
        return Stream.<Stream<?>>of(
                        primary.topics().values().stream().map(topic -> topic.id() + ' ' + topic.partitions()),
                        primary.users().stream().map(DescribePrimaryCall.Credential::salt),
                        ofPrimary.entryNames(),
                        Stream.of(
                                "quotas " + ofPrimary.quotas().hashCode(),
                                "settings " + primary.settings(),
                                "interval " + at.now.timeMs() / COUNT_INTERVAL_MS))
                .flatMap(parts -> parts)
                .mapToLong(part -> CopiedEntries.digest(part.toString()))
                .sum();
    }
}
