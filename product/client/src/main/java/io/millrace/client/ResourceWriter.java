package io.millrace.client;

import static io.millrace.client.AdminResponses.await;

import com.google.common.collect.Maps;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterClientQuotasOptions;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigsOptions;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.CreatePartitionsOptions;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.CreateTopicsResult;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;

/**
 * Changes the topics, configurations, ACLs and quotas of a cluster. A method that returns futures sends one request, in which each item can fail
 * alone. The caller chooses the {@link Pieces}, because their order decides what an interrupted run leaves.
 *
 * @param validateOnly whether the cluster only checks the changes. It cannot check those of ACLs
 */
public record ResourceWriter(Admin admin, boolean validateOnly) {
    public ResourceWriter(Admin admin) {
        this(admin, false);
    }

    public static List<AlterConfigOp> edits(Map<String, String> set, Collection<String> reset) {
        List<AlterConfigOp> edits = new ArrayList<>();
        set.forEach(
                (key, value) -> edits.add(new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET)));
        reset.forEach(key -> edits.add(new AlterConfigOp(new ConfigEntry(key, ""), AlterConfigOp.OpType.DELETE)));
        return edits;
    }

    public static ClientQuotaAlteration quotaEdits(
            ClientQuotaEntity entity, Map<String, Double> set, Collection<String> reset) {
        List<ClientQuotaAlteration.Op> edits = new ArrayList<>();
        set.forEach((key, value) -> edits.add(new ClientQuotaAlteration.Op(key, value)));
        reset.forEach(key -> edits.add(new ClientQuotaAlteration.Op(key, null)));
        return new ClientQuotaAlteration(entity, edits);
    }

    public CreateTopicsResult createTopics(Collection<NewTopic> topics) {
        return admin.createTopics(topics, new CreateTopicsOptions().validateOnly(validateOnly));
    }

    public Map<String, KafkaFuture<Void>> increasePartitions(Map<String, Integer> totals) {
        var options = new CreatePartitionsOptions().validateOnly(validateOnly);
        return admin.createPartitions(Maps.transformValues(totals, NewPartitions::increaseTo), options)
                .values();
    }

    /** Blocks. */
    public void configure(ConfigResource resource, Collection<AlterConfigOp> edits) {
        await(configure(Map.of(resource, edits)).get(resource));
    }

    public Map<ConfigResource, KafkaFuture<Void>> configure(Map<ConfigResource, Collection<AlterConfigOp>> edits) {
        return admin.incrementalAlterConfigs(edits, new AlterConfigsOptions().validateOnly(validateOnly))
                .values();
    }

    public Map<ClientQuotaEntity, KafkaFuture<Void>> alterQuotas(Collection<ClientQuotaAlteration> edits) {
        return admin.alterClientQuotas(edits, new AlterClientQuotasOptions().validateOnly(validateOnly))
                .values();
    }

    public Map<AclBinding, KafkaFuture<Void>> addAcls(Collection<AclBinding> acls) {
        return validateOnly ? accepted(acls) : admin.createAcls(acls).values();
    }

    /** The broker reports a failure for the filter, or for an ACL that matches it. Both fail the future. */
    public Map<AclBinding, KafkaFuture<Void>> removeAcls(Collection<AclBinding> acls) {
        if (validateOnly) {
            return accepted(acls);
        }
        var results = admin.deleteAcls(acls.stream().map(AclBinding::toFilter).toList())
                .values();
        return Maps.toMap(
                acls,
                acl -> Objects.requireNonNull(results.get(acl.toFilter())).thenApply(matches -> {
                    for (var match : matches.values()) {
                        if (match.exception() != null) {
                            throw match.exception();
                        }
                    }
                    return null;
                }));
    }

    private static Map<AclBinding, KafkaFuture<Void>> accepted(Collection<AclBinding> acls) {
        return Maps.toMap(acls, _ -> KafkaFuture.completedFuture(null));
    }
}
