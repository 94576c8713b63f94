package io.millrace.console.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.console.view.ConsoleRequest;
import io.millrace.console.view.ConsoleView;
import io.millrace.metadata.BrokerRegistration;
import io.millrace.protocol.operation.OperationClient;
import io.millrace.protocol.operation.OperationReply;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class MovesPageTest {
    private final BrokerRegistration drained = broker(0);
    private String cordoned = "";

    private static BrokerRegistration broker(int id) {
        return new BrokerRegistration(id, Uuid.randomUuid(), 0, List.of(), null, false);
    }

    /** Two brokers without topics. */
    private ConsoleView cluster(OperationClient operations) {
        InvocationHandler answers = (_, method, arguments) -> switch (method.getName()) {
            case "requireOnCluster" -> true;
            case "brokers" -> List.of(drained, broker(1));
            case "runningBrokers" -> List.of();
            case "placement" -> Map.of();
            case "operations" -> operations;
            case "cordonedLogDirs" -> cordoned;
            case "isCordoned" -> cordoned.equals("*") && drained.equals(arguments[0]);
            case "send" -> {
                cordoned = ((IncrementalAlterConfigsRequestData) arguments[2])
                        .resources().stream()
                                .flatMap(resource -> resource.configs().stream())
                                .map(config -> Objects.toString(config.value(), ""))
                                .findFirst()
                                .orElseThrow();
                yield arguments[3];
            }
            default -> throw new AssertionError(method);
        };
        return (ConsoleView)
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {ConsoleView.class}, answers);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "/disk1", "*"})
    void refusedDrainLeavesTheCordonAsItWas(String before) {
        cordoned = before;
        var page = new MovesPage(cluster(_ -> {
            assertThat(cordoned).isEqualTo("*");
            return Optional.of(OperationReply.failed(Errors.NOT_CONTROLLER, "No controller"));
        }));

        assertThatThrownBy(() -> page.drain(ConsoleRequest.ofQuery("broker=0&apply=true")))
                .hasMessage("No controller");
        assertThat(cordoned).isEqualTo(before);
    }
}
