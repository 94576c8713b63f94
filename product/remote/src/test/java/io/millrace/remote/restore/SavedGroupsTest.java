package io.millrace.remote.restore;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.access.UserGroups;
import io.millrace.metadata.state.ClusterState;
import io.millrace.remote.catalogue.CatalogueInput;
import io.millrace.remote.catalogue.CatalogueOutput;
import java.util.List;
import java.util.Map;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.Test;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;

class SavedGroupsTest {
    private static SavedMetadata saved(UserGroups groups) {
        var acl = new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, "t", PatternType.LITERAL),
                new AccessControlEntry("Group:red", "*", AclOperation.READ, AclPermissionType.ALLOW));
        return new SavedMetadata(
                List.of(),
                Map.of(),
                HashTreePMap.empty(),
                List.of(),
                HashTreePSet.singleton(acl),
                HashTreePMap.empty(),
                Map.of(),
                groups,
                ClusterState.EMPTY);
    }

    @Test
    void restorePointKeepsMembersAndWhetherAGroupIsActive() {
        for (UserGroups groups : List.of(
                UserGroups.EMPTY,
                UserGroups.of(Map.of(), List.of("red")),
                UserGroups.of(Map.of("ann", List.of("red")), List.of("red")))) {
            var out = new CatalogueOutput();
            PointFormatV1.writeMetadata(out, saved(groups));

            assertThat(PointFormatV1.metadata(new CatalogueInput(out.bytes())).groups())
                    .isEqualTo(groups);
        }
    }
}
