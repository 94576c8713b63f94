package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.cli.AdviceTexts.Text;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/**
 * Parses each command that a message, the help or the manual proposes with the real command line. A message must give a command with
 * all its required arguments, for which it can use placeholders such as TOPIC.
 */
@Tag("system")
class AdviceTest {
    private static final Path ROOT = Path.of("../..");

    /** The scripts in Kafka's directory bin, which Millrace does not ship. */
    private static final Pattern KAFKA_SCRIPT =
            Pattern.compile("\\b(kafka|connect|zookeeper)-[a-z-]+\\.sh\\b|\\bkafka-(acls"
                    + "|broker-api-versions|client-metrics|cluster|configs|console-[a-z-]+|consumer-groups|delegation-tokens|delete-records"
                    + "|dump-log|features|get-offsets|groups|leader-election|log-dirs|metadata-[a-z]+|reassign-partitions|share-groups"
                    + "|storage|streams-[a-z-]+|topics|transactions|[a-z-]+-perf-test)\\b");

    private static final CommandLine PROGRAM = program();

    private static CommandLine program() {
        var nowhere = new PrintWriter(Writer.nullWriter());
        CommandLine root = CommandRunner.commandLine(new CommandLine(MillraceCommand.class), nowhere, nowhere);
        collectErrors(root);
        AdvisedCommand.acceptPlaceholders(root);
        return root;
    }

    private static void collectErrors(CommandLine command) {
        command.getCommandSpec().parser().collectErrors(true);
        command.getSubcommands().values().forEach(AdviceTest::collectErrors);
    }

    private static List<Path> files(String directory, String pattern) throws IOException {
        try (Stream<Path> all = Files.walk(ROOT.resolve(directory))) {
            return all.filter(file -> file.toString().matches(pattern)).sorted().toList();
        }
    }

    /** Skips the directories of the build, in which other tests create and delete files. */
    private static List<Path> mainFiles(String pattern) throws IOException {
        List<Path> found = new ArrayList<>();
        for (String parent : List.of("product", "libraries", "packages")) {
            try (Stream<Path> modules = Files.list(ROOT.resolve(parent))) {
                for (Path main : modules.map(module -> module.resolve("src/main"))
                        .filter(Files::isDirectory)
                        .toList()) {
                    found.addAll(files(ROOT.relativize(main).toString(), pattern));
                }
            }
        }
        return found;
    }

    /** Parsing only these files saves most of the time. */
    private static boolean mayHaveAdvice(Path file) {
        try {
            String source = Files.readString(file);
            return source.contains("millrace ")
                    || source.contains("millrace\"")
                    || source.contains("kafka-")
                    || source.contains(".sh");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static List<String> problems(List<Text> texts) {
        List<String> problems = new ArrayList<>();
        for (Text text : texts) {
            for (AdvisedCommand command : AdvisedCommand.in(text.text(), text.isReference())) {
                command.problem(PROGRAM)
                        .ifPresent(
                                problem -> problems.add(text.file().getFileName() + ": " + command + ": " + problem));
            }
        }
        return problems;
    }

    private static List<String> problemsOfMessages(List<Text> texts) {
        List<String> problems = problems(texts);
        texts.forEach(text -> KAFKA_SCRIPT
                .matcher(text.text())
                .results()
                .forEach(script -> problems.add(text.file().getFileName() + ": Millrace has no " + script.group())));
        return problems;
    }

    private static long commands(List<Text> texts) {
        return texts.stream()
                .mapToLong(text -> AdvisedCommand.in(text.text(), false).size())
                .sum();
    }

    @Test
    void messagesAndHelpProposeValidCommands() throws IOException {
        List<Text> texts = AdviceTexts.ofJava(mainFiles(".*\\.java").stream()
                .filter(AdviceTest::mayHaveAdvice)
                .toList());

        assertThat(commands(texts)).isGreaterThan(500);
        assertThat(problemsOfMessages(texts)).isEmpty();
    }

    @Test
    void consoleLauncherAndAlertsProposeValidCommands() throws IOException {
        List<Path> files = new ArrayList<>(mainFiles(".*\\.(js|html|ya?ml)"));
        files.addAll(files("packages/helm/templates", ".*/NOTES\\.txt"));
        files.add(ROOT.resolve("millrace"));
        List<Text> texts = new ArrayList<>();
        for (Path file : files) {
            texts.addAll(AdviceTexts.ofScript(file));
        }

        assertThat(files).anyMatch(file -> file.endsWith("prometheus-alerts.yml"));
        assertThat(commands(texts)).isGreaterThan(20);
        assertThat(problemsOfMessages(texts)).isEmpty();
    }

    /** The manual may compare with Kafka's scripts. The page with the help is generated from texts that are checked above. */
    @Test
    void manualProposesValidCommands() throws IOException {
        List<Text> texts = new ArrayList<>(AdviceTexts.ofMarkdown(ROOT.resolve("README.md")));
        for (Path page : files("docs", ".*\\.md")) {
            texts.addAll(AdviceTexts.ofMarkdown(page));
        }

        assertThat(commands(texts)).isGreaterThan(300);
        assertThat(problems(texts)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            "Run 'millrace topics list'."                              | 'topics'
            "Run 'millrace topic lst'."                                | 'lst'
            "Run: millrace topic delete " + name + " --noww"           | '--noww'
            "Run 'millrace topic" + " delete'."                        | Missing required parameter
            "Run 'millrace replay " + name + "'."                      | Missing required option
            "Run 'millrace topic create a --partitions many'."         | '--partitions'
            ok ? "" : "Run 'millrace start --joins " + name + "'."     | '--joins'
            "Run 'millrace help topics'."                              | 'topics'
            "Cancel it with kafka-reassign-partitions."                | Millrace has no kafka-reassign-partitions
            """)
    void findsInvalidAdvice(String expression, String problem, @TempDir Path directory) throws IOException {
        Path source = Files.writeString(directory.resolve("A.java"), "class A { String a = " + expression + "; }");

        assertThat(problemsOfMessages(AdviceTexts.ofJava(List.of(source))))
                .singleElement()
                .asString()
                .contains(problem);
    }
}
