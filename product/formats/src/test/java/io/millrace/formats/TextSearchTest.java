package io.millrace.formats;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TextSearchTest {
    private static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(Utils.utf8("xx" + text)).position(2);
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
        Müller; {"name":"M\\u00fcller"}; true; true
        Müller; {"name":"M\\u00FCller"}; true; true
        Müller; MÜLLER; true; false
        Müller; M\\u00dcLLER; true; false
        Müller; Mu\u0308ller; true; false
        Müller; Muller; false; false
        straße; STRASSE; true; false
        STRASSE; Straße; true; false
        σοφός; ΣΟΦΌΣ; true; false
        `4711 `; {"id":4711}; true; false
        `\u00a04711\u200b`; 4711; true; false
        a/b; "a\\/b"; true; true
        say "hi"; "say \\"hi\\""; true; true
        😀; "\\ud83d\\ude00"; true; true
        C:\\new; C:\\new; true; true
        C:\\new; "C:\\\\new"; true; true
        Müller; {"body":"{\\"name\\":\\"M\\\\u00fcller\\"}"}; true; false
        😀; \\\\ud83d\\\\ude00; true; false
        "n":"ü"; "{\\\\\\"n\\\\\\": \\\\\\"ü\\\\\\"}"; true; false
        "id":4711; {"id": 4711}; true; false
        "id": 4711, "n"; {"id" :\t4711,"n":1}; true; false
        "id":4711; {"id": 4712}; false; false
        4711; 47 11; false; false
        10:30; 10: 30; false; false
        ü; \\u00f; false; false
        aab; aaab\\; true; true
        """)
    void findsTextHoweverItIsWritten(String wanted, String stored, boolean ifTyped, boolean ifExact) {
        assertThat(TextSearch.typed(wanted).isIn(bytes(stored))).isEqualTo(ifTyped);
        assertThat(TextSearch.exact(wanted).isIn(bytes(stored))).isEqualTo(ifExact);
    }

    @Test
    void agreesWithStringSearchBetweenInvalidBytes() {
        var random = new Random(1);
        for (int i = 0; i < 20_000; i++) {
            String wanted = text(random, 1 + random.nextInt(4));
            byte[] stored = Utils.utf8(text(random, 12));
            stored[random.nextInt(stored.length)] = (byte) (0x80 + random.nextInt(0x80));
            String text = new String(stored, StandardCharsets.UTF_8);

            assertThat(TextSearch.exact(wanted).isIn(ByteBuffer.wrap(stored)))
                    .as("%s in %s", wanted, text)
                    .isEqualTo(text.contains(wanted));
        }
    }

    @Test
    void findsTypedTextInLatin1() {
        var stored = ByteBuffer.wrap("André MÜLLER é°x".getBytes(StandardCharsets.ISO_8859_1));

        assertThat(List.of("andré müller", "é°x"))
                .allMatch(text -> TextSearch.typed(text).isIn(stored));
        assertThat(TextSearch.typed("möller").isIn(stored)).isFalse();
        assertThat(TextSearch.exact("André").isIn(stored)).isFalse();
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
        {"shop":"nl","id":7}; {"shop": "nl", "id": 7}; true
        {"shop": "nl", "id": 7}; {"id":7,"shop":"nl"}; true
        {"shop":"ü","id":7}; {"schema":{},"payload":{"shop":"\\u00fc","id":7}}; true
        {"id": 7}; {"id":7}; true
        ["nl",7,null]; ["nl", 7, null]; true
        ["nl",7]; [7,"nl"]; false
        {"id":7}; {"line":7}; false
        {"id":7}; 7; false
        {"shop":"n l","id":7}; {"shop":"nl","id":7}; false
        {"id":7; {"id":7; true
        """)
    void jsonKeyMatchesInAnySpelling(String wanted, String key, boolean matches) {
        assertThat(KeySearch.exact(wanted).matches(bytes(key))).isEqualTo(matches);
    }

    @Test
    void jsonKeyMatchesAfterLeadingSpace() {
        assertThat(KeySearch.exact("{\"a\":1,\"b\":2}").matches(bytes("\n {\"b\":2,\"a\":1}")))
                .isTrue();
        assertThat(KeySearch.exact(" [1, 2]").matches(bytes("[1,2]"))).isTrue();
        assertThat(KeySearch.exact("4711").matches(bytes(" 4711"))).isFalse();
        assertThat(KeySearch.exact("4711").matches(bytes("  "))).isFalse();
    }

    @Test
    void binaryIntegerMatchesOnlyTheStoredKey() {
        KeySearch wanted = KeySearch.exact("825373492");

        assertThat(wanted.matches(ByteBuffer.allocate(4).putInt(0, 825373492))).isTrue();
        assertThat(wanted.matches(bytes("{\"id\":1234}"))).isFalse();
        assertThat(wanted.matchesDecoded(bytes("1234"))).isFalse();
        assertThat(wanted.matchesDecoded(bytes("825373492"))).isTrue();
    }

    @Test
    void typedUuidMatchesInEitherCase() {
        String lower = "4bf92f35-77b3-4da6-a3ce-929d0e0e4736";
        String upper = "4BF92F35-77B3-4DA6-A3CE-929D0E0E4736";

        assertThat(KeySearch.typed(lower).matches(bytes(upper))).isTrue();
        assertThat(KeySearch.typed(upper).matches(bytes(lower))).isTrue();
        assertThat(KeySearch.exact(upper).matches(bytes(lower))).isFalse();
    }

    private static String text(Random random, int length) {
        return random.ints(length, 0, 5)
                .mapToObj(i -> List.of("a", "a", "b", "ü", "€").get(i))
                .collect(Collectors.joining());
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '`', textBlock = """
        4711; true
        "4711"; true
        {"id":4711}; true
        {"schema":{"type":"struct"},"payload":{"id":"4711"}}; true
        {"id":4711,"line":1}; false
        Struct{id=4711}; true
        Struct{id=4711,line=1}; false
        Struct{line=1,id=4711}; false
        S; false
        {"id":null}; false
        47110; false
        04711; false
        {"id":4711; false
        """)
    void keyMatchesAsAWhole(String key, boolean matches) {
        assertThat(KeySearch.exact("4711").matches(bytes(key))).isEqualTo(matches);
        assertThat(KeySearch.typed("4711 ").matches(bytes(key))).isEqualTo(matches);
    }
}
