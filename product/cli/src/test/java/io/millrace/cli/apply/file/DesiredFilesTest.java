package io.millrace.cli.apply.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.api.connector.SubmittedTable;
import io.millrace.cli.apply.plan.Resources;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DesiredFilesTest {
    @TempDir
    Path directory;

    private static Resources parse(String yaml) {
        return DesiredFiles.parse(Path.of("f.yaml"), yaml).resources();
    }

    @Test
    void keepsEveryScalarAsText() {
        Resources read = parse("topics: {no: , 1.10: , null: , 010: }\nuserGroups: {on: [0x1F, 1_000, 2027-01-01]}");

        assertThat(read.topics()).containsOnlyKeys("no", "1.10", "null", "010");
        assertThat(read.userGroups()).isEqualTo(Map.of("on", Set.of("0x1F", "1_000", "2027-01-01")));
    }

    @Test
    void tableHasAFieldForEachKeyOfItsConnector() {
        String fields = FileShape.TABLE.fields().stream()
                .filter(field -> !field.equals("sql"))
                .map(field -> field + ": /x, ")
                .collect(Collectors.joining());

        assertThat(Objects.requireNonNull(parse("tables: {a: {" + fields + "}}")
                                .connectors()
                                .get("table-a"))
                        .config())
                .containsKeys(SubmittedTable.chosenKeys().stream()
                        .filter(key -> !key.equals("sql"))
                        .toArray(String[]::new));
    }

    @Test
    void readsAnchorsMergeKeysAndJson() {
        assertThat(parse("topics:\n  a: &x {partitions: 2, config: {retention.ms: 7d}}\n  b: {partitions: 3, <<: *x}"))
                .isEqualTo(parse("""
                        {
                        \t"topics": {"a": {"partitions": 2, "config": {"retention.ms": 604800000}},
                        \t\t"b": {"partitions": "3", "config": {"retention.ms": "168h"}}}
                        }
                        """));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            topics:/  a:/    partitons: 3                        | :3: Unknown field 'partitons'. Did you mean partitions?
            topics:/  a:/    x-b: 1                              | :3: Unknown field 'x-b'
            topics:/  a:/  a:                                    | :3: 'a' is also at f.yaml:2
            tables:/  a: {retention: 1d}                         | :2: The field 'location' is missing
            tables:/  a: {location: lake}                        | :2: Invalid value 'lake' for location
            tables:/  a: {location: 's3:x', partitionby: day}    | :2: Unknown field 'partitionby'. Did you mean partitionBy?
            topics:/  - a                                        | :1: topics must be a mapping
            topics:/  a b:                                       | :2: The topic's name is invalid
            topics:/  __consumer_offsets:                        | :2: __consumer_offsets is an internal topic
            topics:/  a: {partitions: 1.000}                     | :2: Invalid value '1.000' for partitions
            topics:/  a:/    config:/      retension.ms: 1       | :4: Unknown setting 'retension.ms'. Did you mean retention.ms?
            topics:/  a:/    config:/      retention.ms: 1M      | :4: Invalid value '1M' for retention.ms
            topics:/  a:/    config:/      retention.bytes: 1,5G | :4: Invalid value '1,5G' for retention.bytes
            topics:/  a:/    config:/      cleanup.policy:       | :4: cleanup.policy has no value
            topics:/  a: {/  b: 1                                | :3: Invalid YAML
            topics: !include a.yaml                              | :1: YAML tags are not supported
            topics: &a {b: *a}                                   | :1: The alias has no anchor
            queues:/  q: {lock: 30}                              | :2: Invalid value '30' for lock
            acls:/  - {principal: ann, topic: t, role: owner}    | :2: Invalid value 'ann' for principal
            acls:/  - {principal: U:a, prefix: t, role: owner,/     access: deny} | :2: A role only allows
            acls:/  - {principal: U:a, operations: [read]}       | :2: The ACL needs a resource
            quotas:/  - {user: a, connections: 1}                | :2: An ip has only the limit
            limits:/  a.*: {groups: 1}                           | :2: The prefix 'a.*' is no pattern
            limits:/  a.:/    retention.ms: 1d                   | :3: retention.ms is a setting of topics
            limits:/  a.:/    stored.bytes: 1.5T                 | :3: The limit stored.bytes needs a value like 50G, not '1.5T'
            limits:/  a.:/    max.retention.ms: -1               | :3: The limit max.retention.ms must be
            limits:/  a.: {min.segment.ms: 2d, max.segment.ms: 1d} | :2: The prefix 'a.' would have
            schemas:/  s:/    file: missing.avsc                 | :3: The file
            prefixes: ''                                         | :1: prefixes is empty
            cluster: a/---/cluster: b                            | :3: This file is for the cluster 'b', but f.yaml:1
            "# nothing"                                          | :1: The file is empty
            """)
    void namesFileLineAndCause(String lines, String message) {
        assertThatThrownBy(() -> parse(lines.replace('/', '\n'))).hasMessageStartingWith("f.yaml" + message);
    }

    @Test
    void takesAnchorsFromTopLevelKeysWithX() {
        assertThat(parse("x-big: &big {partitions: 9}\ntopics: {a: *big}"))
                .isEqualTo(parse("topics: {a: {partitions: 9}}"));
    }

    @ParameterizedTest
    @CsvSource({
        "50GB, 53687091200",
        "50 GiB, 53687091200",
        "50Gi, 53687091200",
        "1T, 1099511627776",
        "2kb, 2048",
        "7B, 7"
    })
    void readsSizesAsMultiplesOf1024(String size, long bytes) {
        String topic = "topics: {a: {config: {retention.bytes: %s}}}";

        assertThat(parse(topic.formatted(size))).isEqualTo(parse(topic.formatted(bytes)));
    }

    @Test
    void reportsAllFaultyEntriesWithoutQuotingSecrets() {
        assertThatThrownBy(() -> parse("topics: {a: {x: 1}, b: {y: 1}}")).hasMessageContainingAll("'x'", "'y'");
        assertThatThrownBy(() -> parse("connectors:\n  c:\n    config:\n      password: s3cr3t: x"))
                .hasMessageStartingWith("f.yaml:4:")
                .hasMessageNotContaining("s3cr3t");
    }

    @Test
    void limitsNestingAndAliases() {
        var aliases = new StringBuilder("a0: &a0 [x]\n");
        for (int i = 1; i < 40; i++) {
            aliases.append("a%d: &a%1$d [*a%d, *a%2$d]\n".formatted(i, i - 1));
        }

        assertThatThrownBy(() -> parse(aliases.toString())).hasMessageContaining("With its aliases");
        assertThatThrownBy(() -> parse("- ".repeat(20_000))).hasMessageContaining("nested");
    }

    @Test
    void twoFilesMayDescribeATopicOnlyIfTheyAgree() throws IOException {
        Files.writeString(directory.resolve("a.yaml"), "topics: {t: {config: {retention.ms: 7d}}}");
        Files.writeString(
                directory.resolve("b.yml"),
                "\ntopics: {t: {config: {retention.ms: 604800000}}}",
                StandardCharsets.UTF_16);
        assertThat(DesiredFiles.read(List.of(directory)).resources().topics()).containsOnlyKeys("t");

        Files.writeString(directory.resolve("c.yaml"), "\n\ntopics: {t: }");

        assertThatThrownBy(() -> DesiredFiles.read(List.of(directory)))
                .hasMessageContainingAll("c.yaml:3: topic t:", "a.yaml:1 describes it differently");
    }

    @Test
    void readsTheVolumeOfAConfigMapThroughItsLinks() throws IOException {
        Files.writeString(Files.createDirectory(directory.resolve("..2027_old")).resolve("a.yaml"), "topics: {old: }");
        Path current = Files.createDirectories(directory.resolve("..2027_new/team"));
        Files.writeString(current.resolve("a.yaml"), "topics: {t: }\nschemas: {s: {file: s.avsc}}");
        Files.writeString(current.resolve("s.avsc"), "\"int\"");
        Files.createSymbolicLink(current.resolve("loop"), directory);
        Files.createSymbolicLink(directory.resolve("..data"), Path.of("..2027_new"));
        Files.createSymbolicLink(directory.resolve("team"), Path.of("..data/team"));

        Resources read = DesiredFiles.read(List.of(directory)).resources();

        assertThat(read.topics()).containsOnlyKeys("t");
        assertThat(read.subjects()).containsOnlyKeys("s");
    }

    @Test
    void refusesAnEmptyDirectoryAndABrokenLink() throws IOException {
        assertThatThrownBy(() -> DesiredFiles.read(List.of(directory))).hasMessageContaining("has no file");
        Files.writeString(directory.resolve("a.yaml"), "{}");
        Files.createSymbolicLink(directory.resolve("team"), Path.of("gone"));

        assertThatThrownBy(() -> DesiredFiles.read(List.of(directory))).hasMessageContaining("team does not exist");
    }
}
