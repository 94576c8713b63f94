package io.millrace.compat;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A JUnit extension that runs one broker for a test class. Declare it as {@code @RegisterExtension static final
 * BrokerUnderTest BROKER = BrokerUnderTest.withDefaults()}.
 */
public final class BrokerUnderTest implements BeforeAllCallback, AfterAllCallback {
    private static final AtomicInteger NAME_COUNT = new AtomicInteger();

    private final Map<String, String> settings;
    private @Nullable StartedBroker broker;

    private BrokerUnderTest(Map<String, String> settings) {
        this.settings = settings;
    }

    /**
     * Runs the broker with its default configuration, with two exceptions: the first rebalance of a group does not wait
     * for more members, and time-based retention is off because tests write records with timestamps near the epoch.
     */
    public static BrokerUnderTest withDefaults() {
        return with(Map.of());
    }

    /** Adds settings to those of {@link #withDefaults()} or replaces them. */
    public static BrokerUnderTest with(Map<String, String> settings) {
        var all = new LinkedHashMap<String, String>();
        all.put("group.initial.rebalance.delay.ms", "0");
        all.put("log.retention.ms", "-1");
        all.putAll(settings);
        return new BrokerUnderTest(all);
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        broker = StartedBroker.start(context.getRequiredTestClass().getSimpleName(), settings);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        broker().close();
    }

    public StartedBroker broker() {
        return Objects.requireNonNull(broker, "the broker starts before the first test of the class");
    }

    public String bootstrap() {
        return broker().bootstrap();
    }

    /** Returns whether the tests run against Apache Kafka instead of Millrace. */
    public static boolean isApacheKafka() {
        return BrokerProgram.targetIsKafka();
    }

    /** Returns a topic or group name that no other test uses. */
    public static String unique(String prefix) {
        return prefix + "-" + NAME_COUNT.incrementAndGet();
    }
}
