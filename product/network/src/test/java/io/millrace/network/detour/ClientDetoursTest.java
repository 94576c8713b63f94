package io.millrace.network.detour;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.junit.jupiter.api.Test;

class ClientDetoursTest {
    private final ClientDetours detours = new ClientDetours();

    ClientDetoursTest() {
        detours.setPatience(Duration.ofSeconds(5));
    }

    private boolean sendsAway(String client, int second) {
        return detours.sendsAway(
                InetAddress.getLoopbackAddress(),
                client,
                Duration.ofSeconds(second).toNanos());
    }

    @Test
    void answersAClientThatGoesOnAskingAndLetsItTryTheOthersAgainLater() {
        assertThat(IntStream.range(0, 45).filter(second -> sendsAway("a", second)))
                .containsExactly(0, 1, 2, 3, 4, 36, 37, 38, 39, 40);
        assertThat(sendsAway("b", 45)).isTrue();
    }

    @Test
    void startsAgainWithAClientThatHadLeft() {
        assertThat(sendsAway("a", 0)).isTrue();
        assertThat(sendsAway("a", 20)).isTrue();
    }

    @Test
    void answersTheClientsThatItCannotRemember() {
        assertThat(IntStream.range(0, ClientDetours.CLIENTS_MAX)
                        .allMatch(client -> sendsAway(Integer.toString(client), 0)))
                .isTrue();

        assertThat(sendsAway("one more", 1)).isFalse();
        assertThat(sendsAway("one more", 20)).isTrue();
    }

    @Test
    void concernsOnlyRequestsForLeadersAndCoordinators() {
        assertThat(List.of(
                        new FindCoordinatorRequestData(),
                        new MetadataRequestData().setTopics(null),
                        new MetadataRequestData().setTopics(List.of(new MetadataRequestData.MetadataRequestTopic()))))
                .allMatch(ClientDetours::asksForLeaders);
        assertThat(List.of(new FetchRequestData(), new MetadataRequestData().setTopics(List.of())))
                .noneMatch(ClientDetours::asksForLeaders);
    }
}
