package io.millrace.broker.api.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.api.BrokerFixture;
import io.millrace.broker.api.FetchRequests;
import io.millrace.metadata.MetadataCommand.CommitRemoteLogs;
import io.millrace.metadata.MetadataCommand.RemoteLogChange;
import io.millrace.metadata.remote.RemoteLog;
import io.millrace.protocol.state.StateBudget;
import io.millrace.protocol.state.StateKind;
import io.millrace.replication.partition.FetchIsolation;
import io.millrace.replication.partition.Partition;
import io.millrace.storage.LogSlice;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A fetch of a session reads only the partitions that may have changed, and misses no change of the others. */
class IncrementalFetchTest {
    private static final int VERSION = 12;
    private static final int PARTITIONS = 20;
    private static final int LONG_WAIT_MS = 600_000;

    private final FetchSessions sessions = new FetchSessions(10, StateBudget.unlimited(StateKind.FETCH_SESSIONS));
    private BrokerFixture broker;
    private FetchHandler handler;
    private int sessionId;
    private int epoch;

    @BeforeEach
    void startIdleSession(@TempDir Path directory) throws Exception {
        broker = new BrokerFixture(directory);
        broker.create("t", PARTITIONS);
        handler = new FetchHandler(broker.replication, sessions, broker.cluster.metadata::image, 50 << 20);
        FetchRequestData full = next();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            FetchRequests.add(full, "t", partition, 0);
        }
        sessionId = response(send(full)).sessionId();
        assertThat(response(send(next())).responses()).isEmpty();
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void readsOnlyPartitionsThatHaveChangedOrAreNamed() throws Exception {
        assertThat(read(next(), 0, 1)).hasSize(PARTITIONS);
        assertThat(read(next(), 1, 1)).isEmpty();

        broker.produce("t", 7, "a");

        assertThat(read(FetchRequests.add(next(), "t", 3, 0), 2, 1)).containsExactly(3, 7);
        assertThat(read(next(), 3, 1)).isEmpty();
    }

    @Test
    void readsAllPartitionsNowAndThenAndAfterAChangeOfTheMetadata() {
        read(next(), 0, 1);

        assertThat(read(next(), FetchSession.REFRESH_INTERVAL_MS - 1, 1)).isEmpty();
        assertThat(read(next(), FetchSession.REFRESH_INTERVAL_MS, 1)).hasSize(PARTITIONS);
        assertThat(read(next(), FetchSession.REFRESH_INTERVAL_MS, 2)).hasSize(PARTITIONS);
    }

    @Test
    void readsTheIdlePartitionsOfALargeSessionInTurn() {
        int size = 40 * FetchSession.REFRESHED_PARTITIONS;
        FetchRequestData more = next();
        for (int partition = PARTITIONS; partition < size; partition++) {
            FetchRequests.add(more, "t", partition, 0);
        }
        assertThat(read(more, 0, 1)).hasSize(size);
        read(next(), 0, 1);
        List<Integer> refreshed = new ArrayList<>();

        for (int turn = 1; turn <= 40; turn++) {
            List<Integer> read = read(next(), turn * FetchSession.REFRESH_INTERVAL_MS, 1);
            assertThat(read).hasSize(FetchSession.REFRESHED_PARTITIONS);
            refreshed.addAll(read);
        }

        assertThat(refreshed).doesNotHaveDuplicates();
    }

    @Test
    void uploadsDoNotCountAsAChangeOfTheMetadata() {
        long before = broker.replicas.fetchVersion();
        broker.configure("t", Map.of("remote.storage.enable", "true"));
        long configured = broker.replicas.fetchVersion();
        Partition partition = broker.partition("t", 0);
        Uuid id = partition.id().topicId();

        broker.cluster.apply(new CommitRemoteLogs(
                0, List.of(new RemoteLogChange(id, 0, partition.leaderEpoch(), configured, RemoteLog.NONE))));

        assertThat(broker.cluster.metadata.image().remote().log(id, 0)).isPresent();
        assertThat(broker.replicas.fetchVersion()).isEqualTo(configured).isGreaterThan(before);
    }

