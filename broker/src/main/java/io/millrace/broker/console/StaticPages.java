package io.millrace.broker.console;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The files of the pages, which are resources of this package. */
final class StaticPages {
    private static final Pattern NAME = Pattern.compile("[a-z-]+\\.(html|css|js|svg)");
    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "svg", "image/svg+xml");

    private StaticPages() {}

    record Page(String type, String content) {}

    /** Null if there is no such file. */
    static @Nullable Page find(String path) throws IOException {
        String name = path.equals("/") ? "index.html" : path.substring(1);
        if (!NAME.matcher(name).matches()) {
            return null;
        }
        try (InputStream file = StaticPages.class.getResourceAsStream("pages/" + name)) {
            String type = TYPES.get(name.substring(name.lastIndexOf('.') + 1));
            return file == null || type == null
                    ? null
                    : new Page(type, new String(file.readAllBytes(), StandardCharsets.UTF_8));
        }
    }
}
