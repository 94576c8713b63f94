package io.millrace.metadata.codec;

import io.millrace.metadata.legacy.ImageFormatV6;
import io.millrace.metadata.remote.RestoreOrigin;
import io.millrace.metadata.remote.RestorePoints;
import io.millrace.metadata.remote.RestorePoints.KeptPoint;
import java.util.List;
import java.util.Optional;

/** Reads and writes the state and the commands of restore points, in the formats of {@link ImageFormatV6} and {@link CommandFormatV1}. */
final class RestorePointFields {
    private static final int KEPT_BYTES = 8 + 8 + 1;

    private RestorePointFields() {}

    static void write(MetadataWriter out, RestorePoints points) {
        writeKept(out, points.kept()).int64(points.begun()).bool(points.origin().isPresent());
        points.origin().ifPresent(origin -> write(out, origin));
    }

    static RestorePoints points(MetadataReader in) {
        return new RestorePoints(kept(in), in.int64(), in.bool() ? Optional.of(origin(in)) : Optional.empty());
    }

    static MetadataWriter writeKept(MetadataWriter out, List<KeptPoint> kept) {
        return out.list(
                kept, point -> out.int64(point.number()).int64(point.timeMs()).bool(point.complete()));
    }

    static List<KeptPoint> kept(MetadataReader in) {
        return in.list(KEPT_BYTES, () -> new KeptPoint(in.int64(), in.int64(), in.bool()));
    }

    static void write(MetadataWriter out, RestoreOrigin origin) {
        out.uuid(origin.clusterId())
                .int64(origin.point())
                .int64(origin.timeMs())
                .int64(origin.producerIds())
                .bool(origin.complete())
                .bool(origin.running());
    }

    static RestoreOrigin origin(MetadataReader in) {
        return new RestoreOrigin(in.uuid(), in.int64(), in.int64(), in.int64(), in.bool(), in.bool());
    }
}
