package io.millrace.cli.connect;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.LoggerContext;
import io.millrace.connect.guard.AccessFilter;
import org.apache.kafka.connect.runtime.rest.entities.LoggerLevel;
import org.junit.jupiter.api.Test;

class LogbackLevelsTest {
    private final LoggerContext logging = new LoggerContext();
    private final LogbackLevels levels = new LogbackLevels(logging, () -> 7);

    @Test
    void changesALoggerAndThoseBelowIt() {
        logging.getLogger("shop.db").setLevel(Level.ERROR);
        logging.getLogger("shopping").setLevel(Level.WARN);

        assertThat(levels.set("shop", "TRACE")).containsExactly("shop", "shop.db");
        assertThat(levels.all())
                .containsEntry("shop.db", new LoggerLevel("TRACE", 7L))
                .containsEntry("shopping", new LoggerLevel("WARN", null));
    }

    @Test
    void keepsTheAuditLog() {
        logging.getLogger("io.millrace").setLevel(Level.INFO);

        assertThat(levels.set("root", "OFF")).contains("root", "io.millrace");
        assertThat(levels.set(AccessFilter.AUDIT_LOGGER, "OFF")).isEmpty();
        assertThat(logging.getLogger(AccessFilter.AUDIT_LOGGER).getEffectiveLevel())
                .isEqualTo(Level.INFO);
    }
}
