package io.millrace.remote.store;

import io.millrace.system.BulkInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import software.amazon.awssdk.core.ResponseInputStream;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.model.ChecksumAlgorithm;
import software.amazon.awssdk.services.s3.model.DeleteObjectsResponse;
import software.amazon.awssdk.services.s3.model.GetObjectResponse;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Request;
import software.amazon.awssdk.services.s3.model.ListObjectsV2Response;
import software.amazon.awssdk.services.s3.model.ObjectIdentifier;
import software.amazon.awssdk.services.s3.model.S3Error;
import software.amazon.awssdk.services.s3.model.S3Exception;

/**
 * An object store in a bucket of Amazon S3 or of a compatible server. It needs four requests: PutObject, GetObject, DeleteObjects and
 * ListObjectsV2. The SDK tries each three times. The first call creates the SDK's client, which takes about a second.
 */
final class S3ObjectStore implements ObjectStore {
    static final String SCHEME = "s3://";

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    /** The most that S3 lists or deletes with one request. */
    private static final int KEYS_PER_REQUEST = 1000;

    private static final int RANGE_NOT_SATISFIABLE = 416;

    private final StoreLocation location;
    private final String bucket;
    /** Empty, or with a slash at its end. */
    private final String root;

    private final S3Failures failures;
    private final Duration timeout;
    private final int keysPerRequest;
    private volatile @Nullable S3Client client;
    private volatile boolean closed;

    /** Amazon S3 always gets checksums with uploads. Another server gets them once it asks for them, since some cannot read them. */
    private volatile boolean sendsChecksums;

    S3ObjectStore(StoreLocation location) {
        this(location, TIMEOUT, KEYS_PER_REQUEST);
    }

    S3ObjectStore(StoreLocation location, Duration timeout, int keysPerRequest) {
        String path = location.url().substring(SCHEME.length()) + '/';
        this.location = location;
        this.bucket = path.substring(0, path.indexOf('/'));
        this.root = path.substring(bucket.length() + 1);
        this.failures = new S3Failures(location, bucket);
        this.timeout = timeout;
        this.keysPerRequest = keysPerRequest;
        this.sendsChecksums = location.isAmazon();
        // The JDK keeps five idle connections to a server, and parallel downloads would open the others again and
        // again.
        System.getProperties().putIfAbsent("http.maxConnections", "128");
    }

    @Override
    public String url() {
        return location.url();
    }

    @Override
    public void put(String key, long sizeInBytes, Content content) throws IOException {
        boolean withChecksum = sendsChecksums;
        try {
            upload(key, sizeInBytes, content, withChecksum);
        } catch (IOException e) {
            if (withChecksum
                    || !(e.getCause() instanceof S3Exception rejected)
                    || !S3Failures.mayAskForChecksum(rejected)) {
                throw e;
            }
            upload(key, sizeInBytes, content, true);
            sendsChecksums = true;
        }
    }

    /** The checksum follows the body, so the content is read only once. */
    private void upload(String key, long sizeInBytes, Content content, boolean withChecksum) throws IOException {
        String name = name(key);
        String action = "write " + key + " to";
        try (UploadBody body = new UploadBody(content, sizeInBytes)) {
            try {
                call(
                        action,
                        "s3:PutObject",
                        s3 -> s3.putObject(
                                request -> request.bucket(bucket)
                                        .key(name)
                                        .checksumAlgorithm(withChecksum ? ChecksumAlgorithm.CRC32 : null),
                                RequestBody.fromContentProvider(body, sizeInBytes, "application/octet-stream")));
            } catch (IOException e) {
                Exception cause = body.failure().orElseThrow(() -> e);
                if (cause instanceof RuntimeException unchecked) {
                    throw unchecked;
                }
                throw failure(action, String.valueOf(cause.getMessage()), cause);
            }
        }
    }

    @Override
    public InputStream get(String key, long position, long length) throws IOException {
        String name = name(key);
        String action = "read " + key + " from";
        // A range cannot be empty, and some servers reject a huge end.
        String range = "bytes=" + position + '-' + (length > 1L << 42 ? "" : position + Math.max(length, 1) - 1);
        ResponseInputStream<GetObjectResponse> body;
        try {
            body = call(
                    action,
                    "s3:GetObject",
                    s3 -> s3.getObject(
                            request -> request.bucket(bucket).key(name).range(range)));
        } catch (IOException e) {
            if (e.getCause() instanceof S3Exception rejected
                    && S3Failures.code(rejected).equals("NoSuchKey")) {
                throw new MissingObjectException(url(), key);
            } else if (hasStatus(e, RANGE_NOT_SATISFIABLE)) {
                return InputStream.nullInputStream();
            }
            throw e;
        }
        if (position > 0 && body.response().contentRange() == null) {
            body.close();
            throw failure(action, "the server has ignored the range " + range, null);
        }
        return new Download(action, body, length);
    }

    @Override
    public void delete(List<String> keys) throws IOException {
        for (int from = 0; from < keys.size(); from += keysPerRequest) {
            List<ObjectIdentifier> objects = new ArrayList<>();
            for (String key : keys.subList(from, Math.min(keys.size(), from + keysPerRequest))) {
                objects.add(ObjectIdentifier.builder().key(name(key)).build());
            }
            deleteAtOnce(objects);
        }
    }

