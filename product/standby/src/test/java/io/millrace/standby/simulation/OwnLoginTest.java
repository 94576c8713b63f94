package io.millrace.standby.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.api.standby.PromoteStandbyCall.Request;
import io.millrace.metadata.standby.StandbyLink.Phase;
import io.millrace.standby.machine.PairRules;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A forced promotion can replace the login that the link has for the standby. */
class OwnLoginTest extends PairCase {
    private static final Map<String, String> LOGIN = Map.of("bootstrap.servers", "renewed:9092");

    @Test
    void forcedPromotionTakesTheLogin() {
        run(west);

        pair.promote(west, new Request(true, false, false, LOGIN));

        assertThat(phase()).isEqualTo(Phase.FORCED);
        assertThat(west.link().orElseThrow().own()).isEqualTo(LOGIN);
    }

    @Test
    void promotionThatHasBegunTakesTheLoginOnce() {
        run(west);
        pair.promote(west, new Request(true));
        var role = west.role();
        var request = new Request(true, false, false, LOGIN);

        pair.promote(west, request);

        assertThat(west.link().orElseThrow().own()).isEqualTo(LOGIN);
        assertThat(phase()).isEqualTo(Phase.FORCED);
        assertThat(west.role()).isEqualTo(role);
        assertThat(PairRules.promote(west.image(), request, pair.nowMs)).isEmpty();
    }

    @Test
    void plannedSwitchKeepsTheLoginThatItHasProved() {
        run(west);

        pair.promote(west, new Request(false, false, false, LOGIN));

        assertThat(west.link().orElseThrow().own()).isNotEqualTo(LOGIN);
    }
}
