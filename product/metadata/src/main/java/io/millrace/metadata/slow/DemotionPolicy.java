package io.millrace.metadata.slow;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.SlowBrokers;
import io.millrace.metadata.SlowBrokers.Mark;
import io.millrace.metadata.SlowBrokers.Symptom;
import io.millrace.metadata.slow.WaitComparison.Limit;
import io.millrace.metadata.slow.WaitComparison.Outlier;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides which broker is demoted, and when it returns. Only one broker, or the brokers of one rack, are demoted at a time. A broker that is
 * demoted again soon has to keep up for four times as long. Pure; times are nanoseconds of a monotonic clock. Not thread-safe.
 */
public final class DemotionPolicy {
    /** The value of {@code slow.broker.wait.ms} with which no broker is demoted. */
    public static final long OFF = -1;

    /** When all brokers slow down at once, their reports show it up to this much apart. */
    static final Duration CONFIRMATION = Duration.ofSeconds(2);

    static final Duration FIRST_RETURN = Duration.ofSeconds(10);
    static final Duration RETURN_MAX = Duration.ofHours(1);

    private static final Duration REPORT_LIFETIME = Duration.ofSeconds(4);

    private static final int DEMOTION_FACTOR = 3;
    private static final int RETURN_FACTOR = 2;
    private static final int BACK_OFF = 4;

    private final Map<Integer, Received> reports = new HashMap<>();

    /** The last mark of each broker that was demoted within {@link #RETURN_MAX}. */
    private final Map<Integer, Seen> lastMarks = new HashMap<>();

    /** When each broker was last seen fenced, within {@link WorkReport#HISTORY}. */
    private final Map<Integer, Long> lastFenced = new HashMap<>();

    private final Map<Integer, Long> keepsUpSince = new HashMap<>();
    private Optional<Suspect> suspect = Optional.empty();

    private record Received(WorkReport report, long nanos) {}

    private record Seen(Mark mark, long nanos) {}

    private record Suspect(int brokerId, long sinceNanos) {}

    public sealed interface Decision {
        record Demote(Mark mark) implements Decision {}

        record Return(int brokerId) implements Decision {}
    }

    public void add(WorkReport report, long nowNanos) {
        reports.put(report.brokerId(), new Received(report, nowNanos));
    }

    /** Called instead of {@link #decide} while another broker is the controller. The back-off so survives a change of the controller. */
    public void observe(ClusterImage image, long nowNanos) {
        remember(image, SlowBrokers.marks(image), nowNanos);
        reports.clear();
        keepsUpSince.clear();
        suspect = Optional.empty();
    }

    private void remember(ClusterImage image, List<Mark> marks, long nowNanos) {
        image.brokers().keySet().stream()
                .filter(id -> !image.isActiveBroker(id))
                .forEach(id -> lastFenced.put(id, nowNanos));
        lastFenced.values().removeIf(nanos -> nowNanos - nanos > WorkReport.HISTORY.toNanos());
        marks.forEach(mark -> lastMarks.put(mark.brokerId(), new Seen(mark, nowNanos)));
        lastMarks.values().removeIf(seen -> nowNanos - seen.nanos > RETURN_MAX.toNanos());
    }

    /** Whether {@link #decide} would have nothing to do. */
    public boolean isIdle(ClusterImage image) {
        return reports.isEmpty() && SlowBrokers.brokers(image).isEmpty();
    }

    /**
     * Returns the same decision until the image has it.
     *
     * @param minWaitMs {@code slow.broker.wait.ms}
     */
    public Optional<Decision> decide(ClusterImage image, long minWaitMs, long nowNanos) {
        List<Mark> marks = SlowBrokers.marks(image);
        remember(image, marks, nowNanos);
        reports.values().removeIf(received -> nowNanos - received.nanos > REPORT_LIFETIME.toNanos());
        if (minWaitMs == OFF) {
            return marks.stream().findFirst().map(mark -> new Decision.Return(mark.brokerId()));
        }
        Map<Integer, WorkReport> current = new HashMap<>();
        reports.forEach((id, received) -> current.put(id, received.report));
        var comparison = new WaitComparison(current, lastFenced.keySet());
        Set<Integer> demoted = SlowBrokers.brokers(image);
        Optional<Outlier> outlier = confirmedOutlier(image, demoted, comparison, minWaitMs, nowNanos);
        watchDemoted(demoted, comparison, minWaitMs, nowNanos);
        Optional<Outlier> blocked = outlier.filter(each -> !mayBeDemoted(each.brokerId(), image, demoted));
        return marks.stream()
                .filter(mark ->
                        mayReturn(mark, blocked, nowNanos) || !image.brokers().containsKey(mark.brokerId()))
                .findFirst()
                .<Decision>map(mark -> new Decision.Return(mark.brokerId()))
                .or(() -> outlier.filter(_ -> blocked.isEmpty())
                        .map(each -> new Decision.Demote(
                                new Mark(each.brokerId(), each.evidence(), returnAfterMs(each.brokerId())))));
    }

