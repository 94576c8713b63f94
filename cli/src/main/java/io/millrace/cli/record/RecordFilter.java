package io.millrace.cli.record;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ExitCode;
import java.util.Arrays;
import java.util.List;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.header.Header;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Options of {@code consume} that select records by what they contain. All of them have to match. */
final class RecordFilter {
    @Option(names = "--key", paramLabel = "KEY", description = "Print only records with this key.")
    @Nullable
    String key;

    @Option(
            names = {"-H", "--header"},
            paramLabel = "NAME=VALUE",
            description = "Print only records with this header. May be repeated.")
    List<String> headers = List.of();

    @Option(
            names = "--contains",
            paramLabel = "TEXT",
            description = "Print only records whose value contains this text.")
    @Nullable
    String text;

    boolean isEmpty() {
        return key == null && headers.isEmpty() && text == null;
    }

    void check() {
        for (String header : headers) {
            if (header.indexOf('=') < 1) {
                throw new CliException(ExitCode.USAGE, "--header requires NAME=VALUE, not '" + header + "'.");
            }
        }
    }

    boolean matches(ConsumerRecord<byte[], byte[]> next) {
        return (key == null || Arrays.equals(key.getBytes(UTF_8), next.key()))
                && headers.stream().allMatch(header -> hasHeader(next, header))
                && (text == null || contains(next.value(), text.getBytes(UTF_8)));
    }

    private static boolean hasHeader(ConsumerRecord<byte[], byte[]> next, String header) {
        int equalsSign = header.indexOf('=');
        byte[] value = header.substring(equalsSign + 1).getBytes(UTF_8);
        for (Header each : next.headers().headers(header.substring(0, equalsSign))) {
            if (Arrays.equals(value, each.value())) {
                return true;
            }
        }
        return false;
    }

    private static boolean contains(byte @Nullable [] value, byte[] searched) {
        if (value == null) {
            return false;
        }
        for (int at = 0; at <= value.length - searched.length; at++) {
            if (Arrays.equals(value, at, at + searched.length, searched, 0, searched.length)) {
                return true;
            }
        }
        return false;
    }
}
