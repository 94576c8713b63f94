package io.millrace.server.logging;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.LogbackMDCAdapter;
import ch.qos.logback.core.AppenderBase;
import io.millrace.broker.audit.AuditLog;
import io.millrace.broker.audit.AuditedAccess;
import io.millrace.security.acl.Authorizer;
import io.millrace.security.acl.ClientAccess;
import io.millrace.server.settings.AuditSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

class AuditLoggingTest {
    @Test
    void keepsChangesInAFileThatGetsNoRefusals(@TempDir Path data) {
        var context = new LoggerContext();
        context.setMDCAdapter(new LogbackMDCAdapter());
        AuditLogging.start(context, Optional.of(new AuditSettings(data.resolve("audit.log"), 1 << 20, 1, false)));

        context.getLogger(AuditLog.CHANGES_LOGGER).info("change");
        context.getLogger(AuditLog.LOGGER).info("refusal");
        context.stop();

        Awaitility.await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
            assertThat(data.resolve("audit.log")).hasContent("change\nrefusal");
            assertThat(data.resolve("audit-changes.log")).hasContent("change");
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(data.resolve("audit.log"))))
                    .endsWith("---");
        });
    }

    @Test
    void writesEachUseOfATopicOnceIfDataAccessIsEnabled(@TempDir Path data) {
        var context = (LoggerContext) LoggerFactory.getILoggerFactory();
        var logger = context.getLogger(AuditLog.LOGGER);
        var level = logger.getLevel();
        boolean isAdditive = logger.isAdditive();
        var authorizer = new Authorizer(new AuditedAccess());
        authorizer.update(List.of(), false);
        var ann = new ClientAccess(authorizer, new KafkaPrincipal("User", "ann"), "127.0.0.1");
        Path file = data.resolve("audit.log");
        try {
            AuditLogging.start(context, Optional.of(new AuditSettings(file, 1 << 20, 1, true)));
            for (AclOperation operation : List.of(AclOperation.WRITE, AclOperation.WRITE, AclOperation.READ)) {
                assertThat(ann.permits(operation, ResourceType.TOPIC, "orders")).isTrue();
            }

            Awaitility.await().atMost(Duration.ofMinutes(1)).untilAsserted(() -> {
                assertThat(file).exists();
                assertThat(Files.readAllLines(file))
                        .allMatch(line -> line.contains("User:ann") && line.contains("topic orders"))
                        .satisfiesExactly(
                                line -> assertThat(line).contains("\"write\""),
                                line -> assertThat(line).contains("\"read\""));
            });
        } finally {
            AuditLogging.start(context, Optional.empty());
            logger.setLevel(level);
            logger.setAdditive(isAdditive);
        }
    }

    @Test
    void countsTheLinesThatASlowDiskLosesAtTheirPlace() {
        var context = new LoggerContext();
        context.setMDCAdapter(new LogbackMDCAdapter());
        var disk = new Semaphore(0);
        List<String> written = new CopyOnWriteArrayList<>();
        var layout = new PatternLayout();
        layout.setContext(context);
        layout.setPattern("%msg");
        layout.start();
        var slow = new AppenderBase<ILoggingEvent>() {
            @Override
            protected void append(ILoggingEvent event) {
                disk.acquireUninterruptibly();
                written.add(layout.doLayout(event));
            }
        };
        slow.start();
        var queue = new AuditQueue(Path.of("audit.log"), 3);
        queue.setContext(context);
        queue.addAppender(slow);
        queue.start();
        var logger = context.getLogger(AuditLog.LOGGER);
        logger.addAppender(queue);

        logger.info("0");
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(disk::hasQueuedThreads);
        IntStream.rangeClosed(1, 9).forEach(line -> logger.info("{}", line));
        disk.release(100);
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> written.size() == 4);
        logger.info("10");
        Awaitility.await().atMost(Duration.ofMinutes(1)).until(() -> written.size() == 5);
        context.stop();

        assertThat(String.join(" ", written))
                .matches("0 1 2 \\{\"time\":\"[^\"]+\",\"event\":\"lost\",\"lines\":7} 10");
    }
}
