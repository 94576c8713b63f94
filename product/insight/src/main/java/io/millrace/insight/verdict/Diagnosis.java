package io.millrace.insight.verdict;

import io.millrace.system.Amounts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.AuthorizationException;
import org.apache.kafka.common.errors.UnsupportedVersionException;
import org.jspecify.annotations.Nullable;

/** Runs checks one after the other, and passes on their findings. A check that fails does not stop the next one. */
public final class Diagnosis {
    private static final int NAMED_MAX = 5;

    public enum Level {
        OK,
        HINT,
        SKIPPED,
        WARNING,
        ERROR
    }

    public record RecordPlace(String topic, int partition, long offset) {}

    /** A topic or group that a finding names, to which the console links. */
    public record Mention(String kind, String name) {
        static Mention ofTopic(String name) {
            return new Mention("topic", name);
        }

        static Mention ofGroup(String name) {
            return new Mention("group", name);
        }
    }

    /**
     * @param action empty if there is nothing to do
     * @param place the record at which a consumer is stuck
     */
    public record Finding(
            Level level,
            String check,
            String text,
            String action,
            @Nullable RecordPlace place,
            List<Mention> mentions) {}

    /** Reports its problems to the diagnosis, and returns the sentence that applies if it found none; empty if the check does not apply. */
    @FunctionalInterface
    public interface Check {
        String run() throws IOException;
    }

    /** Skips the running check. The message is the reason. */
    public static final class NotChecked extends KafkaException {
        private static final long serialVersionUID = 1;

        public NotChecked(String reason) {
            super(reason);
        }
    }

    private final Consumer<Finding> output;
    private final Function<KafkaException, String> explanation;
    private final List<Level> levels = new ArrayList<>();
    private String running = "";

    public Diagnosis(Consumer<Finding> output) {
        this(output, failure -> String.valueOf(failure.getMessage()));
    }

    public Diagnosis(Consumer<Finding> output, Function<KafkaException, String> explanation) {
        this.explanation = explanation;
        this.output = output;
    }

    public void check(String name, Check check) {
        running = name;
        int before = levels.size();
        try {
            String fine = check.run();
            if (levels.size() == before && !fine.isEmpty()) {
                add(Level.OK, fine, "");
            }
        } catch (AuthorizationException | UnsupportedVersionException | NotChecked e) {
            add(Level.SKIPPED, explanation.apply(e), "");
        } catch (KafkaException e) {
            error(explanation.apply(e), "");
        } catch (IOException | UncheckedIOException e) {
            error("Cannot read the files: " + e + '.', "Run this as the broker's user, and check the disk.");
        }
    }

    public void warning(String text, String action) {
        add(Level.WARNING, text, action);
    }

    public void error(String text, String action) {
        add(Level.ERROR, text, action);
    }

    public void add(Level level, String text, String action) {
        add(level, text, action, List.of());
    }

    void add(Level level, String text, String action, RecordPlace place) {
        add(new Finding(level, running, text, action, place, List.of()));
    }

    void add(Level level, String text, String action, List<Mention> mentions) {
        add(new Finding(level, running, text, action, null, mentions));
    }

    private void add(Finding finding) {
        levels.add(finding.level());
        output.accept(finding);
    }

    /** Reports one finding for all names, if there are any. It mentions the topics of those that are partitions. */
    public void addForAny(Level level, String problem, Stream<?> names, String action) {
        addForAll(
                level,
                problem,
                names,
                action,
                name -> name instanceof TopicPartition id ? Stream.of(Mention.ofTopic(id.topic())) : Stream.empty());
    }

    void addForTopics(Level level, String problem, Stream<String> topics, String action) {
        addForAll(level, problem, topics, action, topic -> Stream.of(Mention.ofTopic(topic)));
    }

    void addForGroups(Level level, String problem, Stream<String> groups, String action) {
        addForAll(level, problem, groups, action, group -> Stream.of(Mention.ofGroup(group)));
    }

    private <T> void addForAll(
            Level level, String problem, Stream<T> items, String action, Function<T, Stream<Mention>> mentions) {
        Comparator<String> internalLast = Comparator.comparing(name -> name.startsWith("__"));
        List<T> all = items.sorted(
                        Comparator.comparing(String::valueOf, internalLast.thenComparing(Comparator.naturalOrder())))
                .toList();
        if (!all.isEmpty()) {
            add(
                    level,
                    problem + ": "
                            + Amounts.firstOf(all.stream().map(String::valueOf).toList(), NAMED_MAX) + ".",
                    action,
                    all.stream().limit(NAMED_MAX).flatMap(mentions).distinct().toList());
        }
    }

    /** Reports one finding for all these brokers, if there are any. */
    public void addForBrokers(Level level, String problem, Stream<Integer> ids, String action) {
        List<Integer> all = ids.toList();
        if (!all.isEmpty()) {
            add(level, problem + ": " + Amounts.brokers(all) + ".", action);
        }
    }

    public int count(Level level) {
        return Collections.frequency(levels, level);
    }
}
