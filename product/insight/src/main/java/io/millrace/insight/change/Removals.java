package io.millrace.insight.change;

import io.millrace.api.connector.ConnectorList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.stream.Collectors;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AclBinding;

/** Describes the removal of users, ACLs, groups, offsets and connectors. */
public final class Removals {
    private Removals() {}

    public static String ofUser(String name) {
        return "This deletes user " + name
                + " with its password, and closes its connections. It leaves its groups, and its ACLs stay.";
    }

    public static String ofAcls(Collection<AclBinding> acls) {
        return AclText.sorted(acls).stream()
                .map(AclText::line)
                .collect(Collectors.joining("\n  ", "This removes:\n  ", ""));
    }

    public static String ofConnector(ConnectorList.Row row) {
        return "This deletes the " + row.verdict().state() + " connector '"
                + row.connector().name() + "' with its configuration. Its topics and offsets stay.";
    }

    public static String ofGroup(ChangeFacts facts, String group, Map<TopicPartition, Long> offsets) {
        return "This deletes group " + group
                + (offsets.isEmpty() ? ", which has no offsets." : " with these offsets:" + lines(offsets))
                + membersNote(facts, group);
    }

    public static String ofOffsets(ChangeFacts facts, String group, Map<TopicPartition, Long> offsets) {
        return "This deletes these offsets of group " + group + ':' + lines(offsets) + membersNote(facts, group);
    }

    /** Returns a further line, or empty text if the group has no members. */
    public static String membersNote(ChangeFacts facts, String group) {
        return facts.groupsWithMembers().contains(group)
                ? "\nGroup " + group + " has members. The change is refused until those that it affects have stopped."
                : "";
    }

    private static String lines(Map<TopicPartition, Long> offsets) {
        return offsets.keySet().stream()
                .sorted(Comparator.comparing(TopicPartition::topic).thenComparingInt(TopicPartition::partition))
                .map(id -> "\n  " + id + " at offset " + offsets.get(id))
                .collect(Collectors.joining());
    }
}
