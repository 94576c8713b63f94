package io.millrace.server.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.spi.ContextAwareBase;
import java.util.Locale;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/**
 * Configures logback with one appender, to stderr. Logback finds this class with its service loader and calls it for the first logger.
 * {@code -Dlogback.configurationFile} takes precedence.
 */
public final class ConsoleLogging extends ContextAwareBase implements Configurator {
    /** Level of Millrace's own loggers. Libraries log from WARN on; at TRACE from DEBUG on, at OFF nothing. */
    public static final String LEVEL_PROPERTY = "millrace.log.level";

    static final String APPENDER = "stderr";

    /** The level's name in capitals; empty if there is no such level. */
    public static Optional<String> parseLevel(String name) {
        String upper = name.toUpperCase(Locale.ROOT);
        return Level.toLevel(upper, null) == null ? Optional.empty() : Optional.of(upper);
    }

    /** For a broker. The clients of a standby would log each attempt to reach a lost primary, which the standby reports once. */
    public static void hideFailedConnections() {
        if (LoggerFactory.getLogger("org.apache.kafka.clients.NetworkClient") instanceof Logger clients
                && clients.isWarnEnabled()
                && !clients.isInfoEnabled()) {
            clients.setLevel(Level.ERROR);
        }
    }

    @Override
    public ExecutionStatus configure(LoggerContext context) {
        if (System.getProperty("logback.configurationFile") != null) {
            return ExecutionStatus.INVOKE_NEXT_IF_ANY;
        }
        Level level = Level.toLevel(System.getProperty(LEVEL_PROPERTY), Level.INFO);
        context.getLogger("io.millrace").setLevel(level);
        var root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        root.setLevel(level == Level.TRACE ? Level.DEBUG : level.isGreaterOrEqual(Level.WARN) ? level : Level.WARN);
        if (level == Level.INFO || level == Level.WARN) {
            // Ratis logs every failed connection with a stack trace. Millrace's own network code logs an unreachable
            // broker once.
            context.getLogger("org.apache.ratis").setLevel(Level.ERROR);
            // Avro warns about each misplaced logical type in the schemas of clients.
            context.getLogger("org.apache.avro").setLevel(Level.ERROR);
            // Kafka's admin client logs a stack trace for a topic that was just deleted. Its caller gets the error too.
            context.getLogger("org.apache.kafka.clients.admin.internals.PartitionLeaderStrategy")
                    .setLevel(Level.OFF);
        }
        root.addAppender(stderrAppender(context));
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    private static ConsoleAppender<ILoggingEvent> stderrAppender(LoggerContext context) {
        var encoder = new LayoutWrappingEncoder<ILoggingEvent>();
        encoder.setContext(context);
        encoder.setLayout(new LogLineLayout(context));
        encoder.start();
        var appender = new ConsoleAppender<ILoggingEvent>();
        appender.setContext(context);
        appender.setName(APPENDER);
        appender.setTarget("System.err");
        appender.setEncoder(encoder);
        appender.start();
        return appender;
    }
}
