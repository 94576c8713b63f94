package io.millrace.teams;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.teams.NameAllowance.Verdict;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Brokers that count at random times, and so with outdated numbers, share one limit. */
class NameAllowanceTest {
    private static final class Broker {
        private long names;
        private boolean isWanted;
        private NameAllowance allowance = new NameAllowance(0, 0, 0);
    }

    @ParameterizedTest
    @CsvSource({"1, 3", "2, 3", "5, 3", "100, 3", "7, 12", "1000, 5"})
    void brokersAdmitExactlyTheLimitAndRefuseNothingBelowIt(long limit, int size) {
        for (long seed = 0; seed < 50; seed++) {
            Random random = new Random(seed);
            List<Broker> brokers = Stream.generate(Broker::new).limit(size).toList();
            Verdict verdict = Verdict.RECOUNT;
            for (int step = 0; step < 100_000 && verdict != Verdict.REFUSE; step++) {
                Broker broker = brokers.get(random.nextInt(size));
                if (random.nextInt(4) == 0) {
                    count(limit, broker, brokers);
                    continue;
                }
                verdict = broker.allowance.decide(limit, broker.names);
                broker.names += verdict == Verdict.ADMIT ? 1 : 0;
                broker.isWanted = verdict == Verdict.RECOUNT;
            }
            assertThat(verdict).as("seed %d", seed).isEqualTo(Verdict.REFUSE);
            assertThat(brokers.stream().mapToLong(each -> each.names).sum())
                    .as("seed %d", seed)
                    .isEqualTo(limit);
        }
    }

    private static void count(long limit, Broker broker, List<Broker> all) {
        long names = -broker.names;
        long claimed = -Math.max(broker.names, broker.allowance.claim());
        for (Broker each : all) {
            names += each.names;
            claimed += Math.max(each.names, each.allowance.claim());
        }
        broker.allowance = NameAllowance.claim(limit, names, claimed, broker.names, all.size(), broker.isWanted);
    }

    @Test
    void namesThatMoveToThisBrokerCauseNoRefusal() {
        NameAllowance before = NameAllowance.claim(100, 60, 60, 30, 3, false);

        assertThat(before.decide(100, 30 + 30)).isEqualTo(Verdict.RECOUNT);
    }

    @Test
    void loweredLimitHoldsBeforeTheNextCount() {
        NameAllowance before = NameAllowance.claim(1_000, 60, 60, 30, 3, false);

        assertThat(before.decide(50, 30)).isEqualTo(Verdict.REFUSE);
    }
}
