package io.millrace.remote.store;

import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.services.s3.model.S3Exception;

/** Explains the failures of S3 requests: the setting that is wrong, and the next step. Pure. */
record S3Failures(StoreLocation location, String bucket) {
    private static final String NO_CREDENTIALS = "Unable to load credentials from any of the providers";
    private static final Pattern NEXT_SOURCE = Pattern.compile("(?: : \\[|, )(?=\\w+Provider\\([^)]*\\): )");
    /** The SDK's reasons for a source of credentials that is not configured. */
    private static final Pattern UNUSED_SOURCE = Pattern.compile(NO_CREDENTIALS
            + "|must be specified|must be set|contained no credentials|Cannot fetch credentials from container|IMDS");

    /** Returns the error code in a response; empty if it has none. */
    static String code(S3Exception failure) {
        return failure.awsErrorDetails() == null
                ? ""
                : Objects.requireNonNullElse(failure.awsErrorDetails().errorCode(), "");
    }

    /** Whether a bucket with Object Lock may have rejected an upload for its lack of a checksum. A large upload gets no error code. */
    static boolean mayAskForChecksum(S3Exception failure) {
        return failure.statusCode() == 400
                && Set.of("", "InvalidRequest", "MissingContentMD5").contains(code(failure));
    }

    /** @param permission the action of IAM that the request needs */
    String reason(Exception failure, String permission) {
        if (failure instanceof S3Exception rejected) {
            return rejection(rejected, permission);
        }
        String message = String.valueOf(failure.getMessage());
        if (message.startsWith(NO_CREDENTIALS)) {
            return withoutCredentials(message);
        }
        for (@Nullable Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof IOException broken) {
                return connection(broken);
            }
        }
        return message.startsWith("Could not parse XML") || message.startsWith("Unable to unmarshall")
                ? noS3Server("a response that is not from S3")
                : message;
    }

    private String rejection(S3Exception failure, String permission) {
        String code = code(failure);
        return switch (code) {
            case "NoSuchBucket", "InvalidBucketName" ->
                "the bucket " + bucket + " does not exist at " + server()
                        + ". Create it, or correct remote.storage.url";
            case "InvalidAccessKeyId" -> server() + " does not know the access key. Check AWS_ACCESS_KEY_ID";
            case "SignatureDoesNotMatch" -> "the secret key does not match the access key. Check AWS_SECRET_ACCESS_KEY";
            case "ExpiredToken", "InvalidToken", "InvalidTokenId" ->
                "the session token is invalid or has expired. Renew AWS_SESSION_TOKEN, or use a role";
            case "RequestTimeTooSkewed" ->
                "the clocks of this machine and of " + server() + " differ. Synchronize them";
            case "PermanentRedirect",
                    "AuthorizationHeaderMalformed",
                    "IllegalLocationConstraintException",
                    "InvalidRegion" -> wrongRegion(failure);
            default -> byStatus(failure, code, permission);
        };
    }

    private String byStatus(S3Exception failure, String code, String permission) {
        int status = failure.statusCode();
        if (status == 403) {
            return "access is denied. Check the credentials, and allow them " + permission + " for the bucket " + bucket
                    + details(failure);
        } else if (status / 100 == 3 && bucketRegion(failure).isPresent()) {
            return wrongRegion(failure);
        } else if (code.isEmpty() && status < 500 && status != 429) {
            return noS3Server("HTTP status " + status);
        }
        return server() + " has answered with HTTP status " + status + details(failure);
    }

    private static String wrongRegion(S3Exception failure) {
        return bucketRegion(failure)
                .map(region -> "the bucket is in the region " + region + ". Set remote.storage.s3.region=" + region)
                .orElse("the region is wrong. Correct remote.storage.s3.region" + details(failure));
    }

    private static Optional<String> bucketRegion(S3Exception failure) {
        return Optional.ofNullable(failure.awsErrorDetails())
                .map(details -> details.sdkHttpResponse())
                .flatMap(response -> response.firstMatchingHeader("x-amz-bucket-region"));
    }

    private static String details(S3Exception failure) {
        return code(failure).isEmpty()
                ? ""
                : " (" + code(failure) + ": " + failure.awsErrorDetails().errorMessage() + ")";
    }

    String noS3Server(String answer) {
        return server() + " has answered with " + answer + ". Check that " + endpointSetting()
                + " is the address of the S3 API, with the right scheme";
    }

    private String connection(IOException failure) {
        String check = location.otherServer().isPresent()
                ? "Check the server and " + endpointSetting()
                : "Check the network and remote.storage.s3.region";
        return switch (failure) {
            case UnknownHostException _ ->
                "the host " + failure.getMessage() + " is unknown. " + check
                        + (location.otherServer().isPresent() && !location.pathStyle()
                                ? ", or set remote.storage.s3.path.style=true"
                                : "");
            case ConnectException _, NoRouteToHostException _, SocketTimeoutException _ ->
                server() + " does not answer: " + failure.getMessage() + ". " + check;
            case SSLException _ ->
                "TLS with " + server() + " has failed: " + failure.getMessage()
                        + ". Check the scheme of " + endpointSetting() + ". A private certificate authority needs"
                        + " -Djavax.net.ssl.trustStore in MILLRACE_JAVA_OPTS";
            default -> "the connection to " + server() + " has failed: " + failure.getMessage();
        };
    }

    /** Repeats the SDK's reasons only for sources that are configured and have failed, such as a web identity. */
    private static String withoutCredentials(String message) {
        String failed = NEXT_SOURCE
                .splitAsStream(message)
                .filter(source -> !UNUSED_SOURCE.matcher(source).find())
                .collect(Collectors.joining("; "));
        return "there are no AWS credentials. Set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or give the machine or pod"
                + " a role" + (failed.isEmpty() ? "" : ". " + failed);
    }

    private String endpointSetting() {
        return location.endpoint().isEmpty() && location.otherServer().isPresent()
                ? "AWS_ENDPOINT_URL_S3, AWS_ENDPOINT_URL or endpoint_url of the AWS profile"
                : "remote.storage.s3.endpoint";
    }

    private String server() {
        return location.otherServer()
                .orElse("Amazon S3"
                        + location.region().map(region -> " in " + region).orElse(""));
    }
}
