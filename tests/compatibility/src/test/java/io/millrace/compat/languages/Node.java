package io.millrace.compat.languages;

import io.millrace.compat.Checkout;
import io.millrace.compat.ForkedCommand;
import io.millrace.compat.Prerequisite;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;

/** Node with the packages of {@code src/test/node}. {@code npm ci} installs them in the module's target folder. */
public final class Node {
    private Node() {}

    /** Skips the test unless Node has at least this version. Installs the packages. */
    public static void requirePackages(int major, int minor) {
        Prerequisite.probe("Node %d.%d or newer".formatted(major, minor), "node", "-e", """
                const [major, minor] = process.versions.node.split('.').map(Number)
                process.exit(major > %1$d || (major === %1$d && minor >= %2$d) ? 0 : 1)
                """.formatted(major, minor));
        Prerequisite.command("npm");
        install();
    }

    public static Path home() {
        return Checkout.moduleTarget().resolve("node");
    }

    /** Copies only changed sources, because other tests may be running them. Installs packages only if the lock file has changed. */
    private static synchronized void install() {
        var sources = Checkout.module().resolve("src/test/node");
        try (var files = Files.list(sources)) {
            Files.createDirectories(home());
            var stamp = home().resolve("installed-lock");
            var lock = Files.readString(sources.resolve("package-lock.json"));
            for (var file : files.filter(Files::isRegularFile).toList()) {
                var copy = home().resolve(file.getFileName());
                if (!Files.exists(copy) || Files.mismatch(file, copy) >= 0) {
                    Files.copy(file, copy, StandardCopyOption.REPLACE_EXISTING);
                }
            }
            if (!Files.exists(stamp) || !Files.readString(stamp).equals(lock)) {
                ForkedCommand.of("npm", "ci", "--no-audit", "--no-fund")
                        .directory(home())
                        .timeout(Duration.ofMinutes(10))
                        .run()
                        .assertSucceeded();
                Files.writeString(stamp, lock);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static Driver driver(String client, String bootstrap) {
        var cache = "NODE_COMPILE_CACHE=" + home().resolve("compile-cache");
        return new Driver(List.of("env", cache, "node", "driver.js", client), home(), bootstrap);
    }
}
