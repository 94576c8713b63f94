package io.millrace.embedded.junit;

import io.millrace.embedded.Millrace;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;

/** Implements {@link MillraceTest}. It closes its resources itself, because the stores of JUnit 5 and 6 close different types. */
final class MillraceExtension
        implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback, ParameterResolver {
    /** Names, because a test without these parameters need not have kafka-clients. */
    private static final Set<String> CLIENT_TYPES = Set.of(
            "org.apache.kafka.clients.admin.Admin",
            "org.apache.kafka.clients.producer.Producer",
            "org.apache.kafka.clients.consumer.Consumer");

    /** The brokers of an annotated class. */
    private record Fixture(Millrace brokers, MillraceTest settings, AtomicBoolean used) {
        void createTopics() {
            for (String topic : settings.topics()) {
                brokers.createTopic(topic, settings.partitions());
            }
        }
    }

    /** The clients and brokers that end with a test or a class, newest first. */
    private record Resources(List<AutoCloseable> open) {}

    @Override
    public void beforeAll(ExtensionContext context) {
        fixture(context);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
        Fixture fixture = fixture(context);
        if (fixture.used().getAndSet(true) && fixture.settings().clean()) {
            fixture.brokers().clean();
            fixture.createTopics();
        }
    }

    @Override
    public void afterEach(ExtensionContext context) throws Exception {
        close(resources(context));
    }

    @Override
    public void afterAll(ExtensionContext context) throws Exception {
        close(resources(context));
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        Class<?> type = parameter.getParameter().getType();
        return type == Millrace.class || CLIENT_TYPES.contains(type.getName());
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
        Millrace brokers = fixture(context).brokers();
        if (parameter.getParameter().getType() == Millrace.class) {
            return brokers;
        }
        AutoCloseable client = InjectedClients.create(parameter.getParameter(), brokers.bootstrapServers());
        resources(context).add(0, () -> InjectedClients.close(client));
        return client;
    }

    /** Returns the brokers of the innermost annotated class, and starts them at the first call. */
    private static Fixture fixture(ExtensionContext context) {
        Optional<MillraceTest> settings = AnnotationSupport.findAnnotation(context.getElement(), MillraceTest.class);
        if (settings.isEmpty()) {
            return fixture(context.getParent().orElseThrow());
        }
        Fixture fixture = store(context).get(Fixture.class, Fixture.class);
        if (fixture == null) {
            fixture = new Fixture(start(settings.get()), settings.get(), new AtomicBoolean());
            store(context).put(Fixture.class, fixture);
            resources(context).add(0, fixture.brokers());
            fixture.createTopics();
        }
        return fixture;
    }

    private static Millrace start(MillraceTest settings) {
        Millrace.Builder builder = Millrace.builder().brokers(settings.brokers());
        for (String entry : settings.config()) {
            String[] parts = entry.split("=", 2);
            if (parts.length < 2) {
                throw new IllegalArgumentException(
                        "The config of @MillraceTest requires KEY=VALUE, not '" + entry + "'");
            }
            builder.config(parts[0].strip(), parts[1].strip());
        }
        return builder.start();
    }

    private static List<AutoCloseable> resources(ExtensionContext context) {
        Resources resources = store(context).get(Resources.class, Resources.class);
        if (resources == null) {
            resources = new Resources(new ArrayList<>());
            store(context).put(Resources.class, resources);
        }
        return resources.open();
    }

    private static void close(List<AutoCloseable> resources) throws Exception {
        if (!resources.isEmpty()) {
            try {
                resources.remove(0).close();
            } finally {
                close(resources);
            }
        }
    }

    /** The namespace contains the context's id, so that the values of enclosing contexts are not visible. */
    private static ExtensionContext.Store store(ExtensionContext context) {
        return context.getStore(ExtensionContext.Namespace.create(MillraceExtension.class, context.getUniqueId()));
    }
}
