package io.millrace.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.millrace.server.embedded.EmbeddedHost;
import io.millrace.system.OsError;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks settings that a JVM reads once, so each test starts its own. */
@Timeout(180)
class ProcessSettingsTest {
    @Test
    void remembersAddressesAndFailedLookUpsForOneSecond() throws Exception {
        assertThat(java(Map.of(), PrintAddressCache.class)).endsWith("seconds: 1 1\n");
    }

    @Test
    void keepsTheOperatorsTimesOfTheAddressCache() throws Exception {
        assertThat(java(
                        Map.of(),
                        PrintAddressCache.class,
                        "-Dsun.net.inetaddr.ttl=7",
                        "-Dsun.net.inetaddr.negative.ttl=0"))
                .endsWith("seconds: 7 0\n");
    }

    @Test
    void embeddedBrokerRecognizesAFullDiskInGerman(@TempDir Path locales) throws Exception {
        Path english = Path.of("/usr/lib/locale/C.utf8");
        assumeTrue(
                Files.exists(english) && Files.exists(Path.of("/usr/share/locale/de/LC_MESSAGES/libc.mo")),
                "glibc has its German texts");
        Files.createSymbolicLink(locales.resolve("de_DE.UTF-8"), english); // the name selects the texts

        assertThat(java(
                        Map.of("LOCPATH", locales.toString(), "LC_ALL", "de_DE.UTF-8", "LANGUAGE", "de"),
                        FillDisk.class))
                .contains("NO_SPACE: Auf dem Ger");
    }

    private static String java(Map<String, String> environment, Class<?> main, String... options) throws Exception {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "--add-exports=java.base/sun.net=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path")));
        command.addAll(List.of(options));
        command.add(main.getName());
        var builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().putAll(environment);
        Process process = builder.start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as("%s", output).isZero();
        return output;
    }

    static final class PrintAddressCache {
        private PrintAddressCache() {}

        public static void main(String[] args) {
            Runtime.getRuntime().addShutdownHook(new Thread(PrintAddressCache::print));
            Main.main(new String[] {"start", "--help"});
        }

        private static void print() {
            try {
                Class<?> policy = Class.forName("sun.net.InetAddressCachePolicy");
                System.out.println("seconds: " + policy.getMethod("get").invoke(null) + " "
                        + policy.getMethod("getNegative").invoke(null));
            } catch (ReflectiveOperationException e) {
                throw new LinkageError("Cannot read the JDK's address cache policy", e);
            }
        }
    }

    static final class FillDisk {
        private FillDisk() {}

        public static void main(String[] args) throws ClassNotFoundException {
            Class.forName(EmbeddedHost.class.getName());
            try {
                Files.write(Path.of("/dev/full"), new byte[1]);
            } catch (IOException e) {
                System.out.println(OsError.of(e) + ": " + e.getMessage());
            }
        }
    }
}
