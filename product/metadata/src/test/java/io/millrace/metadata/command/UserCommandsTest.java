package io.millrace.metadata.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataCommand.DeleteScramCredential;
import io.millrace.metadata.MetadataCommand.SetDelegationToken;
import io.millrace.metadata.MetadataCommand.SetScramCredential;
import io.millrace.metadata.StoredScramCredential;
import io.millrace.metadata.access.DelegationTokenImage;
import java.util.List;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.Test;

class UserCommandsTest {
    private ClusterImage image = ClusterImage.EMPTY;

    private void apply(MetadataCommand command) {
        image = CommandProcessor.apply(image, command).image();
    }

    private void addToken(String owner) {
        KafkaPrincipal user = new KafkaPrincipal(KafkaPrincipal.USER_TYPE, owner);
        apply(new SetDelegationToken(new DelegationTokenImage("token of " + owner, user, user, List.of(), 1, 2, 3)));
    }

    @Test
    void deletedUserLosesDelegationTokens() {
        apply(new CreateCluster(Uuid.randomUuid(), FeatureLevel.LATEST));
        StoredScramCredential password = new StoredScramCredential(4096, new byte[1], new byte[1], new byte[1]);
        apply(new SetScramCredential("ann", ScramMechanism.SCRAM_SHA_256, password));
        apply(new SetScramCredential("ann", ScramMechanism.SCRAM_SHA_512, password));
        addToken("ann");
        addToken("bob");

        apply(new DeleteScramCredential("ann", ScramMechanism.SCRAM_SHA_256));
        assertThat(image.access().tokens()).hasSize(2);

        apply(new DeleteScramCredential("ann", ScramMechanism.SCRAM_SHA_512));
        assertThat(image.access().tokens()).containsOnlyKeys("token of bob");
    }
}
