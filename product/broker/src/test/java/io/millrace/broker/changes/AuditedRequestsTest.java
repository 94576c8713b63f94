package io.millrace.broker.changes;

import static org.assertj.core.api.Assertions.assertThat;

import io.millrace.metadata.ClusterImage;
import java.util.Set;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterConfigsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.junit.jupiter.api.Test;

class AuditedRequestsTest {
    @Test
    void listsEveryAdministrativeRequestOfKafka() {
        Set<ApiKeys> betweenBrokers = Set.of(ApiKeys.DELETE_SHARE_GROUP_STATE);
        assertThat(ApiKeys.clientApis())
                .filteredOn(
                        key -> key.name.matches("(Create|Delete|Alter|Elect|Update|Unregister|Remove|Renew|Expire).*"))
                .filteredOn(key -> key.hasValidVersion() && !betweenBrokers.contains(key))
                .isNotEmpty()
                .isSubsetOf(AuditedRequests.KEYS);
    }

    @Test
    void describesEveryListedRequest() {
        for (ApiKeys key : AuditedRequests.KEYS) {
            if (key == ApiKeys.OFFSET_COMMIT) {
                continue; // gets a line in the audit log, but is never a change of the cluster
            }
            var changes = new RequestedChanges(ClusterImage.EMPTY, ClusterImage.EMPTY, (_, _, _) -> {});
            assertThat(changes.describe(key.messageType.newRequest(), key.messageType.newResponse()))
                    .hasSizeLessThan(2);
        }
    }

    @Test
    void namesAllBrokersForAClusterWideSetting() {
        var response = new AlterConfigsResponseData();
        response.responses()
                .add(new AlterConfigsResponseData.AlterConfigsResourceResponse()
                        .setResourceType(ConfigResource.Type.BROKER.id()));
        var changes = new RequestedChanges(ClusterImage.EMPTY, ClusterImage.EMPTY, (_, _, _) -> {});

        assertThat(changes.describe(new AlterConfigsRequestData(), response))
                .extracting(RequestedChanges.Audited::resource)
                .containsExactly("configuration of broker (all)");
    }
}
