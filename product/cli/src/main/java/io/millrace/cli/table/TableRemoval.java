package io.millrace.cli.table;

import io.millrace.api.table.TableDeletion;
import io.millrace.client.ClusterAdmin;
import io.millrace.tables.run.TableGroup;
import java.util.function.Consumer;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.errors.GroupAuthorizationException;

/** Removes the entry and the group of a table, for {@code table delete} and {@code apply}. */
public final class TableRemoval {
    private TableRemoval() {}

    /** The caller has deleted the connector of a submitted table. */
    public static void remove(Admin admin, String table, Consumer<String> warnings) {
        ClusterAdmin.operations(admin).call(TableDeletion.TYPE, new TableDeletion(table));
        var group = new TableGroup(admin, table);
        try {
            group.delete();
        } catch (GroupAuthorizationException denied) {
            warnings.accept("The group " + group.name()
                    + " stays, and shows a lag until its offsets expire. A user with Delete on it can run:"
                    + " millrace group delete " + group.name());
        }
    }
}