    /** Prefers a broker that may be demoted beside those that are. */
    private Optional<Outlier> confirmedOutlier(
            ClusterImage image, Set<Integer> demoted, WaitComparison comparison, long minWaitMs, long nowNanos) {
        Optional<Outlier> worst = image.brokers().keySet().stream()
                .filter(id -> !demoted.contains(id))
                .flatMap(id -> comparison.judge(id, new Limit(minWaitMs, DEMOTION_FACTOR), demoted).stream())
                .max(Comparator.comparing((Outlier each) -> mayBeDemoted(each.brokerId(), image, demoted))
                        .thenComparingInt(Outlier::waits)
                        .thenComparingInt(Outlier::brokerId));
        suspect = worst.map(outlier -> suspect.filter(earlier -> earlier.brokerId == outlier.brokerId())
                .orElse(new Suspect(outlier.brokerId(), nowNanos)));
        return suspect.filter(present -> nowNanos - present.sinceNanos >= CONFIRMATION.toNanos())
                .flatMap(_ -> worst);
    }

    private static boolean mayBeDemoted(int brokerId, ClusterImage image, Set<Integer> demoted) {
        return demoted.stream().allMatch(id -> isOtherBrokerOfRack(brokerId, image, id));
    }

    /** Where all brokers name the same rack, it says nothing about which of them fail together. */
    private static boolean isOtherBrokerOfRack(int brokerId, ClusterImage image, int demotedId) {
        String rack = rack(image, brokerId);
        if (rack == null || !rack.equals(rack(image, demotedId))) {
            return false;
        }
        long inRack = image.brokers().values().stream()
                .filter(other -> rack.equals(other.rack()))
                .count();
        return 2 * inRack <= image.brokers().size();
    }

    private static @Nullable String rack(ClusterImage image, int brokerId) {
        BrokerRegistration broker = image.brokers().get(brokerId);
        return broker == null ? null : broker.rack();
    }

    private long returnAfterMs(int brokerId) {
        Seen last = lastMarks.get(brokerId);
        return last == null
                ? FIRST_RETURN.toMillis()
                : Math.min(RETURN_MAX.toMillis(), BACK_OFF * last.mark.returnAfterMs());
    }

    private void watchDemoted(Set<Integer> demoted, WaitComparison comparison, long minWaitMs, long nowNanos) {
        keepsUpSince.keySet().retainAll(demoted);
        for (int id : demoted) {
            if (comparison
                    .judge(id, new Limit(minWaitMs - minWaitMs / 4, RETURN_FACTOR), demoted)
                    .isPresent()) {
                keepsUpSince.remove(id);
            } else {
                keepsUpSince.putIfAbsent(id, nowNanos);
            }
        }
    }

    /**
     * The back-off ends early for a slow broker that the mark keeps from being demoted. But a broker without leaders cannot show that it is
     * no longer slow as a leader, so then the other one must be much slower than it was.
     */
    private boolean mayReturn(Mark mark, Optional<Outlier> blocked, long nowNanos) {
        boolean makesWay = blocked.filter(other -> mark.evidence().symptom() != Symptom.LEADER
                        || other.evidence().waitMs()
                                >= DEMOTION_FACTOR * mark.evidence().waitMs())
                .isPresent();
        Long sinceNanos = keepsUpSince.get(mark.brokerId());
        return sinceNanos != null
                && TimeUnit.NANOSECONDS.toMillis(nowNanos - sinceNanos)
                        >= (makesWay ? FIRST_RETURN.toMillis() : mark.returnAfterMs());
    }
}
