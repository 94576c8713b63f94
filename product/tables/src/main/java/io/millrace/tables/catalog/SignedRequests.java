package io.millrace.tables.catalog;

import io.millrace.tables.TableException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import org.apache.iceberg.rest.HTTPHeaders;
import org.apache.iceberg.rest.HTTPRequest;
import org.apache.iceberg.rest.ImmutableHTTPRequest;
import org.apache.iceberg.rest.RESTClient;
import org.apache.iceberg.rest.auth.AuthManager;
import org.apache.iceberg.rest.auth.AuthSession;
import software.amazon.awssdk.auth.credentials.DefaultCredentialsProvider;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;

/** Signs the requests to a catalogue with the AWS credentials of the environment, as Glue and S3 Tables require. Iceberg creates it by name. */
public final class SignedRequests implements AuthManager {
    private static final String REGION = "rest.signing-region";
    private static final String SERVICE = "rest.signing-name";

    private final DefaultCredentialsProvider credentials =
            DefaultCredentialsProvider.builder().build();
    private final String catalog;

    public SignedRequests(String catalog) {
        this.catalog = catalog;
    }

    @Override
    public AuthSession catalogSession(RESTClient client, Map<String, String> properties) {
        String region = properties.get(REGION);
        String service = properties.get(SERVICE);
        if (region == null || service == null) {
            throw TableException.invalid("Signed requests of the catalogue " + catalog + " need " + REGION + " and "
                    + SERVICE + " (glue or s3tables) in the file for --catalog-config.");
        }
        return new AuthSession() {
            @Override
            public HTTPRequest authenticate(HTTPRequest request) {
                return sign(request, region, service);
            }

            @Override
            public void close() {}
        };
    }

    private HTTPRequest sign(HTTPRequest request, String region, String service) {
        String body = Objects.requireNonNullElse(request.encodedBody(), "");
        SdkHttpRequest signed = AwsV4HttpSigner.create()
                .sign(signing -> signing.identity(credentials.resolveCredentials())
                        .request(SdkHttpRequest.builder()
                                .method(SdkHttpMethod.fromValue(request.method().name()))
                                .uri(request.requestUri())
                                .build())
                        .payload(ContentStreamProvider.fromUtf8String(body))
                        .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, service)
                        .putProperty(AwsV4HttpSigner.REGION_NAME, region))
                .request();
        Map<String, String> headers = new HashMap<>();
        signed.forEachHeader((name, values) -> headers.put(name, values.getFirst()));
        return ImmutableHTTPRequest.builder()
                .from(request)
                .headers(HTTPHeaders.of(headers).putIfAbsent(request.headers()))
                .build();
    }

    @Override
    public void close() {
        credentials.close();
    }
}
