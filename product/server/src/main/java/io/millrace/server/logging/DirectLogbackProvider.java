package io.millrace.server.logging;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.LogbackServiceProvider;
import org.slf4j.ILoggerFactory;

/** Applies {@link ConsoleLogging} without searching the class path for other configurations. */
public final class DirectLogbackProvider extends LogbackServiceProvider {
    private final LoggerContext context = new LoggerContext();

    @Override
    public void initialize() {
        context.setMDCAdapter(getMDCAdapter());
        var _ = new ConsoleLogging().configure(context);
        context.start();
    }

    @Override
    public ILoggerFactory getLoggerFactory() {
        return context;
    }
}
