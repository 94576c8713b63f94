package io.millrace.compat.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.Checkout;
import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Checks the Markdown pages of the repository and of the archive. */
class PagesIT {
    /** Returns the repository, and the directory that the build fills with the same files as the archive. */
    static List<Path> roots() {
        return List.of(Checkout.root(), Checkout.root().resolve("packages/distribution/target/millrace"));
    }

    @ParameterizedTest
    @MethodSource("roots")
    void hasNoDeadLinks(Path root) throws IOException {
        assertThat(deadLinks(root)).isEmpty();
    }

    @Test
    void findsMissingFilesAndAnchorsAndLinksThatLeaveTheRoot(@TempDir Path directory) throws IOException {
        Path root = Files.createDirectory(directory.resolve("root"));
        Files.writeString(directory.resolve("outside.md"), "");
        Files.writeString(root.resolve("a.md"), """
                # TLS, `kill -9`
                [good](a.md#tls-kill--9) [good](#tls-kill--9) `[code](b.md)`
                ![bad](b.png) [bad](a.md#other) [bad](../outside.md)
                """);

        assertThat(deadLinks(root)).containsExactly("a.md: b.png", "a.md: a.md#other", "a.md: ../outside.md");
    }

    @ParameterizedTest
    @MethodSource("roots")
    void readmeListsEveryPage(Path root) throws IOException {
        var pages = files(Checkout.root().resolve("docs"), ".md").stream()
                .map(page -> Checkout.root().relativize(page))
                .filter(page -> page.getNameCount() == 2)
                .map(Path::toString)
                .toList();

        assertThat(Page.read(root.resolve("README.md")).section("Documentation").localLinks())
                .containsAll(pages);
    }

    /** A message is the code at the start of a row. An ellipsis in it stands for a value. */
    @Test
    void troubleshootingQuotesMessagesOfTheProgram() throws IOException {
        var source = new StringBuilder(Files.readString(Checkout.root().resolve("bin/find-jdk")));
        for (Path file : files(Checkout.root().resolve("product"), ".java")) {
            if (file.toString().contains("/src/main/")) {
                source.append(Files.readString(file).replaceAll("\"\\s*\\+ \"", ""));
            }
        }
        String page = Page.read(Path.of("docs/troubleshooting.md")).text();

        var quoted = Pattern.compile("^\\| `([^`]* [^`]*)`", Pattern.MULTILINE)
                .matcher(page)
                .results()
                .flatMap(message -> Pattern.compile("…").splitAsStream(message.group(1)))
                .map(String::strip)
                .toList();

        assertThat(quoted).isNotEmpty();
        assertThat(quoted).filteredOn(text -> source.indexOf(text) < 0).isEmpty();
    }

    private static List<String> deadLinks(Path root) throws IOException {
        var dead = new ArrayList<String>();
        for (Path page : files(root, ".md")) {
            for (String link : Page.read(page).localLinks()) {
                String[] parts = link.split("#", 2);
                Path target = parts[0].isEmpty()
                        ? page
                        : page.resolveSibling(parts[0]).normalize();
                boolean exists = target.startsWith(root)
                        && Files.exists(target)
                        && (parts.length == 1 || Page.read(target).anchors().contains(parts[1]));
                if (!exists) {
                    dead.add(root.relativize(page) + ": " + link);
                }
            }
        }
        return dead;
    }

    /** Skips hidden directories and the results of builds, in which other tests create and delete files. */
    private static List<Path> files(Path root, String suffix) throws IOException {
        var files = new ArrayList<Path>();
        Files.walkFileTree(root, new SimpleFileVisitor<>() {
            @Override
            public FileVisitResult preVisitDirectory(Path directory, BasicFileAttributes attributes) {
                boolean isSkipped = directory.getFileName().toString().matches("\\..*|target|node_modules|data");
                return isSkipped && !directory.equals(root) ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
            }

            @Override
            public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
                if (file.toString().endsWith(suffix)) {
                    files.add(file);
                }
                return FileVisitResult.CONTINUE;
            }
        });
        return files;
    }
}
