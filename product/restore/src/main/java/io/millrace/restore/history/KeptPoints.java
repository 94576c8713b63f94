package io.millrace.restore.history;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.remote.RestorePoints.KeptPoint;
import io.millrace.remote.log.DamagedObjectException;
import io.millrace.remote.restore.PointStore;
import io.millrace.remote.restore.StoredPoint;
import java.io.IOException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the references of the kept restore points, each only once. Used by one thread. */
final class KeptPoints {
    private static final Logger LOG = LoggerFactory.getLogger(KeptPoints.class);

    private final PointStore points;
    private final Map<Long, PointReferences> references = new HashMap<>();
    private final Set<Long> damaged = new HashSet<>();

    KeptPoints(PointStore points) {
        this.points = points;
    }

    static List<Long> numbers(ClusterImage image) {
        return image.remote().restorePoints().kept().stream()
                .map(KeptPoint::number)
                .toList();
    }

    /** Returns the references by the number of the point. Leaves out damaged points. Blocks. */
    Map<Long, PointReferences> read(ClusterImage image) throws IOException {
        List<Long> numbers = numbers(image);
        references.keySet().retainAll(numbers);
        damaged.retainAll(numbers);
        for (long number : numbers) {
            try {
                if (!references.containsKey(number)) {
                    add(points.read(number));
                }
            } catch (DamagedObjectException e) {
                if (damaged.add(number)) {
                    LOG.warn(
                            "Restore point {} is damaged. All older packs stay until it expires. {}",
                            number,
                            e.getMessage());
                }
            }
        }
        return Map.copyOf(references);
    }

    PointReferences add(StoredPoint point) {
        PointReferences added = PointReferences.of(point);
        references.put(point.contents().summary().number(), added);
        return added;
    }

    /** Has a point read again. */
    void invalidate(long number) {
        references.remove(number);
    }
}
