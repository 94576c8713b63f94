package io.millrace.broker.api.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.api.BrokerFixture;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.InitProducerIdResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InitProducerIdHandlerTest {
    private static final long TRANSACTIONAL_PRODUCER_ID = 4711;
    private BrokerFixture broker;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        broker = new BrokerFixture(directory);
        broker.create("t", 1);
    }

    @AfterEach
    void stop() {
        broker.close();
    }

    @Test
    void assignsUniqueProducerIds() throws Exception {
        Set<Long> assigned = new HashSet<>();
        for (int run = 0; run < 2; run++) {
            InitProducerIdHandler handler = initProducerId();
            for (int i = 0; i < ProducerIds.BLOCK_SIZE + 10; i++) {
                InitProducerIdResponseData response = init(handler, idempotent());
                assertThat(response.errorCode()).isZero();
                assertThat(response.producerEpoch()).isZero();
                assertThat(assigned.add(response.producerId())).isTrue();
            }
        }
    }

    @Test
    void forwardsTransactionalIdsToTheCoordinator() throws Exception {
        assertThat(init(initProducerId(), new InitProducerIdRequestData().setTransactionalId("tx"))
                        .producerId())
                .isEqualTo(TRANSACTIONAL_PRODUCER_ID);
        assertThat(init(initProducerId(), idempotent().setProducerId(4)).errorCode())
                .isEqualTo(Errors.INVALID_REQUEST.code());
    }

    private InitProducerIdHandler initProducerId() {
        return new InitProducerIdHandler(
                new ProducerIds(0, broker.cluster.metadata),
                request -> CompletableFuture.completedFuture(
                        new InitProducerIdResponseData().setProducerId(TRANSACTIONAL_PRODUCER_ID)));
    }

    private static InitProducerIdRequestData idempotent() {
        return new InitProducerIdRequestData().setTransactionalId(null);
    }

    private InitProducerIdResponseData init(InitProducerIdHandler handler, InitProducerIdRequestData request)
            throws Exception {
        return broker.send(handler, 5, request, InitProducerIdResponseData.class);
    }
}
