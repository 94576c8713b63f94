package io.millrace.compat;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.StoreScope;

/**
 * A JUnit extension that provides a broker to a test class. Declare it as {@code @RegisterExtension static final
 * BrokerUnderTest BROKER = BrokerUnderTest.shared()}. A class that stops its broker, or changes its settings or ACLs, needs its own:
 * {@link #withDefaults()}.
 */
public final class BrokerUnderTest implements BeforeAllCallback, AfterAllCallback {
    private static final AtomicInteger NAME_COUNT = new AtomicInteger();

    private final Map<String, String> settings;
    private final boolean isShared;
    private @Nullable StartedBroker broker;

    private BrokerUnderTest(Map<String, String> settings, boolean isShared) {
        this.settings = settings;
        this.isShared = isShared;
    }

    /**
     * As {@link #withDefaults()}, but all classes of a run use the same broker, also at the same time. It stops after the last class. Its log
     * is checked after each one.
     */
    public static BrokerUnderTest shared() {
        return new BrokerUnderTest(withDefaults().settings, true);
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
        return new BrokerUnderTest(all, false);
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        if (isShared) {
            broker = context.getStore(StoreScope.LAUNCHER_SESSION, Namespace.create(BrokerUnderTest.class))
                    .computeIfAbsent("shared", name -> StartedBroker.start(name, settings), StartedBroker.class);
            BrokerLogCheck.started(broker);
        } else {
            broker = StartedBroker.start(context.getRequiredTestClass().getSimpleName(), settings);
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        if (isShared) {
            assertThat(broker().isAlive()).as("the shared broker is running").isTrue();
        } else {
            broker().close();
        }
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
