package io.millrace.standby.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.standby.PromoteStandbyCall;
import io.millrace.api.standby.StandbyStatus;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand;
import io.millrace.standby.machine.GroupProgress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Replays the transcripts of two clusters. Their README has the commands. {@code -Dtranscripts=write} rewrites the results. */
class PairTranscriptTest {
    private static final Path DIRECTORY = Path.of("src/test/resources/transcripts");
    private static final String INDENT = "    ";
    private static final long ROUND_MS = 700;

    private final List<String> events = new ArrayList<>();
    private final Map<ModelCluster, ModelDisk> olderDisks = new HashMap<>();
    private final Map<ModelCluster, ModelDisk> newerDisks = new HashMap<>();
    private SimulatedPair pair = new SimulatedPair(PairBug.NONE, FeatureLevel.TYPED_STATE, events);

    static List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(DIRECTORY)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> !name.startsWith("README"))
                    .sorted()
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("names")
    void clustersDecideAsWritten(String name) throws IOException {
        List<String> written = Files.readAllLines(DIRECTORY.resolve(name));
        List<String> replayed = new ArrayList<>();
        for (String line :
                written.stream().filter(each -> !each.startsWith(INDENT)).toList()) {
            replayed.add(line);
            if (!line.isEmpty() && !line.startsWith("#")) {
                replayed.addAll(results(List.of(line.split(" ", -1))));
            }
        }
        if ("write".equals(System.getProperty("transcripts"))) {
            Files.write(DIRECTORY.resolve(name), replayed);
        } else {
            assertThat(String.join("\n", replayed)).isEqualTo(String.join("\n", written));
        }
    }

    private List<String> results(List<String> words) {
        events.clear();
        try {
            switch (words.getFirst()) {
                case "level" -> pair = new SimulatedPair(PairBug.NONE, Integer.parseInt(words.get(1)), events);
                case "cut", "heal" -> pair.isLinkCut = words.getFirst().equals("cut");
                case "one-way" -> pair.isOneWay = true;
                case "wait" -> pair.nowMs += 1_000 * Long.parseLong(words.get(1));
                case "run" ->
                    IntStream.range(0, 12).forEach(_ -> pair.clusters().forEach(this::round));
                default ->
                    command(
                            words.getFirst().equals("east") ? pair.east : pair.west,
                            words.get(1),
                            words.subList(2, words.size()));
            }
        } catch (ApiException refusal) {
            events.add("refused: " + refusal.getMessage());
        }
        pair.checks.afterEvent();
        return events.stream().distinct().map(event -> INDENT + event.strip()).toList();
    }

    private void round(ModelCluster cluster) {
        pair.nowMs += ROUND_MS / 2;
        cluster.writeMarkers(Integer.MAX_VALUE);
        cluster.copyAllRecords();
        cluster.director.finishRound();
    }

    private void command(ModelCluster cluster, String verb, List<String> words) {
        switch (verb) {
            case "create" ->
                pair.create(
                        cluster,
                        words.stream().filter(word -> !word.startsWith("--")).toList(),
                        words.stream()
                                .filter(word -> word.startsWith("--exclude-group="))
                                .findFirst()
                                .map(word -> List.of(word.substring(word.indexOf('=') + 1))),
                        60_000,
                        words.contains("--rewind"));
            case "promote" ->
                pair.promote(
                        cluster,
                        new PromoteStandbyCall.Request(
                                words.contains("--force"),
                                words.contains(StandbyStatus.Refusal.PARTIAL_OPTION),
                                words.contains("--detach")));
            case "status" -> status(cluster.director.status());
            case "until" -> until(cluster, String.join(" ", words));
            case "round" -> cluster.director.finishRound();
            case "copy" -> cluster.copyRecords(first(words.getFirst()), Integer.MAX_VALUE);
            case "restart" -> {
                cluster.crash();
                cluster.start();
            }
            case "upgrade" -> cluster.apply(new MetadataCommand.RaiseFeatureLevel(FeatureLevel.TYPED_STATE));
            case "save-disks" -> olderDisks.put(cluster, cluster.disk.copy());
            case "older-disks" -> {
                newerDisks.put(cluster, cluster.disk);
                pair.startFromOlderDisks(cluster, Objects.requireNonNull(olderDisks.get(cluster)));
            }
            case "newer-disks" -> pair.startFromOlderDisks(cluster, Objects.requireNonNull(newerDisks.get(cluster)));
            default -> client(cluster, verb, words);
        }
    }

    private void client(ModelCluster cluster, String verb, List<String> words) {
        String name = words.getFirst();
        switch (verb) {
            case "topic" -> cluster.createTopic(name, 1, settings(words));
            case "set" -> cluster.configure(name, settings(words));
            case "delete" -> {
                pair.checks.deleting(cluster, name);
                cluster.deleteTopic(name);
            }
            case "purge" ->
                cluster.log(first(name)).start = cluster.log(first(name)).end();
            case "write" -> words.forEach(topic -> require(cluster.write(first(topic), ModelLog.NO_TRANSACTION)));
            case "transaction" ->
                words.stream().skip(1).forEach(topic -> require(cluster.write(first(topic), Long.parseLong(name))));
            case "commit", "abort" -> {
                require(cluster.end(
                        Long.parseLong(name), verb.equals("commit") ? ModelLog.Type.COMMIT : ModelLog.Type.ABORT));
                cluster.writeMarkers(Integer.MAX_VALUE);
            }
            case "read", "move" -> {
                ModelLog log = cluster.log(first(words.get(1)));
                pair.checks.consumed(name, log.visible());
                var position = new GroupProgress.Position(log.end(), "", List.of());
                require(
                        verb.equals("read")
                                ? cluster.commit(name, first(words.get(1)), position)
                                : cluster.move(name, first(words.get(1)), position));
            }
            case "offset" -> {
                ModelLog log = cluster.log(first(words.get(2)));
                pair.checks.consumed(words.get(1), log.visible());
                require(cluster.sendOffset(
                        Long.parseLong(name),
                        new ModelDisk.PendingOffset(
                                words.get(1),
                                first(words.get(2)),
                                new GroupProgress.Position(log.end(), "", List.of()))));
            }
            case "join" -> cluster.running.add(name);
            case "leave" -> cluster.running.remove(name);
            case "delete-group" -> cluster.disk.groups.remove(name);
            default -> throw new IllegalArgumentException("There is no command " + verb);
        }
    }

    private static TopicPartition first(String topic) {
        return new TopicPartition(topic, 0);
    }

    private static Map<String, String> settings(List<String> words) {
        return words.stream()
                .skip(1)
                .map(word -> word.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    }

    private static void require(boolean isAccepted) {
        if (!isAccepted) {
            throw new PolicyViolationException("the cluster does not accept it");
        }
    }

    private void until(ModelCluster cluster, String text) {
        for (int steps = 0; events.stream().noneMatch(event -> event.contains(text)); steps++) {
            assertThat(steps).as("steps until '%s' in %s", text, events).isLessThan(2_000);
            if (cluster.director.advance(false)) {
                pair.nowMs += ROUND_MS;
                cluster.copyAllRecords();
            }
        }
    }

    private void status(StandbyStatus status) {
        events.add(status.state() + " " + status.problem());
        if (!status.peer().state().isEmpty()) {
            events.add("former primary: " + status.peer().state() + " "
                    + status.peer().problem());
        }
        status.topics()
                .forEach(topic -> events.add(topic.name() + " " + topic.state() + ", lag " + topic.lag() + ", at risk "
                        + topic.atRisk() + " " + (topic.problem().isEmpty() ? topic.heldBack() : topic.problem())));
        status.refusals()
                .forEach(refusal ->
                        events.add((refusal.alsoIfForced() ? "no promotion: " : "no switch: ") + refusal.reason()));
    }
}
