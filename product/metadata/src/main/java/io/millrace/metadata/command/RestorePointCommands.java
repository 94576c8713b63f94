package io.millrace.metadata.command;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataLog.Applied;
import io.millrace.metadata.RefusedCommandException;
import io.millrace.metadata.remote.RestoreOrigin;
import io.millrace.metadata.remote.RestorePoints;
import io.millrace.protocol.RecordImport;
import java.util.List;
import java.util.Optional;
import org.apache.kafka.common.protocol.Errors;

/** Applies the commands that record restore points, and the one from which the cluster is restored. */
final class RestorePointCommands {
    private RestorePointCommands() {}

    static Applied begin(ClusterImage image) {
        RestorePoints points = points(image);
        return set(image, new RestorePoints(points.kept(), image.version() + 1, points.origin()))
                .done();
    }

    static Applied keep(ClusterImage image, MetadataCommand.KeepRestorePoints command) {
        RestorePoints points = points(image);
        if (command.begun() != points.begun()) {
            throw new RefusedCommandException(
                    Errors.INVALID_REQUEST,
                    "Restore point " + command.begun() + " has ended, or a later one has begun");
        }
        return set(image, new RestorePoints(List.copyOf(command.kept()), 0, points.origin()))
                .done();
    }

    static Applied recordOrigin(ClusterImage image, MetadataCommand.RecordOrigin command) {
        RestorePoints points = points(image);
        RestoreOrigin origin = command.origin();
        long inherited = points.inheritedProducerIds();
        if (origin.clusterId().equals(image.clusterId())) {
            throw new RefusedCommandException(
                    Errors.INVALID_REQUEST,
                    "Cluster " + origin.clusterId() + " cannot be restored into itself. Start a new cluster");
        }
        if (origin.producerIds() < 0 || RecordImport.isImported(origin.producerIds())) {
            throw new RefusedCommandException(
                    Errors.INVALID_REQUEST, "Cannot reserve " + origin.producerIds() + " producer ids");
        }
        if (origin.producerIds() > inherited && image.nextProducerId() > inherited) {
            throw new RefusedCommandException(
                    Errors.INVALID_REQUEST,
                    "Producers have already used the target, and restored records can have the same producer ids. Start it with empty"
                            + " data directories, and keep producers away until the restore has ended");
        }
        RestoreOrigin reserved = new RestoreOrigin(
                origin.clusterId(),
                origin.point(),
                origin.timeMs(),
                Math.max(inherited, origin.producerIds()),
                origin.complete(),
                origin.running());
        return set(image, new RestorePoints(points.kept(), points.begun(), Optional.of(reserved)))
                .nextProducerId(Math.max(image.nextProducerId(), origin.producerIds()))
                .done();
    }

    private static RestorePoints points(ClusterImage image) {
        return image.remote().restorePoints();
    }

    private static ImageBuilder set(ClusterImage image, RestorePoints points) {
        return ImageBuilder.of(image).remote(remote -> remote.with(points));
    }
}
