package io.millrace.metadata.command;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.BrokerState;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.ElectionSettings;
import io.millrace.metadata.MetadataCommand.ChangeBrokerState;
import io.millrace.metadata.MetadataCommand.DataLoss;
import io.millrace.metadata.MetadataCommand.MarkDirectoriesOffline;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.metadata.MetadataCommand.SetMaintenance;
import io.millrace.metadata.MetadataCommand.UnregisterBroker;
import io.millrace.metadata.MetadataLog.Applied;
import io.millrace.metadata.PartitionChangeBuilder;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.RefusedCommandException;
import io.millrace.metadata.legacy.LegacyRule;
import io.millrace.metadata.legacy.SingleNodeRegistration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.pcollections.PMap;

/** Applies commands that register brokers or change their state, and updates the partitions with a replica on the broker. */
final class BrokerCommands {
    private BrokerCommands() {}

    static Applied register(ClusterImage image, RegisterBroker command) {
        requireValid(image, command.broker());
        if (LegacyRule.SINGLE_NODE_ELECTIONS.appliesTo(image)) {
            ImageBuilder single = ImageBuilder.of(image).broker(command.broker().withEpoch(image.version() + 1));
            SingleNodeRegistration.changedTopics(image, command.broker()).forEach(single::topic);
            return single.done();
        }
        BrokerRegistration broker = command.broker().withEpoch(image.version() + 1);
        ImageBuilder next = ImageBuilder.of(image).broker(broker).moves(all -> all.withDisk(broker.id(), false));
        forEachPartition(next, broker.id(), (topic, partition, change) -> {
            if (partition.leader() == broker.id()) {
                change.leaderRestarted();
            }
            if (isDirectoryRemoved(image, broker, partition)) {
                change.directory(broker.id(), PartitionImage.UNASSIGNED);
            }
            if (command.loss() == DataLoss.ALL) {
                change.lostAllRecords(broker.id());
            } else if (hasLostLastRecords(ElectionSettings.durability(image, topic), command.loss())) {
                change.lostLastRecords(broker.id());
            } else if (!broker.active() || !broker.hasOnlineDir(partition.directory(broker.id()))) {
                change.removeFromInSync(broker.id());
            }
        });
        DeletedReplicas.registered(next, broker, command.loss());
        return next.done();
    }

    /** Whether the broker no longer has the log directory that its replica was in: it was replaced, or the replica was moved. */
    static boolean isDirectoryRemoved(ClusterImage image, BrokerRegistration broker, PartitionImage partition) {
        Uuid directory = partition.directory(broker.id());
        return !LegacyRule.NO_LOST_REPLICAS.appliesTo(image)
                && !directory.equals(PartitionImage.LOST)
                && !broker.directories().contains(directory);
    }

    private static void requireValid(ClusterImage image, BrokerRegistration broker) {
        if (broker.id() < 0) {
            throw new RefusedCommandException(
                    Errors.INVALID_REQUEST, "Invalid broker id " + broker.id() + ": it must not be negative");
        }
        if (new HashSet<>(broker.directories()).size() != broker.directories().size()) {
            throw new RefusedCommandException(
                    Errors.INVALID_REQUEST,
                    "Broker " + broker.id() + " has two log directories with the same id: " + broker.directories());
        }
        if (!broker.featureLevels().contains(image.featureLevel())) {
            throw new RefusedCommandException(
                    Errors.UNSUPPORTED_VERSION,
                    "Broker " + broker.id() + " supports feature levels "
                            + broker.featureLevels().oldest() + " to "
                            + broker.featureLevels().latest() + ", but the cluster is at level "
                            + image.featureLevel());
        }
    }

    static boolean hasLostLastRecords(@Nullable String durability, DataLoss loss) {
        if (loss == DataLoss.NONE) {
            return false;
        }
        return durability == null ? loss == DataLoss.ALL_BUT_DISK_TOPICS : !durability.equals("disk");
    }

    static Applied unregister(ClusterImage image, UnregisterBroker command) {
        int id = command.brokerId();
        BrokerRegistration broker = image.brokers().get(id);
        if (broker == null && image.members().containsKey(id)) {
            return ImageBuilder.of(image).withoutBroker(id).done();
        }
        if (broker == null) {
            throw new RefusedCommandException(
                    Errors.BROKER_ID_NOT_REGISTERED, "Broker ID " + id + " is not currently registered");
        }
        if (!broker.fenced()) {
            throw new RefusedCommandException(
                    Errors.INVALID_REQUEST,
                    "Broker " + id + " is " + broker.state() + ". Stop it before you unregister it");
        }
        ImageBuilder next = ImageBuilder.of(image).withoutBroker(id);
        forEachPartition(next, id, (topic, partition, change) -> change.removeFromInSync(id));
        return next.done();
    }

