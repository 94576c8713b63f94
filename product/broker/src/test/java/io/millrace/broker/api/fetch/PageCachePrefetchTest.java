package io.millrace.broker.api.fetch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.api.BrokerFixture;
import io.millrace.broker.api.FetchRequests;
import io.millrace.protocol.state.StateBudget;
import io.millrace.protocol.state.StateKind;
import java.nio.file.Path;
import java.util.concurrent.RejectedExecutionException;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchResponseData;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Fetches of records so far behind the log end that the page cache may have lost them. */
class PageCachePrefetchTest {
    private static final int BATCHES = 40;
    private static final String MEBIBYTE = "x".repeat((1 << 20) - 200);

    private BrokerFixture broker;
    private FetchHandler handler;

    @BeforeEach
    void fill(@TempDir Path directory) throws Exception {
        broker = new BrokerFixture(directory);
        handler = new FetchHandler(
                broker.replication,
                new FetchSessions(10, StateBudget.unlimited(StateKind.FETCH_SESSIONS)),
                broker.cluster.metadata::image,
                50 << 20);
        broker.create("t", 1);
        for (int i = 0; i < BATCHES; i++) {
            broker.produce("t", 0, i + MEBIBYTE);
        }
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void fetchesOldRecords() throws Exception {
        for (int offset = 0; offset < BATCHES; offset++) {
            assertThat(fetch(offset)).startsWith(offset + "x").hasSizeGreaterThan(1 << 19);
        }
    }

    @Test
    void readsOldRecordsOnBlockingThreadsOnly() throws Exception {
        broker.blocking.shutdown();

        assertThat(fetch(BATCHES - 1)).startsWith(BATCHES - 1 + "x");
        assertThatThrownBy(() -> fetch(0)).hasCauseInstanceOf(RejectedExecutionException.class);
    }

    private String fetch(long offset) throws Exception {
        FetchRequestData request = FetchRequests.of("t", 0, offset);
        FetchResponseData response = broker.send(handler, 12, request, FetchResponseData.class);
        return BrokerFixture.values(FetchRequests.only(response).records()).getFirst();
    }
}
