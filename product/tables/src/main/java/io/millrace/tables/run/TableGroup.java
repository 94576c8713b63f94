package io.millrace.tables.run;

import io.millrace.api.table.TableNames;
import io.millrace.client.AdminResponses;
import io.millrace.client.OffsetReader;
import io.millrace.tables.TableException;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.errors.GroupIdNotFoundException;

/** The consumer group that shows the lag of a table. Its offsets carry a mark, which tells it from an application's group of that name. */
public record TableGroup(Admin admin, String table) {
    static OffsetAndMetadata offset(long next) {
        return new OffsetAndMetadata(next, TableNames.OFFSET_MARK);
    }

    /** @throws TableException if the writer would overwrite the offsets of an application */
    void requireUnused() {
        if (isUsedByOthers()) {
            throw TableException.stopped("The table " + table + " would overwrite the offsets of the group " + name()
                    + ", which has members or offsets that are not the table's. Give the table another name, and its topic with --topic."
                    + " If no application needs that group, as after a reset of the table's offsets, run: millrace group delete "
                    + name());
        }
    }

    /** Deletes the group, whose lag would grow for ever, unless an application uses it. */
    public void delete() {
        try {
            if (!isUsedByOthers()) {
                AdminResponses.await(admin.deleteConsumerGroups(List.of(name())).all());
            }
        } catch (GroupIdNotFoundException absent) {
            // the table has never committed, or the offsets have expired
        }
    }

    private boolean isUsedByOthers() {
        try {
            boolean hasMembers = !AdminResponses.await(admin.describeConsumerGroups(List.of(name()))
                            .describedGroups()
                            .get(name()))
                    .members()
                    .isEmpty();
            return hasMembers
                    || new OffsetReader(admin)
                            .committed(name()).values().stream()
                                    .anyMatch(offset -> !offset.metadata().equals(TableNames.OFFSET_MARK));
        } catch (GroupIdNotFoundException absent) {
            return false;
        }
    }

    public String name() {
        return TableNames.group(table);
    }
}
