package io.millrace.api.find;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TopicPatternTest {
    @ParameterizedTest
    @CsvSource({
        "shop.*, shop.orders, true",
        "shop.*, shopping, false",
        "shop, shop.orders, false",
        "*.orders, shop.orders, true",
        "a*b*a, aba, true",
        "ab*ba, aba, false",
        "*, __consumer_offsets, false"
    })
    void starStandsForAnyText(String pattern, String topic, boolean matches) {
        assertThat(new TopicPattern(pattern).matches(topic)).isEqualTo(matches);
    }
}