    /** Plays a fetch at a given time, which finds nothing new. Returns the partitions that it has to read. */
    private List<Integer> read(FetchRequestData request, long nowMs, long imageVersion) {
        FetchSession session = Objects.requireNonNull(sessions.session(sessionId));
        assertThat(session.update(request, false, nowMs)).isEqualTo(Errors.NONE);
        var conditions = new FetchSession.Conditions(FetchIsolation.HIGH_WATERMARK, imageVersion);
        List<FetchedPartition> due = session.partitionsToRead(request.sessionEpoch(), conditions, nowMs);
        var unchanged = new PartitionData().setLogStartOffset(0).setRecords(LogSlice.empty());
        session.recordSent(
                request.sessionEpoch(),
                due.stream().map(each -> new FetchResult(each, unchanged, true)).toList(),
                _ -> {});
        return due.stream().map(FetchedPartition::partition).toList();
    }

    @Test
    void recordsOfAnIdlePartitionEndTheWaitEachTime() throws Exception {
        for (int offset = 0; offset < 3; offset++) {
            response(send(FetchRequests.add(next(), "t", 7, offset)));
            var waiting = send(next().setMaxWaitMs(LONG_WAIT_MS));
            broker.produce("t", 7, "v" + offset);

            assertThat(values(waiting)).containsExactly("v" + offset);
        }
    }

    @Test
    void recordsFromBetweenTwoFetchesCountTowardsMinBytes() throws Exception {
        broker.produce("t", 7, "a");
        var waiting = send(next().setMaxWaitMs(LONG_WAIT_MS).setMinBytes(100));
        awaitEventLoop();
        assertThat(waiting).isNotDone();

        broker.produce("t", 7, "b");

        assertThat(values(waiting)).containsExactly("a", "b");
    }

    @Test
    void countsNoMoreBytesOfAPartitionThanTheFetchTakes() throws Exception {
        FetchRequestData request =
                FetchRequests.add(next(), "t", 7, 0).setMaxWaitMs(LONG_WAIT_MS).setMinBytes(100);
        FetchRequests.only(request).setPartitionMaxBytes(80);
        var waiting = send(request);
        broker.produce("t", 7, "a");
        broker.produce("t", 7, "b");
        awaitEventLoop();

        assertThat(waiting).isNotDone();
    }

    @Test
    void forgottenPartitionDoesNotEndTheWait() throws Exception {
        var waiting = send(FetchRequests.forget(next(), "t", 7).setMaxWaitMs(LONG_WAIT_MS));
        broker.produce("t", 7, "forgotten");
        broker.produce("t", 8, "wanted");

        assertThat(values(waiting)).containsExactly("wanted");
    }

    @Test
    void newerFetchTakesOverTheWait() throws Exception {
        var older = send(FetchRequests.add(next(), "t", 7, 0).setMaxWaitMs(LONG_WAIT_MS));
        var newer = send(next().setMaxWaitMs(LONG_WAIT_MS));
        assertThat(response(older).errorCode()).isEqualTo(Errors.INVALID_FETCH_SESSION_EPOCH.code());

        broker.produce("t", 7, "a");

        assertThat(values(newer)).containsExactly("a");
    }

    @Test
    void sendsANewLogStartOffset() throws Exception {
        broker.produce("t", 7, "a");
        response(send(FetchRequests.add(next(), "t", 7, 1)));
        response(send(next()));
        var deleted = new CompletableFuture<Long>();
        broker.partition("t", 7).deleteBefore(1, deleted);
        deleted.get(60, TimeUnit.SECONDS);

        assertThat(FetchRequests.only(response(send(next()))).logStartOffset()).isEqualTo(1);
    }

    @Test
    void endOfTheSessionEndsTheWait() throws Exception {
        var waiting = send(next().setMaxWaitMs(LONG_WAIT_MS));
        awaitEventLoop();

        sessions.remove(sessionId);

        assertThat(response(waiting).responses()).isEmpty();
    }

    private FetchRequestData next() {
        return FetchRequests.request().setSessionId(sessionId).setSessionEpoch(epoch++);
    }

    private CompletableFuture<?> send(FetchRequestData request) {
        return broker.sendAsync(handler, VERSION, request);
    }

    private void awaitEventLoop() {
        CompletableFuture.runAsync(() -> {}, broker.eventLoop).join();
    }

    private static FetchResponseData response(CompletableFuture<?> fetch) throws Exception {
        return (FetchResponseData) fetch.get(60, TimeUnit.SECONDS);
    }

    private static List<String> values(CompletableFuture<?> fetch) throws Exception {
        return BrokerFixture.values(FetchRequests.only(response(fetch)).records());
    }
}
