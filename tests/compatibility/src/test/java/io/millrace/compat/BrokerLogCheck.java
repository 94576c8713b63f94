package io.millrace.compat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Checks the logs of the brokers that a test class has started and not closed, so that no test can skip the check. A
 * class runs on one thread. JUnit loads this extension as a service.
 */
public final class BrokerLogCheck implements AfterAllCallback {
    private static final ThreadLocal<List<StartedBroker>> STARTED = ThreadLocal.withInitial(ArrayList::new);

    static void started(StartedBroker broker) {
        STARTED.get().add(broker);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        var brokers = STARTED.get();
        STARTED.remove();
        Assertions.assertAll(
                brokers.stream().filter(broker -> !broker.isClosed()).map(broker -> broker::assertNoUnexpectedFailure));
    }
}
