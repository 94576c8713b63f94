package io.millrace.metadata.command;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand.AllocateProducerIds;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataCommand.MigrateCluster;
import io.millrace.metadata.MetadataCommand.RaiseFeatureLevel;
import io.millrace.metadata.MetadataCommand.SetFeatureVersions;
import io.millrace.metadata.MetadataCommand.SkipProducerIds;
import io.millrace.metadata.MetadataLog.Applied;
import io.millrace.metadata.RefusedCommandException;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.UnsupportedFeatureLevelException;
import io.millrace.metadata.access.AccessImage;
import io.millrace.metadata.config.keys.GroupConfigs;
import io.millrace.metadata.legacy.LegacyRule;
import io.millrace.metadata.move.MoveImage;
import io.millrace.metadata.state.DeadLetterLogin;
import io.millrace.metadata.state.StateScope.Single;
import io.millrace.protocol.RecordImport;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.protocol.Errors;

/** Applies commands that change the cluster id, the feature level or the next producer id. */
final class ClusterCommands {
    /** Maximum number of producer ids that a broker can allocate at once. */
    static final int MAX_PRODUCER_ID_BLOCK = 1 << 20;

    /** Clusters that count from 0, and the source of a restore, stay within this distance. */
    private static final long FIRST_SKIP_MIN = 1L << 32;

    /** The first skip takes at most this fraction of the remaining ids, so that a restored cluster can be restored again. */
    private static final int FIRST_SKIP_DIVISOR = 16;

    /** Leaves room for millions of restarts. */
    private static final long LATER_SKIP_MAX = 1L << 24;

    private ClusterCommands() {}

    static Applied create(ClusterImage image, CreateCluster command) {
        if (!image.clusterId().equals(Uuid.ZERO_UUID)) {
            throw new RefusedCommandException(
                    Errors.INVALID_REQUEST, "The cluster exists already, with id " + image.clusterId());
        }
        if (command.clusterId().equals(Uuid.ZERO_UUID)) {
            throw new RefusedCommandException(
                    Errors.INVALID_REQUEST, "Invalid cluster id " + command.clusterId() + ": it is reserved");
        }
        if (command.featureLevel() < 0 || command.featureLevel() > FeatureLevel.LATEST) {
            throw new RefusedCommandException(
                    Errors.UNSUPPORTED_VERSION,
                    "Invalid feature level " + command.featureLevel() + ": this version supports levels 0 to "
                            + FeatureLevel.LATEST);
        }
        ImageBuilder next = ImageBuilder.of(image);
        if (!LegacyRule.ONE_IN_SYNC_REPLICA_BY_DEFAULT.appliesAt(command.featureLevel())) {
            next.state(StateParts.MIN_IN_SYNC_BY_REPLICAS.set(Single.KEY, true));
        }
        if (!LegacyRule.NO_READS_IN_RACK_BY_DEFAULT.appliesAt(command.featureLevel())) {
            next.state(StateParts.READS_IN_RACK.set(Single.KEY, true));
        }
        return next.cluster(command.clusterId(), command.featureLevel())
                .moves(none -> LegacyRule.NO_AUTOMATIC_MOVES.appliesAt(command.featureLevel())
                        ? none
                        : MoveImage.OF_NEW_CLUSTER)
                .done();
    }

    /** A feature level cannot be lowered, because images can contain what lower levels do not support. */
    static Applied raiseFeatureLevel(ClusterImage image, RaiseFeatureLevel command) {
        int level = command.level();
        if (level == image.featureLevel()) {
            return new Applied(image, new CommandResult.Done());
        }
        if (level < image.featureLevel()) {
            throw new RefusedCommandException(
                    Errors.INVALID_UPDATE_VERSION,
                    "The feature level cannot be lowered from " + image.featureLevel() + " to " + level);
        }
        if (image.brokers().isEmpty()) {
            throw new RefusedCommandException(
                    Errors.INVALID_UPDATE_VERSION,
                    "The feature level cannot be raised to " + level + " before a broker has registered");
        }
        for (BrokerRegistration broker : image.brokers().values()) {
            if (!broker.featureLevels().contains(level)) {
                throw new RefusedCommandException(
                        Errors.INVALID_UPDATE_VERSION,
                        "Broker " + broker.id() + " does not support feature level " + level + ", only "
                                + broker.featureLevels().oldest() + " to "
                                + broker.featureLevels().latest() + ". Start it with the new program first");
            }
        }
        ImageBuilder next = atLevel(image, level);
        // Only from this level on have all brokers announced the value in their files.
        return (level >= FeatureLevel.TYPED_STATE ? withMinInSyncDefault(next) : next).done();
    }

