package io.millrace.replication.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.PartitionImage.Reassignment;
import io.millrace.metadata.PartitionImage.Recovery;
import io.millrace.storage.LogSnapshot.EpochStart;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.junit.jupiter.api.Test;

/** Broker 0 leads alone. Broker 1 is eligible unless a test says otherwise, and broker 2 is not. */
class ReplicaComparisonTest {
    private static final long BROKER_EPOCH = 7;
    private static final Verdict LEAD = new Verdict.Lead(0);

    private final Map<Integer, BrokerRegistration> brokers =
            new HashMap<>(Map.of(0, broker(0, false), 1, broker(1, true), 2, broker(2, true)));
    private final List<FollowerLog> reported = new ArrayList<>();
    private List<Integer> eligible = List.of(1);

    private static BrokerRegistration broker(int id, boolean fenced) {
        return new BrokerRegistration(id, Uuid.ONE_UUID, BROKER_EPOCH, List.of(), null, fenced);
    }

    /** A log that starts in epoch 1. */
    private static LogSummary log(long committed, long end, EpochStart... laterEpochs) {
        return new LogSummary(
                0,
                committed,
                end,
                -1,
                0,
                Stream.concat(Stream.of(new EpochStart(1, 0)), Stream.of(laterEpochs))
                        .toList());
    }

    private static LogSummary cut(long end, long promisedEnd) {
        return new LogSummary(0, end, end, promisedEnd, 0, end == 0 ? List.of() : List.of(new EpochStart(1, 0)));
    }

    /** Returns the handover to that follower. */
    private Verdict report(int id, LogSummary log) {
        brokers.put(id, broker(id, false));
        reported.add(new FollowerLog(id, BROKER_EPOCH, log));
        return new Verdict.HandOver(reported.getLast());
    }

    private ReplicaComparison of(LogSummary own) {
        return of(own, false);
    }

    private ReplicaComparison of(LogSummary own, boolean isGivingUp) {
        var partition = new PartitionImage(
                List.of(0, 1, 2),
                List.of(0),
                0,
                9,
                9,
                new Recovery(eligible, List.of(), false),
                Reassignment.NONE,
                List.of());
        return new ReplicaComparison(partition, brokers, own, reported, isGivingUp);
    }

    private static Verdict waitFor(Integer... ids) {
        return new Verdict.Wait(List.of(ids));
    }

    @Test
    void leadsWhenAnEligibleFollowerHasNoMore() {
        report(1, log(90, 100));
        report(2, log(90, 110));
        assertThat(of(log(90, 100)).decide(false, false)).isEqualTo(LEAD);
        assertThat(of(cut(100, 110)).decide(false, false))
                .as("only uncommitted records are lost")
                .isEqualTo(LEAD);
    }

    @Test
    void handsOverToALongerLogWhoseHighWatermarkIsOld() {
        Verdict handover = report(1, log(0, 100));
        assertThat(of(log(0, 50)).decide(false, false)).isEqualTo(handover);
        assertThat(of(cut(0, 100)).decide(false, false)).isEqualTo(handover);
    }

    @Test
    void waitsForAnEligibleFollowerUntilTheTimeout() {
        report(2, log(40, 40));
        assertThat(of(log(50, 50)).decide(false, false)).isEqualTo(waitFor(1));
        assertThat(of(log(50, 50)).decide(true, false)).isEqualTo(LEAD);
    }

    @Test
    void waitsWithoutLimitAfterAKnownLoss() {
        assertThat(of(cut(50, 100)).decide(true, false)).isEqualTo(waitFor(1, 2));
        Verdict handover = report(2, log(70, 70));
        assertThat(of(log(50, 50)).decide(true, false)).isEqualTo(waitFor(1));
        assertThat(of(log(50, 50)).decide(true, true)).isEqualTo(handover);
    }

    @Test
    void doesNotRelyOnAFollowerThatHasLostRecords() {
        report(1, cut(10, 100));
        assertThat(of(cut(50, 100)).decide(true, false)).isEqualTo(waitFor(2));
    }

    @Test
    void skipsLostOffsetsThatNoReplicaHasCompletely() {
        brokers.remove(1);
        report(2, log(70, 70));
        assertThat(of(cut(50, 100)).decide(false, false)).isEqualTo(new Verdict.SkipLostEnd());
    }

    @Test
    void waitsForOneFollowerIfNoneIsEligible() {
        eligible = List.of();
        assertThat(of(log(50, 50)).decide(false, false)).isEqualTo(waitFor(1, 2));
        Verdict handover = report(2, log(0, 100));
        assertThat(of(log(50, 50)).decide(false, false)).isEqualTo(handover);
    }

    @Test
    void ignoresALaterEpochThatWasNeverCommitted() {
        report(2, log(50, 200, new EpochStart(2, 50)));
        assertThat(of(log(50, 100)).decide(true, false)).isEqualTo(LEAD);
    }

    @Test
    void handsOverFromAnOlderCopyWithRecordsThatWereTruncatedLater() {
        Verdict handover = report(1, log(0, 60, new EpochStart(2, 50)));
        assertThat(of(log(50, 100)).decide(false, false)).isEqualTo(handover);
        assertThat(of(log(51, 100)).decide(false, false))
                .as("committed records stay")
                .isEqualTo(LEAD);
    }

    @Test
    void handsOverIfDamageLiesAfterTheEndOfACompleteLog() {
        var damaged = new LogSummary(0, 45, 55, -1, 53, List.of(new EpochStart(1, 0)));
        report(2, log(45, 46));
        assertThat(of(damaged).decide(true, false)).as("it is not eligible").isEqualTo(LEAD);

        Verdict handover = report(1, log(45, 45));

        assertThat(of(damaged).decide(false, false)).isEqualTo(handover);
        assertThat(of(damaged, true).decide(true, true))
                .as("offsets that are given up stay")
                .isEqualTo(LEAD);
    }

    @Test
    void waitsUntilTheLongerReplicaCanLead() {
        report(1, log(100, 100));
        brokers.put(1, broker(1, true));
        assertThat(of(log(50, 50)).decide(true, false)).isEqualTo(waitFor(1, 2));
    }

    @Test
    void ignoresTheReportOfAnEarlierRun() {
        report(1, log(50, 50));
        brokers.put(1, broker(1, false).withEpoch(BROKER_EPOCH + 1));
        assertThat(of(log(50, 50)).decide(false, false)).isEqualTo(waitFor(1, 2));
    }

    @Test
    void takesTheLogStartOnlyFromIntactFollowers() {
        report(1, new LogSummary(20, 100, 100, -1, 0, List.of(new EpochStart(1, 20))));
        report(2, new LogSummary(60, 80, 80, 100, 0, List.of(new EpochStart(1, 60))));
        assertThat(of(log(100, 100)).decide(false, false)).isEqualTo(new Verdict.Lead(20));
    }

    @Test
    void fetchCarriesTheSummary() {
        var partition = new FetchRequestData.FetchPartition();
        assertThat(LogSummaryField.read(partition)).isNull();
        var summary = new LogSummary(1, 2, 3, 4, 5, List.of(new EpochStart(6, 0), new EpochStart(8, 2)));
        LogSummaryField.add(partition, summary);
        assertThat(LogSummaryField.read(partition)).isEqualTo(summary);
    }
}
