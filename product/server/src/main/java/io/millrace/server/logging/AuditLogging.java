package io.millrace.server.logging;

import ch.qos.logback.classic.AsyncAppender;
import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.rolling.RollingFileAppender;
import ch.qos.logback.core.rolling.SizeAndTimeBasedRollingPolicy;
import ch.qos.logback.core.util.FileSize;
import io.millrace.broker.audit.AuditLog;
import io.millrace.server.settings.AuditSettings;
import io.millrace.system.PrivateFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.LoggerFactory;

/**
 * Writes the audit log to a file of its own, and its successful changes also to a second one, from which no refusal can displace them.
 * Each file has a thread, because event loops must not wait for a disk. With
 * {@code -Dlogback.configurationFile}, that file decides about the logger {@link AuditLog#LOGGER}.
 */
public final class AuditLogging {
    private static final int FILES = 10;

    /** One request can change 10,000 topics. */
    private static final int QUEUED_LINES_MAX = 16_384;

    private AuditLogging() {}

    /** @param settings empty if there is to be no audit log */
    public static void start(Optional<AuditSettings> settings) {
        if (System.getProperty("logback.configurationFile") != null
                || !(LoggerFactory.getILoggerFactory() instanceof LoggerContext context)) {
            return;
        }
        start(context, settings);
    }

    /** Writes the lines that still wait. */
    public static void stop() {
        start(Optional.empty());
    }

    static void start(LoggerContext context, Optional<AuditSettings> settings) {
        var logger = context.getLogger(AuditLog.LOGGER);
        var changes = context.getLogger(AuditLog.CHANGES_LOGGER);
        logger.setAdditive(false);
        changes.detachAndStopAllAppenders();
        logger.detachAndStopAllAppenders();
        logger.setLevel(settings.map(file -> file.dataAccess() ? Level.DEBUG : Level.INFO)
                .orElse(Level.OFF));
        settings.ifPresent(each -> {
            logger.addAppender(async(context, each.file(), each));
            changes.addAppender(async(context, each.changesFile(), each));
        });
    }

    private static AsyncAppender async(LoggerContext context, Path file, AuditSettings settings) {
        var appender = new AuditQueue(file, QUEUED_LINES_MAX);
        appender.setContext(context);
        appender.addAppender(new AppenderOnFirstEvent(context, () -> file(context, file, settings)));
        appender.start();
        return appender;
    }

    private static RollingFileAppender<ILoggingEvent> file(LoggerContext context, Path file, AuditSettings settings) {
        var encoder = new PatternLayoutEncoder();
        encoder.setContext(context);
        encoder.setPattern("%msg%n");
        encoder.start();
        var appender = new RollingFileAppender<ILoggingEvent>() {
            // Also called after each rollover. Logback would create the file for all users to read.
            @Override
            public void openFile(String name) throws IOException {
                Path path = Path.of(name).toAbsolutePath();
                if (!Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
                    Path directory = path.resolveSibling("");
                    if (!Files.isDirectory(directory)) {
                        Files.createDirectories(directory, PrivateFiles.directory(directory));
                    }
                    Files.createFile(path, PrivateFiles.file(path));
                }
                super.openFile(name);
            }
        };
        appender.setContext(context);
        appender.setFile(file.toString());
        appender.setEncoder(encoder);
        var rolling = new SizeAndTimeBasedRollingPolicy<ILoggingEvent>();
        rolling.setContext(context);
        rolling.setParent(appender);
        rolling.setFileNamePattern(file + ".%d{yyyy-MM-dd}.%i");
        rolling.setMaxFileSize(new FileSize(settings.bytesMax() / FILES));
        rolling.setTotalSizeCap(new FileSize(settings.bytesMax()));
        rolling.setMaxHistory(settings.days());
        rolling.start();
        appender.setRollingPolicy(rolling);
        appender.start();
        return appender;
    }
}
