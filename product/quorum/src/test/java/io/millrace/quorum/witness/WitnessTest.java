package io.millrace.quorum.witness;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.quorum.local.NodeIdentity;
import io.millrace.quorum.witness.VoterWitness.Voters;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class WitnessTest {
    @TempDir
    private Path data;

    @Test
    void readsFormatOneOfBothFiles() throws IOException {
        Files.write(
                data.resolve("meta.witness"),
                HexFormat.of()
                        .parseHex("4d524d45545749540000000100000000000000010000000000000002000000000000000300000000"
                                + "00000004000000000000000500000000000000060000000000000001f30aab1d"));
        Files.write(
                data.resolve("witness"),
                HexFormat.of()
                        .parseHex("4d524d4554564f540000000100000000000000020000000000000009000000000000000400000000"
                                + "00000007f4fc7f8c"));

        MetadataWitness metadata =
                MetadataWitness.of(data.resolve("meta"), new NodeIdentity(1, new Uuid(2, 3), new Uuid(4, 5)));
        assertThat(metadata.version()).isEqualTo(6);
        assertThat(metadata.isMember()).isTrue();
        VoterWitness voter = new VoterWitness(data);
        assertThat(voter.loss(2, 9, new Voters(4, 7))).isEmpty();
        assertThat(voter.loss(1, 9, new Voters(4, 7))).isPresent();
        assertThat(voter.loss(2, 8, new Voters(4, 7))).isPresent();
        assertThat(voter.loss(2, 9, new Voters(3, 7))).isPresent();
        assertThat(voter.loss(2, 9, new Voters(4, 8))).isPresent();
    }

    @Test
    void doesNotClaimEntriesThatANewLeaderMayTruncate() throws IOException {
        VoterWitness witness = new VoterWitness(data);
        witness.confirm(1, 10);
        witness.mayTruncate(2, 8);
        witness.confirm(1, 11);

        assertThat(new VoterWitness(data).loss(1, 7, Voters.NONE)).isEmpty();
        assertThat(new VoterWitness(data).loss(1, 6, Voters.NONE)).isPresent();
    }
}
