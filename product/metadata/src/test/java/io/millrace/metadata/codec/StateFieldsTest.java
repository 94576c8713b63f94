package io.millrace.metadata.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.MetadataCommand.ChangeState;
import io.millrace.metadata.SlowBrokers;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.state.CopyKind;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StateFieldsTest {
    /** A part's format follows from its types. A released line never changes: another type needs another part. */
    @Test
    void typesOfPartsAreTheStoredOnes() {
        assertThat(StateParts.all().stream()
                        .map(part -> part.id() + " " + layout(part.scope().keyType()) + " " + layout(part.valueType())))
                .containsExactly(
                        "1 () String",
                        "2 Integer Boolean",
                        "3 Integer (int (DISK|FOLLOWER|LEADER long long) long)",
                        "4 () Boolean",
                        "5 Integer Boolean",
                        "6 () Boolean",
                        "7 Integer (List<String>)",
                        "8 Integer String",
                        "9 () (String String)",
                        "10 String Integer",
                        "11 String Integer",
                        "12 String (List<(int int)>)",
                        "13 String (String String)",
                        "19 () (String String Optional<String>)",
                        "20 () (String Map<String String> Map<String String> List<String> List<String> Optional<List<String>> long boolean"
                                + " FOLLOWING|SWITCHING|STOPPED|FORCED|PROMOTED)",
                        "21 () (String long long List<Long> long)",
                        "22 String Long",
                        "23 String (WRITABLE|HELD|COPY|STOPPED String int (int List<Long> boolean))",
                        "24 String (String FOLLOWING|STOPPED|DELETED long long String String)",
                        "25 String Long",
                        "26 TopicPartition String",
                        "27 String (List<Long>)",
                        "28 String (List<String>)",
                        "29 String ((long String long) PRIMARY|YIELDING|DEPOSED|STANDBY|DETACHED Optional<(String Map<String String>"
                                + " Map<String String> List<String> List<String> Optional<List<String>> long boolean FOLLOWING|SWITCHING|STOPPED|FORCED|PROMOTED)>"
                                + " List<String>)",
                        "31 String Boolean",
                        "32 String (Optional<Long> Map<String (String long)> Optional<(List<Long> long)>)",
                        "33 TopicPartition (long long)",
                        "34 String (long long)",
                        "35 Integer (Map<String String>)",
                        "40 String (String String String String (String String String boolean String) String String"
                                + " (long long long long long long) String)",
                        "50 () (long int long DISTRIBUTING|RETIRING|DONE String List<Integer>)");
    }

    private static String layout(Type type) {
        if (type instanceof ParameterizedType generic) {
            return layout(generic.getRawType()) + "<" + layouts(Stream.of(generic.getActualTypeArguments())) + ">";
        }
        Class<?> plain = (Class<?>) type;
        if (plain.isRecord()) {
            return "(" + layouts(Stream.of(plain.getRecordComponents()).map(each -> each.getGenericType())) + ")";
        }
        return plain.isEnum()
                ? Arrays.stream(plain.getEnumConstants()).map(String::valueOf).collect(Collectors.joining("|"))
                : plain.getSimpleName();
    }

    private static String layouts(Stream<Type> types) {
        return types.map(StateFieldsTest::layout).collect(Collectors.joining(" "));
    }

    @Test
    void encodesAndDecodesChanges() {
        var mark = new SlowBrokers.Mark(2, new SlowBrokers.Evidence(SlowBrokers.Symptom.DISK, 5, -1), 7);
        var command = new ChangeState(
                List.of(StateParts.SLOW_BROKERS.set(2, mark), StateParts.PINNED_PARTITIONS.remove("t")));

        byte[] encoded = CommandCodec.encode(command);

        assertThat(HexFormat.of().formatHex(encoded))
                .isEqualTo("5b01" + "00000002" + "00000003" + "00000002" + "00000001" + "00000002" + "000000044449534b"
                        + "0000000000000005" + "ffffffffffffffff" + "0000000000000007" + "0000000c" + "0000000174"
                        + "00000000");
        assertThat(CommandCodec.decode(ByteBuffer.wrap(encoded))).isEqualTo(command);
        for (int length = 0; length < encoded.length; length++) {
            ByteBuffer truncated = ByteBuffer.wrap(encoded, 0, length);
            assertThatThrownBy(() -> CommandCodec.decode(truncated)).isInstanceOf(MetadataFormatException.class);
        }
    }

    @Test
    void rejectsAnUnknownPart() {
        ByteBuffer bytes = ByteBuffer.wrap(HexFormat.of().parseHex("5b01" + "00000001" + "00000400" + "00000000"));

        assertThatThrownBy(() -> CommandCodec.decode(bytes))
                .isInstanceOf(MetadataFormatException.class)
                .hasMessageContaining("Part 1024")
                .hasMessageContaining("newer Millrace");
    }

    /** Backups and standbys read a cluster as clients do. The first part for them needs an operation that carries it. */
    @Test
    void noPartIsDeclaredForACopyThatCannotCarryIt() {
        assertThat(StateParts.all())
                .allSatisfy(part -> assertThat(part.copies()).doesNotContain(CopyKind.BACKUP, CopyKind.STANDBY));
    }
}
