package io.millrace.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.AuthenticationException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class HttpLoginsTest {
    private record Refusing(boolean acceptsPasswords, boolean acceptsTokens) implements PasswordLogins {
        @Override
        public void checkPassword(InetAddress client, String user, String password) throws IOException {
            throw new IOException(new AuthenticationException("wrong"));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            true  ; false ; Bearer a ; Basic realm="r", charset="UTF-8"
            true  ; true  ; Basic a  ; Basic realm="r", charset="UTF-8" & Bearer realm="r"
            true  ; true  ; Bearer a ; Bearer realm="r", error="invalid_token"
            false ; true  ; Basic a  ; Bearer realm="r"
            """)
    void challengesWithTheSchemesOfTheListener(boolean passwords, boolean tokens, String login, String expected)
            throws IOException {
        var logins = new HttpLogins(new HttpSecurity(null, new Refusing(passwords, tokens), 0), () -> {
            throw new AssertionError("no login is checked");
        });
        try (var port = new HttpPort("test", new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                var client = new RawHttpClient(
                        new Socket(),
                        port.listen(
                                null,
                                call -> new HttpAnswer(401)
                                        .challenging(logins.challenges(call, "r"))
                                        .now()))) {
            String head =
                    client.send("GET / HTTP/1.1|Authorization: " + login + "||").head();

            assertThat(Stream.of(head.split("\\|", -1)).filter(line -> line.startsWith("WWW-Authenticate: ")))
                    .map(line -> line.split(" ", 2)[1])
                    .containsExactly(expected.split(" & ", -1));
        }
    }
}
