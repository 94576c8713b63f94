package io.millrace.remote.verify;

import io.millrace.metadata.remote.RestorePoints;
import io.millrace.remote.log.DamagedObjectException;
import io.millrace.remote.log.RemoteLogCheck.Depth;
import io.millrace.remote.restore.ObjectRange;
import io.millrace.remote.restore.PointStore;
import io.millrace.remote.restore.RestorePoint;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.UnaryOperator;
import org.apache.kafka.common.Uuid;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Checks the objects of the kept restore points, and keeps the findings. Safe for any thread. */
final class PointObjects {
    private static final Logger LOG = LoggerFactory.getLogger(PointObjects.class);

    private final CheckEnvironment environment;

    /** The first bad object of each point. */
    private final Map<Long, Fault> faults = new ConcurrentSkipListMap<>();

    private record Fault(String key, String cause, boolean needsDownload) {
        Fault(String key, String cause) {
            this(key, cause, false);
        }
    }

    PointObjects(CheckEnvironment environment) {
        this.environment = environment;
    }

    private List<Long> kept() {
        return environment.metadata().image().remote().restorePoints().kept().stream()
                .map(RestorePoints.KeptPoint::number)
                .toList();
    }

    List<ObjectLoss> losses() {
        List<Long> kept = kept();
        return faults.entrySet().stream()
                .filter(point -> kept.contains(point.getKey()))
                .map(point -> ObjectLoss.ofPoint(
                        point.getKey(),
                        point.getKey().equals(kept.getLast()),
                        point.getValue().key(),
                        point.getValue().cause()))
                .toList();
    }

    /**
     * Blocks.
     *
     * @param readsLatest whether to download the records and schemas of the latest point. Those of the others are looked up in a listing
     */
    void check(boolean readsLatest, UnaryOperator<InputStream> downloads) throws IOException {
        List<Long> kept = kept();
        faults.keySet().retainAll(kept);
        if (kept.isEmpty()) {
            return;
        }
        Uuid clusterId = environment.metadata().image().clusterId();
        PointStore points = new PointStore(environment.store(), clusterId);
        Map<String, Long> sizes = points.objects();
        var pointers = new ReplacedPointers(environment, downloads);
        for (long number : kept.reversed()) {
            Fault earlier = faults.get(number);
            boolean readsAll = readsLatest && number == kept.getLast();
            List<Fault> found;
            try {
                RestorePoint point = points.read(number).contents();
                found = read(
                        point.packRanges()
                                .filter(range -> readsAll
                                        || !range.isIn(sizes)
                                        || (earlier != null && earlier.key().equals(range.key())))
                                .toList(),
                        downloads);
                if (found.isEmpty()) {
                    // Only a download can clear a finding that came from one.
                    boolean downloadsSegments = readsAll || (earlier != null && earlier.needsDownload());
                    found = pointers.firstFault(point, downloadsSegments ? Depth.RECORDS : Depth.LISTING).stream()
                            .map(range -> new Fault(range.key(), range.cause(), downloadsSegments))
                            .toList();
                }
            } catch (DamagedObjectException e) {
                found = List.of(new Fault(e.key(), String.valueOf(e.getMessage())));
            }
            if (found.isEmpty() || !kept().contains(number)) {
                faults.remove(number);
            } else if (faults.put(number, found.getFirst()) == null) {
                LOG.warn(
                        "Restore point {} cannot be restored completely. {}",
                        number,
                        found.getFirst().cause());
            }
        }
    }

    private List<Fault> read(List<ObjectRange> ranges, UnaryOperator<InputStream> downloads) throws IOException {
        Map<String, Fault> found = new LinkedHashMap<>();
        for (ObjectRange range : ranges) {
            if (!found.containsKey(range.key())) {
                try (InputStream counted = downloads.apply(
                        new ByteArrayInputStream(range.read(environment.store()).array()))) {
                    counted.transferTo(OutputStream.nullOutputStream());
                } catch (DamagedObjectException e) {
                    found.put(range.key(), new Fault(range.key(), String.valueOf(e.getMessage())));
                    environment.damagedPacks().accept(range.key());
                }
            }
        }
        return List.copyOf(found.values());
    }
}
