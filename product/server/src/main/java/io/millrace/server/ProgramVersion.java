package io.millrace.server;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;

/**
 * The version of a build of Millrace. It is in this module because Maven compiles all modules above it again after each commit.
 *
 * @param version empty in a build without Maven
 * @param commit empty in a build without git. It ends with {@code -dirty} if files had uncommitted changes
 */
public record ProgramVersion(String version, String commit) {
    public static ProgramVersion current() {
        var properties = new Properties();
        try (InputStream resource = ProgramVersion.class.getResourceAsStream("version.properties")) {
            if (resource != null) {
                properties.load(resource);
            }
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read the version from Millrace's jar", e);
        }
        return of(properties);
    }

    static ProgramVersion of(Properties properties) {
        return new ProgramVersion(value(properties, "version"), value(properties, "commit"));
    }

    /** The build leaves the placeholder of a value that it does not know. */
    private static String value(Properties properties, String key) {
        String value = properties.getProperty(key, "");
        return value.startsWith("${") ? "" : value;
    }

    public String text() {
        return (version.isEmpty() ? "unknown" : version) + (commit.isEmpty() ? "" : " (" + commit + ")");
    }
}
