package io.millrace.formats;

import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.header.Header;

/** Finds the names of headers that a copy would change. Kafka's protocol demands UTF-8, and its library replaces other bytes by U+FFFD. */
public final class HeaderNames {
    private HeaderNames() {}

    public static Optional<String> copyProblem(Header[] headers) {
        return Stream.of(headers)
                .filter(header -> header.key().indexOf(ByteText.REPLACEMENT_CHARACTER) >= 0)
                .findFirst()
                .map(
                        _ ->
                                "The name of a header has U+FFFD, which stands for bytes that are not UTF-8, and a copy would lose those."
                                        + " Save the record with 'millrace consume --json', correct the name, and send it with 'millrace produce TOPIC --format json'.");
    }
}
