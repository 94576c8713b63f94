package io.millrace.cli.connect;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import io.millrace.connect.guard.AccessFilter;
import io.millrace.connect.herder.LogLevels;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import org.apache.kafka.connect.runtime.rest.entities.LoggerLevel;
import org.slf4j.LoggerFactory;

/** Changes the levels of Logback's loggers. The audit log keeps its level, so that a user cannot hide later changes. */
final class LogbackLevels implements LogLevels {
    private static final String ROOT = "root";

    private final LoggerContext logging;
    private final LongSupplier clockMs;
    private final Map<String, Long> changedMs = new HashMap<>();

    LogbackLevels(LoggerContext logging, LongSupplier clockMs) {
        this.logging = logging;
        this.clockMs = clockMs;
    }

    /** Returns the interface, so that verifying the caller loads no class of the worker. */
    static LogLevels ofThisProcess() {
        return new LogbackLevels((LoggerContext) LoggerFactory.getILoggerFactory(), System::currentTimeMillis);
    }

    @Override
    public synchronized Map<String, LoggerLevel> all() {
        Map<String, LoggerLevel> levels = new TreeMap<>();
        for (Logger logger : logging.getLoggerList()) {
            String name = nameOf(logger);
            levels.put(name, new LoggerLevel(logger.getEffectiveLevel().toString(), changedMs.get(name)));
        }
        return levels;
    }

    @Override
    public synchronized List<String> set(String name, String level) {
        Logger audit = logging.getLogger(AccessFilter.AUDIT_LOGGER);
        audit.setLevel(audit.getEffectiveLevel());
        String top = nameOf(logging.getLogger(name));
        List<Logger> changed = logging.getLoggerList().stream()
                .filter(logger -> top.equals(ROOT) || (logger.getName() + '.').startsWith(top + '.'))
                .filter(logger -> !logger.getName().equals(audit.getName()))
                .toList();
        long nowMs = clockMs.getAsLong();
        for (Logger logger : changed) {
            logger.setLevel(level.equals("ALL") ? Level.TRACE : Level.toLevel(level, Level.ERROR));
            changedMs.put(nameOf(logger), nowMs);
        }
        return changed.stream().map(LogbackLevels::nameOf).sorted().toList();
    }

    private static String nameOf(Logger logger) {
        return logger.getName().equals(Logger.ROOT_LOGGER_NAME) ? ROOT : logger.getName();
    }
}
