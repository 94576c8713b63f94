package io.millrace.compat.languages;

import io.millrace.compat.Checkout;
import io.millrace.compat.ForkedCommand;
import io.millrace.compat.Prerequisite;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/** The driver in {@code src/test/go}, built from Debian's sources of Sarama without a download. */
final class Go {
    private static final Path DEBIAN_SOURCES = Path.of("/usr/share/gocode");

    private Go() {}

    /** Skips the test unless Go and Sarama are installed. Builds the driver; Go leaves it alone if it is up to date. */
    static synchronized void requireSarama() {
        Prerequisite.command("go");
        Prerequisite.file(DEBIAN_SOURCES.resolve("src/github.com/Shopify/sarama"), "golang-github-shopify-sarama-dev");
        withCache(ForkedCommand.of("go", "build", "-o", program().toString()))
                .directory(Checkout.module().resolve("src/test/go"))
                .environment("GO111MODULE", "off")
                .environment("GOPATH", DEBIAN_SOURCES.toString())
                .timeout(Duration.ofMinutes(5))
                .run()
                .assertSucceeded();
    }

    /** Lets a command of Go use the packages that were compiled for the driver. */
    static ForkedCommand withCache(ForkedCommand go) {
        return go.environment("GOCACHE", program().resolveSibling("cache").toString())
                .environment("CGO_ENABLED", "0"); // needs no C compiler
    }

    private static Path program() {
        return Checkout.moduleTarget().resolve("go/driver");
    }

    static Driver driver(String bootstrap) {
        return new Driver(List.of(program().toString()), Checkout.module(), bootstrap);
    }
}
