package io.millrace.metadata.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.AlterClientQuotas;
import io.millrace.metadata.MetadataCommand.ClientQuotaChange;
import io.millrace.metadata.MetadataCommand.CreateAcls;
import io.millrace.metadata.MetadataCommand.CreateCluster;
import io.millrace.metadata.MetadataCommand.DeleteAcls;
import io.millrace.metadata.MetadataCommand.DeleteDelegationTokens;
import io.millrace.metadata.MetadataCommand.SetDelegationToken;
import io.millrace.metadata.MetadataCommand.SetFeatureVersions;
import io.millrace.metadata.access.DelegationTokenImage;
import io.millrace.metadata.command.CommandProcessor;
import io.millrace.metadata.legacy.ImageFormatV2;
import io.millrace.metadata.legacy.ImageFormatV4;
import io.millrace.metadata.legacy.LegacyLevel;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class AccessCodecTest {
    private static final AclBinding ACL = new AclBinding(
            new ResourcePattern(ResourceType.TOPIC, "t", PatternType.PREFIXED),
            new AccessControlEntry("User:a", "*", AclOperation.READ, AclPermissionType.ALLOW));
    private static final ClientQuotaEntity DEFAULT_USER =
            new ClientQuotaEntity(Collections.singletonMap(ClientQuotaEntity.USER, null));
    private static final DelegationTokenImage TOKEN = new DelegationTokenImage(
            "i",
            new KafkaPrincipal("User", "a"),
            new KafkaPrincipal("User", "b"),
            List.of(new KafkaPrincipal("User", "c")),
            1,
            2,
            3);

    /** The bytes of each command. They may never change. */
    static Stream<Arguments> commands() {
        return Stream.of(
                Arguments.of(
                        new CreateAcls(List.of(ACL)),
                        "1401" + "00000001" + "02" + "04" + "0000000174" + "00000006557365723a61" + "000000012a" + "03"
                                + "03"),
                Arguments.of(
                        new DeleteAcls(List.of(AclBindingFilter.ANY)),
                        "1501" + "00000001" + "01" + "01" + "ffffffff" + "ffffffff" + "ffffffff" + "01" + "01"),
                Arguments.of(
                        new AlterClientQuotas(
                                List.of(new ClientQuotaChange(DEFAULT_USER, Map.of("k", 1.0), List.of("r")))),
                        "1601" + "00000001" + "00000001" + "0000000475736572" + "ffffffff" + "00000001" + "000000016b"
                                + "3ff0000000000000" + "00000001" + "0000000172"),
                Arguments.of(
                        new SetDelegationToken(TOKEN),
                        "1701" + "0000000169" + "0000000455736572" + "0000000161" + "0000000455736572" + "0000000162"
                                + "00000001" + "0000000455736572" + "0000000163" + "0000000000000001"
                                + "0000000000000002" + "0000000000000003"),
                Arguments.of(new DeleteDelegationTokens(List.of("i")), "1801" + "00000001" + "0000000169"),
                Arguments.of(new SetFeatureVersions(Map.of("f", 2)), "1901" + "00000001" + "0000000166" + "00000002"));
    }

    @ParameterizedTest
    @MethodSource("commands")
    void encodesAndDecodesCommands(MetadataCommand command, String hex) {
        assertThat(HexFormat.of().formatHex(CommandCodec.encode(command))).isEqualTo(hex);
        assertThat(CommandCodec.decode(ByteBuffer.wrap(HexFormat.of().parseHex(hex))))
                .isEqualTo(command);
    }

    @ParameterizedTest
    @MethodSource("commands")
    void rejectsTruncatedCommands(MetadataCommand command, String hex) {
        byte[] encoded = HexFormat.of().parseHex(hex);
        for (int length = 0; length < encoded.length; length++) {
            ByteBuffer truncated = ByteBuffer.wrap(encoded, 0, length);
            assertThatThrownBy(() -> CommandCodec.decode(truncated))
                    .as("%s", command)
                    .isInstanceOf(MetadataFormatException.class);
        }
    }

    @Test
    void encodesAndDecodesAnImageWithAclsQuotasTokensAndFeatures() {
        ClusterImage image = apply(ClusterImage.EMPTY, new CreateCluster(new Uuid(1, 1), LegacyLevel.ACCESS));
        assertThat(ImageCodec.encode(image)[0]).isEqualTo((byte) ImageFormatV2.VERSION);
        image = apply(image, new CreateAcls(List.of(ACL)));
        image = apply(
                image,
                new AlterClientQuotas(List.of(new ClientQuotaChange(DEFAULT_USER, Map.of("k", 1.0), List.of()))));
        image = apply(image, new SetDelegationToken(TOKEN));
        image = apply(image, new SetFeatureVersions(Map.of("group.version", 1)));
        byte[] encoded = ImageCodec.encode(image);
        assertThat(encoded[0]).isEqualTo((byte) ImageFormatV4.VERSION);
        assertThat(ImageCodec.decode(ByteBuffer.wrap(encoded))).isEqualTo(image);
    }

    @Test
    void aclsStayEnforcedAfterTheLastOneWasDeleted() {
        ClusterImage image = apply(ClusterImage.EMPTY, new CreateCluster(new Uuid(1, 1), LegacyLevel.ACCESS));
        image = apply(image, new CreateAcls(List.of(ACL)));
        image = apply(image, new DeleteAcls(List.of(ACL.toFilter())));
        assertThat(image.access().acls()).isEmpty();
        assertThat(image.access().enforced()).isTrue();
        assertThat(ImageCodec.decode(ByteBuffer.wrap(ImageCodec.encode(image)))).isEqualTo(image);
    }

    private static ClusterImage apply(ClusterImage image, MetadataCommand command) {
        return CommandProcessor.apply(image, command).image();
    }
}
