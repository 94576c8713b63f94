package io.millrace.broker.api.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.millrace.broker.api.BrokerFixture;
import io.millrace.broker.api.FetchRequests;
import io.millrace.broker.api.fetch.FetchHandler;
import io.millrace.broker.api.fetch.FetchSessions;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand.CommitRemoteLogs;
import io.millrace.metadata.MetadataCommand.RaiseFeatureLevel;
import io.millrace.metadata.MetadataCommand.RemoteLogChange;
import io.millrace.protocol.StrictFetchLimitField;
import io.millrace.protocol.state.StateBudget;
import io.millrace.protocol.state.StateKind;
import io.millrace.remote.read.ManualTier;
import io.millrace.storage.PartitionLog;
import io.millrace.storage.disk.FileDisk;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsPartition;
import org.apache.kafka.common.message.ListOffsetsRequestData.ListOffsetsTopic;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Fetch and ListOffsets on tiered partitions. In each, offsets 0 to 49 are uploaded and 30 to 54 are local, in segments of ten batches.
 * A fetch that waits when it should not fails the test by a timeout.
 */
class RemoteRecordsTest {
    private static final int VERSION = 12;
    private static final int FOR_EVER_MS = 600_000;
    private static final int BATCH_BYTES = batch(0).remaining();

    private final ManualTier tier = new ManualTier();
    private final BrokerFixture broker;
    private final FetchHandler handler;

    RemoteRecordsTest(@TempDir Path directory) throws IOException {
        broker = new BrokerFixture(directory);
        broker.cluster.apply(new RaiseFeatureLevel(FeatureLevel.LATEST));
        broker.replicas.readWith(tier.open(broker.cluster.metadata::image, new FileDisk(), directory));
        handler = new FetchHandler(
                broker.replication,
                new FetchSessions(10, StateBudget.unlimited(StateKind.FETCH_SESSIONS)),
                broker.cluster.metadata::image,
                50 << 20);
        broker.create("local", 1);
        tier.run();
    }

    @AfterEach
    void stop() {
        broker.replicas.reads().close();
        broker.close();
    }

    private static ByteBuffer batch(int offset) {
        return BrokerFixture.batch(Compression.NONE, 1_000 + offset, "%02d".formatted(offset));
    }

    private Uuid createTiered(int partitions) {
        return broker.cluster.create(
                "t",
                Collections.nCopies(partitions, List.of(0)),
                Map.of("remote.storage.enable", "true", "segment.bytes", Integer.toString(10 * BATCH_BYTES)));
    }

    private Uuid fill(int partitions) throws Exception {
        Uuid id = createTiered(partitions);
        long version =
                broker.cluster.metadata.image().remote().topic(id).orElseThrow().generation();
        for (int partition = 0; partition < partitions; partition++) {
            for (int offset = 0; offset < 55; offset++) {
                broker.produce("t", partition, batch(offset));
            }
            PartitionLog log = broker.partition("t", partition).log().join();
            var change = new RemoteLogChange(id, partition, 0, version, tier.upload(log, 50));
            broker.cluster.apply(new CommitRemoteLogs(0, List.of(change)));
            await().atMost(Duration.ofMinutes(1))
                    .pollDelay(Duration.ZERO)
                    .until(() -> log.config().tiering().remote().endOffset() == 50);
            ManualTier.evict(log, 30);
        }
        return id;
    }

    /** Returns when the fetch has read once, and waits or has its response. */
    private CompletableFuture<@Nullable ApiMessage> send(int version, FetchRequestData request) {
        var response = broker.sendAsync(handler, version, request);
        CompletableFuture.runAsync(() -> {}, broker.eventLoop).join();
        return response;
    }

    private static FetchResponseData response(CompletableFuture<@Nullable ApiMessage> future) throws Exception {
        return (FetchResponseData) Objects.requireNonNull(future.get(50, TimeUnit.SECONDS));
    }

    private static List<PartitionData> results(CompletableFuture<@Nullable ApiMessage> future) throws Exception {
        return response(future).responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .toList();
    }

    /** Sends a fetch, and lets its downloads end before it reads again. */
    private List<PartitionData> fetch(int version, FetchRequestData request) throws Exception {
        var response = send(version, request);
        CompletableFuture.runAsync(tier::run, broker.eventLoop).join();
        return results(response);
    }

    private static FetchRequestData fromAll(int partitions, long offset) {
        FetchRequestData request = FetchRequests.request().setMaxWaitMs(FOR_EVER_MS);
        for (int partition = 0; partition < partitions; partition++) {
            FetchRequests.add(request, "t", partition, offset);
        }
        return request;
    }

