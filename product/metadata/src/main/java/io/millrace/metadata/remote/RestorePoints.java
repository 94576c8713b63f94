package io.millrace.metadata.remote;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The restore points that the cluster keeps in the object store. The number of a point is the version of the image in which it began.
 * It refers only to pointers of that or later images.
 *
 * @param kept oldest first
 * @param begun number of the point that is being written; 0 without one
 * @param origin the point from which this cluster was restored
 */
public record RestorePoints(List<KeptPoint> kept, long begun, Optional<RestoreOrigin> origin) {
    public static final RestorePoints NONE = new RestorePoints(List.of(), 0, Optional.empty());

    private static final int NEWEST_KEPT = 3;
    private static final int KEPT_IN_DOUBT_MAX = 100;

    /** The retention time has so many periods. Each keeps one point. */
    private static final int PERIODS = 24;

    /** Points that are younger than one period are kept in so many shorter ones. */
    private static final int SHORT_PERIODS = 4;
    /** For so long the last complete point outlives newer incomplete ones. It delays the deletion of remote segments. */
    private static final long COMPLETE_KEPT_MS = 86_400_000;

    /** @param complete false if a partition or coordinator was not available */
    public record KeptPoint(long number, long timeMs, boolean complete) {}

    /** No object may be deleted that an image of this or a later version refers to. */
    public long keptFromVersion() {
        if (!kept.isEmpty()) {
            return kept.getFirst().number();
        }
        return begun == 0 ? Long.MAX_VALUE : begun;
    }

    public Optional<KeptPoint> latest() {
        return kept.isEmpty() ? Optional.empty() : Optional.of(kept.getLast());
    }

    /** Returns the highest number that a point of this cluster can have in the store. */
    public long highestNumber() {
        return Math.max(begun, latest().map(KeptPoint::number).orElse(0L));
    }

    /** Keeps all older points, up to a limit, if the new one is ahead of the time for expiries: the clock may be wrong. */
    public List<KeptPoint> keptAfter(KeptPoint point, long retentionMs, long expiryMs) {
        if (point.timeMs() <= expiryMs) {
            return keptAfter(point, retentionMs);
        }
        List<KeptPoint> all = new ArrayList<>(kept.subList(0, Math.min(kept.size(), KEPT_IN_DOUBT_MAX - 1)));
        all.add(point);
        return all;
    }

    /** Returns the points to keep after a new one: the newest, and a selection of those within the retention time. */
    public List<KeptPoint> keptAfter(KeptPoint point, long retentionMs) {
        List<KeptPoint> all = new ArrayList<>(kept);
        all.add(point);
        Set<KeptPoint> chosen = new HashSet<>(all.subList(Math.max(0, all.size() - NEWEST_KEPT), all.size()));
        within(all, Math.max(COMPLETE_KEPT_MS, retentionMs)).reversed().stream()
                .filter(KeptPoint::complete)
                .findFirst()
                .ifPresent(chosen::add);
        long shortPeriodMs = Math.max(1, retentionMs / (PERIODS * SHORT_PERIODS));
        chosen.addAll(onePerPeriod(within(all, retentionMs), shortPeriodMs * SHORT_PERIODS));
        chosen.addAll(onePerPeriod(within(all, retentionMs / PERIODS), shortPeriodMs));
        return all.stream().filter(chosen::contains).toList();
    }

    /** Returns the points near the last one. A time far in the future comes from a wrong clock, and must not keep a point until then. */
    private static List<KeptPoint> within(List<KeptPoint> points, long ageMs) {
        long nowMs = points.getLast().timeMs();
        return points.stream()
                .filter(point -> Math.abs(nowMs - point.timeMs()) < ageMs)
                .toList();
    }

    /** Chooses the first complete point of each period, or else its first. So a point after a mistake replaces no complete one before it. */
    private static Collection<KeptPoint> onePerPeriod(List<KeptPoint> points, long periodMs) {
        Map<Long, KeptPoint> chosen = new HashMap<>();
        points.forEach(point -> chosen.merge(
                point.timeMs() / periodMs,
                point,
                (first, later) -> later.complete() && !first.complete() ? later : first));
        return chosen.values();
    }

    /** Producer ids below this one belong to restored records. The cluster never assigns them. */
    public long inheritedProducerIds() {
        return origin.map(RestoreOrigin::producerIds).orElse(0L);
    }
}