    static Applied migrate(ClusterImage image, MigrateCluster command) {
        if (image.featureLevel() >= command.level()) {
            return new Applied(image, new CommandResult.Done());
        }
        ImageBuilder next = withMinInSyncDefault(atLevel(image, command.level()));
        // Without an ACL, only unrestricted users can have set a dead-letter topic, and those are not stored today
        // either.
        if (LegacyRule.NO_DEAD_LETTER_USERS.appliesTo(image)
                && !image.access().acls().isEmpty()) {
            groupsWithDeadLetters(image)
                    .forEach(group -> next.state(StateParts.DEAD_LETTER_USERS.set(group, DeadLetterLogin.UNKNOWN)));
        }
        return next.done();
    }

    private static Stream<String> groupsWithDeadLetters(ClusterImage image) {
        return image.configs().keySet().stream()
                .filter(resource -> resource.type() == ConfigResource.Type.GROUP)
                .filter(group -> !image.configs(group)
                        .getOrDefault(GroupConfigs.DEAD_LETTER_TOPIC, "")
                        .isBlank())
                .map(ConfigResource::name)
                .sorted();
    }

    /** No partition changes: at the former default of 1, only those without an in-sync replica have eligible ones, which stay so. */
    private static ImageBuilder withMinInSyncDefault(ImageBuilder next) {
        return next.state(StateParts.MIN_IN_SYNC_BY_REPLICAS.set(Single.KEY, true));
    }

    private static ImageBuilder atLevel(ClusterImage image, int level) {
        UnsupportedFeatureLevelException.check(level);
        AccessImage access = !LegacyRule.NO_USER_GROUPS.appliesAt(level)
                ? image.access().withGroups(UserGroupCommands.in(image))
                : image.access();
        return ImageBuilder.of(image).featureLevel(level).access(access);
    }

    static Applied setFeatures(ClusterImage image, SetFeatureVersions command) {
        return ImageBuilder.of(image)
                .features(image.features().plusAll(command.versions()))
                .done();
    }

    static Applied allocateProducerIds(ClusterImage image, AllocateProducerIds command) {
        if (!image.brokers().containsKey(command.brokerId())) {
            throw new RefusedCommandException(
                    Errors.BROKER_ID_NOT_REGISTERED, "Broker " + command.brokerId() + " is not registered");
        }
        if (command.count() <= 0 || command.count() > MAX_PRODUCER_ID_BLOCK) {
            throw new RefusedCommandException(
                    Errors.INVALID_REQUEST,
                    "Cannot allocate " + command.count() + " producer ids at once: the number must be between 1 and "
                            + MAX_PRODUCER_ID_BLOCK);
        }
        long first = image.nextProducerId();
        if (first > Long.MAX_VALUE - command.count()) {
            throw new RefusedCommandException(Errors.UNKNOWN_SERVER_ERROR, "All producer ids have been allocated");
        }
        return ImageBuilder.of(image)
                .nextProducerId(first + command.count())
                .done(new CommandResult.ProducerIds(first, command.count()));
    }

    /** The first skip sets this cluster apart from all others. Later ones set it apart from copies of its own directories. */
    static Applied skipProducerIds(ClusterImage image, SkipProducerIds command) {
        long next = image.nextProducerId();
        long range = (RecordImport.FIRST_PRODUCER_ID - next) / FIRST_SKIP_DIVISOR;
        if (range < FIRST_SKIP_MIN) {
            return new Applied(image, new CommandResult.Done());
        }
        boolean isFirst = next - image.remote().restorePoints().inheritedProducerIds() < FIRST_SKIP_MIN;
        long distance = isFirst
                ? FIRST_SKIP_MIN + Math.floorMod(command.random(), range)
                : Math.floorMod(command.random(), LATER_SKIP_MAX);
        return ImageBuilder.of(image).nextProducerId(next + distance).done();
    }
}