    @ParameterizedTest
    @ValueSource(ints = {4, 12, 18})
    void fetchWaitsForItsDownloadEvenIfItDoesNotWaitForNewRecords(int version) throws Exception {
        Uuid id = fill(1);
        var response = send(
                version,
                version < 13
                        ? FetchRequests.of("t", 0, 27)
                        : FetchRequests.addById(FetchRequests.request(), id, 0, 27));
        assertThat(response).isNotDone();

        tier.run();

        PartitionData result = results(response).getFirst();
        assertThat(BrokerFixture.values(result.records())).containsExactly("27", "28", "29");
        assertThat(List.of(result.logStartOffset(), result.highWatermark())).containsExactly(0L, 55L);
    }

    @Test
    void oneFetchServesManyRemotePartitionsWithoutWaitingForItsMinimum() throws Exception {
        fill(3);
        for (int round = 0; round < 2; round++) {
            for (PartitionData result : fetch(VERSION, fromAll(3, 0).setMinBytes(1 << 20))) {
                assertThat(BrokerFixture.values(result.records())).hasSize(10);
            }
        }
    }

    /** KAFKA-19462 */
    @Test
    void remotePartitionsTogetherStayWithinTheLimitsOfTheFetch() throws Exception {
        fill(3);
        assertThat(counts(fetch(VERSION, fromAll(3, 0)))).containsExactly(10, 10, 10);
        FetchRequestData limited = fromAll(3, 0).setMaxBytes(5 * BATCH_BYTES + 10);
        FetchRequests.only(limited).setPartitionMaxBytes(2 * BATCH_BYTES + 10);

        assertThat(counts(fetch(VERSION, limited))).containsExactly(2, 3, 0);
        assertThat(counts(fetch(VERSION, fromAll(3, 0).setMaxBytes(1)))).containsExactly(1, 0, 0);
    }

    private static List<Integer> counts(List<PartitionData> results) throws IOException {
        List<Integer> counts = new ArrayList<>();
        for (PartitionData result : results) {
            counts.add(BrokerFixture.values(result.records()).size());
        }
        return counts;
    }

    @Test
    void downloadsOnlyForThePartitionsThatFitIntoAResponse() throws Exception {
        fill(3);

        assertThat(counts(fetch(VERSION, fromAll(3, 29).setMaxBytes(2 << 20)))).containsExactly(1, 1, 0);
    }

    @Test
    void localRecordsDoNotWaitForADownload() throws Exception {
        fill(1);
        broker.produce("local", 0, "a");
        assertThat(counts(results(send(VERSION, FetchRequests.add(fromAll(1, 0), "local", 0, 0)))))
                .containsExactly(0, 1);

        FetchRequestData impatient = FetchRequests.add(fromAll(1, 0), "local", 0, 1);
        var response = send(VERSION, impatient.setMaxWaitMs(1).setMinBytes(1 << 20));
        broker.produce("local", 0, "b");

        assertThat(counts(results(response))).containsExactly(0, 1);
    }

    @Test
    void aBusyLocalPartitionDoesNotStarveARemoteOneInASession() throws Exception {
        fill(1);
        broker.produce("local", 0, "busy");
        FetchRequestData first = FetchRequests.add(FetchRequests.of("local", 0, 0), "t", 0, 0);
        var opened = send(VERSION, first.setSessionEpoch(0).setMaxBytes(1));
        assertThat(counts(results(opened))).containsExactly(1, 0);

        List<String> fetched = new ArrayList<>();
        for (int epoch = 1; epoch <= 3; epoch++) {
            FetchRequestData next = FetchRequests.request()
                    .setSessionId(response(opened).sessionId())
                    .setSessionEpoch(epoch)
                    .setMaxBytes(1);
            for (PartitionData result : results(send(VERSION, next))) {
                fetched.addAll(BrokerFixture.values(result.records()));
            }
            tier.run();
        }

        assertThat(fetched).containsExactly("busy", "busy", "00");
    }

    @Test
    void anOutageGivesARetriableErrorForRemoteRecordsOnly() throws Exception {
        fill(2);
        tier.store.away(true);
        assertThat(errors(fetch(VERSION, fromAll(1, 0)))).containsExactly(Errors.NOT_LEADER_OR_FOLLOWER);

        List<PartitionData> mixed = results(send(VERSION, FetchRequests.add(fromAll(1, 0), "t", 1, 54)));
        assertThat(errors(mixed)).containsExactly(Errors.NOT_LEADER_OR_FOLLOWER, Errors.NONE);
        assertThat(counts(mixed)).containsExactly(0, 1);

        var delayed = send(VERSION, fromAll(1, 0));
        assertThat(delayed).isNotDone();
        tier.store.heal();
        tier.advance(1_000);
        assertThat(errors(results(delayed))).containsExactly(Errors.NONE);
        assertThat(counts(fetch(VERSION, fromAll(1, 0)))).containsExactly(10);
    }

