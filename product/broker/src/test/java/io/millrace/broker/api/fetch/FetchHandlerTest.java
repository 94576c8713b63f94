package io.millrace.broker.api.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.api.BrokerFixture;
import io.millrace.broker.api.CountingRequestContext;
import io.millrace.broker.api.FetchRequests;
import io.millrace.broker.api.TestCluster;
import io.millrace.metadata.BrokerState;
import io.millrace.metadata.MetadataCommand.DeleteTopic;
import io.millrace.protocol.state.StateBudget;
import io.millrace.protocol.state.StateKind;
import io.millrace.storage.log.LogState;
import io.millrace.storage.partition.RelocatableLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.ReplicaState;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FetchHandlerTest {
    private static final int VERSION_WITH_NAMES = 12;
    private static final int VERSION_WITH_IDS = 17;

    private BrokerFixture broker;
    private FetchHandler handler;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        broker = new BrokerFixture(directory);
        handler = handler(50 << 20);
    }

    private FetchHandler handler(int responseBytesMax) {
        return new FetchHandler(
                broker.replication,
                new FetchSessions(10, StateBudget.unlimited(StateKind.FETCH_SESSIONS)),
                broker.cluster.metadata::image,
                responseBytesMax);
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void readsFromTheRequestedOffset() throws Exception {
        broker.create("t", 1);
        broker.produce("t", 0, "a");
        broker.produce("t", 0, "b");

        PartitionData result = FetchRequests.only(send(VERSION_WITH_NAMES, FetchRequests.of("t", 0, 1)));

        assertThat(BrokerFixture.values(result.records())).contains("b");
        assertThat(result.highWatermark()).isEqualTo(2);
        assertThat(result.lastStableOffset()).isEqualTo(2);
        assertThat(result.logStartOffset()).isZero();
        assertThat(result.preferredReadReplica()).isEqualTo(-1);
        assertThat(result.abortedTransactions()).isNull();
    }

    @Test
    void tellsTheLogWhereTheConsumerContinues() throws Exception {
        broker.create("t", 1);
        broker.produce("t", 0, "a");
        broker.produce("t", 0, "b");
        LogState log = ((RelocatableLog)
                        Objects.requireNonNull(broker.partition("t", 0).logIfOpen()))
                .current()
                .state();

        send(VERSION_WITH_NAMES, FetchRequests.of("t", 0, 0));
        send(VERSION_WITH_NAMES, FetchRequests.of("t", 0, 1));

        assertThat(log.readers().lowest(0)).isEqualTo(1);
    }

    @Test
    void respondsInAllVersions() throws Exception {
        Uuid id = broker.create("t", 1);
        broker.produce("t", 0, "a");
        for (int version = 4; version <= 18; version++) {
            FetchRequestData request = version < 13
                    ? FetchRequests.of("t", 0, 0)
                    : FetchRequests.addById(FetchRequests.request(), id, 0, 0);
            assertThat(BrokerFixture.values(
                            FetchRequests.only(send(version, request)).records()))
                    .containsExactly("a");
        }
    }

    @Test
    void readCommittedReturnsListOfAbortedTransactions() throws Exception {
        broker.create("t", 1);
        broker.produce("t", 0, "a");

        PartitionData result = FetchRequests.only(
                send(VERSION_WITH_NAMES, FetchRequests.of("t", 0, 0).setIsolationLevel((byte) 1)));

        assertThat(result.abortedTransactions()).isEmpty();
        assertThat(BrokerFixture.values(result.records())).containsExactly("a");
    }

    @Test
    void returnsNoRecordsAtTheLogEnd() throws Exception {
        broker.create("t", 1);
        broker.produce("t", 0, "a");

        PartitionData result = FetchRequests.only(send(VERSION_WITH_NAMES, FetchRequests.of("t", 0, 1)));

        assertThat(result.errorCode()).isZero();
        assertThat(result.records().sizeInBytes()).isZero();
    }

    @Test
    void rejectsOffsetsOutOfRange() throws Exception {
        broker.create("t", 1);
        broker.produce("t", 0, "a");

        for (long offset : new long[] {-1, 2, Long.MAX_VALUE}) {
            PartitionData result = FetchRequests.only(send(VERSION_WITH_NAMES, FetchRequests.of("t", 0, offset)));
            assertThat(Errors.forCode(result.errorCode())).isEqualTo(Errors.OFFSET_OUT_OF_RANGE);
            assertThat(result.highWatermark()).isEqualTo(-1);
        }
    }

    @Test
    void distinguishesUnknownTopicNamesAndIds() throws Exception {
        broker.create("t", 1);

        assertThat(error(VERSION_WITH_NAMES, FetchRequests.of("x", 0, 0))).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(error(VERSION_WITH_NAMES, FetchRequests.of("t", 9, 0))).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
        assertThat(error(VERSION_WITH_IDS, FetchRequests.addById(FetchRequests.request(), new Uuid(5, 5), 0, 0)))
                .isEqualTo(Errors.UNKNOWN_TOPIC_ID);
    }

    @Test
    void checksLeaderEpoch() throws Exception {
        broker.create("t", 1);
        int epoch = broker.partition("t", 0).leaderEpoch();

        assertThat(error(VERSION_WITH_NAMES, withEpoch(epoch))).isEqualTo(Errors.NONE);
        assertThat(error(VERSION_WITH_NAMES, withEpoch(epoch + 1))).isEqualTo(Errors.UNKNOWN_LEADER_EPOCH);
        broker.cluster.register(0, false, TestCluster.LISTENER);
        assertThat(error(VERSION_WITH_NAMES, withEpoch(epoch))).isEqualTo(Errors.FENCED_LEADER_EPOCH);
    }

    /** The next leader may not know an epoch whose records are all deleted. */
    @Test
    void reportsNoDivergenceInDeletedRecords() throws Exception {
        broker.create("t", 1);
        broker.produce("t", 0, "a");
        CompletableFuture<Long> deleted = new CompletableFuture<>();
        broker.partition("t", 0).deleteBefore(1, deleted);
        deleted.get();
        int epoch = broker.partition("t", 0).leaderEpoch();
        broker.cluster.register(0, false, TestCluster.LISTENER);
        broker.cluster.register(0, false, TestCluster.LISTENER);

        FetchRequestData request = FetchRequests.of("t", 0, 1);
        FetchRequests.only(request).setLastFetchedEpoch(epoch + 1);
        PartitionData result = FetchRequests.only(send(VERSION_WITH_NAMES, request));

        assertThat(result.errorCode()).isZero();
        assertThat(result.divergingEpoch().epoch()).isEqualTo(-1);
    }

    private static FetchRequestData withEpoch(int epoch) {
        FetchRequestData request = FetchRequests.of("t", 0, 0);
        FetchRequests.only(request).setCurrentLeaderEpoch(epoch);
        return request;
    }

    @Test
    void returnsCurrentLeaderIfThisBrokerDoesNotLead() throws Exception {
        broker.cluster.register(1, false, TestCluster.LISTENER);
        Uuid id = broker.cluster.create("t", List.of(List.of(1)), Map.of());

        FetchResponseData response = send(VERSION_WITH_IDS, FetchRequests.addById(FetchRequests.request(), id, 0, 0));

        PartitionData result = FetchRequests.only(response);
        assertThat(result.errorCode()).isEqualTo(Errors.NOT_LEADER_OR_FOLLOWER.code());
        assertThat(result.currentLeader().leaderId()).isEqualTo(1);
        assertThat(response.nodeEndpoints().find(1).port()).isEqualTo(9093);
    }

    @Test
    void rejectsFollowerWithoutReplica() throws Exception {
        Uuid id = broker.create("t", 1);
        FetchRequestData request = FetchRequests.addById(FetchRequests.request(), id, 0, 0)
                .setReplicaState(new ReplicaState().setReplicaId(1));

        assertThat(error(VERSION_WITH_IDS, request)).isEqualTo(Errors.UNKNOWN_LEADER_EPOCH);
        assertThat(error(VERSION_WITH_NAMES, FetchRequests.of("t", 0, 0).setReplicaId(1)))
                .isEqualTo(Errors.UNKNOWN_LEADER_EPOCH);
    }

    @Test
    void followerGetsNoLastStableOffsetWhileMoreMayBeCommitted() throws Exception {
        broker.createBehindEarlierLeader("t");
        FetchRequestData request =
                withEpoch(broker.partition("t", 0).leaderEpoch()).setReplicaId(1);

        PartitionData behind = FetchRequests.only(send(VERSION_WITH_NAMES, request));
        assertThat(BrokerFixture.values(behind.records())).containsExactly("a");
        assertThat(behind.lastStableOffset()).isEqualTo(-1);

        broker.cluster.changeState(1, BrokerState.FENCED); // lets the high watermark advance
        FetchRequests.only(request).setFetchOffset(1);
        assertThat(FetchRequests.only(send(VERSION_WITH_NAMES, request)).lastStableOffset())
                .isOne();
    }

    /** Otherwise a client could make records count as replicated. */
    @Test
    void rejectsClientThatFetchesAsFollower() {
        for (int version : new int[] {VERSION_WITH_NAMES, VERSION_WITH_IDS}) {
            FetchRequestData request =
                    FetchRequests.request().setReplicaId(1).setReplicaState(new ReplicaState().setReplicaId(1));
            CountingRequestContext client = new CountingRequestContext(broker, (short) version, "test").asClient();

            assertThat(broker.sendAsync(handler, client, request))
                    .failsWithin(60, TimeUnit.SECONDS)
                    .withThrowableThat()
                    .withCauseInstanceOf(ClusterAuthorizationException.class);
        }
    }

    @Test
    void rejectsUnknownIsolationLevel() {
        assertThat(broker.sendAsync(
                        handler, VERSION_WITH_NAMES, FetchRequests.of("t", 0, 0).setIsolationLevel((byte) 2)))
                .failsWithin(60, TimeUnit.SECONDS)
                .withThrowableThat()
                .withCauseInstanceOf(InvalidRequestException.class);
    }

    @Test
    void returnsWholeFirstBatchEvenAboveTheLimit() throws Exception {
        broker.create("t", 2);
        broker.produce("t", 0, "a".repeat(5000));
        broker.produce("t", 1, "b".repeat(5000));
        FetchRequestData request =
                FetchRequests.add(FetchRequests.of("t", 0, 0), "t", 1, 0).setMaxBytes(100);

        FetchResponseData response = send(VERSION_WITH_NAMES, request);

        List<PartitionData> results = response.responses().getFirst().partitions();
        assertThat(BrokerFixture.values(results.getFirst().records())).hasSize(1);
        assertThat(results.get(1).records().sizeInBytes()).isZero();
        assertThat(results.get(1).errorCode()).isZero();
    }

    @Test
    void appliesLimitOfPartition() throws Exception {
        broker.create("t", 2);
        for (int i = 0; i < 20; i++) {
            broker.produce("t", 1, "x".repeat(1000));
        }
        broker.produce("t", 0, "first");
        FetchRequestData request = FetchRequests.add(FetchRequests.of("t", 0, 0), "t", 1, 0);
        request.topics().get(1).partitions().getFirst().setPartitionMaxBytes(3000);

        PartitionData result = send(VERSION_WITH_NAMES, request)
                .responses()
                .getFirst()
                .partitions()
                .get(1);

        assertThat(result.records().sizeInBytes()).isLessThanOrEqualTo(3000);
        assertThat(BrokerFixture.values(result.records())).isNotNull();
    }

    @Test
    void appliesLimitOfBroker() throws Exception {
        broker.create("t", 2);
        broker.produce("t", 0, "x".repeat(1000));
        broker.produce("t", 1, "y".repeat(1000));
        handler = handler(1100);

        FetchResponseData response =
                send(VERSION_WITH_NAMES, FetchRequests.add(FetchRequests.of("t", 0, 0), "t", 1, 0));

        List<PartitionData> results = response.responses().getFirst().partitions();
        assertThat(BrokerFixture.values(results.getFirst().records())).hasSize(1);
        assertThat(results.get(1).records().sizeInBytes()).isLessThan(100);
    }

    @Test
    void waitsForMinBytes() throws Exception {
        broker.create("t", 1);
        broker.produce("t", 0, "a");
        CompletableFuture<@Nullable ApiMessage> result = broker.sendAsync(
                handler,
                VERSION_WITH_NAMES,
                FetchRequests.of("t", 0, 1).setMaxWaitMs(600_000).setMinBytes(100));
        broker.produce("t", 0, "b");
        assertThat(result).isNotDone();
        broker.produce("t", 0, "c");

        FetchResponseData response = (FetchResponseData) result.get(60, TimeUnit.SECONDS);
        assertThat(BrokerFixture.values(FetchRequests.only(response).records())).contains("b", "c");
    }

    @Test
    void countsExistingRecordsTowardsMinBytes() throws Exception {
        broker.create("t", 2);
        broker.produce("t", 0, "a");
        FetchRequestData request = FetchRequests.add(FetchRequests.of("t", 0, 0), "t", 1, 0)
                .setMaxWaitMs(600_000)
                .setMinBytes(120);
        CompletableFuture<@Nullable ApiMessage> result = broker.sendAsync(handler, VERSION_WITH_NAMES, request);
        broker.produce("t", 1, "b");

        FetchResponseData response = (FetchResponseData) result.get(60, TimeUnit.SECONDS);
        for (PartitionData partition : response.responses().getFirst().partitions()) {
            assertThat(BrokerFixture.values(partition.records())).hasSize(1);
        }
    }

    @Test
    void waitsNoLongerThanMaxWait() throws Exception {
        broker.create("t", 1);
        broker.produce("t", 0, "a");

        PartitionData result = FetchRequests.only(send(
                VERSION_WITH_NAMES, FetchRequests.of("t", 0, 0).setMaxWaitMs(50).setMinBytes(10_000)));

        assertThat(BrokerFixture.values(result.records())).containsExactly("a");
    }

    @Test
    void returnsErrorsWithoutWaiting() throws Exception {
        broker.create("t", 2);
        FetchRequestData request =
                FetchRequests.add(FetchRequests.of("t", 0, 0), "t", 1, 99).setMaxWaitMs(600_000);

        assertThat(send(VERSION_WITH_NAMES, request).responses().getFirst().partitions())
                .extracting(result -> Errors.forCode(result.errorCode()))
                .containsExactly(Errors.NONE, Errors.OFFSET_OUT_OF_RANGE);
    }

    @Test
    void unknownTopicEndsTheWaitOfAFollower() throws Exception {
        broker.createBehindEarlierLeader("t");
        FetchRequestData request = withEpoch(broker.partition("t", 0).leaderEpoch());
        FetchRequests.only(request).setFetchOffset(1);
        FetchRequests.add(request, "new", 0, 0).setReplicaId(1).setMaxWaitMs(600_000);

        assertThat(send(VERSION_WITH_NAMES, request).responses())
                .map(topic -> Errors.forCode(topic.partitions().getFirst().errorCode()))
                .containsExactly(Errors.NONE, Errors.UNKNOWN_TOPIC_OR_PARTITION);
    }

    /** Repeated, because the deletion may come before the read, during the wait, or between the two. */
    @RepeatedTest(20)
    void stopsWaitingWhenTopicIsDeleted() throws Exception {
        Uuid id = broker.create("t", 1);
        broker.produce("t", 0, "a");
        CompletableFuture<@Nullable ApiMessage> result = broker.sendAsync(
                handler, VERSION_WITH_NAMES, FetchRequests.of("t", 0, 1).setMaxWaitMs(600_000));
        broker.cluster.apply(new DeleteTopic(id));

        FetchResponseData response = (FetchResponseData) result.get(60, TimeUnit.SECONDS);
        assertThat(FetchRequests.only(response).errorCode()).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION.code());
    }

    private FetchResponseData send(int version, FetchRequestData request) throws Exception {
        return broker.send(handler, version, request, FetchResponseData.class);
    }

    private Errors error(int version, FetchRequestData request) throws Exception {
        return Errors.forCode(FetchRequests.only(send(version, request)).errorCode());
    }
}
