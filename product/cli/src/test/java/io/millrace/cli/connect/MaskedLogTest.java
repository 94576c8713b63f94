package io.millrace.cli.connect;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.OutputStreamAppender;
import io.millrace.connect.guard.AccessFilter;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;

class MaskedLogTest {
    @Test
    void masksMessagesAndStackTracesButNotTheAuditLog() throws Exception {
        var logging = new LoggerContext();
        logging.setMDCAdapter(new LogbackMDCAdapter());
        var encoder = new PatternLayoutEncoder();
        encoder.setContext(logging);
        encoder.setPattern("%msg%n");
        encoder.start();
        var bytes = new ByteArrayOutputStream();
        var output = new OutputStreamAppender<ILoggingEvent>();
        output.setContext(logging);
        output.setEncoder(encoder);
        output.setOutputStream(bytes);
        output.start();
        logging.getLogger("ROOT").addAppender(output);

        try (var _ = MaskedLog.install(logging, text -> text.replace("tiger", "[hidden]"))) {
            logging.getLogger("plugin").error("Login tiger", new IllegalStateException("Wrong tiger"));
            logging.getLogger(AccessFilter.AUDIT_LOGGER).info("User:tiger");
        }

        assertThat(bytes.toString(StandardCharsets.UTF_8)).contains("Login [hidden]", "Wrong [hidden]", "User:tiger");
    }
}
