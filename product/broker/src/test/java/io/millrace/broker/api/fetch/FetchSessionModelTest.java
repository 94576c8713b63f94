package io.millrace.broker.api.fetch;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.api.BrokerFixture;
import io.millrace.broker.api.FetchRequests;
import io.millrace.protocol.state.StateBudget;
import io.millrace.protocol.state.StateKind;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Compares incremental fetches with a simple model of KIP-227: one map of the requested offsets and one of the high
 * watermarks sent.
 */
class FetchSessionModelTest {
    private static final int VERSION = 12;
    private static final int PARTITIONS = 6;
    private static final int STEPS = Integer.getInteger("model.steps", 1500);

    private final long seed = Long.getLong("seed", 1);
    private final Random random = new Random(seed);
    private final Map<Integer, Long> requestedOffsets = new LinkedHashMap<>();
    private final Map<Integer, Long> sentHighWatermarks = new LinkedHashMap<>();
    private final long[] ends = new long[PARTITIONS];
    private int sessionId;
    private int epoch;
    private BrokerFixture broker;
    private FetchHandler handler;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        broker = new BrokerFixture(directory);
        // The last partition does not exist.
        broker.create("t", PARTITIONS - 1);
        handler = new FetchHandler(
                broker.replication,
                new FetchSessions(3, StateBudget.unlimited(StateKind.FETCH_SESSIONS)),
                broker.cluster.metadata::image,
                50 << 20);
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void incrementalFetchesMatchTheModel() throws Exception {
        begin();
        for (int step = 0; step < STEPS; step++) {
            switch (random.nextInt(12)) {
                case 0 -> begin();
                case 1 -> fetchWithWrongEpoch();
                case 2 -> fetchFromUnknownSession();
                case 3, 4, 5, 6 -> produce();
                default -> fetch();
            }
        }
    }

    private void produce() throws Exception {
        int partition = random.nextInt(PARTITIONS - 1);
        broker.produce("t", partition, "v" + ends[partition]);
        ends[partition]++;
    }

    /** Starts a new session with a full fetch, whose response contains all partitions. */
    private void begin() throws Exception {
        requestedOffsets.clear();
        sentHighWatermarks.clear();
        FetchRequestData request =
                FetchRequests.request().setSessionId(sessionId).setSessionEpoch(0);
        for (int partition = 0; partition < PARTITIONS; partition++) {
            if (partition == 0 || random.nextBoolean()) {
                addPartition(request, partition);
            }
        }
        FetchResponseData response = send(request);
        assertThat(response.errorCode()).isZero();
        sessionId = response.sessionId();
        assertThat(sessionId).as("seed %s", seed).isNotZero();
        epoch = 1;
        assertThat(check(response)).as("seed %s", seed).containsExactlyInAnyOrderElementsOf(requestedOffsets.keySet());
    }

    private void fetch() throws Exception {
        FetchRequestData request =
                FetchRequests.request().setSessionId(sessionId).setSessionEpoch(epoch++);
        for (int changes = random.nextInt(3); changes > 0; changes--) {
            addPartition(request, random.nextInt(PARTITIONS));
        }
        if (random.nextInt(4) == 0) {
            forget(request);
        }
        List<Integer> expected =
                requestedOffsets.keySet().stream().filter(this::isInResponse).toList();
        FetchResponseData response = send(request);

        if (requestedOffsets.isEmpty()) {
            assertThat(response.sessionId()).as("seed %s", seed).isZero();
            begin();
            return;
        }
        assertThat(response.sessionId()).isEqualTo(sessionId);
        assertThat(check(response)).as("seed %s", seed).containsExactlyInAnyOrderElementsOf(expected);
    }

    private void forget(FetchRequestData request) {
        List<Integer> candidates = new ArrayList<>(requestedOffsets.keySet());
        if (!candidates.isEmpty()) {
            int forgotten = candidates.get(random.nextInt(candidates.size()));
            FetchRequests.forget(request, "t", forgotten);
            requestedOffsets.remove(forgotten);
            sentHighWatermarks.remove(forgotten);
        }
    }

    private void fetchWithWrongEpoch() throws Exception {
        FetchResponseData response = send(
                FetchRequests.of("t", 1, 0).setSessionId(sessionId).setSessionEpoch(epoch + 1 + random.nextInt(5)));

        assertThat(Errors.forCode(response.errorCode())).isEqualTo(Errors.INVALID_FETCH_SESSION_EPOCH);
    }

    private void fetchFromUnknownSession() throws Exception {
        FetchResponseData response =
                send(FetchRequests.of("t", 1, 0).setSessionId(sessionId ^ 1).setSessionEpoch(epoch));

        assertThat(Errors.forCode(response.errorCode())).isEqualTo(Errors.FETCH_SESSION_ID_NOT_FOUND);
    }

    private void addPartition(FetchRequestData request, int partition) {
        long offset = random.nextBoolean() ? ends[partition] : random.nextLong(ends[partition] + 1);
        FetchRequests.add(request, "t", partition, offset);
        requestedOffsets.put(partition, offset);
    }

    /** The response contains errors always, records as long as there are any, and high watermarks when they change. */
    private boolean isInResponse(int partition) {
        return partition == PARTITIONS - 1
                || requestedOffsets.getOrDefault(partition, 0L) < ends[partition]
                || sentHighWatermarks.getOrDefault(partition, -1L) != ends[partition];
    }

    private List<Integer> check(FetchResponseData response) throws IOException {
        List<Integer> partitions = new ArrayList<>();
        for (var topic : response.responses()) {
            for (PartitionData result : topic.partitions()) {
                int partition = result.partitionIndex();
                partitions.add(partition);
                List<String> values = BrokerFixture.values(result.records());
                if (partition == PARTITIONS - 1) {
                    assertThat(Errors.forCode(result.errorCode())).isEqualTo(Errors.UNKNOWN_TOPIC_OR_PARTITION);
                    continue;
                }
                sentHighWatermarks.put(partition, ends[partition]);
                assertThat(result.highWatermark()).isEqualTo(ends[partition]);
                List<String> expected = new ArrayList<>();
                for (long offset = requestedOffsets.getOrDefault(partition, 0L); offset < ends[partition]; offset++) {
                    expected.add("v" + offset);
                }
                assertThat(values).as("seed %s", seed).endsWith(expected.toArray(String[]::new));
            }
        }
        return partitions;
    }

    private FetchResponseData send(FetchRequestData request) throws Exception {
        return broker.send(handler, VERSION, request, FetchResponseData.class);
    }
}
