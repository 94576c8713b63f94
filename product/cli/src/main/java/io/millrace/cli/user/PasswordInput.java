package io.millrace.cli.user;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.Terminal;
import io.millrace.cli.input.LineReader;
import io.millrace.cli.input.RecordFormatException;
import io.millrace.metadata.config.TextInput;
import java.io.Console;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads a new password from a file, the terminal or stdin. Never from an argument: other users can see it in the process list. */
public final class PasswordInput {
    private static final int MAX_BYTES = 1 << 16;

    private PasswordInput() {}

    /** @param file null for the terminal, or for stdin if that is not a terminal */
    public static String read(String user, @Nullable Path file) {
        String password = file == null && Terminal.isStdinTerminal() ? prompt(user) : readFirstLine(file);
        if (password.isEmpty()) {
            throw CliException.usage("The password is empty. Nothing was changed.");
        }
        return password;
    }

    private static String readFirstLine(@Nullable Path file) {
        String source = file == null ? "stdin" : file.toString();
        try (var in = new TextInput(file == null ? System.in : Files.newInputStream(file))) {
            byte[] line = new LineReader(in, MAX_BYTES).next();
            String password = line == null ? "" : new String(line, StandardCharsets.UTF_8);
            if (TextInput.isGarbled(password)) {
                throw CliException.usage("The password in " + source + " is not in UTF-8. Save it as UTF-8.");
            }
            return password.lines().findFirst().orElse("");
        } catch (NoSuchFileException e) {
            throw CliException.usage("--password-file: file " + source + " does not exist.", e);
        } catch (IOException | RecordFormatException e) {
            throw CliException.usage("Cannot read the password from " + source + ": " + e.getMessage() + '.', e);
        }
    }

    private static String prompt(String user) {
        Console console = Optional.ofNullable(System.console())
                .filter(Console::isTerminal)
                .orElseThrow(() ->
                        CliException.usage("Cannot ask for the password in this terminal. Use --password-file FILE."));
        char[] password = console.readPassword("New password for %s: ", user);
        char[] repeated = console.readPassword("Repeat the password: ");
        if (password == null || !Arrays.equals(password, repeated)) {
            throw CliException.usage("The passwords do not match. Nothing was changed.");
        }
        return new String(password);
    }
}
