package io.millrace.broker.access;

import io.millrace.broker.api.ChangeSubmitter;
import io.millrace.broker.api.CommandResults;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.ReadOnly;
import io.millrace.metadata.StandbyMarks;
import io.millrace.metadata.command.CommandProcessor;
import io.millrace.metadata.config.keys.BrokerClusterKeys;
import io.millrace.metadata.standby.CopiedEntries;
import io.millrace.metadata.standby.CopyProgress;
import io.millrace.metadata.standby.PairRole;
import io.millrace.metadata.standby.StandbyLink;
import io.millrace.security.acl.ClientAccess;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;

/**
 * Refuses a client's change of the users, ACLs, quotas and settings that a standby copies, because the next copy would undo it. Entries that the
 * primary lacks are this cluster's own. Safe for any thread.
 */
public record CopyGuard(MetadataLog metadata, Executor blocking, ChangeSubmitter next) implements ChangeSubmitter {
    @Override
    public CompletableFuture<ApiError> submit(ClientAccess client, MetadataCommand change, boolean validateOnly) {
        return check(metadata, blocking, client, change)
                .thenCompose(error -> error.isFailure()
                        ? CompletableFuture.completedFuture(error)
                        : next.submit(client, change, validateOnly));
    }

    /** Returns the refusal of a change, or no error. The client may have seen a new copy through another broker, so the latest image decides. */
    public static CompletableFuture<ApiError> check(
            MetadataLog metadata, Executor blocking, ClientAccess client, MetadataCommand change) {
        if (client.isBroker() || !ReadOnly.followsAnotherCluster(metadata.image())) {
            return CompletableFuture.completedFuture(ApiError.NONE);
        }
        return CommandResults.latestImage(metadata)
                .thenApplyAsync(
                        image -> refusal(image, change)
                                .map(reason -> new ApiError(Errors.POLICY_VIOLATION, reason))
                                .orElse(ApiError.NONE),
                        blocking);
    }

    /** A broker of version 1.2 copies as a client, so nothing is refused while the cluster has one. */
    static Optional<String> refusal(ClusterImage image, MetadataCommand change) {
        return StandbyMarks.link(image)
                .filter(link -> link.copies() || link.phase() == StandbyLink.Phase.STOPPED)
                .filter(_ -> ReadOnly.hasOnlyGuardingBrokers(image))
                .flatMap(link -> entries(image, link, change)
                        .filter(isCopied(image, link))
                        .findFirst()
                        .map(entry -> reason(link, entry)));
    }

    /**
     * @param name see {@link CopiedEntries}
     * @param group the group, if the entry is one of its settings
     */
    private record Entry(String name, String text, Optional<ConfigResource> group) {
        Entry(String name, String text) {
            this(name, text, Optional.empty());
        }
    }

    /** A former primary has yet to learn what the new one has of its entries, so all count until it copies. */
    private static Predicate<Entry> isCopied(ClusterImage image, StandbyLink link) {
        PairRole role = StandbyMarks.role(image, link.primaryId());
        CopyProgress progress = StandbyMarks.progress(image, link.primaryId());
        if (link.included().isEmpty() && (role.refusesClients() || (role.epoch().number() > 0 && progress.isNew()))) {
            return _ -> true;
        }
        Set<Long> digests = Set.copyOf(progress.digests());
        Predicate<String> wasCopied = name -> digests.contains(CopiedEntries.digest(name));
        return entry -> wasCopied.test(entry.name())
                || entry.group()
                        .filter(group -> isOfPrimary(image, link, group, wasCopied))
                        .isPresent();
    }

    /** With all topics in the link, a group can only be the primary's. Otherwise it is if it has a copied setting. The copy then removes all others. */
    private static boolean isOfPrimary(
            ClusterImage image, StandbyLink link, ConfigResource group, Predicate<String> wasCopied) {
        return StandbyMarks.storesRoles(image)
                && (link.hasAllTopics()
                        || image.configs(group).keySet().stream()
                                .anyMatch(key -> wasCopied.test(CopiedEntries.setting(group, key))));
    }

    private static String reason(StandbyLink link, Entry entry) {
        return "This cluster is a standby, and copies " + entry.text()
                + " from its primary. Run the same command with --bootstrap " + link.primaryAddress()
                + ". If the primary is lost, run 'millrace standby promote --force' here first."
                + (entry.group().isPresent()
                        ? " For a group of its own, add the name to --exclude-group of its link."
                        : "")
                + (CopiedEntries.givesAccess(entry.name())
                        ? " To block a user here at once, use 'millrace acl add --deny'."
                        : "");
    }

