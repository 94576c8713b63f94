package io.millrace.compat;

import java.util.LinkedHashSet;
import java.util.SequencedSet;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;

/**
 * Checks the logs of the brokers that a test class has started or shares, and not closed, so that no test can skip the check. A
 * class runs on one thread. JUnit loads this extension as a service.
 */
public final class BrokerLogCheck implements AfterAllCallback, TestExecutionExceptionHandler {
    private static final int BROKERS_IN_REPORT = 3;
    private static final ThreadLocal<SequencedSet<StartedBroker>> STARTED = ThreadLocal.withInitial(LinkedHashSet::new);

    static void started(StartedBroker broker) {
        STARTED.get().add(broker);
    }

    /** Adds what the brokers have logged to the report of a failure, which is all that remains of a run on another machine. */
    @Override
    public void handleTestExecutionException(ExtensionContext context, Throwable failure) throws Throwable {
        STARTED.get().reversed().stream()
                .limit(BROKERS_IN_REPORT)
                .filter(broker -> !String.valueOf(failure.getMessage())
                        .contains(broker.home().toString()))
                .forEach(broker -> {
                    var log = new AssertionError(broker.home().getFileName() + " has logged:\n" + broker.recentLog());
                    log.setStackTrace(new StackTraceElement[0]);
                    failure.addSuppressed(log);
                });
        throw failure;
    }

    @Override
    public void afterAll(ExtensionContext context) {
        var brokers = STARTED.get();
        STARTED.remove();
        Assertions.assertAll(
                brokers.stream().filter(broker -> !broker.isClosed()).map(broker -> broker::assertNoUnexpectedFailure));
    }
}