    static Applied changeState(ClusterImage image, ChangeBrokerState command) {
        BrokerRegistration broker = requireCurrent(image, command.brokerId(), command.brokerEpoch());
        if (broker.state() == command.state()) {
            return new Applied(image, new CommandResult.Done());
        }
        requireTransition(broker, command.state());
        ImageBuilder next = ImageBuilder.of(image).broker(broker.withState(command.state()));
        forEachPartition(next, broker.id(), (topic, partition, change) -> {
            if (command.state() != BrokerState.UNFENCED) {
                change.removeFromInSync(broker.id());
            }
        });
        return next.done();
    }

    private static void requireTransition(BrokerRegistration broker, BrokerState next) {
        boolean isAllowed = switch (next) {
            case FENCED -> true;
            case UNFENCED -> broker.fenced();
            case CONTROLLED_SHUTDOWN -> broker.state() == BrokerState.UNFENCED;
        };
        if (!isAllowed) {
            throw new RefusedCommandException(
                    Errors.INVALID_REQUEST,
                    "Broker " + broker.id() + " cannot change from " + broker.state() + " to " + next);
        }
    }

    /** At the end of its maintenance the broker leads the partitions again whose preferred leader it is, if it is in sync. */
    static Applied setMaintenance(ClusterImage image, SetMaintenance command) {
        int id = command.brokerId();
        BrokerRegistration broker = image.brokers().get(id);
        if (broker == null) {
            throw new RefusedCommandException(
                    Errors.BROKER_ID_NOT_REGISTERED,
                    "Broker " + id + " is not registered. The brokers are "
                            + new TreeSet<>(image.brokers().keySet()));
        }
        if (image.moves().isInMaintenance(id) == command.inMaintenance()) {
            return new Applied(image, new CommandResult.Done());
        }
        PMap<Integer, Long> before = image.moves().maintenance();
        ImageBuilder next = ImageBuilder.of(image)
                .broker(broker)
                .moves(all -> all.withMaintenance(
                        command.inMaintenance() ? before.plus(id, command.timeMs()) : before.minus(id)));
        forEachPartition(next, id, (topic, partition, change) -> {
            if (partition.replicas().getFirst() == id) {
                change.electPreferred();
            }
        });
        return next.done();
    }

    static Applied markDirectoriesOffline(ClusterImage image, MarkDirectoriesOffline command) {
        BrokerRegistration broker = requireCurrent(image, command.brokerId(), command.brokerEpoch());
        Set<Uuid> offline = Set.copyOf(command.directories());
        BrokerRegistration changed = broker.withDirectories(broker.directories().stream()
                .filter(Predicate.not(offline::contains))
                .toList());
        if (changed.directories().isEmpty() || changed.equals(broker)) {
            throw new RefusedCommandException(
                    Errors.INVALID_REQUEST,
                    "Cannot mark " + command.directories() + " as offline: broker " + broker.id()
                            + " has the online log directories " + broker.directories()
                            + ", and must keep one of them");
        }
        ImageBuilder next = ImageBuilder.of(image)
                .broker(changed)
                .moves(all -> all.withDisk(broker.id(), !LegacyRule.NO_AUTOMATIC_MOVES.appliesTo(image)));
        forEachPartition(next, broker.id(), (topic, partition, change) -> {
            if (offline.contains(partition.directory(broker.id()))) {
                change.removeFromInSync(broker.id());
            }
        });
        return next.done();
    }

    /** Finds a registered broker. Refuses the command if the broker has registered again since the given epoch. */
    static BrokerRegistration requireCurrent(ClusterImage image, int id, long epoch) {
        BrokerRegistration broker = image.brokers().get(id);
        if (broker == null || broker.epoch() != epoch) {
            throw new RefusedCommandException(
                    Errors.STALE_BROKER_EPOCH,
                    broker == null
                            ? "Broker " + id + " is not registered"
                            : "Broker " + id + " has epoch " + broker.epoch() + ", not " + epoch);
        }
        return broker;
    }

    static boolean isActive(ClusterImage image, int brokerId) {
        BrokerRegistration broker = image.brokers().get(brokerId);
        return broker != null && broker.active();
    }

    /** Describes what a command changes for one partition. */
    private interface PartitionUpdate {
        void apply(String topic, PartitionImage partition, PartitionChangeBuilder change);
    }

    /** Updates all partitions with a replica on a broker. Leaders are elected with the brokers as changed so far. */
    private static void forEachPartition(ImageBuilder next, int brokerId, PartitionUpdate update) {
        ClusterImage image = next.image();
        for (String topic : image.replicas().topicsOn(brokerId)) {
            ElectionSettings settings = ElectionSettings.of(image, topic);
            List<PartitionImage> partitions = next.topic(topic).partitions();
            for (int index = 0; index < partitions.size(); index++) {
                PartitionImage partition = partitions.get(index);
                if (partition.replicas().contains(brokerId)) {
                    PartitionChangeBuilder change = new PartitionChangeBuilder(partition, settings, image.brokers());
                    update.apply(topic, partition, change);
                    next.partition(topic, index, change.build());
                }
            }
        }
    }
}