    /** Returns the entries that a command changes, if the link copies their kind. A link with only some topics copies just the settings of queues. */
    private static Stream<Entry> entries(ClusterImage image, StandbyLink link, MetadataCommand command) {
        if (command instanceof MetadataCommand.ChangeConfigs configs) {
            return configs.changes().stream()
                    .filter(change ->
                            link.included().isEmpty() || change.resource().type() == ConfigResource.Type.GROUP)
                    .filter(change -> !link.isOfOwnGroup(change.resource()))
                    .flatMap(change -> settings(image, change));
        }
        return link.included().isEmpty() ? accessAndQuotas(image, link, command) : Stream.empty();
    }

    private static Stream<Entry> accessAndQuotas(ClusterImage image, StandbyLink link, MetadataCommand command) {
        return switch (command) {
            // A user with a second password would have two, so each mechanism counts.
            case MetadataCommand.SetScramCredential set ->
                Stream.of(ScramMechanism.values()).flatMap(mechanism -> password(link, set.user(), mechanism));
            case MetadataCommand.DeleteScramCredential deletion ->
                password(link, deletion.user(), deletion.mechanism());
            case MetadataCommand.DeleteAcls deletion -> acls(image, deletion);
            case MetadataCommand.AlterUserGroups groups -> groups(groups);
            case MetadataCommand.AlterClientQuotas quotas ->
                quotas.changes().stream().flatMap(CopyGuard::quotas);
            default -> Stream.empty();
        };
    }

    private static Stream<Entry> password(StandbyLink link, String user, ScramMechanism mechanism) {
        return link.users().contains(user)
                ? Stream.empty()
                : Stream.of(new Entry(CopiedEntries.password(user, mechanism), "the user " + user));
    }

    private static Stream<Entry> acls(ClusterImage image, MetadataCommand.DeleteAcls deletion) {
        return CommandProcessor.apply(image, deletion).result() instanceof CommandResult.DeletedAcls deleted
                ? deleted.acls().stream()
                        .flatMap(List::stream)
                        .map(acl -> new Entry(
                                CopiedEntries.acl(acl),
                                "an ACL of " + acl.entry().principal() + " for "
                                        + acl.pattern().name()))
                : Stream.empty();
    }

    private static Stream<Entry> groups(MetadataCommand.AlterUserGroups change) {
        return Stream.concat(
                change.remove().entrySet().stream()
                        .flatMap(user -> user.getValue().stream()
                                .map(group -> new Entry(
                                        CopiedEntries.member(user.getKey(), group),
                                        "the membership of " + user.getKey() + " in " + group))),
                change.activate().stream()
                        .map(group ->
                                new Entry(CopiedEntries.inactiveGroup(group), "the state of the group " + group)));
    }

    private static Stream<Entry> quotas(MetadataCommand.ClientQuotaChange change) {
        return Stream.concat(change.set().keySet().stream(), change.remove().stream())
                .map(key -> new Entry(CopiedEntries.quota(change.entity(), key), "the quota " + key));
    }

    /** Topics have their own rule, and single brokers are not copied. Tools send unchanged values again. */
    private static Stream<Entry> settings(ClusterImage image, MetadataCommand.ConfigChange change) {
        ConfigResource resource = change.resource();
        if (resource.type() == ConfigResource.Type.TOPIC
                || (resource.type() == ConfigResource.Type.BROKER && !resource.isDefault())) {
            return Stream.empty();
        }
        Map<String, String> present = image.configs(resource);
        return Stream.concat(change.set().keySet().stream(), change.remove().stream())
                .filter(key -> !Objects.equals(change.set().get(key), present.get(key)))
                .filter(key -> !CopiedEntries.isLocalKey(key) && !key.equals(BrokerClusterKeys.NAME))
                .filter(key -> !CopiedEntries.isDeletingKey(key) || !StandbyMarks.hasOwnTopics(image))
                .map(key -> new Entry(
                        CopiedEntries.setting(resource, key),
                        "the setting " + key,
                        Optional.of(resource).filter(_ -> resource.type() == ConfigResource.Type.GROUP)));
    }
}
