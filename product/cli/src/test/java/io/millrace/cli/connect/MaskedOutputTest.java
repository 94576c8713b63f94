package io.millrace.cli.connect;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import org.junit.jupiter.api.Test;

class MaskedOutputTest {
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();

    private static String mask(String text) {
        return text.replace("tiger", "[hidden]");
    }

    private PrintStream masked() {
        return new PrintStream(
                new MaskedLines(new PrintStream(bytes, false, StandardCharsets.UTF_8), MaskedOutputTest::mask),
                true,
                StandardCharsets.UTF_8);
    }

    @Test
    void masksASecretThatIsPrintedInPieces() {
        try (PrintStream out = masked()) {
            out.print("Login ti");
            out.flush();
            out.print("ger\nAgain tiger");
            assertThat(bytes.toString(StandardCharsets.UTF_8)).isEqualTo("Login [hidden]\n");
        }
        assertThat(bytes.toString(StandardCharsets.UTF_8)).isEqualTo("Login [hidden]\nAgain [hidden]");
    }

    @Test
    void keepsTheBytesOfOtherLines() {
        byte[] line = {(byte) 0xff, 0, '\r', '\n'};
        try (PrintStream out = masked()) {
            out.writeBytes(line);
        }
        assertThat(bytes.toByteArray()).isEqualTo(line);
    }

    @Test
    void masksJavaLogging() throws Exception {
        Logger logger = Logger.getAnonymousLogger();
        var handler = new StreamHandler(bytes, new SimpleFormatter());
        logger.setUseParentHandlers(false);
        logger.addHandler(handler);

        try (var _ = MaskedOutput.installIn(logger, MaskedOutputTest::mask)) {
            logger.warning("Login tiger");
        }
        handler.close();

        assertThat(bytes.toString(StandardCharsets.UTF_8)).contains("Login [hidden]");
    }
}
