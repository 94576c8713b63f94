package io.millrace.broker.api.users;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.broker.api.ChangeSubmitter;
import io.millrace.broker.api.TestCluster;
import java.nio.file.Path;
import java.util.List;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UserHandlersTest {
    private TestCluster cluster;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        cluster = TestCluster.start(directory);
    }

    @AfterEach
    void close() {
        cluster.close();
    }

    private Errors set(ScramCredentialUpsertion password) throws Exception {
        var request = new AlterUserScramCredentialsRequestData().setUpsertions(List.of(password));
        var response = TestCluster.send(
                new AlterUserScramCredentialsHandler(ChangeSubmitter.to(cluster.metadata)),
                0,
                request,
                AlterUserScramCredentialsResponseData.class);
        return Errors.forCode(response.results().getFirst().errorCode());
    }

    private static ScramCredentialUpsertion password() {
        return new ScramCredentialUpsertion()
                .setName("ann")
                .setMechanism((byte) 1)
                .setIterations(4096)
                .setSalt(new byte[16])
                .setSaltedPassword(new byte[32]);
    }

    @Test
    void storesAUser() throws Exception {
        assertThat(set(password())).isEqualTo(Errors.NONE);
        assertThat(cluster.metadata.image().users()).containsOnlyKeys("ann");
    }

    @Test
    void rejectsOversizedAndEmptyCredentials() throws Exception {
        assertThat(set(password().setSalt(new byte[1025]))).isEqualTo(Errors.UNACCEPTABLE_CREDENTIAL);
        assertThat(set(password().setName("a".repeat(1025)))).isEqualTo(Errors.UNACCEPTABLE_CREDENTIAL);
        assertThat(set(password().setSaltedPassword(new byte[0]))).isEqualTo(Errors.UNACCEPTABLE_CREDENTIAL);
        assertThat(cluster.metadata.image().users()).isEmpty();
    }
}
