package io.millrace.broker.cluster.upgrade;

import io.millrace.broker.cluster.join.StartupWait;
import io.millrace.broker.cluster.join.VersionProbe;
import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ClusterMember;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand.AlterUserGroups;
import io.millrace.metadata.MetadataCommand.MigrateCluster;
import io.millrace.metadata.MetadataLog;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.access.UserGroups;
import io.millrace.metadata.command.SuperGroupsInFiles;
import io.millrace.metadata.config.keys.GroupConfigs;
import io.millrace.metadata.legacy.LegacyLevel;
import io.millrace.metadata.state.DeadLetterLogin;
import io.millrace.quorum.local.CorruptMetadataException;
import io.millrace.quorum.local.NodeIdentity;
import io.millrace.quorum.ratis.StoredQuorum;
import io.millrace.quorum.ratis.UpgradableMetadataLog;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Brings a cluster to {@link FeatureLevel#OLDEST} while its brokers start, before they open their logs or register. Each member checks that no
 * older program runs, copies its metadata, and waits for a majority of the voters. One command then migrates the cluster. A broker that comes
 * later finds the command in the log. Every step is atomic and can be repeated, so the next start continues after a crash. Blocks.
 */
public final class ClusterMigration {
    private static final Logger LOG = LoggerFactory.getLogger(ClusterMigration.class);

    private final Path metaDirectory;
    private final List<String> join;
    private final OlderClusterCheck check;

    /**
     * @param join the addresses of {@code --join}
     * @param sockets connects to other brokers
     */
    public ClusterMigration(Path metaDirectory, List<String> join, Supplier<Socket> sockets) {
        this.metaDirectory = metaDirectory;
        this.join = List.copyOf(join);
        check = new OlderClusterCheck(new VersionProbe(sockets)::olderBrokerAt);
    }

    /** Whether the image is that of a cluster, which nothing but the migration may change. */
    public static boolean isDue(ClusterImage image) {
        return image.featureLevel() < FeatureLevel.OLDEST && !image.clusterId().equals(Uuid.ZERO_UUID);
    }

    /** Migrates a stand-alone broker, whose log is open. */
    public static void runAlone(Path metaDirectory, MetadataLog metadata) throws IOException {
        if (isDue(metadata.image())) {
            MetadataCopy.keep(metaDirectory, metadata.image().version());
            migrate(metadata);
        }
    }

    /**
     * To be called before a member, or a broker that joins, changes its metadata directory.
     *
     * @throws IOException if an older program runs the cluster, or the copy fails
     */
    public void prepare() throws IOException {
        ClusterImage stored = storedImage();
        if (isDue(stored)) {
            check.requireNoneInCluster(stored.clusterId(), addresses(stored));
            try (var _ = StoredQuorum.lock(metaDirectory)) {
                MetadataCopy.keep(metaDirectory, stored.version());
            }
        } else if (stored.clusterId().equals(Uuid.ZERO_UUID)) {
            check.requireNoneToJoin(join);
        }
    }

    private ClusterImage storedImage() throws IOException {
        try {
            if (!UpgradableMetadataLog.isCluster(metaDirectory) || !NodeIdentity.isMember(metaDirectory)) {
                return ClusterImage.EMPTY;
            }
            Uuid cluster = NodeIdentity.readOrCreate(metaDirectory, OptionalInt.empty())
                    .clusterId();
            return StoredQuorum.readUpToLevel(metaDirectory, cluster, FeatureLevel.OLDEST);
        } catch (CorruptMetadataException e) {
            LOG.debug(
                    "The metadata is damaged. Opening it reports that, and moves it aside if the broker can join again",
                    e);
            return ClusterImage.EMPTY;
        }
    }

    /** To be called when the metadata of a member is up to date. An older program may have been started while this broker has waited. */
    public void complete(MetadataLog metadata) throws IOException {
        ClusterImage image = metadata.image();
        if (isDue(image)) {
            check.requireNoneInCluster(image.clusterId(), addresses(image));
            migrate(metadata);
        }
    }

    private List<String> addresses(ClusterImage image) {
        return Stream.concat(image.members().values().stream().map(ClusterMember::address), join.stream())
                .toList();
    }

    private static void migrate(MetadataLog metadata) throws IOException {
        StartupWait.applyUntilConfirmed(metadata, new MigrateCluster(FeatureLevel.OLDEST));
        LOG.info(
                "The cluster has migrated to feature level {}. When all brokers run, use 'millrace cluster upgrade' and 'millrace doctor'",
                FeatureLevel.OLDEST);
        warnOfInactive(metadata.image().access().groups().inactive());
        warnOfUnconfirmedDeadLetters(metadata.image());
    }

    private static void warnOfUnconfirmedDeadLetters(ClusterImage image) {
        List<String> groups = image.state().keys(StateParts.DEAD_LETTER_USERS).stream()
                .filter(group -> image.state()
                        .get(StateParts.DEAD_LETTER_USERS, group)
                        .equals(Optional.of(DeadLetterLogin.UNKNOWN)))
                .sorted()
                .toList();
        if (!groups.isEmpty()) {
            LOG.warn(
                    "The given-up jobs of these groups wait until you set their {} again, because the former version has not stored"
                            + " who set it: {}",
                    GroupConfigs.DEAD_LETTER_TOPIC,
                    String.join(", ", groups));
        }
    }

    /**
     * Keeps the groups in {@code super.users} of this broker's file from matching, if its last program did not know groups. To be called before
     * the broker registers, because the last registration tells that.
     *
     * @throws IOException if such a group has come into use since the migration
     */
    public static void deactivateSuperGroups(MetadataLog metadata, int brokerId, Set<KafkaPrincipal> superUsers)
            throws IOException {
        @Nullable BrokerRegistration last = metadata.image().brokers().get(brokerId);
        if (last == null || last.featureLevels().contains(LegacyLevel.IDENTITIES)) {
            return;
        }
        Set<String> groups = new TreeSet<>();
        superUsers.forEach(principal -> UserGroups.name(principal.toString()).ifPresent(groups::add));
        // Another broker has announced these, so they are inactive, or were activated as super users.
        groups.removeAll(SuperGroupsInFiles.in(metadata.image()));
        if (groups.isEmpty()) {
            return;
        }
        var deactivate = new AlterUserGroups(Map.of(), Map.of(), List.of(), List.copyOf(groups));
        if (StartupWait.confirmed(metadata, deactivate) instanceof CommandResult.Refused refused) {
            throw new IOException("super.users of this broker names the groups " + groups
                    + ", which matched nobody in its former version and would get full access now. Start it once without them in"
                    + " super.users. The cluster does not keep them inactive: " + refused.message());
        }
        warnOfInactive(groups);
    }

    private static void warnOfInactive(Set<String> groups) {
        if (!groups.isEmpty()) {
            LOG.warn(
                    "These groups in ACLs or super.users match nobody until you run 'millrace acl activate': {}.",
                    String.join(", ", new TreeSet<>(groups)));
        }
    }
}
