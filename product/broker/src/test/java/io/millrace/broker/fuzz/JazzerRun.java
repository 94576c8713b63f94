package io.millrace.broker.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Runs Jazzer on one target in a JVM of its own. The seed, the order of the first inputs and the number of runs are fixed, so
 * the same code gets the same inputs. {@code -Dfuzz.seed=N} selects others, and {@code -Dfuzz.scale=N} runs N times as many.
 *
 * @param target a class with the method {@code fuzzerTestOneInput(byte[])}
 * @param instrumented patterns for the classes whose coverage guides the search
 */
record JazzerRun(Class<?> target, int runs, List<String> instrumented) {
    private static final int SEED = Integer.getInteger("fuzz.seed", 1);
    private static final int SCALE = Integer.getInteger("fuzz.scale", 1);
    /** Building inputs from the values that the target compares finds more, but differs from run to run. */
    private static final int COMPARISONS = Boolean.getBoolean("fuzz.comparisons") ? 1 : 0;

    private static final Pattern COVERAGE = Pattern.compile("(?:INITED|DONE) +cov: (\\d+)");

    /** Fails if the target throws or exhausts the heap of a broker, or if no generated input has reached new code. */
    void assertNoFinding(List<byte[]> firstInputs) throws IOException, InterruptedException {
        Path folder = Files.createDirectories(Path.of("target", "fuzz", target.getSimpleName()));
        for (int i = 0; i < firstInputs.size(); i++) {
            Files.write(folder.resolve("input-" + i), firstInputs.get(i));
        }
        Path log = folder.resolve("jazzer.log");
        Process jazzer = new ProcessBuilder(command(firstInputs.size()))
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        try {
            assertThat(jazzer.waitFor(10L * SCALE, TimeUnit.MINUTES))
                    .as("Jazzer has ended; see %s", log)
                    .isTrue();
        } finally {
            jazzer.destroyForcibly();
        }
        String output = Files.readString(log, StandardCharsets.ISO_8859_1);
        assertThat(jazzer.exitValue())
                .as("-Dfuzz.seed=%d, %s:%n%s", SEED, log, output.replaceAll("(?m)^(#|INFO).*\\n", ""))
                .isZero();
        assertThat(COVERAGE.matcher(output).results().map(match -> match.group(1)))
                .as("coverage before and after the search")
                .hasSize(2)
                .doesNotHaveDuplicates();
    }

    /** Names the first inputs one by one, because the order of a directory depends on the file system. */
    private List<String> command(int inputs) {
        String classes = String.join(File.pathSeparator, instrumented);
        return List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx256m",
                "-XX:+ExitOnOutOfMemoryError",
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:+EnableDynamicAgentLoading",
                "-Djdk.attach.allowAttachSelf=true",
                "--enable-native-access=ALL-UNNAMED",
                "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider",
                "-cp",
                System.getProperty("java.class.path"),
                "com.code_intelligence.jazzer.Jazzer",
                "--target_class=" + target.getName(),
                "--instrumentation_includes=" + classes,
                "--custom_hook_includes=" + classes,
                "-seed=" + SEED,
                "-runs=" + runs * SCALE,
                "-max_len=2048",
                "-reload=0",
                "-entropic=0",
                "-use_cmp=" + COMPARISONS,
                "-use_memmem=" + COMPARISONS,
                "-keep_seed=1",
                "-len_control=20",
                "-rss_limit_mb=0",
                IntStream.range(0, inputs)
                        .mapToObj(i -> "input-" + i)
                        .collect(Collectors.joining(",", "-seed_inputs=", "")));
    }
}