    private static List<Errors> errors(List<PartitionData> results) {
        return results.stream().map(each -> Errors.forCode(each.errorCode())).toList();
    }

    @Test
    void aLostObjectIsNeverReportedAsOutOfRange() throws Exception {
        fill(1);
        tier.objects.delete(List.of(tier.key(".log")));
        tier.flipBit(tier.key(".log"));

        assertThat(errors(fetch(VERSION, fromAll(1, 0)))).containsExactly(Errors.NOT_LEADER_OR_FOLLOWER);
        assertThat(errors(fetch(VERSION, fromAll(1, 10)))).containsExactly(Errors.CORRUPT_MESSAGE);
        assertThat(counts(fetch(VERSION, fromAll(1, 20)))).containsExactly(10);
        assertThat(listOffset(1_005)).isEqualTo("NOT_LEADER_OR_FOLLOWER");
        assertThat(listOffset(1_015)).isEqualTo("CORRUPT_MESSAGE");
    }

    @Test
    void anotherBrokerThatDoesNotWaitStartsNoDownload() throws Exception {
        fill(1);
        FetchRequestData request = FetchRequests.of("t", 0, 0).setMinBytes(0);
        StrictFetchLimitField.addTo(FetchRequests.only(request));

        assertThat(errors(results(send(VERSION, request)))).containsExactly(Errors.OFFSET_NOT_AVAILABLE);
        assertThat(tier.hasTasks()).isFalse();
        assertThat(counts(fetch(VERSION, request.setMaxWaitMs(FOR_EVER_MS)))).containsExactly(10);
    }

    private CompletableFuture<@Nullable ApiMessage> sendListOffsets(String topic, long timestamp, int timeoutMs) {
        var partition = new ListOffsetsPartition().setTimestamp(timestamp);
        var request = new ListOffsetsRequestData()
                .setReplicaId(-1)
                .setTimeoutMs(timeoutMs)
                .setTopics(List.of(new ListOffsetsTopic().setName(topic).setPartitions(List.of(partition))));
        return broker.sendAsync(new ListOffsetsHandler(broker.replicas), 11, request);
    }

    private static String offset(CompletableFuture<@Nullable ApiMessage> future) throws Exception {
        var response = (ListOffsetsResponseData) Objects.requireNonNull(future.get(1, TimeUnit.MINUTES));
        var result = response.topics().getFirst().partitions().getFirst();
        return result.errorCode() == 0
                ? result.offset() + " in epoch " + result.leaderEpoch()
                : Errors.forCode(result.errorCode()).name();
    }

    private String listOffset(long timestamp) throws Exception {
        var response = sendListOffsets("t", timestamp, FOR_EVER_MS);
        await().atMost(Duration.ofMinutes(1)).pollInterval(Duration.ofMillis(1)).until(() -> {
            tier.run();
            return response.isDone();
        });
        return offset(response);
    }

    @Test
    void listsTheBoundariesOfBothTiersAsKafkaDoes() throws Exception {
        fill(1);

        assertThat(List.of(listOffset(-2), listOffset(-4), listOffset(-5), listOffset(-6), listOffset(-3)))
                .containsExactly("0 in epoch 0", "30 in epoch 0", "49 in epoch 0", "50 in epoch 0", "54 in epoch 0");
        assertThat(List.of(listOffset(1_017), listOffset(1_040), listOffset(2_000)))
                .containsExactly("17 in epoch 0", "40 in epoch 0", "-1 in epoch -1");
    }

    @Test
    void beforeTheFirstUploadEverythingIsPending() throws Exception {
        createTiered(1);
        broker.produce("t", 0, "a");

        assertThat(List.of(listOffset(-5), listOffset(-6))).containsExactly("-1 in epoch -1", "0 in epoch 0");
        assertThat(offset(sendListOffsets("local", -6, 0))).isEqualTo("-1 in epoch -1");
    }

    @Test
    void aSearchEndsAtTheTimeLimitOfItsRequest() throws Exception {
        fill(1);

        assertThat(offset(sendListOffsets("t", 1_017, 1))).isEqualTo("REQUEST_TIMED_OUT");
    }
}
