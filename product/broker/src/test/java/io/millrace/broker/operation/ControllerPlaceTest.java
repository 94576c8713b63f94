package io.millrace.broker.operation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.broker.api.TestCluster;
import io.millrace.protocol.operation.OperationCall;
import io.millrace.protocol.operation.OperationType;
import io.millrace.protocol.operation.OperationType.Empty;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntUnaryOperator;
import org.apache.kafka.common.errors.NotControllerException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Calls an operation with {@link Place.Controller} in a cluster of three brokers, of which the last does not answer. */
class ControllerPlaceTest {
    private static final int UNREACHABLE = 2;
    private static final OperationType<Empty, Location> TYPE =
            OperationType.json("Locate", Empty.class, Location.class);

    private TestCluster cluster;

    public record Location(int broker) {}

    private record Locate(OperationType<Empty, Location> type, Permission permission)
            implements Operation<Empty, Location> {
        @Override
        public Place<Location> place(OperationContext context, Empty request) {
            return new Place.Controller<>();
        }

        @Override
        public List<String> audited(Empty request) {
            return List.of();
        }

        @Override
        public CompletableFuture<Location> run(OperationContext context, Empty request) {
            return CompletableFuture.completedFuture(
                    new Location(context.dispatcher().brokerId()));
        }
    }

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        cluster = TestCluster.start(directory);
        cluster.register(1, false, TestCluster.LISTENER);
        cluster.register(UNREACHABLE, false, TestCluster.LISTENER);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    /** @param controllers gives the controller that each broker knows */
    private OperationContext client(int broker, IntUnaryOperator controllers) {
        OperationDispatcher.Peers peers = (id, _) -> (_, _, request, _) -> id == UNREACHABLE
                ? CompletableFuture.failedFuture(new IOException("Connection refused"))
                : CompletableFuture.completedFuture(OperationCall.in(request)
                        .flatMap(client(id, controllers)::exchange)
                        .orElseThrow()
                        .response());
        var table = OperationDispatcher.byName(List.of(new Locate(TYPE, Permission.PER_RESOURCE)));
        return new OperationDispatcher(
                        broker,
                        cluster.metadata,
                        () -> controllers.applyAsInt(broker),
                        peers,
                        (_, _, _, _) -> {},
                        table)
                .asBroker();
    }

    @Test
    void runsOnTheControllerWhicheverBrokerIsCalled() {
        assertThat(List.of(0, 1))
                .map(broker -> client(broker, _ -> 1).call(TYPE, new Empty()))
                .containsOnly(new Location(1));
    }

    @Test
    void asksForARetryIfTheControllerIsUnknownUnreachableOrHasChanged() {
        for (IntUnaryOperator controllers :
                List.<IntUnaryOperator>of(_ -> -1, _ -> UNREACHABLE, broker -> 1 - broker)) {
            assertThatThrownBy(() -> client(0, controllers).call(TYPE, new Empty()))
                    .isInstanceOf(NotControllerException.class);
        }
    }
}
