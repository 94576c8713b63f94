package io.millrace.cli.table;

import io.millrace.api.table.TableList;
import io.millrace.api.table.TableNames;
import io.millrace.cli.command.AdminCommand;
import io.millrace.cli.command.CliException;
import io.millrace.cli.report.AdminFacts;
import io.millrace.client.ClusterAdmin;
import io.millrace.client.ResourceReader;
import io.millrace.metadata.config.keys.BrokerRemoteKeys;
import io.millrace.metadata.state.StoredTable;
import io.millrace.remote.store.AwsEndpoint;
import io.millrace.tables.catalog.ClusterCatalog;
import io.millrace.tables.file.TableFiles;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.errors.AuthorizationException;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that say where a table's files and its catalogue are. */
final class TablePlaceOptions {
    private static final String DEFAULT_DIRECTORY = "millrace-tables";

    @Option(
            names = "--location",
            paramLabel = "PLACE",
            description =
                    "Directory or s3://BUCKET/PREFIX for the files. Default: tables/NAME in the cluster's bucket, or else ./millrace-tables/NAME.")
    @Nullable
    String location;

    @Option(
            names = "--endpoint",
            paramLabel = "URL",
            description = "Address of the S3 server. Credentials come from the environment.")
    String endpoint = "";

    @Option(names = "--region", paramLabel = "REGION", description = "Region of the bucket.")
    String region = "";

    @Option(
            names = "--path-style",
            arity = "1",
            paramLabel = "true|false",
            description = "Name the bucket in the path of requests. Default: true with an endpoint.")
    @Nullable
    Boolean pathStyle;

    @Option(
            names = "--catalog",
            paramLabel = "URL",
            description = "Commit to this REST catalogue instead of the cluster's.")
    @Nullable
    String catalog;

    @Option(
            names = "--catalog-config",
            paramLabel = "FILE",
            description = "Properties of Iceberg's REST client, such as warehouse, credential or rest.auth.type.")
    @Nullable
    Path catalogConfig;

    @Option(
            names = "--namespace",
            paramLabel = "NAME",
            description = "Namespace in that catalogue. Default: ${DEFAULT-VALUE}.")
    String namespace = TableNames.NAMESPACE;

    /** Takes what the options leave open from the existing table, or else from the cluster's bucket. */
    StoredTable.Place resolve(Admin admin, String table) {
        if (catalog == null && (catalogConfig != null || !namespace.equals(TableNames.NAMESPACE))) {
            throw CliException.usage("--catalog-config and --namespace require --catalog URL.");
        }
        if (catalog != null && !catalog.matches("https?://[^@\\s]+")) {
            throw CliException.usage(
                    "--catalog must be an http or https URL without a login, which belongs in the file for --catalog-config.");
        }
        if (location != null || catalog != null) {
            return withOptions(new StoredTable.Place(location == null ? "" : url(location), "", "", false, ""));
        }
        Optional<StoredTable> known =
                TableList.find(ClusterAdmin.operations(admin), table).filter(StoredTable::hasCommit);
        if (known.isPresent()) {
            return withOptions(known.get().place());
        }
        StoredTable.Place place = withOptions(ofCluster(admin, table));
        requireUnused(place);
        return place;
    }

    /** A clone or a restored cluster has the default location of its original, whose table it would take over. */
    private static void requireUnused(StoredTable.Place place) {
        boolean isUsed;
        try (TableFiles files = TableFiles.open(place)) {
            isUsed = ClusterCatalog.hasTable(files);
        } catch (UncheckedIOException unreadable) {
            throw CliException.failed(
                    "Cannot check whether the default location already has a table. Give this command access to it."
                            + " If only the workers have access, and no other cluster writes a table there, add: "
                            + asOptions(place) + ". The cause: " + unreadable.getMessage(),
                    unreadable);
        }
        if (isUsed) {
            throw CliException.failed("The default location already has a table, which another cluster may be writing."
                    + " For a new table, choose another name or --location. To take that table over and continue it,"
                    + " add: " + asOptions(place));
        }
    }

    private static String asOptions(StoredTable.Place place) {
        return "--location " + place.location()
                + (place.endpoint().isEmpty()
                        ? ""
                        : " --endpoint " + place.endpoint() + " --path-style " + place.pathStyle())
                + (place.region().isEmpty() ? "" : " --region " + place.region());
    }

    private StoredTable.Place withOptions(StoredTable.Place defaults) {
        String server = endpoint.isEmpty() ? defaults.endpoint() : endpoint;
        if (server.isEmpty() && defaults.location().startsWith("s3://")) {
            server = AwsEndpoint.otherServer().orElse(""); // or readers and workers would look for the files at Amazon
        }
        return new StoredTable.Place(
                defaults.location(),
                server,
                region.isEmpty() ? defaults.region() : region,
                pathStyle == null ? defaults.pathStyle() || !endpoint.isEmpty() : pathStyle,
                "");
    }

    private static StoredTable.Place ofCluster(Admin admin, String table) {
        Map<String, String> broker = brokerConfig(admin)
                .orElseThrow(
                        () -> CliException.usage(
                                "You may not read whether the cluster has a bucket. Say where the table's files go, with --location."));
        String bucket = broker.getOrDefault(BrokerRemoteKeys.URL, "").replaceFirst("/+$", "");
        if (!bucket.startsWith("s3://")) { // a directory of the brokers may not be one of this machine
            return new StoredTable.Place(url(DEFAULT_DIRECTORY + '/' + table), "", "", false, "");
        }
        String server = broker.getOrDefault(BrokerRemoteKeys.S3_ENDPOINT, "");
        return new StoredTable.Place(
                bucket + "/tables/" + table,
                server,
                broker.getOrDefault(BrokerRemoteKeys.S3_REGION, ""),
                Optional.ofNullable(broker.get(BrokerRemoteKeys.S3_PATH_STYLE))
                        .map(Boolean::valueOf)
                        .orElse(!server.isEmpty()),
                "");
    }

    /** Empty without the permission to read it. */
    static Optional<Map<String, String>> brokerConfig(Admin admin) {
        try {
            return Optional.of(AdminFacts.values(
                    new ResourceReader(admin).brokerConfig(anyBroker(admin).id())));
        } catch (AuthorizationException denied) {
            return Optional.empty();
        }
    }

    static Node anyBroker(Admin admin) {
        return Collections.min(AdminCommand.await(admin.describeCluster().nodes()), Comparator.comparingInt(Node::id));
    }

    /** Iceberg's locations have no escapes, so readers would misread the characters of URLs and of wildcards. */
    private static String url(String place) {
        String url = place.contains("://") && !place.startsWith(TableFiles.DIRECTORY_SCHEME)
                ? place.replaceFirst("/+$", "")
                : TableFiles.DIRECTORY_SCHEME
                        + Path.of(place.replaceFirst("^file:(//)?", ""))
                                .toAbsolutePath()
                                .normalize();
        if (!url.matches("(s3://[\\w.-]+|file://)/[^?#%*\\[\\]\\\\\\p{Cntrl}]+")) {
            throw CliException.usage(
                    "The location must be a directory or s3://BUCKET/PREFIX, without any of ? # % * [ ] \\, but it is '"
                            + url + "'. Name one with --location.");
        }
        return url;
    }
}
