package io.millrace.compat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Paths of the source tree and of build results. */
public final class Checkout {
    private Checkout() {}

    public static Path root() {
        return Path.of(System.getProperty(
                        "compat.root", module().resolve("../..").toString()))
                .toAbsolutePath()
                .normalize();
    }

    /** Returns the folder of the module {@code tests/compatibility}. */
    public static Path module() {
        return Path.of(System.getProperty("compat.module", "."))
                .toAbsolutePath()
                .normalize();
    }

    public static Path moduleTarget() {
        return module().resolve("target");
    }

    /** Returns the folder of the compiled tests, for programs that run with a different class path. */
    public static Path testClasses() {
        var source = Checkout.class.getProtectionDomain().getCodeSource().getLocation();
        return Path.of(URI.create(source.toString()));
    }

    /** Returns the class path that the build resolved for the module {@code classpaths/NAME}. */
    public static String classpath(String name) {
        Path file = module().resolve("classpaths/" + name + "/target/classpath");
        try {
            return Files.readString(file).strip();
        } catch (IOException e) {
            throw new UncheckedIOException(
                    "Cannot read the class path " + file + ". Create it with: mvn package -DskipTests", e);
        }
    }

    /** Returns a {@code java} command for Apache Kafka or its clients, with these arguments after the options for a cheap start. */
    public static List<String> quickJava(String... arguments) {
        var command = new ArrayList<>(List.of(
                java(),
                "-XX:+UseSerialGC",
                "-XX:TieredStopAtLevel=1",
                "-XX:-UsePerfData",
                "-XX:+UnlockDiagnosticVMOptions",
                "-XX:-BytecodeVerificationRemote",
                "--enable-native-access=ALL-UNNAMED"));
        command.addAll(List.of(arguments));
        return command;
    }

    /** Returns the path of the {@code java} command that runs this test. */
    public static String java() {
        return Path.of(System.getProperty("java.home"), "bin", "java").toString();
    }
}
