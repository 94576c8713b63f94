package io.millrace.launcher;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A temporary clone with the real launcher scripts. {@code mvn} and {@code java} are fakes that append their arguments to a file. The PATH has
 * only the Unix tools that the launcher needs, and {@code mvn} after {@link #withMaven}.
 */
final class Sandbox {
    private static final Path REPOSITORY = Path.of("../..").toAbsolutePath().normalize();
    private static final List<String> TOOLS = List.of(
            "bash",
            "readlink",
            "find",
            "mktemp",
            "mkdir",
            "rm",
            "mv",
            "cp",
            "grep",
            "head",
            "cat",
            "touch",
            "sleep",
            "nice");

    final Path root;
    final Path clone;
    final Path jdk;
    private final Path path;
    private final Map<String, String> environment = new HashMap<>();

    Sandbox(Path root) throws IOException {
        this.root = root;
        clone = root.resolve("clone");
        path = Files.createDirectories(root.resolve("path"));
        jdk = fakeJdk("jdk", "25.0.1");
        Files.createDirectories(clone.resolve("bin"));
        for (String script : List.of("millrace", "bin/find-jdk", "bin/maven")) {
            Files.copy(REPOSITORY.resolve(script), clone.resolve(script));
        }
        write("pom.xml", "<project/>");
        write("product/broker/src/main/java/Broker.java", "class Broker {}");
        for (String tool : TOOLS) {
            script(path.resolve(tool), "exec " + findTool(tool) + " \"$@\"\n");
        }
        script(path.resolve("sync"), "echo \"$@\" >> " + root + "/sync.calls\n[ -s \"$1\" ]\n");
        environment.put("PATH", path.toString());
        environment.put("HOME", root.resolve("home").toString());
        environment.put("MILLRACE_JDK_PLACES", "");
        environment.put("JAVA_HOME", jdk.toString());
        environment.put("MILLRACE_AOT", "never");
    }

    Sandbox withMaven() {
        return withMaven("3.10.3");
    }

    Sandbox withMaven(String version) {
        return withMavenAt(path.resolve("mvn"), version);
    }

    /** Adds a Maven that creates jars, or fails if the file {@code broken} exists. */
    Sandbox withMavenAt(Path program, String version) {
        script(program, """
            if [ "$1" = --version ]; then
              echo %2$s
              exit
            fi
            echo "$@" >> %1$s/mvn.calls
            if [ -e %1$s/broken ]; then
              echo '[ERROR] Broker.java:[1,7] not a statement'
              exit 1
            fi
            mkdir -p packages/distribution/target/millrace/lib
            touch packages/distribution/target/millrace/lib/a.jar packages/distribution/target/millrace/lib/b.jar
            """.formatted(root, version));
        return this;
    }

    Sandbox without(String variable) {
        environment.remove(variable);
        return this;
    }

    Sandbox with(String variable, String value) {
        environment.put(variable, value);
        return this;
    }

    Path fakeJdk(String name, String version) throws IOException {
        Path home = root.resolve(name);
        Files.createDirectories(home.resolve("bin"));
        Files.writeString(home.resolve("release"), "IMPLEMENTOR=\"Nobody\"\nJAVA_VERSION=\"" + version + "\"\n");
        script(home.resolve("bin/javac"), "exit 0\n");
        script(home.resolve("bin/java"), """
            echo "$@" >> %1$s/java.calls
            echo "${MILLRACE_JOIN-unset}" >> %1$s/join.calls
            if [[ $* == *ClusterTraining* ]]; then
              echo $$ >> %1$s/training.calls
              while [ -e %1$s/hold-training ]; do sleep 0.05; done
              [ ! -e %1$s/fail-training ] || exit 1
            fi
            while [[ $* == *cli.Main*--hold* && -e %1$s/hold-broker ]]; do sleep 0.05; done
            case "$*" in
              *Training*) for word; do case $word in -XX:AOTCacheOutput=*) echo cache > "${word#*=}" ;; esac; done ;;
              *) echo "pid=$$ locale=${LC_ALL-}${LC_CTYPE-} messages=${LC_MESSAGES-}" ;;
            esac
            """.formatted(root));
        return home;
    }

    Path write(String file, String text) throws IOException {
        Path target = clone.resolve(file);
        Files.createDirectories(target.resolve("..").normalize());
        return Files.writeString(target, text);
    }

    /** Makes the file newer than the last build, however coarse the timestamps of the file system are. */
    void touchAfterBuild(Path file) throws IOException {
        Files.setLastModifiedTime(file, FileTime.from(Instant.now().plusSeconds(5)));
    }

    long callCount(String program) throws IOException {
        return calls(program).size();
    }

    List<String> calls(String program) throws IOException {
        Path file = root.resolve(program + ".calls");
        return Files.exists(file) ? Files.readAllLines(file) : List.of();
    }

    Finished run(Path program, String... arguments) throws IOException, InterruptedException {
        Path out = Files.createTempFile(root, "run", ".out");
        Path err = Files.createTempFile(root, "run", ".err");
        ProcessBuilder builder = builder(program, arguments);
        Process process =
                builder.redirectOutput(out.toFile()).redirectError(err.toFile()).start();
        if (!process.waitFor(60, TimeUnit.SECONDS)) {
            process.destroyForcibly();
            throw new IllegalStateException(
                    builder.command() + " did not end within 60 seconds; " + Files.readString(err));
        }
        return new Finished(process.pid(), process.exitValue(), Files.readString(out), Files.readString(err));
    }

    ProcessBuilder builder(Path program, String... arguments) {
        List<String> command = new ArrayList<>(List.of(program.toString()));
        command.addAll(List.of(arguments));
        var builder = new ProcessBuilder(command);
        builder.environment().clear();
        builder.environment().putAll(environment);
        return builder;
    }

    /** The result of a script. */
    record Finished(long pid, int exitCode, String out, String err) {}

    private static Path findTool(String tool) {
        for (String directory : List.of("/usr/bin", "/bin", "/usr/local/bin")) {
            Path candidate = Path.of(directory, tool);
            if (Files.isExecutable(candidate)) {
                return candidate;
            }
        }
        throw new IllegalStateException("missing program: " + tool);
    }

    private static void script(Path file, String body) {
        try {
            Files.writeString(file, "#!/bin/bash\n" + body);
            if (!file.toFile().setExecutable(true)) {
                throw new IllegalStateException(file + " cannot be made executable");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
