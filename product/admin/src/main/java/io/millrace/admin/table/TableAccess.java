package io.millrace.admin.table;

import io.millrace.api.table.TableNames;
import io.millrace.broker.operation.OperationContext;
import io.millrace.metadata.state.StoredTable;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.errors.GroupAuthorizationException;
import org.apache.kafka.common.errors.InvalidRequestException;
import org.apache.kafka.common.errors.TopicAuthorizationException;
import org.apache.kafka.common.resource.ResourceType;

/** Checks the permissions to write a table. Any consumer of a topic can create one, which then belongs to that user. */
record TableAccess(OperationContext context, String name) {
    /** The writer commits offsets in the table's group, so a team's prefix for groups also reserves the names of its tables. */
    void requireGroup() {
        TableNames.problem(name).ifPresent(problem -> {
            throw new InvalidRequestException(problem);
        });
        String group = TableNames.group(name);
        if (!context.access().permits(AclOperation.READ, ResourceType.GROUP, group)) {
            throw new GroupAuthorizationException(caller() + " needs the operation READ on the group " + group
                    + " to change the table " + name + '.');
        }
    }

    void requireMayChange(StoredTable present) {
        context.requireOnTopic(AclOperation.READ, present.topic());
        if (!present.owner().equals(caller())
                && !administersCluster()
                && !context.access().permits(AclOperation.ALTER, ResourceType.TOPIC, present.topic())) {
            throw new TopicAuthorizationException(
                    "The table " + name + " belongs to " + present.owner() + ", so " + caller()
                            + " needs the operation ALTER on the topic " + present.topic()
                            + " to change it. Choose another name,"
                            + " or ask its owner to give it up with 'millrace table delete " + name
                            + "', which keeps the files.");
        }
    }

    /** Such a user manages connectors, and could grant itself every other permission. */
    boolean administersCluster() {
        return context.access().allowsOnCluster(AclOperation.ALTER);
    }

    String caller() {
        return context.access().principal().toString();
    }
}
