package io.millrace.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.security.ClusterKey.End;
import org.junit.jupiter.api.Test;

class ClusterKeyTest {
    private static final byte[] CHANNEL_BINDING = {1, 2, 3};

    private final ClusterKey key = ClusterKey.random();

    @Test
    void acceptsProofOfSameKey() {
        ClusterKey same = ClusterKey.parse(" " + key.text() + "\n");

        assertThat(same).isEqualTo(key);
        assertThat(same.isProof(key.proof(End.CLIENT, CHANNEL_BINDING), End.CLIENT, CHANNEL_BINDING))
                .isTrue();
    }

    @Test
    void rejectsProofOfOtherKeyEndOrConnection() {
        byte[] proof = key.proof(End.CLIENT, CHANNEL_BINDING);

        assertThat(ClusterKey.random().isProof(proof, End.CLIENT, CHANNEL_BINDING))
                .isFalse();
        assertThat(key.isProof(proof, End.SERVER, CHANNEL_BINDING)).isFalse();
        assertThat(key.isProof(proof, End.CLIENT, new byte[] {1, 2, 4})).isFalse();
        assertThat(key.isProof(new byte[0], End.CLIENT, CHANNEL_BINDING)).isFalse();
    }

    @Test
    void messagesDoNotContainKey() {
        String part = key.text().substring(20) + "!";

        assertThat(key).hasToString("ClusterKey");
        assertThatThrownBy(() -> ClusterKey.parse(part)).hasMessageNotContaining(part.substring(0, 5));
    }
}
