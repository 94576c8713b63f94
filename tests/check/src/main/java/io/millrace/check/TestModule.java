package io.millrace.check;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * A Maven module with tests. Its JVM gets the options, class path and working directory that Maven would give it.
 *
 * @param name the directory, relative to the root of the clone
 * @param runsClassesConcurrently whether its {@code junit-platform.properties} lets classes run side by side in one JVM
 */
record TestModule(String name, Path directory, List<String> jvmOptions, boolean runsClassesConcurrently) {
    private static final String CLASS_PATH_FILE = "target/test.classpath";

    /** Returns the modules of the root pom and of its profiles that have test sources. */
    static List<TestModule> all(Path root) throws IOException {
        var modules = new ArrayList<TestModule>();
        for (String name : elements(root, "module")) {
            Path directory = root.resolve(name);
            if (Files.isDirectory(directory.resolve("src/test/java"))) {
                String options = Stream.concat(
                                elements(directory, "surefire.args").stream(), elements(root, "surefire.args").stream())
                        .findFirst()
                        .orElseThrow();
                modules.add(new TestModule(name, directory, List.of(options.split(" +", -1)), isConcurrent(directory)));
            }
        }
        return modules;
    }

    private static List<String> elements(Path directory, String name) throws IOException {
        return Pattern.compile("<%1$s>(.+)</%1$s>".formatted(Pattern.quote(name)))
                .matcher(Files.readString(directory.resolve("pom.xml")))
                .results()
                .map(match -> match.group(1))
                .toList();
    }

    private static boolean isConcurrent(Path directory) throws IOException {
        Path file = directory.resolve("src/test/resources/junit-platform.properties");
        var properties = new Properties();
        if (Files.exists(file)) {
            try (var text = Files.newBufferedReader(file)) {
                properties.load(text);
            }
        }
        return "concurrent".equals(properties.getProperty("junit.jupiter.execution.parallel.mode.classes.default"));
    }

    /** The build of {@code ./check} writes a class path for exactly the modules that it has built. */
    boolean isBuilt() {
        return Files.exists(directory.resolve(CLASS_PATH_FILE));
    }

    List<Path> classPath() throws IOException {
        String libraries = Files.readString(directory.resolve(CLASS_PATH_FILE)).strip();
        return Stream.concat(
                        Stream.of(directory.resolve("target/test-classes"), directory.resolve("target/classes")),
                        Stream.of(libraries.split(File.pathSeparator, -1)).map(Path::of))
                .toList();
    }

    /** Returns a class without methods for each file of the test sources. */
    List<TestClass> sources() throws IOException {
        Path sources = directory.resolve("src/test/java");
        try (Stream<Path> files = Files.walk(sources)) {
            return files.map(file -> sources.relativize(file).toString())
                    .filter(file -> file.endsWith(".java") && !file.endsWith("package-info.java"))
                    .map(file -> file.replaceFirst("\\.java$", "").replace(File.separatorChar, '.'))
                    .sorted()
                    .map(className -> new TestClass(name, className, List.of()))
                    .toList();
        }
    }
}
