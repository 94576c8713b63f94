package io.millrace.compat.languages;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.stream.Collectors.joining;

import io.millrace.compat.ForkedCommand;
import io.millrace.compat.Prerequisite;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * A growing log file that rsyslog's {@code omkafka} ships to a topic, and kcat as the group member. rsyslog does not report
 * acknowledgements, so every line of the file counts as acknowledged.
 */
final class RsyslogLoad implements Load {
    static final String RSYSLOGD = "/usr/sbin/rsyslogd";

    private final Path logFile;
    private final Driver.Member rsyslog;
    private final Driver.Member kcat;
    private final AtomicInteger lines = new AtomicInteger();
    private final ScheduledExecutorService writer = Executors.newSingleThreadScheduledExecutor();

    /** Skips the test unless rsyslog can load its Kafka module. */
    static void requirePrograms() {
        Prerequisite.command("kcat");
        Prerequisite.probe(
                "rsyslog-kafka",
                "sh",
                "-c",
                "echo 'module(load=\"omkafka\") action(type=\"omkafka\" topic=\"t\")' | " + RSYSLOGD
                        + " -N1 -f /dev/stdin");
    }

    /** @param folder an empty folder for the log file and the files of rsyslog */
    RsyslogLoad(Path folder, String bootstrap, String topic, Login login) {
        logFile = folder.resolve("application.log");
        var config = folder.resolve("rsyslog.conf");
        try {
            Files.createFile(logFile);
            Files.writeString(config, config(folder, bootstrap, topic, login));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        var pidFile = folder.resolve("rsyslog.pid");
        rsyslog = start(List.of(RSYSLOGD, "-n", "-f", config.toString(), "-i", pidFile.toString()));
        // Without -E, kcat ends when all of its connections are down, even for a moment.
        var consumer = new ArrayList<>(List.of("kcat", "-b", bootstrap, "-G", topic, "-E", "-u", "-q"));
        login.librdkafkaProperties().forEach(property -> consumer.addAll(List.of("-X", property)));
        consumer.addAll(List.of("-X", "auto.offset.reset=earliest", "-X", "auto.commit.interval.ms=500"));
        consumer.addAll(List.of("-X", "reconnect.backoff.max.ms=1000", "-f", "{\"received\":[\"%s\"]}\n", topic));
        kcat = start(consumer);
        var _ = writer.scheduleWithFixedDelay(this::appendRound, 0, 500, MILLISECONDS);
    }

    private static Driver.Member start(List<String> command) {
        return new Driver.Member(ForkedCommand.of(command).start());
    }

    private String config(Path folder, String bootstrap, String topic, Login login) {
        var properties = login.librdkafkaProperties().stream().map(each -> '"' + each + '"');
        return """
                global(workDirectory="%s")
                module(load="imfile")
                module(load="omkafka")
                template(name="line" type="string" string="%%msg%%")
                ruleset(name="ship") {
                  action(type="omkafka" broker="%s" topic="%s" partitions.number="%d" template="line"
                         confParam=[%s, "compression.codec=snappy", "reconnect.backoff.max.ms=1000"]
                         resubmitOnFailure="on" action.resumeRetryCount="-1" action.resumeInterval="1")
                }
                input(type="imfile" file="%s" tag="application" ruleset="ship")
                """.formatted(folder, bootstrap, topic, PARTITIONS, properties.collect(joining(", ")), logFile);
    }

    private void appendRound() {
        try {
            Files.write(logFile, numbers(lines.get(), lines.get() + ROUND), APPEND);
            lines.addAndGet(ROUND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<String> numbers(int first, int end) {
        return IntStream.range(first, end).mapToObj(Integer::toString).toList();
    }

    @Override
    public List<String> acknowledged() {
        return numbers(0, lines.get());
    }

    @Override
    public List<String> received() {
        return kcat.values("received");
    }

    @Override
    public List<Driver.Member> processes() {
        return List.of(rsyslog, kcat);
    }

    @Override
    public void close() {
        writer.close();
        Load.super.close();
    }
}
