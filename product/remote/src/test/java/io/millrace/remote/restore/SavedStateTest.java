package io.millrace.remote.restore;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.ClusterImage;
import io.millrace.metadata.FeatureLevel;
import io.millrace.metadata.MetadataCommand;
import io.millrace.metadata.MetadataCommand.ChangeState;
import io.millrace.metadata.StateParts;
import io.millrace.metadata.command.AgreedBrokerKey;
import io.millrace.metadata.command.CommandProcessor;
import io.millrace.metadata.config.EffectiveConfig;
import io.millrace.metadata.config.StaticConfig;
import io.millrace.metadata.state.ClusterState;
import io.millrace.metadata.state.CopyKind;
import io.millrace.metadata.state.DeadLetterLogin;
import io.millrace.metadata.state.StatePart;
import io.millrace.metadata.state.StateScope;
import io.millrace.remote.catalogue.CatalogueInput;
import io.millrace.remote.catalogue.CatalogueOutput;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pcollections.HashTreePMap;

class SavedStateTest {
    private static final EffectiveConfig CONFIG = new EffectiveConfig(0, StaticConfig.EMPTY);

    private static CatalogueOutput written(ClusterImage image) {
        var out = new CatalogueOutput();
        PointFormatV1.writeMetadata(out, SavedMetadata.of(image, CONFIG));
        return out;
    }

    /** Backups and standbys copy the configuration, through DescribeConfigs. */
    @ParameterizedTest
    @ValueSource(ints = {FeatureLevel.TYPED_STATE - 1, FeatureLevel.TYPED_STATE})
    void neitherRestorePointNorConfigurationHasTheBrokersKey(int level) {
        ClusterImage image = ClusterImage.EMPTY;
        for (MetadataCommand command : List.of(
                new MetadataCommand.CreateCluster(new Uuid(1, 1), level),
                AgreedBrokerKey.propose("secret-key"),
                new ChangeState(StateParts.DEAD_LETTER_USERS.set("g", new DeadLetterLogin("ann", "secret-claims"))))) {
            image = CommandProcessor.apply(image, command).image();
        }

        assertThat(AgreedBrokerKey.in(image)).hasValue("secret-key");
        assertThat(StateParts.BROKER_KEY.copies()).isEmpty();
        assertThat(image.configs()).isEmpty();
        assertThat(ISO_8859_1.decode(written(image).bytes()).toString()).doesNotContain("secret");
    }

    @Test
    void copyGetsOnlyThePartsThatAreDeclaredForIt() {
        var saved =
                new StatePart<>(1000, "saved", StateScope.NAME, Long.class, Set.of(CopyKind.RESTORE_POINT), Set.of());
        ClusterState state = ClusterState.EMPTY.with(List.of(saved.set("a", 1L), StateParts.FULL_DISKS.set(1, true)));

        SavedMetadata metadata = SavedMetadata.of(ClusterImage.EMPTY.withConfigs(HashTreePMap.empty(), state), CONFIG);

        assertThat(metadata.state()).isEqualTo(ClusterState.EMPTY.with(saved.set("a", 1L)));
        assertThat(state.copiedTo(CopyKind.BACKUP).isEmpty()).isTrue();
    }

    @Test
    void pointOfAnOlderReleaseOpensWithoutItsHiddenKeys() {
        var topic = new ConfigResource(ConfigResource.Type.TOPIC, "t");
        var values = Map.of("retention.ms", "5", "millrace.replicas.pinned", "0-3", "millrace.replicas.chosen", "true");
        ClusterImage old = ClusterImage.EMPTY.withConfigs(
                HashTreePMap.singleton(topic, HashTreePMap.from(values)), ClusterState.EMPTY);

        SavedMetadata read =
                PointFormatV1.metadata(new CatalogueInput(written(old).bytes()));

        assertThat(read.configs().get(topic)).isEqualTo(Map.of("retention.ms", "5"));
        assertThat(read.state().isEmpty()).isTrue();
    }
}
