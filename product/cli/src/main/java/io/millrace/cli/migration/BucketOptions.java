package io.millrace.cli.migration;

import io.millrace.cli.command.CliException;
import io.millrace.migration.restore.StoreOptions;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code millrace restore} that apply to an object store. */
final class BucketOptions {
    @Option(
            names = "--list",
            description = "With a URL: show its restore points instead of restoring one. Needs no cluster.")
    boolean list;

    @Option(
            names = "--cluster",
            paramLabel = "ID",
            description = "With a URL that several clusters have used: the one to restore.")
    @Nullable
    String cluster;

    @Option(
            names = "--point",
            paramLabel = "NUMBER",
            description = "With a URL: the restore point. Default: the latest.")
    @Nullable
    Long point;

    @Option(
            names = "--in-place",
            description =
                    "With a URL: do not copy the tiered segments, but read them in the folder of the original cluster."
                            + " Only if that cluster never runs again, because it would delete them.")
    boolean inPlace;

    @Option(
            names = "--endpoint",
            paramLabel = "URL",
            description = "Address of the S3 server. Default: remote.storage.s3.endpoint of the target.")
    @Nullable
    String endpoint;

    @Option(
            names = "--region",
            paramLabel = "REGION",
            description = "Region of the bucket. Default: remote.storage.s3.region of the target.")
    @Nullable
    String region;

    @Option(
            names = "--path-style",
            arity = "0..1",
            fallbackValue = "true",
            paramLabel = "true|false",
            description = "Name the bucket in the path of requests. Default: as the target, or true with an endpoint.")
    @Nullable
    Boolean pathStyle;

    boolean isAnySet() {
        return list
                || inPlace
                || Stream.of(cluster, point, endpoint, region, pathStyle).anyMatch(Objects::nonNull);
    }

    StoreOptions store(String url) {
        return new StoreOptions(
                url, Optional.ofNullable(endpoint), Optional.ofNullable(region), Optional.ofNullable(pathStyle));
    }

    Optional<Uuid> cluster() {
        try {
            return Optional.ofNullable(cluster).map(Uuid::fromString);
        } catch (IllegalArgumentException e) {
            throw CliException.usage("--cluster " + cluster + " is no cluster id. --list shows the ids.", e);
        }
    }
}
