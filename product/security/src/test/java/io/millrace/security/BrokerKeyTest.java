package io.millrace.security;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BrokerKeyTest {
    private final ClusterKey common = ClusterKey.random();
    private final byte[] challenge = BrokerKey.newChallenge();

    @TempDir
    private Path meta;

    private BrokerKey open(Optional<ClusterKey> given, boolean isMember) throws Exception {
        return BrokerKey.open(meta, given, isMember);
    }

    @Test
    void acceptsItsOwnProofWithoutAKeyOfTheCluster() throws Exception {
        BrokerKey key = open(Optional.empty(), false);
        byte[] first = key.proofForItself(challenge);
        assertThat(key.proofForItself(challenge)).isEqualTo(first);
        assertThat(key.isProof(first, challenge)).isTrue();
        assertThat(open(Optional.empty(), false).isProof(first, challenge)).isFalse();
        assertThat(meta).isEmptyDirectory();
    }

    @Test
    void keepsAgreedKeyForTheNextStart() throws Exception {
        BrokerKey key = open(Optional.empty(), false);
        assertThat(key.isKnown()).isFalse();
        byte[] proposed = proof(key.getOrCreate());
        assertThat(key.isProof(proposed, challenge)).isTrue();

        key.agreeOn(common);
        key.store();

        assertThat(key.isProof(proposed, challenge)).isFalse();
        BrokerKey restarted = open(Optional.empty(), true);
        assertThat(restarted.isAgreed()).isFalse();
        assertThat(key.isProof(restarted.proof(challenge), challenge)).isTrue();
    }

    /** The option for it may be that of TLS listeners, and brokers that are older may not know this key. */
    @Test
    void usesGivenKeyOnlyToJoin() throws Exception {
        assertThat(open(Optional.of(common), true).isKnown()).isFalse();
        assertThat(open(Optional.of(common), false).isProof(proof(common), challenge))
                .isTrue();
        assertThat(open(Optional.of(ClusterKey.random()), true).isProof(proof(common), challenge))
                .isTrue();
    }

    private byte[] proof(ClusterKey key) {
        return key.proof(ClusterKey.End.CLIENT, challenge);
    }
}
