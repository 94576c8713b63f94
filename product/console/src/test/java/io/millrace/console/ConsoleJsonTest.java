package io.millrace.console;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.console.view.ConsoleException;
import io.millrace.console.view.ConsoleRequest;
import io.millrace.console.view.JsonObject;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConsoleJsonTest {
    @Test
    void readsWhatItWrites() throws ConsoleException {
        String odd = "\"quotes\" \\ \n\t\u0001 </script> 李雷 \uD83D\uDE00";
        JsonObject written = new JsonObject()
                .put("text", odd)
                .put("flag", true)
                .put("nothing", null)
                .put("list", List.of("a", new JsonObject().put("b", "c")))
                .put(odd, "");
        assertThat(JsonObject.parse(written.toString()))
                .containsEntry("text", odd)
                .containsEntry("flag", true)
                .containsEntry("nothing", null)
                .containsEntry("list", List.of("a", Map.of("b", "c")))
                .containsEntry(odd, "");
    }

    @Test
    void keepsLargeNumbersExact() throws ConsoleException {
        assertThat(new ConsoleRequest(JsonObject.parse("{\"value\": 9007199254740993}")).number("value", 0))
                .isEqualTo(9_007_199_254_740_993L);
    }

    @Test
    void rejectsDeepNesting() {
        assertThatThrownBy(() -> JsonObject.parse("{\"a\":".repeat(100) + 1 + "}".repeat(100)))
                .isInstanceOf(ConsoleException.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{", "[]", "{\"a\":}", "{\"a\":1,}", "{\"a\":1} x", "{\"a\":\"\\u12\"}", "{\"a\":\""})
    void rejectsInvalidJson(String text) {
        assertThatThrownBy(() -> JsonObject.parse(text)).isInstanceOf(ConsoleException.class);
    }
}
