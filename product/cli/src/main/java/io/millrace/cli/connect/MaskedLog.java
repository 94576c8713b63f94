package io.millrace.cli.connect;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AsyncAppenderBase;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.encoder.EncoderBase;
import ch.qos.logback.core.spi.AppenderAttachable;
import io.millrace.connect.guard.AccessFilter;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.Map;
import java.util.function.UnaryOperator;

/** Passes all that Logback writes through a mask, including stack traces. */
final class MaskedLog extends EncoderBase<ILoggingEvent> {
    private final Encoder<ILoggingEvent> encoder;
    private final UnaryOperator<String> mask;

    private MaskedLog(Encoder<ILoggingEvent> encoder, UnaryOperator<String> mask) {
        this.encoder = encoder;
        this.mask = mask;
    }

    /** Masks the log until the result is closed. */
    static AutoCloseable install(LoggerContext logging, UnaryOperator<String> mask) {
        Map<OutputStreamAppender<ILoggingEvent>, Encoder<ILoggingEvent>> outputs = new HashMap<>();
        logging.getLoggerList().forEach(logger -> collect(logger, outputs));
        outputs.forEach((output, encoder) -> output.setEncoder(new MaskedLog(encoder, mask)));
        // Logback would follow a later System.setErr, whose mask does not spare the audit log.
        Map<OutputStreamAppender<ILoggingEvent>, OutputStream> consoles = new HashMap<>();
        for (var output : outputs.keySet()) {
            if (output instanceof ConsoleAppender<ILoggingEvent> console) {
                consoles.put(console, console.getOutputStream());
                console.setOutputStream(new MaskedLines(
                        console.getTarget().equals("System.err") ? System.err : System.out, UnaryOperator.identity()));
            }
        }
        return () -> {
            consoles.forEach(OutputStreamAppender::setOutputStream);
            outputs.forEach(OutputStreamAppender::setEncoder);
        };
    }

    private static void collect(
            AppenderAttachable<ILoggingEvent> parent,
            Map<OutputStreamAppender<ILoggingEvent>, Encoder<ILoggingEvent>> outputs) {
        parent.iteratorForAppenders().forEachRemaining(appender -> {
            if (appender instanceof OutputStreamAppender<ILoggingEvent> output) {
                outputs.put(output, output.getEncoder());
            } else if (appender instanceof AsyncAppenderBase<ILoggingEvent> queue) {
                collect(queue, outputs);
            }
        });
    }

    /** The audit log has no values. It stays as it is, so that a user cannot hide a name by using it as a password. */
    @Override
    public byte[] encode(ILoggingEvent event) {
        byte[] bytes = encoder.encode(event);
        return event.getLoggerName().equals(AccessFilter.AUDIT_LOGGER)
                ? bytes
                : mask.apply(new String(bytes, StandardCharsets.UTF_8)).getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public byte[] headerBytes() {
        return encoder.headerBytes();
    }

    @Override
    public byte[] footerBytes() {
        return encoder.footerBytes();
    }
}
