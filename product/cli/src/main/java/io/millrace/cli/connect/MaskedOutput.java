package io.millrace.cli.connect;

import ch.qos.logback.classic.LoggerContext;
import java.io.PrintStream;
import java.util.HashMap;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.logging.Formatter;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.slf4j.LoggerFactory;

/** Masks all that a worker and its plug-ins print: through Logback, {@code java.util.logging}, {@code System.out} and {@code System.err}. */
final class MaskedOutput {
    private MaskedOutput() {}

    /** Masks the output of this process until the result is closed. */
    static AutoCloseable install(UnaryOperator<String> mask) {
        AutoCloseable logback = MaskedLog.install((LoggerContext) LoggerFactory.getILoggerFactory(), mask);
        AutoCloseable javaLogging = installIn(Logger.getLogger(""), mask);
        PrintStream out = System.out;
        PrintStream err = System.err;
        var maskedOut = new MaskedLines(out, mask);
        var maskedErr = new MaskedLines(err, mask);
        System.setOut(new PrintStream(maskedOut, true, out.charset()));
        System.setErr(new PrintStream(maskedErr, true, err.charset()));
        return () -> {
            try (logback;
                    javaLogging;
                    maskedOut;
                    maskedErr) {
                System.setOut(out);
                System.setErr(err);
            }
        };
    }

    /** A handler keeps the {@code System.err} that it was created with. */
    static AutoCloseable installIn(Logger root, UnaryOperator<String> mask) {
        Map<Handler, Formatter> formatters = new HashMap<>();
        for (Handler handler : root.getHandlers()) {
            if (handler.getFormatter() != null) {
                formatters.put(handler, handler.getFormatter());
            }
        }
        formatters.forEach((handler, formatter) -> handler.setFormatter(new Formatter() {
            @Override
            public String format(LogRecord record) {
                return mask.apply(formatter.format(record));
            }
        }));
        return () -> formatters.forEach(Handler::setFormatter);
    }
}
