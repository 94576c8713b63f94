package io.millrace.simulation.runtime;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import org.slf4j.LoggerFactory;

/** Adds the log messages of the brokers to the trace. Without a trace, logging is off. */
public final class TraceAppender extends AppenderBase<ILoggingEvent> {
    /** Initialised with the class, as SLF4J cannot be initialised by several threads at once. */
    private static final LoggerContext CONTEXT = (LoggerContext) LoggerFactory.getILoggerFactory();

    private final Trace trace;
    private final Timeline timeline;

    private TraceAppender(Trace trace, Timeline timeline) {
        this.trace = trace;
        this.timeline = timeline;
    }

    /** Replaces all appenders of the JVM. {@code -Dlog.level=} sets the level, which is INFO by default. */
    public static void install(Trace trace, Timeline timeline) {
        Logger root = CONTEXT.getLogger(Logger.ROOT_LOGGER_NAME);
        root.detachAndStopAllAppenders();
        root.setLevel(Level.OFF);
        if (trace.isEnabled()) {
            TraceAppender appender = new TraceAppender(trace, timeline);
            appender.setContext(CONTEXT);
            appender.start();
            root.addAppender(appender);
            CONTEXT.getLogger("io.millrace").setLevel(Level.toLevel(System.getProperty("log.level"), Level.INFO));
        }
    }

    @Override
    protected void append(ILoggingEvent event) {
        String failure = event.getThrowableProxy() == null
                ? ""
                : " (" + event.getThrowableProxy().getClassName() + ": "
                        + event.getThrowableProxy().getMessage() + ")";
        trace.add("        %s: %s%s", timeline.activeProcess(), event.getFormattedMessage(), failure);
    }
}
