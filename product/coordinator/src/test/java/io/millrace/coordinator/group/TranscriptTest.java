package io.millrace.coordinator.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.coordinator.SimulatedLog.Behaviour;
import io.millrace.coordinator.SimulatedWorld;
import io.millrace.coordinator.group.consumer.ConsumerGroupConfig;
import io.millrace.coordinator.group.consumer.ConsumerGroupConfig.Bounded;
import io.millrace.coordinator.group.consumer.MigrationPolicy;
import io.millrace.coordinator.group.record.ConsumerGroupRecord;
import io.millrace.coordinator.group.record.GroupMetadataValue;
import io.millrace.coordinator.group.record.GroupRecord;
import io.millrace.coordinator.group.record.OffsetCommitValue;
import io.millrace.coordinator.group.record.ShareGroupRecord;
import io.millrace.coordinator.group.record.StreamsGroupRecord;
import io.millrace.coordinator.group.shard.GroupCoordinatorFactory;
import io.millrace.coordinator.group.share.ShareGroupConfig;
import io.millrace.coordinator.group.streams.StreamsGroupConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.apache.kafka.common.record.internal.Record;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares the behaviour of groups with the transcripts in {@code src/test/resources/transcripts}. They have one
 * request or event per line, for which see {@link Transcript}. The indented lines below it are the responses, and after
 * {@code log} the records that were appended.
 *
 * <p>{@code -Dtranscripts.write=true} writes the indented lines again. Review the difference before you commit it.
 */
class TranscriptTest {
    private static final Path DIRECTORY = Path.of("src/test/resources/transcripts");

    private static final ConsumerGroupConfig CONSUMER_CONFIG = new ConsumerGroupConfig(
            new Bounded(10_000, 1_000, 60_000),
            new Bounded(3_000, 1_000, 15_000),
            new Bounded(1_000, 0, 15_000),
            4,
            List.of("uniform", "range"),
            MigrationPolicy.BIDIRECTIONAL);

    private final AtomicInteger maxMessageBytes = new AtomicInteger(1_048_588);
    private final GroupConfig config = new GroupConfig(
            1,
            6_000,
            60_000,
            3_000,
            4,
            10,
            7 * 24 * 60 * 60 * 1000L,
            600_000,
            maxMessageBytes::get,
            3,
            100,
            ShareGroupConfig.DEFAULTS,
            StreamsGroupConfig.DEFAULTS);

    private final SimulatedWorld world = new SimulatedWorld();
    private final SimulatedTopics topics = new SimulatedTopics();
    private final AtomicLong lastMemberId = new AtomicLong();
    private final GroupCoordinator coordinator = GroupCoordinatorFactory.coordinator(
            config,
            world.environment(),
            () -> new UUID(0, lastMemberId.incrementAndGet()).toString(),
            topics.context(CONSUMER_CONFIG));
    private final Transcript transcript = new Transcript(coordinator, topics);
    private final ConsumerTranscript consumerRecords =
            new ConsumerTranscript(coordinator, topics, (request, response) -> {});
    private int leaderEpoch = 1;
    private int reportedRecords;

    @ParameterizedTest
    @ValueSource(
            strings = {
                "dynamic-members",
                "static-members",
                "protocols",
                "timeouts",
                "leaving",
                "old-versions",
                "offsets",
                "administration",
                "limits",
                "large-assignments",
                "failed-appends",
                "reload",
                "offset-expiration",
                "consumer-groups",
                "consumer-groups-static-members",
                "consumer-groups-timeouts",
                "consumer-groups-topics",
                "consumer-groups-limits",
                "migration",
                "migration-static-members",
                "migration-rebalance"
            })
    void behavesAsInTranscript(String name) throws IOException {
        Path file = DIRECTORY.resolve(name + ".txt");
        List<String> expected = Files.readAllLines(file);

        List<String> actual = replay(expected);

        if (Boolean.getBoolean("transcripts.write")) {
            Files.write(file, actual);
        }
        assertThat(actual).isEqualTo(expected);
    }

    private List<String> replay(List<String> script) {
        coordinator.onElection(0, leaderEpoch);
        world.settle();
        List<String> lines = new ArrayList<>();
        for (String line : script) {
            if (line.isBlank() || line.startsWith("#")) {
                lines.add(line);
            } else if (!line.startsWith("    ")) {
                lines.add(line);
                run(line).forEach(outcome -> lines.add("    " + outcome));
            }
        }
        return lines;
    }

    private List<String> run(String line) {
        String[] words = line.split(" +");
        switch (words[0]) {
            case "wait" -> world.advance(Long.parseLong(words[1]));
            case "log" -> world.log().behave(behaviour(words[1]));
            case "release" -> world.log().release(behaviour(words[1]));
            case "resign" -> coordinator.onResignation(0);
            case "elect" -> coordinator.onElection(0, ++leaderEpoch);
            case "create-topic" -> {
                topics.create(words[1], Integer.parseInt(words[2]));
                coordinator.onTopicsChanged(List.of(words[1]));
                world.advance(0);
            }
            case "delete-topic" -> {
                topics.delete(words[1]);
                coordinator.onTopicsChanged(List.of(words[1]));
                world.advance(0);
            }
            case "max-message-bytes" -> maxMessageBytes.set(Integer.parseInt(words[1]));
            case "configure" -> topics.configure(words[1], words[2], words[3]);
            case "topics-deleted" -> coordinator.onTopicsDeleted(List.of(words).subList(1, words.length));
            default -> transcript.send(line);
        }
        world.settle();
        List<String> outcomes = new ArrayList<>(transcript.responses());
        List<Record> records = world.log().records(0);
        records.subList(reportedRecords, records.size()).forEach(record -> outcomes.add("log " + describe(record)));
        reportedRecords = records.size();
        return outcomes;
    }

    private static Behaviour behaviour(String name) {
        return switch (name) {
            case "commit" -> Behaviour.COMMIT;
            case "hold" -> Behaviour.HOLD;
            case "reject" -> Behaviour.REFUSE;
            case "lose-response" -> Behaviour.LOSE_ANSWER;
            case "lose-batch" -> Behaviour.LOSE_BATCH;
            default -> throw new IllegalArgumentException("Unknown behaviour of the log in transcript: " + name);
        };
    }

    private String describe(Record record) {
        return switch (GroupRecord.read(record.key(), record.value()).orElseThrow()) {
            case GroupRecord.CommittedOffset offset -> {
                OffsetCommitValue value = offset.value();
                String key = offset.key().group() + " " + offset.key().topic() + "-"
                        + offset.key().partition();
                yield key + (value == null ? " deleted" : " offset " + value.offset());
            }
            case GroupRecord.GroupMetadata group -> {
                GroupMetadataValue value = group.value();
                yield group.key().group() + (value == null ? " deleted" : describe(value));
            }
            case ConsumerGroupRecord consumerRecord -> consumerRecords.describe(consumerRecord, transcript::alias);
            case ShareGroupRecord shareRecord -> shareRecord.toString();
            case StreamsGroupRecord streamsRecord -> streamsRecord.toString();
        };
    }

    private String describe(GroupMetadataValue value) {
        return " gen=%d %s/%s leader=%s [%s]"
                .formatted(
                        value.generation(),
                        value.protocolType(),
                        value.protocol(),
                        value.leader() == null ? null : transcript.alias(value.leader()),
                        value.members().stream()
                                .map(member -> transcript.alias(member.memberId()) + ":"
                                        + ConsumerProtocolText.toText(
                                                member.assignment().bytes()))
                                .sorted()
                                .collect(Collectors.joining(" ")));
    }
}
