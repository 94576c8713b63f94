package io.millrace.cli.sql;

import io.millrace.api.table.TableList;
import io.millrace.cli.command.CliException;
import io.millrace.cli.command.ClientOptions;
import io.millrace.cli.registry.RegistryFailures;
import io.millrace.client.ClusterAdmin;
import io.millrace.sql.Engine;
import io.millrace.tables.TableException;
import io.millrace.tables.read.TableViews;
import java.io.UncheckedIOException;
import java.util.List;
import org.apache.kafka.clients.admin.Admin;

/** Gives a query the views of the Iceberg tables that it names. Only such a query loads Iceberg. */
final class IcebergTables {
    private IcebergTables() {}

    static void load(Engine engine, List<String> names, ClientOptions client) {
        try (Admin admin = client.admin()) {
            List<TableList.Row> all = TableList.all(ClusterAdmin.operations(admin));
            for (String name : names) {
                if (names.stream().filter(name::equalsIgnoreCase).count() > 1) {
                    throw CliException.usage(
                            "Write the table " + name + " in one spelling, because SQL ignores the case of names.");
                }
                TableList.Row row = all.stream()
                        .filter(each -> each.name().equals(name))
                        .findFirst()
                        .orElseThrow(() -> CliException.tableNotFound(name));
                TableViews.create(engine, name, row.table());
            }
        } catch (TableException | UncheckedIOException e) {
            throw CliException.failed(RegistryFailures.sentence(e.getMessage()), e);
        }
    }
}
