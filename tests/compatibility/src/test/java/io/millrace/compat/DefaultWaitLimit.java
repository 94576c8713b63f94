package io.millrace.compat;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Raises Awaitility's limit of 10 seconds for all tests, because several of them and their brokers share the machine. JUnit loads it as a service. */
public final class DefaultWaitLimit implements BeforeAllCallback {
    @Override
    public void beforeAll(ExtensionContext context) {
        Awaitility.setDefaultTimeout(Duration.ofSeconds(60));
        // Otherwise an exception in a thread of one test fails the wait of another.
        Awaitility.doNotCatchUncaughtExceptionsByDefault();
    }
}
