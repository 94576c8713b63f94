package io.millrace.compat.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.compat.Checkout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** The text of a Markdown page, or of one of its sections. */
public record Page(String text) {
    private static final Pattern CODE_BLOCK =
            Pattern.compile("^ *```(\\w*)\\n(.*?)^ *```", Pattern.MULTILINE | Pattern.DOTALL);
    private static final Pattern HEADING = Pattern.compile("^#+ (.*)", Pattern.MULTILINE);
    private static final Pattern LINK = Pattern.compile("]\\(([^)\\s]+)\\)");

    /** A fenced block of code, with the language that follows its opening fence. */
    public record Block(String language, String code) {}

    /** @param file absolute, or relative to the root of the repository */
    public static Page read(Path file) {
        try {
            return new Page(Files.readString(Checkout.root().resolve(file)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns the text from a heading of the second level to the next one. */
    public Page section(String heading) {
        String line = "\n## " + heading + "\n";
        assertThat(text).contains(line);
        return new Page(text.substring(text.indexOf(line) + line.length()).split("\n## ", 2)[0]);
    }

    public List<Block> blocks() {
        return CODE_BLOCK
                .matcher(text)
                .results()
                .map(block -> new Block(block.group(1), block.group(2)))
                .toList();
    }

    /** Returns the targets of links and images, except those on the web. */
    List<String> localLinks() {
        return LINK.matcher(prose().replaceAll("`[^`\\n]*`", ""))
                .results()
                .map(link -> link.group(1))
                .filter(target -> !target.matches("https?://.*"))
                .toList();
    }

    /** Returns the anchors that GitHub derives from the headings. */
    List<String> anchors() {
        return HEADING.matcher(prose())
                .results()
                .map(heading -> heading.group(1).toLowerCase(Locale.ROOT))
                .map(heading -> heading.replaceAll("[^\\w -]", "").replace(' ', '-'))
                .toList();
    }

    private String prose() {
        return CODE_BLOCK.matcher(text).replaceAll("");
    }
}
