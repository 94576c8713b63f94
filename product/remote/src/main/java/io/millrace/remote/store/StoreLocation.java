package io.millrace.remote.store;

import io.millrace.metadata.config.keys.BrokerRemoteKeys;
import io.millrace.metadata.config.keys.ConfigValues;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The address of an object store. Credentials are no part of it: they come from the environment.
 *
 * @param url {@code s3://BUCKET[/PREFIX]} or {@code file:///DIRECTORY}, without a slash at its end
 * @param pathStyle whether S3 requests name the bucket in the path
 * @param otherServer the server that gets the requests: the endpoint, or else one from the AWS environment. Empty for Amazon S3
 */
public record StoreLocation(
        String url,
        Optional<String> endpoint,
        Optional<String> region,
        boolean pathStyle,
        Optional<String> otherServer) {

    /** For a bucket without an endpoint, this reads the {@link AwsEndpoint AWS environment}. */
    public StoreLocation(String url, Optional<String> endpoint, Optional<String> region, boolean pathStyle) {
        this(
                url,
                endpoint,
                region,
                pathStyle,
                url.startsWith(S3ObjectStore.SCHEME) ? endpoint.or(AwsEndpoint::otherServer) : endpoint);
    }

    /**
     * Returns empty without {@code remote.storage.url}.
     *
     * @param values the values of a broker
     */
    public static Optional<StoreLocation> of(ConfigValues values) {
        Optional<String> endpoint = text(values, BrokerRemoteKeys.S3_ENDPOINT);
        boolean pathStyle = values.find(BrokerRemoteKeys.S3_PATH_STYLE)
                .map(Boolean.class::cast)
                .orElse(endpoint.isPresent());
        return BrokerRemoteKeys.url(values)
                .map(url -> new StoreLocation(url, endpoint, text(values, BrokerRemoteKeys.S3_REGION), pathStyle));
    }

    private static Optional<String> text(ConfigValues values, String key) {
        return values.find(key).map(String::valueOf).filter(value -> !value.isEmpty());
    }

    public boolean isDirectory() {
        return !url.startsWith(S3ObjectStore.SCHEME);
    }

    public boolean isAmazon() {
        return !isDirectory() && otherServer.isEmpty();
    }

    /** Opens the store without contacting it. */
    public ObjectStore open() {
        return isDirectory() ? new DirectoryObjectStore(Path.of(URI.create(url))) : new S3ObjectStore(this);
    }
}
