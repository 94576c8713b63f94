package io.millrace.server.tls;

import static org.apache.kafka.common.security.auth.SecurityProtocol.PLAINTEXT;
import static org.apache.kafka.common.security.auth.SecurityProtocol.SASL_SSL;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.BrokerRegistration.Endpoint;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.metadata.command.CommandProcessor;
import io.millrace.server.tls.TlsChangeCheck.TlsAnswer;
import java.io.IOException;
import java.util.List;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.junit.jupiter.api.Test;

class TlsChangeCheckTest {
    private static final String STARTS = "starts";

    private enum Own {
        ONLY_PLAINTEXT,
        BOTH,
        ONLY_TLS
    }

    private record Answers(TlsAnswer tls, boolean plaintext) implements TlsChangeCheck.Probe {
        @Override
        public TlsAnswer withTls(String address) {
            return tls;
        }

        @Override
        public boolean acceptsPlaintext(String address) {
            return plaintext;
        }
    }

    /** A cluster in which broker 1 has registered with this first listener. */
    private static ClusterImage registered(SecurityProtocol first, boolean fenced) {
        ClusterImage image = CommandProcessor.apply(
                        ClusterImage.EMPTY, new CreateCluster(Uuid.randomUuid(), FeatureLevel.LATEST))
                .image();
        List<Endpoint> endpoints = List.of(new Endpoint(first.name(), "other", 9092, first));
        return CommandProcessor.apply(
                        image,
                        new RegisterBroker(new BrokerRegistration(1, Uuid.randomUuid(), 0, endpoints, null, fenced)))
                .image();
    }

    private static String start(int id, Own own, ClusterImage image, Answers answers) {
        try {
            new TlsChangeCheck(own == Own.ONLY_TLS, own != Own.ONLY_PLAINTEXT, answers).run(id, image);
            return STARTS;
        } catch (IOException refused) {
            return String.valueOf(refused.getMessage());
        }
    }

    private static String start(Own own, SecurityProtocol other, TlsAnswer tls, boolean acceptsPlaintext) {
        return start(0, own, registered(other, false), new Answers(tls, acceptsPlaintext));
    }

    @Test
    void allowsBothKindsOfBrokersWithTheSameKey() {
        assertThat(start(Own.ONLY_TLS, PLAINTEXT, TlsAnswer.SAME_KEY, true)).isEqualTo(STARTS);
        assertThat(start(Own.BOTH, SASL_SSL, TlsAnswer.SAME_KEY, false)).isEqualTo(STARTS);
    }

    @Test
    void refusesToRemovePlaintextBeforeAllBrokersHaveTlsAndTheKey() {
        assertThat(start(Own.ONLY_TLS, PLAINTEXT, TlsAnswer.NO_TLS, true))
                .contains("Broker 1 at other:9092 does not accept TLS", "PLAINTEXT listener first");
        assertThat(start(Own.ONLY_TLS, PLAINTEXT, TlsAnswer.OTHER_KEY, true))
                .contains("has another cluster key", "--join-key-file");
    }

    @Test
    void refusesToGoBackBesideBrokerThatRequiresTls() {
        assertThat(start(Own.ONLY_PLAINTEXT, SASL_SSL, TlsAnswer.OTHER_KEY, false))
                .contains("requires TLS. Add a listener for TLS");
        assertThat(start(Own.BOTH, SASL_SSL, TlsAnswer.OTHER_KEY, false))
                .contains("requires TLS, and has another cluster key");
    }

    @Test
    void allowsChangeOfAllBrokersAtOnceDespiteTheirOldRegistrations() {
        assertThat(start(Own.ONLY_TLS, PLAINTEXT, TlsAnswer.NONE, false)).isEqualTo(STARTS);
        assertThat(start(Own.ONLY_TLS, PLAINTEXT, TlsAnswer.SAME_KEY, false)).isEqualTo(STARTS);
        assertThat(start(Own.ONLY_PLAINTEXT, SASL_SSL, TlsAnswer.NO_TLS, true)).isEqualTo(STARTS);
        assertThat(start(Own.ONLY_PLAINTEXT, SASL_SSL, TlsAnswer.OTHER_KEY, true))
                .isEqualTo(STARTS);
    }

    @Test
    void allowsDifferentKeysWhileNoBrokerRequiresTls() {
        assertThat(start(Own.BOTH, PLAINTEXT, TlsAnswer.OTHER_KEY, false)).isEqualTo(STARTS);
    }

    @Test
    void ignoresProxyWithoutBrokerBehindIt() {
        assertThat(start(Own.ONLY_TLS, PLAINTEXT, TlsAnswer.NO_TLS, false)).isEqualTo(STARTS);
        assertThat(start(Own.BOTH, SASL_SSL, TlsAnswer.NO_TLS, false)).isEqualTo(STARTS);
    }

    @Test
    void ignoresFencedBrokersAndItsOwnLastRun() {
        var withoutTls = new Answers(TlsAnswer.NO_TLS, true);
        assertThat(start(0, Own.ONLY_TLS, registered(PLAINTEXT, true), withoutTls))
                .isEqualTo(STARTS);
        assertThat(start(1, Own.ONLY_TLS, registered(PLAINTEXT, false), withoutTls))
                .isEqualTo(STARTS);
    }
}