    private void deleteAtOnce(List<ObjectIdentifier> objects) throws IOException {
        String action = "delete objects in";
        DeleteObjectsResponse response = call(
                action,
                "s3:DeleteObject",
                s3 -> s3.deleteObjects(request -> request.bucket(bucket)
                        .delete(delete -> delete.objects(objects).quiet(true))));
        for (S3Error error : response.errors()) {
            if (!"NoSuchKey".equals(error.code())) {
                throw failure(
                        action,
                        error.key() + " stays (" + error.code() + ": " + error.message() + ")"
                                + ("AccessDenied".equals(error.code())
                                        ? ". Allow the credentials s3:DeleteObject"
                                        : ""),
                        null);
            }
        }
    }

    @Override
    public List<Listed> list(String prefix, String after) throws IOException {
        ListObjectsV2Request.Builder request = listing(prefix);
        if (!after.isEmpty()) {
            request.startAfter(root + after);
        }
        while (true) {
            ListObjectsV2Response page = page(request);
            List<Listed> objects = page.contents().stream()
                    .filter(object -> !object.key().endsWith("/")) // a folder that a web console has created
                    .map(object -> new Listed(
                            object.key().substring(root.length()),
                            object.size(),
                            object.lastModified().toEpochMilli()))
                    .toList();
            if (!objects.isEmpty() || !page.isTruncated()) {
                return objects;
            }
        }
    }

    @Override
    public List<String> folders(String prefix) throws IOException {
        ListObjectsV2Request.Builder request = listing(prefix).delimiter("/");
        List<String> names = new ArrayList<>();
        ListObjectsV2Response page;
        do {
            page = page(request);
            page.commonPrefixes().stream()
                    .map(folder -> folder.prefix())
                    .forEach(folder ->
                            names.add(folder.substring(root.length() + prefix.length(), folder.length() - 1)));
        } while (page.isTruncated());
        return names.stream().distinct().toList();
    }

    private ListObjectsV2Request.Builder listing(String prefix) {
        return ListObjectsV2Request.builder()
                .bucket(bucket)
                .prefix(root + prefix)
                .maxKeys(keysPerRequest);
    }

    /** Reads a page, and changes the request to that for the next one. */
    private ListObjectsV2Response page(ListObjectsV2Request.Builder request) throws IOException {
        String action = "list the objects in";
        ListObjectsV2Response page = call(action, "s3:ListBucket", s3 -> s3.listObjectsV2(request.build()));
        if (page.isTruncated() == null || (page.isTruncated() && page.nextContinuationToken() == null)) {
            throw failure(action, failures.noS3Server("a response that is no listing"), null);
        }
        request.continuationToken(page.nextContinuationToken());
        return page;
    }

    private <T> T call(String action, String permission, Function<S3Client, T> request) throws IOException {
        if (closed) {
            throw failure(action, "the store is closed", null);
        }
        try {
            return request.apply(client());
        } catch (SdkException | UncheckedIOException | IllegalArgumentException | IllegalStateException e) {
            throw failure(action, failures.reason(e, permission), e);
        }
    }

    private synchronized S3Client client() {
        S3Client existing = client;
        if (existing == null) {
            existing = S3Clients.create(location, timeout);
            client = existing;
        }
        return existing;
    }

    private static boolean hasStatus(IOException failure, int status) {
        return failure.getCause() instanceof S3Exception rejected && rejected.statusCode() == status;
    }

    private String name(String key) throws IOException {
        return root + ObjectKeys.requireValid(url(), key);
    }

    private IOException failure(String action, String reason, @Nullable Exception cause) {
        return new IOException("Cannot " + action + ' ' + url() + ": " + reason, cause);
    }

    @Override
    public void close() {
        closed = true;
        S3Client existing = client;
        if (existing != null) {
            existing.close();
        }
    }

    /** The body of a response. Fails if the connection ends before it, which must not look like the end of the object. */
    private final class Download extends BulkInputStream {
        private final String action;
        private final InputStream body;
        private final boolean hasLength;
        private long remaining;

        Download(String action, ResponseInputStream<GetObjectResponse> body, long length) {
            @Nullable Long announced = body.response().contentLength();
            this.action = action;
            this.body = body;
            this.hasLength = announced != null;
            this.remaining = Math.min(length, Objects.requireNonNullElse(announced, length));
        }

        @Override
        public int read(byte[] bytes, int offset, int length) throws IOException {
            if (length == 0 || remaining <= 0) {
                return length == 0 ? 0 : -1;
            }
            try {
                int count = body.read(bytes, offset, (int) Math.min(length, remaining));
                if (count < 0 && hasLength) {
                    throw new EOFException("the last " + remaining + " bytes are missing");
                }
                remaining -= Math.max(count, 0);
                return count;
            } catch (IOException | SdkException e) {
                throw failure(action, failures.reason(e, "s3:GetObject"), e);
            }
        }

        @Override
        public void close() throws IOException {
            body.close();
        }
    }
}
