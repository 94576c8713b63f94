package io.millrace.admin.key;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.state.ClusterKeyRotation;
import io.millrace.metadata.state.ClusterKeyRotation.Phase;
import io.millrace.security.ClusterKey;
import io.millrace.security.ClusterSecrets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.Test;

class RotationRulesTest {
    private static final Set<Integer> BROKERS = Set.of(0, 1, 2);

    @Test
    void waitsForABrokerThatIsDownUntilItIsRemoved() {
        ClusterKeyRotation keyed =
                RotationRules.withKey(RotationRules.start(Optional.empty(), BROKERS, 5), "new", BROKERS);
        var answers = Map.of(0, List.of("new", "old"), 1, List.of("new", "old"));

        ClusterKeyRotation waiting = RotationRules.after(keyed, BROKERS, answers);

        assertThat(waiting).isEqualTo(new ClusterKeyRotation(3, 1, 5, Phase.DISTRIBUTING, "new", List.of(2)));
        assertThat(RotationRules.after(waiting, BROKERS, answers)).isEqualTo(waiting);
        assertThat(RotationRules.start(Optional.of(waiting), BROKERS, 9)).isEqualTo(waiting);
        assertThat(RotationRules.after(waiting, Set.of(0, 1), answers).phase()).isEqualTo(Phase.RETIRING);
    }

    /** A crash is a step that never happens, or happens late: brokers lag, and any broker acts as the controller on what it has seen. */
    @Test
    void anyTwoBrokersShareAKeyInEveryOrderOfSteps() {
        int rotations = 0;
        for (int seed = 0; seed < 20; seed++) {
            var cluster = new Model(new Random(seed));
            for (int step = 0; step < 2_000; step++) {
                cluster.step();
                for (ClusterSecrets one : cluster.disks) {
                    for (ClusterSecrets other : cluster.disks) {
                        assertThat(Collections.disjoint(one.keys(), other.keys()))
                                .as("seed %d", seed)
                                .isFalse();
                    }
                }
            }
            rotations += cluster.log.getLast().number() - 1;
        }
        assertThat(rotations).isGreaterThan(20);
    }

    private static final class Model {
        private final Random random;
        private final List<ClusterSecrets> disks =
                new ArrayList<>(Collections.nCopies(BROKERS.size(), new ClusterSecrets(ClusterKey.random(), "")));
        private final List<ClusterKeyRotation> log =
                new ArrayList<>(List.of(RotationRules.start(Optional.empty(), BROKERS, 0)));
        private final int[] applied = new int[BROKERS.size()];
        private final List<ClusterKey> sent = new ArrayList<>();
        private final List<ClusterKeyRotation> proposed = new ArrayList<>();
        private int controller;

        Model(Random random) {
            this.random = random;
        }

        void step() {
            int broker = random.nextInt(BROKERS.size());
            ClusterKeyRotation seen = log.get(applied[broker]);
            switch (random.nextInt(6)) {
                case 0 -> applied[broker] = random.nextInt(applied[broker], log.size());
                case 1 -> disks.set(broker, RotationRules.seen(disks.get(broker), seen));
                case 2, 3 -> {
                    if (!sent.isEmpty()) {
                        ClusterKey key = sent.get(Math.max(0, sent.size() - 1 - random.nextInt(3)));
                        disks.set(broker, RotationRules.offered(disks.get(broker), seen, key));
                    }
                }
                case 4 -> {
                    controller = random.nextInt(20) == 0 ? broker : controller;
                    round();
                }
                default -> {
                    if (!proposed.isEmpty()) {
                        commit(proposed.remove(random.nextInt(proposed.size())));
                    }
                }
            }
        }

        private void round() {
            ClusterKeyRotation seen = log.get(applied[controller]);
            if (seen.phase() == Phase.DONE) {
                proposed.add(RotationRules.start(Optional.of(seen), BROKERS, 0));
            } else if (RotationRules.needsKey(seen, disks.get(controller))) {
                ClusterKey key = ClusterKey.random();
                commit(RotationRules.withKey(seen, key.fingerprint(), BROKERS));
                applied[controller] = log.size() - 1;
                if (random.nextInt(4) > 0) {
                    disks.set(controller, RotationRules.offered(disks.get(controller), log.getLast(), key));
                }
            } else {
                RotationRules.newKey(seen, disks.get(controller)).ifPresent(sent::add);
                Map<Integer, List<String>> answers = new HashMap<>();
                for (int broker = 0; broker < disks.size(); broker++) {
                    if (random.nextInt(10) > 0) {
                        answers.put(broker, fingerprints(disks.get(broker)));
                    }
                }
                proposed.add(RotationRules.after(seen, BROKERS, answers));
            }
        }

        private void commit(ClusterKeyRotation next) {
            if (next.replaces().equals(log.getLast().id())) {
                log.add(next);
                if (next.phase() == Phase.DONE) {
                    assertThat(disks).allMatch(disk -> fingerprints(disk).equals(List.of(next.fingerprint())));
                }
            }
        }

        private static List<String> fingerprints(ClusterSecrets secrets) {
            return secrets.keys().stream().map(ClusterKey::fingerprint).toList();
        }
    }

    @Test
    void refusesBelowLevelTwelveAndWithoutTls() {
        BrokerRegistration tls = broker(0, SecurityProtocol.SASL_SSL);

        assertThat(RotationRules.obstacle(12, List.of(tls))).isEmpty();
        assertThat(RotationRules.obstacle(11, List.of(tls)).orElseThrow()).contains("millrace cluster upgrade");
        assertThat(RotationRules.obstacle(12, List.of(tls, broker(1, SecurityProtocol.PLAINTEXT)))
                        .orElseThrow())
                .contains("broker 1 has no TLS");
    }

    private static BrokerRegistration broker(int id, SecurityProtocol protocol) {
        var endpoint = new BrokerRegistration.Endpoint(protocol.name, "localhost", 9092, protocol);
        return new BrokerRegistration(id, Uuid.ONE_UUID, 1, List.of(endpoint), null, false);
    }
}
