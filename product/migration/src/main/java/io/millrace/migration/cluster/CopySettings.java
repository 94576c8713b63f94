package io.millrace.migration.cluster;

import java.util.Map;
import java.util.Optional;

/**
 * The choices for a copy into a cluster.
 *
 * @param replicas of each new partition; empty for the target's default
 * @param passwords of the SCRAM users to copy, by user
 * @param verifiesAll whether the verification compares all records, or the last batch of each partition
 * @param copiesSchemas false leaves the schema registry of the target alone
 * @param changes replaces Kafka's admin client for a target whose topics clients cannot change
 * @param writes replaces it likewise for policies and offsets
 */
public record CopySettings(
        Optional<Short> replicas,
        Map<String, String> passwords,
        boolean verifiesAll,
        boolean copiesSchemas,
        Optional<TopicChanges> changes,
        Optional<PolicyWrites> writes) {
    public CopySettings(
            Optional<Short> replicas, Map<String, String> passwords, boolean verifiesAll, boolean copiesSchemas) {
        this(replicas, passwords, verifiesAll, copiesSchemas, Optional.empty(), Optional.empty());
    }

    @Override
    public String toString() {
        return "CopySettings[replicas=" + replicas + ", users=" + passwords.keySet() + ", verifiesAll=" + verifiesAll
                + ", copiesSchemas=" + copiesSchemas + ']';
    }
}
