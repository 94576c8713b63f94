package io.millrace.rest.read;

import io.millrace.insight.lag.LeaderLogs;
import io.millrace.insight.lag.StartPoint;
import io.millrace.metadata.PartitionImage;
import io.millrace.metadata.RackSettings;
import io.millrace.metadata.TopicImage;
import io.millrace.protocol.LeaderClient;
import io.millrace.protocol.LeaderClient.Position;
import io.millrace.rest.RestCall;
import io.millrace.rest.poll.PollSteps;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.FetchResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks the leaders of a topic for committed records and offsets, as a user. Blocks for the response, but never waits for new records. */
record CommittedReads(RestCall call, PollSteps steps, TopicImage topic) {
    /** Only a fetch that may wait starts a download from tiered storage. */
    private static final int DOWNLOAD_WAIT_MS = 20;

    /** A follower learns a little later that records are committed. */
    private static final int FOLLOWER_WAIT_MS = 100;

    private static final Logger LOG = LoggerFactory.getLogger(CommittedReads.class);

    int leader(int partition) {
        return topic.partitions().get(partition).leader();
    }

    int leaderEpoch(int partition) {
        return topic.partitions().get(partition).leaderEpoch();
    }

    /**
     * Fetches at most so many bytes in total. The first batch can be cut off. The records come from a replica in this broker's rack if the leader names one,
     * and the result may then leave out partitions.
     *
     * @param partitions with the same leader
     */
    List<PartitionData> fetch(List<Integer> partitions, ReadCursor cursor, int bytesMax) throws IOException {
        int leader = requireLeader(partitions.getFirst());
        String rack =
                RackSettings.rackOf(call.image(), call.sources().broker().id()).orElse("");
        List<PartitionData> answers =
                fetch(leader, request(partitions, cursor, bytesMax).setRackId(rack));
        List<PartitionData> redirected = answers.stream()
                .filter(data -> FetchResponse.isPreferredReplica(data)
                        && cursor.offset(data.partitionIndex()) < data.lastStableOffset())
                .toList();
        if (redirected.isEmpty()) {
            return answers;
        }
        List<PartitionData> near = fetchInRack(redirected, cursor, bytesMax, rack);
        return near.isEmpty()
                ? fetch(leader, request(partitions, cursor, bytesMax))
                : Stream.concat(
                                near.stream(),
                                answers.stream()
                                        .filter(data -> !redirected.contains(data)
                                                && data.records().sizeInBytes() == 0))
                        .toList();
    }

    /** Returns the partitions for which the follower of the first one has records. The leader's word on their ends counts. */
    private List<PartitionData> fetchInRack(
            List<PartitionData> redirected, ReadCursor cursor, int bytesMax, String rack) {
        int follower = redirected.getFirst().preferredReadReplica();
        Map<Integer, Long> ends = new LinkedHashMap<>();
        redirected.stream()
                .filter(data -> data.preferredReadReplica() == follower)
                .forEach(data -> ends.put(data.partitionIndex(), data.lastStableOffset()));
        try {
            FetchRequestData request = request(List.copyOf(ends.keySet()), cursor, bytesMax)
                    .setRackId(rack)
                    .setMinBytes(1)
                    .setMaxWaitMs(FOLLOWER_WAIT_MS);
            return fetch(follower, request).stream()
                    .filter(data -> data.records().sizeInBytes() > 0)
                    .map(data -> data.setLastStableOffset(
                            Math.max(data.lastStableOffset(), ends.getOrDefault(data.partitionIndex(), 0L))))
                    .toList();
        } catch (IOException e) {
            LOG.debug("Reading from the leader instead of broker {}", follower, e);
            return List.of();
        }
    }

    private FetchRequestData request(List<Integer> partitions, ReadCursor cursor, int bytesMax) {
        List<Position> positions = partitions.stream()
                .map(each -> new Position(each, cursor.offset(each), leaderEpoch(each), cursor.leaderEpoch(each)))
                .toList();
        return LeaderClient.committedRequest(topic.id(), positions, bytesMax).setMaxWaitMs(DOWNLOAD_WAIT_MS);
    }

    private List<PartitionData> fetch(int broker, FetchRequestData request) throws IOException {
        var fetched = ask(broker, client -> client.fetchCommitted(request));
        if (fetched.isEmpty()) {
            throw new IOException("Broker " + broker + " has throttled or rejected the fetch");
        }
        return fetched;
    }

    /** @throws IOException if the partition has an error */
    ByteBuffer records(PartitionData data) throws IOException {
        requireNone(data.partitionIndex(), data.errorCode());
        return LeaderClient.records(data);
    }

    /** Finds a start point in each partition. */
    Map<Integer, Long> offsets(List<Integer> partitions, StartPoint point) throws IOException {
        // An open transaction must not move a given offset back to the last stable offset.
        IsolationLevel isolation =
                point instanceof StartPoint.Offset ? IsolationLevel.READ_UNCOMMITTED : IsolationLevel.READ_COMMITTED;
        Map<Integer, Long> found = new HashMap<>();
        for (List<Integer> led :
                partitions.stream().collect(Collectors.groupingBy(this::leader)).values()) {
            Map<Integer, Long> starts = list(led, ListOffsetsRequest.EARLIEST_TIMESTAMP, isolation);
            Map<Integer, Long> ends = point instanceof StartPoint.Beginning
                    ? starts
                    : list(led, ListOffsetsRequest.LATEST_TIMESTAMP, isolation);
            Map<Integer, Long> atTime = point instanceof StartPoint.Time(long ms) ? list(led, ms, isolation) : Map.of();
            starts.forEach((partition, start) -> found.put(
                    partition,
                    point.offsetIn(
                            new LeaderLogs.Range(start, ends.getOrDefault(partition, start)),
                            atTime.getOrDefault(partition, -1L))));
        }
        return found;
    }

    private Map<Integer, Long> list(List<Integer> partitions, long timestamp, IsolationLevel isolation)
            throws IOException {
        List<TopicPartition> ids = partitions.stream()
                .map(each -> new TopicPartition(topic.name(), each))
                .toList();
        var results = ask(
                requireLeader(partitions.getFirst()),
                client -> client.listOffsets(ids, timestamp, isolation, id -> leaderEpoch(id.partition())));
        Map<Integer, Long> offsets = new HashMap<>();
        for (var found : results.values()) {
            requireNone(found.partitionIndex(), found.errorCode());
            offsets.put(found.partitionIndex(), found.offset());
        }
        return offsets;
    }

    private <T> T ask(int leader, Function<LeaderClient, CompletableFuture<T>> request) throws IOException {
        try {
            steps.requireResponsive(leader);
            return steps.await(leader, request.apply(new LeaderClient(call.requests(), leader)));
        } catch (IOException e) {
            throw new IOException("Broker " + leader + " does not answer: " + e.getMessage(), e);
        }
    }

    private int requireLeader(int partition) throws IOException {
        if (leader(partition) == PartitionImage.NO_LEADER) {
            throw new IOException("Partition " + partition + " has no leader. See 'millrace doctor'");
        }
        return leader(partition);
    }

    private void requireNone(int partition, short errorCode) throws IOException {
        if (errorCode != Errors.NONE.code()) {
            throw new IOException("Broker " + leader(partition) + " answers " + Errors.forCode(errorCode)
                    + " for partition " + partition + ". If that lasts, see 'millrace doctor'");
        }
    }
}
