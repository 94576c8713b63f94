package io.millrace.tables.commit;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.junit.jupiter.api.Test;

class SourceBrokersTest {
    private static final SourceBrokers FIRST = new SourceBrokers(Map.of("0", "a", "1", "b"));

    @Test
    void acceptsBrokersThatMoveOneAtATime() {
        var half = new SourceBrokers(Map.of("0", "c", "1", "b"));
        var moved = new SourceBrokers(Map.of("0", "c", "1", "d"));
        assertThat(FIRST.areAllReplacedBy(half)).isFalse();
        assertThat(FIRST.followedBy(half).areAllReplacedBy(moved)).isFalse();
        assertThat(FIRST.areAllReplacedBy(moved)).isTrue();
    }

    @Test
    void remembersABrokerThatIsDown() {
        assertThat(FIRST.followedBy(new SourceBrokers(Map.of("0", "a"))).text()).isEqualTo("0=a,1=b");
    }

    @Test
    void forgetsAllBrokersOfTheFormerCluster() {
        assertThat(FIRST.followedBy(new SourceBrokers(Map.of("0", "c"))).text()).isEqualTo("0=c");
    }
}
