package io.millrace.metadata.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.BrokerRegistration;
import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.ClusterMember;
import io.millrace.metadata.CommandResult;
import io.millrace.metadata.CommandResult.Admitted;
import io.millrace.metadata.CommandResult.Refused;
import io.millrace.metadata.FeatureLevelRange;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.AdmitBroker;
import io.millrace.metadata.MetadataCommand.ChangeVoterEligibility;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataCommand.CreateTopic;
import io.millrace.metadata.MetadataCommand.RegisterBroker;
import io.millrace.metadata.MetadataLog;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

class MembershipCommandsTest {
    private static final Uuid DIRECTORY = new Uuid(1, 1);

    private ClusterImage image = CommandProcessor.apply(ClusterImage.EMPTY, new CreateCluster(new Uuid(9, 9), 2))
            .image();

    private CommandResult apply(MetadataCommand command) {
        MetadataLog.Applied applied = CommandProcessor.apply(image, command);
        image = applied.image();
        return applied.result();
    }

    private CommandResult admit(int id, Uuid directory, String address) {
        return apply(new AdmitBroker(id, directory, address, null, FeatureLevelRange.KNOWN));
    }

    @Test
    void keepsTheIdOfADataDirectoryWhenItsAddressChanges() {
        assertThat(admit(AdmitBroker.ANY_ID, DIRECTORY, "a:1")).isEqualTo(new Admitted(0));
        assertThat(admit(AdmitBroker.ANY_ID, new Uuid(2, 2), "b:1")).isEqualTo(new Admitted(1));
        assertThat(admit(AdmitBroker.ANY_ID, DIRECTORY, "c:1")).isEqualTo(new Admitted(0));
        assertThat(image.members().values()).extracting(ClusterMember::address).containsExactly("c:1", "b:1");
    }

    @Test
    void admittingAMemberAgainChangesNothing() {
        assertThat(admit(4, DIRECTORY, "a:1")).isEqualTo(new Admitted(4));
        ClusterImage before = image;
        assertThat(admit(4, DIRECTORY, "a:1")).isEqualTo(new Admitted(4));
        assertThat(image).isEqualTo(before);
    }

    /** A new broker must not get the id of a removed one that still has replicas: it does not have their records. */
    @Test
    void assignsTheSmallestIdWithoutBrokerAndReplicas() {
        apply(new RegisterBroker(new BrokerRegistration(0, Uuid.ZERO_UUID, 0, List.of(), null, false)));
        apply(new RegisterBroker(new BrokerRegistration(1, Uuid.ZERO_UUID, 0, List.of(), null, true)));
        apply(new CreateTopic("t", new Uuid(7, 7), List.of(List.of(0, 1)), Map.of()));
        assertThat(apply(new MetadataCommand.UnregisterBroker(1))).isEqualTo(new CommandResult.Done());
        assertThat(admit(AdmitBroker.ANY_ID, DIRECTORY, "a:1")).isEqualTo(new Admitted(2));
    }

    @Test
    void rejectsIdsOfOtherDirectoriesAndUnsupportedFeatureLevels() {
        admit(3, DIRECTORY, "a:1");
        assertThat(((Refused) admit(3, new Uuid(2, 2), "b:1")).error()).isEqualTo(Errors.DUPLICATE_BROKER_REGISTRATION);
        assertThat(((Refused) admit(5, DIRECTORY, "a:1")).message()).contains("broker 3, not 5");
        assertThat(((Refused) apply(new AdmitBroker(6, new Uuid(2, 2), "b:1", null, new FeatureLevelRange(0, 1))))
                        .error())
                .isEqualTo(Errors.UNSUPPORTED_VERSION);
    }

    @Test
    void keepsAtLeastOnePossibleVoter() {
        admit(0, DIRECTORY, "a:1");
        admit(1, new Uuid(2, 2), "b:1");
        assertThat(apply(new ChangeVoterEligibility(1, new Uuid(2, 2), false))).isEqualTo(new CommandResult.Done());
        assertThat(admit(1, new Uuid(2, 2), "c:1")).isEqualTo(new Admitted(1));
        assertThat(image.members().values()).extracting(ClusterMember::mayVote).containsExactly(true, false);
        assertThat(((Refused) apply(new ChangeVoterEligibility(0, DIRECTORY, false))).error())
                .isEqualTo(Errors.INVALID_REQUEST);
        assertThat(((Refused) apply(new ChangeVoterEligibility(0, new Uuid(2, 2), true))).error())
                .isEqualTo(Errors.VOTER_NOT_FOUND);
    }
}
