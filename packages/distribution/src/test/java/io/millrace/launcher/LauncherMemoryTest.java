package io.millrace.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The launcher of these tests reads {@code proc} and {@code sys} from the temporary clone. */
class LauncherMemoryTest extends LauncherFixture {
    private static final String MEMORY_OPTION = "-Xmx.*|-XX:MaxRAM.*|-XX:MaxDirect.*|-XX:\\+Use.*GC";

    @BeforeEach
    void redirectSystemFiles() throws IOException {
        Files.writeString(launcher, Files.readString(launcher).replaceAll("/(proc|sys)/", sandbox.clone + "/$1/"));
        machineHas(16_384);
    }

    @ParameterizedTest
    @CsvSource({
        "512, -XX:MaxDirectMemorySize=256m -Xmx256m -XX:+UseSerialGC",
        "2048, -XX:MaxDirectMemorySize=512m -Xmx512m -XX:+UseSerialGC",
        "16384, -XX:MaxDirectMemorySize=4096m -Xmx4096m -XX:+UseG1GC",
        "262144, -XX:MaxDirectMemorySize=8192m -Xmx8192m -XX:+UseG1GC"
    })
    void brokerTakesItsShareOfTheMachine(long machineMb, String expected) throws Exception {
        machineHas(machineMb);

        assertThat(memoryOptions("start")).containsExactly(expected.split(" "));
    }

    @ParameterizedTest
    @CsvSource({"512, -Xmx512m", "16384, -Xmx4096m"})
    void otherCommandsTakeTheirShareOfTheMachine(long machineMb, String heap) throws Exception {
        machineHas(machineMb);

        assertThat(memoryOptions("topic")).containsExactly(heap, "-XX:+UseSerialGC");
        assertThat(memoryOptions("backup")).containsExactly(heap, "-XX:+UseG1GC");
    }

    @Test
    void followsTheLowestLimitOfAControlGroupAndItsParents() throws Exception {
        sandbox.write("proc/self/cgroup", "0::/pods/pod/broker\n");
        sandbox.write("sys/fs/cgroup/pods/pod/broker/memory.max", "max\n");
        sandbox.write("sys/fs/cgroup/pods/pod/memory.max", (4L << 30) + "\n");
        sandbox.write("sys/fs/cgroup/pods/memory.max", (8L << 30) + "\n");

        assertThat(memoryOptions("start")).contains("-Xmx1024m");
    }

    @Test
    void followsTheLimitOfAContainerWithControlGroupsOfVersion1() throws Exception {
        sandbox.write("proc/self/cgroup", "5:cpu,cpuacct:/docker/a1\n4:memory:/docker/a1\n0::/\n");
        sandbox.write("sys/fs/cgroup/memory/memory.limit_in_bytes", (3L << 30) + "\n");

        assertThat(memoryOptions("start")).contains("-Xmx768m");
    }

    @ParameterizedTest
    @CsvSource({
        "-Xmx256m, -XX:+UseSerialGC -Xmx256m",
        "-Xmx256m -Xms256m, -XX:+UseSerialGC -Xmx256m",
        "-Xmx2g, -XX:+UseG1GC -Xmx2g",
        "-Xms6g, -XX:+UseG1GC",
        "-XX:MaxRAMPercentage=60, -XX:+UseG1GC -XX:MaxRAMPercentage=60",
        "-XX:+UseZGC, -Xmx4096m -XX:+UseZGC"
    })
    void leavesOutWhatWouldConflictWithOptionsOfTheUser(String options, String expected) throws Exception {
        sandbox.with("MILLRACE_JAVA_OPTS", options);

        assertThat(memoryOptions("start")).containsExactly(("-XX:MaxDirectMemorySize=4096m " + expected).split(" "));
    }

    @Test
    void namesNoCollectorIfTheEnvironmentOfTheJvmDoes() throws Exception {
        sandbox.with("JAVA_TOOL_OPTIONS", "-XX:+UseParallelGC");

        assertThat(memoryOptions("topic")).containsExactly("-Xmx4096m");
    }

    private void machineHas(long megabytes) throws IOException {
        sandbox.write("proc/meminfo", "MemTotal:       " + (megabytes << 10) + " kB\nMemFree:  1 kB\n");
    }

    private List<String> memoryOptions(String command) throws Exception {
        assertThat(sandbox.run(launcher, command).exitCode()).isZero();
        return List.of(sandbox.calls("java").getLast().split(" ")).stream()
                .filter(option -> option.matches(MEMORY_OPTION))
                .toList();
    }
}
