package io.millrace.remote.store;

import java.net.URI;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.kafka.common.errors.InvalidConfigurationException;
import software.amazon.awssdk.awscore.endpoint.AwsClientEndpointProvider;
import software.amazon.awssdk.core.exception.SdkClientException;

/** Finds the S3 server to which the AWS environment directs the SDK's clients. */
public final class AwsEndpoint {
    /** Regional, FIPS, dual-stack and VPC endpoints. Machines and load balancers of customers are in this domain too, and do not match. */
    private static final Pattern AMAZON =
            Pattern.compile("(?i)https?://([^/]+\\.)?s3(-fips|-accelerate|-external-1)?(\\.dualstack)?"
                    + "([.-][a-z]{2}(-[a-z]+)+-\\d+)?(\\.vpce)?\\.amazonaws\\.com(\\.cn)?(:\\d+)?/?");

    private AwsEndpoint() {}

    /**
     * Returns empty if the requests go to Amazon S3. The SDK reads {@code AWS_ENDPOINT_URL_S3}, {@code AWS_ENDPOINT_URL}, their system
     * properties and the profile, unless the environment tells it to ignore them.
     *
     * @throws InvalidConfigurationException if the address or the profile is invalid
     */
    public static Optional<String> otherServer() {
        try {
            return AwsClientEndpointProvider.builder()
                    .serviceEndpointOverrideEnvironmentVariable("AWS_ENDPOINT_URL_S3")
                    .serviceEndpointOverrideSystemProperty("aws.endpointUrlS3")
                    .serviceProfileProperty("s3")
                    .resolveFromOverrides()
                    .map(AwsEndpoint::requireScheme)
                    .map(url -> url.replaceFirst("//[^/]*@", "//")) // messages and catalogues show the address
                    .filter(url -> !AMAZON.matcher(url).matches());
        } catch (SdkClientException | IllegalArgumentException e) {
            throw new InvalidConfigurationException(
                    "Cannot read the S3 server from the AWS environment: " + e.getMessage()
                            + ". Correct AWS_ENDPOINT_URL_S3, AWS_ENDPOINT_URL or the AWS profile.",
                    e);
        }
    }

    /** The SDK also takes an empty variable for an address, and then fails at each request. */
    private static String requireScheme(URI address) {
        if (!address.toString().matches("(?i)https?://.+")) {
            throw new IllegalArgumentException("The address is empty, or does not start with http:// or https://");
        }
        return address.toString();
    }
}
