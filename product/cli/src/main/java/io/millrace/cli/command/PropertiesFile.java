package io.millrace.cli.command;

import io.millrace.metadata.config.TextInput;
import java.io.IOException;
import java.io.StringReader;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Properties;

/** Reads the properties files that options name. */
public final class PropertiesFile {
    private PropertiesFile() {}

    /**
     * Reads a file in UTF-8, or in UTF-16 with a byte-order mark.
     *
     * @param option named in errors
     * @throws CliException with the option and the file, but without any value, which may be a password
     */
    public static Map<String, String> read(String option, Path file) {
        var properties = new Properties();
        try {
            properties.load(new StringReader(TextInput.read(file)));
        } catch (NoSuchFileException e) {
            throw CliException.usage(option + ": file " + file + " does not exist.", e);
        } catch (IOException | IllegalArgumentException e) {
            throw CliException.usage(option + ": cannot read " + file + ": " + e.getMessage() + '.', e);
        }
        Map<String, String> settings = new HashMap<>();
        for (String key : properties.stringPropertyNames()) {
            String value = properties.getProperty(key);
            if (TextInput.isGarbled(key) || TextInput.isGarbled(value)) {
                throw CliException.usage(option + ": " + file + " is not in UTF-8 at the key " + printable(key)
                        + ". Save the file as UTF-8, or write the character as \\uXXXX.");
            }
            if (value.contains("-----BEGIN ") && !value.contains("-----END ")) {
                // Its further lines have become keys, which errors and warnings would show.
                throw CliException.usage(option + ": the PEM text of " + key + " in " + file
                        + " ends too early. End each of its lines but the last with a backslash.");
            }
            settings.put(key, value);
        }
        return settings;
    }

    private static String printable(String key) {
        return key.replace("\0", "");
    }
}
