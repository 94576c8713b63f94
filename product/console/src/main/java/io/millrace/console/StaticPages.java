package io.millrace.console;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The files of the pages, which are resources of this package. */
final class StaticPages {
    private static final Pattern NAME = Pattern.compile("[a-z-]+\\.(html|css|js|svg)");
    private static final Pattern REFERENCE = Pattern.compile("(href|src)=\"(?=" + NAME.pattern() + ')');
    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "svg", "image/svg+xml");

    private StaticPages() {}

    record Page(String type, String content) {}

    /**
     * Null if there is no such file.
     *
     * @param publicPath is put before the files that the HTML page names. Relative names would miss it in an address without a final slash
     */
    static @Nullable Page find(String path, String publicPath) throws IOException {
        String name = path.equals("/") ? "index.html" : path.substring(1);
        if (!NAME.matcher(name).matches()) {
            return null;
        }
        try (InputStream file = StaticPages.class.getResourceAsStream("pages/" + name)) {
            String type = TYPES.get(name.substring(name.lastIndexOf('.') + 1));
            if (file == null || type == null) {
                return null;
            }
            String content = new String(file.readAllBytes(), StandardCharsets.UTF_8);
            return new Page(
                    type,
                    name.endsWith(".html") && !publicPath.isEmpty()
                            ? REFERENCE.matcher(content).replaceAll("$0" + publicPath + '/')
                            : content);
        }
    }
}
